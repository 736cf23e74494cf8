package chaos

// clientPauseSpec has Redis accept commands without applying them. CLIENT PAUSE does that before a
// planned failover, and so do a slow command and the fork of a large process.
var clientPauseSpec = Spec{
	Name:    "client-pause",
	Doc:     "has Redis hold every client's commands, as CLIENT PAUSE does",
	Brief:   "{server} holds back all commands",
	Class:   ClassOutage,
	Effects: []Effect{Blocks},
	Lasts:   true,
	New:     func(Args) (Fault, error) { return clientPause{}, nil },
	Text:    func(Args) string { return "has {server} hold every client's commands" },
}

type clientPause struct{}

func (clientPause) Inject(w World, _ string, fired func(string)) (func(), error) {
	return lasting(fired)(w.HoldCommands())
}
