package chaos

// pauseSpec stops a client's process as SIGSTOP, a stop-the-world garbage
// collection or a suspended laptop does (Kleppmann 2016, "How to do distributed
// locking"). In the bubble, its timers keep running: see docs/limits.md.
var pauseSpec = Spec{
	Name:    "pause",
	Doc:     "stops the whole process of a client: its network and its section",
	Brief:   "{client} is paused",
	Class:   ClassPause,
	Effects: []Effect{Stops},
	Target:  true,
	Lasts:   true,
	New:     func(Args) (Fault, error) { return pause{}, nil },
	Text:    func(Args) string { return "stops the whole process of {client}" },
}

type pause struct{}

func (pause) Inject(w World, client string, fired func(string)) (func(), error) {
	return lasting(fired)(w.Pause(client))
}
