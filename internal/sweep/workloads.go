package sweep

import "slices"

// Workload is a scenario without faults that is small enough to try each fault at each message.
type Workload struct {
	Name      string // one word
	Summary   string
	Quorum    bool // it is for locks that span several servers; the others are for locks that do not
	Claim     bool // it is only for locks that claim a periodic job
	Semaphore bool // it is only for locks with several permits
	// Seeds, if above 0, multiplies the seeds. A race needs many timings, and pays for them with fewer faults.
	Seeds int
	// Calm means that it gets no faults, because its timing is the test. The messages of neighbours
	// could not even be told from the watched lock's.
	Calm bool
	// Like names a workload that shows more. A sweep by kind leaves the kinds of message that both have to that one.
	Like string

	only  func(Hit) bool // selects its faults; nil means all
	keys  string         // of its scenario file
	fault string         // that all its runs have, or ""

	firstServerOnly   bool // the messages of the other servers get no faults
	faultFreeOnQuorum bool // its copy on three servers gets no faults
}

// Hits lists the faults that the workload tries at a message.
func (w *Workload) Hits(m Message) []Hit {
	if w.firstServerOnly && m.Server > 1 {
		return nil
	}
	return slices.DeleteFunc(Hits(m), func(h Hit) bool { return w.only != nil && !w.only(h) })
}

// commonKeys completes each workload. A crash may leave a single section, and the limit spares a
// client that is locked out the many polls of the default.
const commonKeys = "fit: to-lock\nlease: 30s\nlimit: 5m\nrequire: {sections: 1}"

// crowd makes the waits for different locks overlap in many ways.
const crowd = "clients: 3\nsections: 8\nthink: 0s..1ms\nwork: 1ms..3ms\nnetwork: 100us..300us"

// Workloads lists the workloads, the smallest first. Their names are part of replay commands and
// of accepted entries, so a workload never changes: add another.
var Workloads = withQuorumCopies([]Workload{{
	Name: "tiny", Like: "brisk", Summary: "Two clients want the lock once, for 3 ms.",
	keys: "clients: 2\nsections: 1\nthink: 0s\nwork: 3ms",
}, {
	Name: "brisk", Summary: "Three clients use their lock again and again, for 3 ms.",
	keys: "clients: 3\nsections: 2\nthink: 0s\nwork: 3ms",
}, {
	Name: "long", Summary: "Two clients work for longer than the lease.",
	keys: "clients: 2\nsections: 1\nthink: 0s\nwork: 35s",
}, {
	Name: "threads", Summary: "Two threads of one client share a lock object.",
	keys: "clients: 1\nsections: 2\nclient: {threads: 2}\nthink: 0s\nwork: 2s",
}, {
	Name: "pool", Summary: "Two threads of each client have a lock object each, and share two connections.",
	keys: "clients: 2\nsections: 1\nclient: {threads: 2, lock-objects: own, pool: 2}\nthink: 0s\nwork: 3ms",
	// A fault can leave the servers split among the threads of one client, for which the judge would blame the lock.
	faultFreeOnQuorum: true,
}, {
	Name: "hasty", Like: "long", Summary: "Waiters give up after 3 s, and ask again.",
	keys: "clients: 2\nsections: 1\nthink: 0s\nwait: 3s\nwork: 8s",
}, {
	Name: "line", Summary: "Three clients wait behind a holder, and none asks twice.",
	only: func(h Hit) bool { return h.Fault.Name == "pause" || h.Fault.Name == "cancel" },
	keys: "clients: 4\nsections: 1\nclient: {attempts: 1}\nthink: 0s\nwork: 1s",
}, {
	Name: "relay", Summary: "Three clients pass the lock on so fast that wake-ups cross their requests.", Seeds: 8,
	only: func(h Hit) bool { return h.Command == Published && h.Fault.Name == "drop" },
	keys: "clients: 3\nsections: 3\nthink: 0s\nwork: 3ms\nnetwork: 100us..300us",
}, {
	Name: "keys", Summary: "The clients also lock related keys, through the same connections.", Seeds: 16, Calm: true,
	keys: crowd + "\nclient: {neighbours: keys}",
}, {
	Name: "twin", Summary: "Twins of the clients lock the same key in another database.", Seeds: 8, Calm: true,
	keys: crowd + "\nclient: {neighbours: database}",
}, {
	Name: "slow", Summary: "One client works for nine leases, while each reply takes almost a second.", Calm: true,
	keys:  "clients: 1\nsections: 1\nthink: 0s\nwork: 280s",
	fault: "toxic: {type: latency, stream: downstream, attributes: {latency: 900}, on: entered, after: 1s, for: 270s}",
}, {
	Name: "job", Summary: "Three servers ask once in each period for a short job.", Claim: true,
	keys: "clients: 3\nsections: 2\nclient: {ask-every: 2m, timer-delay: 0s..3s, attempts: 1, acquire-context: {deadline: 1s}}\nthink: 0s\nwork: 50ms",
}, {
	// The other workloads end before a lost permit is missed.
	Name: "refill", Summary: "The clients ask for all permits, and again after more than a lease.", Semaphore: true,
	only: func(h Hit) bool { return h.Fault.Name == "busy" && h.Client == "A" }, // the others depend on the permits
	keys: "clients: 2\nsections: 2\nthink: 40s\nwork: 8s\nhappens: [contended]",
}, {
	Name: "quorum", Summary: "Two clients use three servers twice, for 3 ms.", Quorum: true,
	keys: "clients: 2\nservers: 3\nsections: 2\nthink: 0s\nwork: 3ms",
}, {
	Name: "longquorum", Summary: "Two clients use three servers, and work for longer than the lease.", Quorum: true,
	keys: "clients: 2\nservers: 3\nsections: 1\nthink: 0s\nwork: 35s",
}}, "threads", "pool", "hasty", "relay", "keys", "twin", "slow", "job")

// withQuorumCopies adds a copy on three servers of each named workload. The copies are about what the clients do, so
// they leave the differences between the servers to quorum and longquorum.
func withQuorumCopies(all []Workload, names ...string) []Workload {
	for _, w := range all {
		if !slices.Contains(names, w.Name) {
			continue
		}
		if w.Like != "" {
			w.Like += "quorum"
		}
		w.Name += "quorum"
		w.Summary += " There are three servers."
		w.keys += "\nservers: 3"
		w.Quorum, w.firstServerOnly = true, true
		w.Calm = w.Calm || w.faultFreeOnQuorum
		all = append(all, w)
	}
	return all
}

// Lookup returns the workload with this name, or nil.
func Lookup(name string) *Workload {
	if i := slices.IndexFunc(Workloads, func(w Workload) bool { return w.Name == name }); i >= 0 {
		return &Workloads[i]
	}
	return nil
}
