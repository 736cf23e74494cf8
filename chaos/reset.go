package chaos

// resetSpec cuts connections, like a restarting proxy. The client can dial again at once.
var resetSpec = Spec{
	Name:    "reset",
	Doc:     "cuts a client's connections to Redis with a TCP reset",
	Brief:   "{client}'s connections are reset",
	Class:   ClassOutage,
	Effects: []Effect{Blocks},
	Target:  true,
	Network: true,
	New:     func(Args) (Fault, error) { return reset{}, nil },
	Text:    func(Args) string { return "resets the connections of {client} to {server}" },
}

type reset struct{}

func (reset) Inject(w World, client string, fired func(string)) (func(), error) {
	return once(fired)(w.Reset(client))
}
