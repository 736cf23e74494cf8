package chaos

// scriptFlushSpec makes Redis forget the scripts that clients have loaded, as a failover,
// a restart or an administrator does: EVALSHA is answered with NOSCRIPT from then on,
// until somebody loads the script anew.
var scriptFlushSpec = Spec{
	Name:  "script-flush",
	Doc:   "makes Redis forget every loaded script",
	Brief: "Redis forgets its scripts",
	Class: ClassOutage,
	New:   func(Args) (Fault, error) { return scriptFlush{}, nil },
	Text:  func(Args) string { return "makes Redis forget every loaded script" },
}

type scriptFlush struct{}

func (scriptFlush) Inject(w World, _ string, fired func(string)) (func(), error) {
	return once(fired)(w.FlushScripts())
}
