package chaos

// Cancel names the fault that ends a caller's context. It comes from the caller and hinders neither
// the lock nor Redis, so it excuses nothing.
const Cancel = "cancel"

var cancelSpec = Spec{
	Name:   Cancel,
	Doc:    "cancels the context of the acquire or release that a client is in",
	Brief:  "{client}'s {context} is cancelled",
	Class:  ClassOther,
	Target: true,
	New:    func(Args) (Fault, error) { return cancel{}, nil },
	Text:   func(Args) string { return "cancels the acquire or release of {client}" },
}

type cancel struct{}

func (cancel) Inject(w World, client string, fired func(string)) (func(), error) {
	return nil, w.CancelCall(client, fired)
}
