package chaos

// clientKillSpec closes a client's connections at the server, like CLIENT KILL. Redis does the same
// to a client that is idle or reads too slowly. Unlike after a reset, replies in flight still
// arrive, and no further command is applied.
var clientKillSpec = Spec{
	Name:    "client-kill",
	Doc:     "has Redis close a client's connections, as CLIENT KILL does",
	Brief:   "{server} closes {client}'s connections",
	Class:   ClassOutage,
	Effects: []Effect{Blocks},
	Target:  true,
	Network: true,
	New:     func(Args) (Fault, error) { return clientKill{}, nil },
	Text:    func(Args) string { return "has {server} close the connections of {client}" },
}

type clientKill struct{}

func (clientKill) Inject(w World, client string, fired func(string)) (func(), error) {
	return once(fired)(w.KillConnections(client))
}
