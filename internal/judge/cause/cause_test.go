package cause

import (
	"cmp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/attempt"
	"github.com/lockchaos/simrun/internal/judge/check"
)

// step is an event at a time in seconds.
type step struct {
	at float64
	history.Event
}

const lease = int64(30 * time.Second)

func does(at float64, client string, kinds ...history.Kind) (steps []step) {
	for _, kind := range kinds {
		e := history.Event{Kind: kind, Client: client, Section: 1}
		switch kind {
		case history.Locked:
			e.Dur = lease
		case history.Expired:
			e.Client, e.Owner = "", client
		case history.Unlocked:
			e.Owner = client
		}
		steps = append(steps, step{at, e})
	}
	return steps
}

func enters(at float64, client string) []step {
	return does(at, client, history.Waiting, history.Locked, history.Acquired, history.Entered)
}

func suffers(client, name string, from, until float64) []step {
	return []step{
		{from, history.Event{Kind: history.Fired, Client: client, Fault: "1:" + name, Dur: int64((until - from) * 1e9)}},
		{until, history.Event{Kind: history.Over, Client: client, Fault: "1:" + name}},
	}
}

// play judges the history of a lock that neither renews nor tells its holder.
func play(parts ...[]step) *Judge { return playIn(header(), parts...) }

func header() history.Header {
	return history.Header{Clients: []string{"A", "B", "C"}, Lease: lease, Traits: &history.Traits{Keyed: true}}
}

func playIn(h history.Header, parts ...[]step) *Judge {
	steps := slices.Concat(parts...)
	slices.SortStableFunc(steps, func(a, b step) int { return cmp.Compare(a.at, b.at) })
	j := NewJudge(h)
	for i, s := range steps {
		s.Seq, s.At = i+1, int64(s.at*1e9)
		j.Event(&s.Event)
	}
	return j
}

func overlaps(j *Judge) (signatures []string) {
	for _, v := range j.Report().Violations {
		if v.Property == "overlap" {
			signatures = append(signatures, v.Signature())
		}
	}
	return slices.Compact(signatures)
}

func TestALimitCoversOnlyItsClientAndItsTime(t *testing.T) {
	for _, tt := range []struct {
		name          string
		fault         []step
		loses, leaves float64
		want          string
	}{
		{"the holder is paused", suffers("A", "pause", 5, 40), 30, 40.1, "paused-holder"},
		{"it works on afterwards", suffers("A", "pause", 5, 40), 30, 50, "paused-holder loss-not-reported"},
		{"another client is paused", suffers("C", "pause", 5, 40), 30, 40.1, "no-renewal loss-not-reported"},
		{"the pause is long over", suffers("A", "pause", 5, 20), 30, 40.1, "no-renewal loss-not-reported"},
		{"the pause comes too late", suffers("A", "pause", 35, 40), 30, 40.1, "no-renewal loss-not-reported"},
		{"Redis loses the key", suffers("", "failover", 5, 5), 5, 20, "lost-key"},
		{"the holder works beyond its lease too", suffers("", "failover", 5, 5), 5, 33, "lost-key loss-not-reported"},
		{"the key is gone for no reason", nil, 5, 20, "unexplained(a holder's key ended before its lease did)"},
	} {
		j := play(enters(0, "A"), tt.fault, does(tt.loses, "A", history.Expired), enters(tt.loses, "B"), does(tt.leaves, "A", history.Left))
		if got := overlaps(j); !slices.Equal(got, []string{"overlap " + tt.want}) {
			t.Errorf("%s: got %q, want %s", tt.name, got, tt.want)
		}
	}
}

func TestALongRunKeepsTheOriginOfAKeyThatStands(t *testing.T) {
	endless := []step{{0, history.Event{Kind: history.Locked, Client: "A"}}}
	parts := [][]step{does(0, "A", history.Waiting), endless, suffers("A", "partition", 0, 1), does(1, "A", history.Refused)}
	for i := range attempt.Window / 2 {
		at := 2 + float64(i)/100
		parts = append(parts, does(at, "A", history.Waiting, history.Command, history.Refused))
	}
	parts = append(parts, does(1000, "", history.End))
	var got []string
	for _, v := range play(parts...).Report().Violations {
		got = append(got, v.Signature())
	}
	slices.Sort(got)
	if want := []string{"orphan acquire-leaves-key!", "stuck no-expiry"}; !slices.Equal(slices.Compact(got), want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func sends(at float64, client, name string) []step {
	return []step{{at, history.Event{Kind: history.Command, Client: client, Detail: name}}}
}

func TestALockThatReadsItsConstantTokenBack(t *testing.T) {
	twin := []step{{1, history.Event{Kind: history.SameToken, Client: "B", Owner: "A"}}}
	for _, tt := range []struct {
		earlier, later []step
		want           string
	}{
		{twin, nil, "shared-token"},
		{twin, suffers("B", "partition", 2, 9), "shared-token"},
		{nil, suffers("B", "partition", 2, 9), "enters-without-grant"},
	} {
		second := slices.Concat(does(2, "B", history.Waiting), sends(2, "B", "set"), sends(2, "B", "get"), does(2, "B", history.Acquired, history.Entered))
		j := play(enters(0, "A"), does(1, "B", history.Waiting), tt.earlier, does(1, "B", history.Refused), second, tt.later, does(5, "A", history.Left))
		if got := overlaps(j); !slices.Equal(got, []string{"overlap " + tt.want}) {
			t.Errorf("got %q, want %s", got, tt.want)
		}
	}
}

func TestARepeatedAcquireIsNoRenewal(t *testing.T) {
	h := header()
	h.Traits = nil
	refresh := []step{{0, history.Event{Kind: history.Renewed, Client: "A", Owner: "A", Dur: lease}}}
	first := slices.Concat(does(0, "A", history.Waiting, history.Locked), refresh, does(0, "A", history.Acquired, history.Entered))
	j := playIn(h, first, does(30, "A", history.Expired), enters(30, "B"), does(40, "A", history.Left))
	if got := overlaps(j); !slices.Equal(got, []string{"overlap no-renewal loss-not-reported"}) {
		t.Errorf("got %q", got)
	}
}

func TestAShutdownIsAReasonToStopTheHolder(t *testing.T) {
	shutdown := []step{{5, history.Event{Kind: history.Closed, Client: "A", Detail: history.Shutdown, Call: history.InClose}}}
	for want, before := range [][]step{shutdown, nil} {
		r := play(enters(0, "A"), before, does(5, "A", history.Noticed, history.Aborted, history.Left)).Report()
		if len(r.Findings) != want || (before != nil && r.Story.Missing != "") {
			t.Errorf("got %v and %q, want %d findings", r.Findings, r.Story.Missing, want)
		}
	}
}

func TestALateCopyOfAnAcquireIsNoRenewal(t *testing.T) {
	for renews, want := range map[bool]string{false: "loss-not-reported", true: "renewal-retakes-key"} {
		h := header()
		h.Traits.Renews = renews
		rival := slices.Concat(enters(31, "B"), does(61, "B", history.Expired))
		j := playIn(h, enters(0, "A"), does(30, "A", history.Expired), rival, does(62, "A", history.Locked), does(70, "A", history.Left))
		if got := overlaps(j); len(got) != 1 || !strings.HasSuffix(got[0], want) {
			t.Errorf("got %q, want %s", got, want)
		}
	}
}

func TestAKeyThatIsLostBeforeItsGrantArrivesIsNoReusedToken(t *testing.T) {
	removed := step{1.001, history.Event{Kind: history.Changed, Detail: history.KeyRemoved}}
	replaced := slices.Concat(suffers("", "delete", 1.001, 1.001), []step{removed}, changed(1.0015, history.KeyCreated))
	for want, fault := range map[string][]step{"lost-key": replaced, "reused-token": nil} {
		h := header()
		h.Clients, h.Latency = []string{"A.1", "A.2"}, int64(time.Millisecond)
		j := playIn(h, does(1, "A.1", history.Waiting), does(1.001, "A.2", history.Waiting), changed(1.001, history.KeyCreated), fault,
			does(1.002, "A.1", history.Acquired, history.Entered), does(1.003, "A.2", history.Acquired, history.Entered), does(3, "A.1", history.Left))
		if got := overlaps(j); !slices.Equal(got, []string{"overlap " + want}) {
			t.Errorf("got %q, want %s", got, want)
		}
	}
}

func TestAKeyFromALateTryIsNotTheFaultOfTheRelease(t *testing.T) {
	late := slices.Concat(does(30, "A", history.Expired), does(31, "A", history.Locked))
	j := play(enters(0, "A"), late, does(35, "A", history.Left, history.Releasing, history.Released), does(61, "A", history.Expired))
	if found := j.Report().Violations; len(found) == 0 || found[len(found)-1].Signature() != "orphan acquire-leaves-key" {
		t.Errorf("got %v", found)
	}
}

func TestAHoldersFindingStandsAtNoRequestOfAnotherThread(t *testing.T) {
	h := header()
	h.Clients, h.Traits = []string{"A.1", "A.2", "B"}, &history.Traits{Keyed: true, Renews: true}
	neighbour := slices.Concat(enters(0, "A.1"), does(1, "A.1", history.Left, history.Releasing, history.Unlocked, history.Released))
	cleanUp := []step{{10, history.Event{Kind: history.Command, Client: "A", Detail: "del", Keys: "2", Call: history.InBackground, Of: 1}}}
	j := playIn(h, neighbour, enters(2, "A.2"), cleanUp, does(32, "A.2", history.Expired), enters(32, "B"), does(40, "A.2", history.Left))
	violations := j.Report().Violations
	overlap := violations[slices.IndexFunc(violations, func(v check.Violation) bool { return v.Property == "overlap" })]
	_, culprits := causesOf(j.run, &overlap)
	if slices.ContainsFunc(culprits, func(e *attempt.Event) bool { return e != nil && e.Detail == "del" }) {
		t.Error("a finding of A.2 stands at the clean-up of A.1")
	}
}
