package scenarios

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"regexp"
	"slices"
	"time"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/base/dialect"
)

// Parse reads a scenario strictly: any mistake is an [*Error] with its place. file names the source in
// errors. Parse does not check the names of strategies; see [Scenario.CheckStrategies].
func Parse(file string, src []byte) (*Scenario, error) {
	return parseWithWork(file, src, chaos.Range{})
}

// parseWithWork is [Parse] with the work of a file that leaves it out. If that is zero, the key is required.
func parseWithWork(file string, src []byte, work chaos.Range) (*Scenario, error) {
	s, err := readFields(file, src, work)
	if mistake, ok := errors.AsType[*Error](err); ok && !errors.Is(err, ErrTooBig) {
		return nil, blameLookalike(src, work, mistake)
	}
	return s, err
}

func readFields(file string, src []byte, work chaos.Range) (_ *Scenario, err error) {
	defer catch(&err)
	r, s := &reader{file}, withDefaults()
	s.Work = work
	root, keys, set := r.parse(src), s.keys(), map[string]entry{}
	for _, e := range r.mapping("a scenario", root, "name: my-scenario") {
		set[r.lookup("key", e, keys).name] = e
	}
	for _, k := range keys {
		if e, found := set[k.name]; found {
			k.read(r, e)
		} else if k.required {
			r.fail(root.place, ErrMissing, "missing key "+shown(k.name), "add "+k.name+": to the scenario")
		} else if k.name == "work" && work.Max == 0 {
			r.fail(root.place, ErrMissing, "missing key "+shown(k.name), "add work: to the scenario, or test locks that all declare the same work")
		}
	}
	s.checkReplica(r, set["replica-lag"])
	deriveDefaults(s)
	return s, nil
}

// keys lists the top-level keys. They are read and written in this order, so a key's check may
// use the keys above it. After a change, run `go test ./scenarios -update`.
func (s *Scenario) keys() []key {
	const ms = time.Millisecond
	none := otherwise("none")
	return []key{
		{"name", mandatory, custom(s.readName, func() string { return inBlock(s.Name) }), "the scenario's name in reports: a–z, 0–9 and `-`"},
		{"summary", mandatory, sentence(&s.Summary, inBlock), "one sentence"},
		{"source", none, sentence(&s.Source, inBlock), "where it happened or was described"},
		{"story", none, sentence(&s.Story, folded), "what happens, at length"},
		{"fit", byDefault("none"), toggle(&s.FitToLock, "none", "to-lock"),
			"`to-lock` scales the times to a lock's fixed lease, and lets simrun skip retries that cannot succeed; the built-in scenarios have it"},
		{"library", none, custom(s.Library.read, s.Library.draft), "how a lock's test uses a built-in scenario; your own file does not need it"},
		{"clients", stated("3"), integer(&s.Clients, 1, maxClients).labelled("how many clients want the lock"),
			"how many clients want the lock; named A, B, …"},
		{"servers", byDefault("1"), integer(&s.Servers, 1, maxServers).checked(s.checkServers).labelled("independent Redis servers"),
			"independent Redis servers; a single-server lock uses the first"},
		{"redis", otherwise("8, plus Valkey's commands"), word(&s.Redis, "redis", dialect.Names()),
			"the simulated server: `7.2`, `8` or `valkey`; a real server ignores it"},
		{"replica-lag", otherwise("no replica; `Env.Replica` connects to the primary"), duration(&s.ReplicaLag, ms).labelled("the lag of a read-only replica"),
			"the lag of a read-only replica; not with `servers` or `failover`"},
		{"sections", stated("4"), integer(&s.Sections, 1, maxSections), "how often each client wants the lock"},
		{"client", otherwise("acquire, work, release"), custom(s.readClient, s.Client.draft), "how each client uses its lock"},
		{"lease", stated("30s"), duration(&s.Lease, ms), "how long the lock's key lives"},
		{"renew", otherwise("a third of the lease"), duration(&s.Renew, ms).checked(s.checkRenew).labelled("time between renewals"),
			"time between renewals; less than the lease"},
		{"cap", byDefault("5"), s.capValue(),
			"how many renewals a capped lock makes; or the time after which it stops its holder, rounded down to whole renewals"},
		{"margin", otherwise("1 % of the lease"), duration(&s.Margin, ms).checked(s.checkMargin).labelled("time that a holder gets to stop"),
			"how long before the end of its lease a lock with its own deadline stops the holder"},
		{"wait", byDefault("2m"), duration(&s.Wait, ms), "how long one acquire may wait"},
		{"work", fallback{words: "the work that the lock declares", always: true}, durations(&s.Work, 1), "how long the work takes"},
		{"think", byDefault("0s..2s"), durations(&s.Think, 0), "time between two sections of a client"},
		{"rollback", byDefault("5ms..20ms"), durations(&s.Rollback, 0), "how long an aborted section takes to roll back"},
		{"network", byDefault("200us..1ms"), durations(&s.Network, 1).labelled("latency of each message"),
			"latency of each message; one way"},
		{"write-timeout", byDefault("5s"), duration(&s.WriteTimeout, ms), "how long a client waits for its write"},
		{"stock", otherwise("1000, or more if more is sold"), integer(&s.Stock, 1, math.MaxInt32).labelled("stock of the store"),
			"stock of the store; each section sells one"},
		{"limit", otherwise("enough for all sections"), duration(&s.Limit, time.Second).labelled("how long a run may take"),
			"how long a run may take; in virtual time"},
		{"require", otherwise("one for each thread, except those that crash before their first"), custom(s.readRequire, s.writeRequire), "the fewest sections that a run needs, as in `{sections: 5}`; with fewer, it is unknown"},
		{"bounds", otherwise("1s, 5s, ten leases plus the longest work, 1s"), custom(s.readBounds, s.writeBounds),
			"how long late-notice, stuck, starved and orphan may last before they are violations, as in `{stuck: 5s}`"},
		{"faults", none, custom(s.readFaults, s.writeFaults), "what goes wrong, and when"},
		{"happens", none, custom(s.readHappens, func() string { return writeList(s.Happens, inFlow) }), "`[taken-over]`: the events that the scenario requires"},
		{"allow", none, custom(s.readAllow, func() string { return writeList(s.Allow, inFlow) }), "known risks, such as `[lost-key]`, that are tolerated for the locks that `expect` leaves out"},
		{"expect", otherwise("a defect fails"), custom(s.readExpect, s.writeExpect), "for each lock and property, how many runs must violate it"},
	}
}

// withDefaults returns a scenario with the fixed defaults. [deriveDefaults] sets the others.
func withDefaults() *Scenario {
	s := &Scenario{Client: *plainClient(), Bounds: map[string]time.Duration{}, Expect: map[string]map[string]Expectation{}}
	setDefaults(s.keys())
	return s
}

// validName matches names that are safe as a folder and on a command line.
var validName = regexp.MustCompile(`^[a-z0-9][a-z0-9-]{0,99}$`)

func (s *Scenario) readName(r *reader, e entry) {
	if s.Name = r.scalar(e, "my-scenario"); !validName.MatchString(s.Name) {
		r.fail(e.value.place, ErrValue, "name "+shown(s.Name)+" is not allowed", "use a to z, 0 to 9 and -, at most 100 of them")
	}
}

// checkServers limits the pairs of a client and a server to what the virtual world can tell apart.
func (s *Scenario) checkServers(r *reader, e entry) {
	if s.Servers*s.Clients > maxClients {
		r.fail(e.value.place, ErrValue, fmt.Sprintf("%d servers for %d clients are too many", s.Servers, s.Clients),
			fmt.Sprintf("use at most %d clients", maxClients/s.Servers))
	}
}

// maxNeighbourPairs leaves the virtual world room to tell the neighbours' connections apart.
const maxNeighbourPairs = 15

func (s *Scenario) readClient(r *reader, e entry) {
	for _, kv := range r.mapping("client", e.value, "{depth: 3}") {
		r.lookup("key of client", kv, s.Client.keys()).read(r, kv)
	}
	if s.Client.Threads > 1 && !s.Client.OwnLocks && s.Client.Depth > 1 {
		r.fail(e.value.place, ErrValue, "threads that share a lock object cannot enter it several deep: it would take them for one owner",
			"add lock-objects: own")
	}
	if c := s.Client; c.Readers > s.Clients || (c.Readers > 0 && (c.Threads > 1 || c.Keys > 1)) {
		r.fail(e.value.place, ErrValue, "readers are clients with one thread and one key", fmt.Sprintf("use at most %d, and remove threads and keys", s.Clients))
	}
	if c := s.Client; c.TimerDelay.Max > 0 && (c.Attempts != 1 || c.AskEvery <= c.TimerDelay.Max) {
		r.fail(e.value.place, ErrValue, "timer-delay needs a period that is longer, and one try in each", "add attempts: 1, and ask-every with the job's period")
	}
	if s.Client.Closes && s.Client.ShutsDown {
		r.fail(e.value.place, ErrValue, "a client cannot both close and shut down inside", "remove close or shutdown")
	}
	if most := maxNeighbourPairs / s.Servers; s.Client.Neighbours != "" && (s.Client.Keys > 1 || s.Clients > most) {
		r.fail(e.value.place, ErrValue, "neighbours need few clients with one key each", fmt.Sprintf("use at most %d clients, and remove keys", most))
	}
	if s.threads() > maxClients {
		r.fail(e.value.place, ErrValue, fmt.Sprintf("%d clients with %d threads each are too many", s.Clients, s.Client.Threads),
			fmt.Sprintf("use at most %d threads in all", maxClients))
	}
}

func (s *Scenario) checkRenew(r *reader, e entry) {
	if s.Renew >= s.Lease {
		r.fail(e.value.place, ErrValue, fmt.Sprintf("renew %s must be less than the lease %s", s.Renew, s.Lease),
			fmt.Sprintf("a third of it, %s, is usual", (s.Lease/3).Round(time.Millisecond)))
	}
}

func (s *Scenario) checkMargin(r *reader, e entry) {
	if left := s.Lease - cmp.Or(s.Renew, s.Lease/3); s.Margin >= left {
		r.fail(e.value.place, ErrValue, fmt.Sprintf("margin %s ends the lease before its first renewal", s.Margin),
			fmt.Sprintf("use less than %s, or a longer lease", left.Round(time.Millisecond)))
	}
}

func (s *Scenario) readRequire(r *reader, e entry) {
	for _, kv := range r.mapping("require", e.value, "{sections: 3}") {
		r.word("key", kv.key, []string{"sections"})
		s.MinSections = int(r.integer(kv, 1, maxClients*maxSections))
	}
	if all := s.threads() * s.Sections; s.MinSections > all {
		r.fail(e.value.place, ErrValue, fmt.Sprintf("require asks for %d sections of a run that has %d", s.MinSections, all),
			fmt.Sprintf("use at most %d", all))
	}
}

func (s *Scenario) writeRequire() Draft { return Draft{}.With("sections", s.MinSections) }

// checkReplica rejects what cannot be combined with a readable replica.
func (s *Scenario) checkReplica(r *reader, e entry) {
	switch {
	case s.ReplicaLag == 0:
	case s.Servers > 1:
		r.fail(e.key.place, ErrValue, "replica-lag needs a single server", "remove servers")
	case 2*s.Clients > maxClients:
		r.fail(e.key.place, ErrValue, "too many clients for replica-lag", fmt.Sprintf("use at most %d", maxClients/2))
	case slices.ContainsFunc(s.Faults, func(p chaos.Plan) bool { return p.Spec.Name == "failover" }):
		r.fail(e.key.place, ErrValue, "a failover would promote the replica that clients read", "remove replica-lag or the failover")
	}
}
