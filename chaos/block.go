package chaos

// blockSpec is a synchronous call in the work, such as a long computation. It differs from a hang only if the work
// shares an event loop with its lock.
var blockSpec = Spec{
	Name:    "block",
	Doc:     "blocks the thread or the event loop of a client's section, as synchronous work does: other threads go on",
	Brief:   "{client}'s work blocks its event loop",
	Class:   ClassPause,
	Effects: []Effect{Stops, Hangs},
	Target:  true,
	Lasts:   true,
	New:     func(Args) (Fault, error) { return Block{}, nil },
	Text:    func(Args) string { return "blocks the thread or the event loop of {client}" },
}

// Block is the fault block.
type Block struct {
	HasOwnThread bool // the work runs on no event loop, so it holds up nothing else
}

// Inject implements [Fault].
func (b Block) Inject(w World, client string, fired func(string)) (func(), error) {
	return lasting(fired)(w.Block(client, b))
}

func (b Block) effects() []Effect {
	if b.HasOwnThread {
		return []Effect{Hangs}
	}
	return []Effect{Stops}
}

func (b Block) brief() string {
	if b.HasOwnThread {
		return "{client}'s work blocks its thread"
	}
	return blockSpec.Brief
}
