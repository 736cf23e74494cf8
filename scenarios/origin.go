package scenarios

// Origin says where a scenario comes from. A built-in one keeps its origin when a flag changes it.
type Origin string

// The origins.
const (
	FromFile      Origin = "" // or any other text that [Parse] reads
	FromLibrary   Origin = "library"
	FromSweep     Origin = "sweep"
	FromGuarantee Origin = "guarantee"
)

// Library says how a lock's test uses a scenario of the library.
type Library struct {
	Order       int  // lower numbers run first
	LongPolling bool // some seeds skip no polls through a long wait
	SkipsQuorum bool // the test of a quorum lock leaves it out
	AnyMoment   bool // at other numbers, its faults come at any moment of the work
}

// InFirstStage reports whether the scenario is one of the short ones with which a test in stages begins.
func (l *Library) InFirstStage() bool { return l.Order < 0 }

func (l *Library) keys() []key {
	return []key{
		{"order", byDefault("0"), integer(&l.Order, -99, 99), "lower numbers run first, and negative ones are the first stage of a test"},
		{"full-polling", byDefault("short"), toggle(&l.LongPolling, "short", "long"), "for how long every fifth seed skips no polls"},
		{"quorum", byDefault("run"), toggle(&l.SkipsQuorum, "run", "skip"), "whether the test of a quorum lock has the scenario"},
		{"other-numbers", byDefault("scripted"), toggle(&l.AnyMoment, "scripted", "any-moment"),
			"when the faults come in margin, in curves, and if a flag changes a number"},
	}
}

func (l *Library) read(r *reader, e entry) {
	for _, kv := range r.mapping("library", e.value, "{order: 1}") {
		r.lookup("key of library", kv, l.keys()).read(r, kv)
	}
}

func (l *Library) draft() Draft { return differing(l.keys(), new(Library).keys()) }
