package required

import (
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/attempt"
	"github.com/lockchaos/simrun/internal/judge/state"
)

// events reads "SECONDS CLIENT KIND [DURATION or DETAIL]", separated by semicolons.
func events(t *testing.T, script string) (all []*history.Event) {
	t.Helper()
	for line := range strings.SplitSeq(script, ";") {
		w := append(strings.Fields(line), "")
		at, err := strconv.Atoi(w[0])
		if err != nil {
			t.Fatal(err)
		}
		e := &history.Event{At: int64(at) * int64(time.Second), Client: w[1], Kind: history.Kind(w[2]), Detail: w[3]}
		if d, err := time.ParseDuration(w[3]); err == nil {
			e.Dur = int64(d)
		}
		switch e.Kind {
		case history.Expired:
			e.Client, e.Owner = "", w[1]
		case history.Unlocked:
			e.Owner = w[1]
		case history.Refused:
			if w[3] == "deadline" {
				e.Value = history.ContextEnded
			}
		}
		all = append(all, e)
	}
	return all
}

func witnessOf(t *testing.T, happens, script string) *Witness {
	t.Helper()
	var tracker attempt.Tracker
	st := state.New(history.Header{Lease: int64(30 * time.Second), Happens: strings.Fields(happens)}, 0)
	w := NewWitness(st)
	for _, raw := range events(t, script) {
		e := tracker.Follow(raw)
		st.Update(e)
		w.Event(e)
	}
	return w
}

func TestOutcome(t *testing.T) {
	const in = "0 A waiting; 0 A locked 30s; 0 A acquired; 0 A entered;"
	for _, tt := range []struct{ name, happens, script, missing, notApplicable string }{
		{"somebody waits", "contended", in + "1 B waiting", "", ""},
		{"nobody waits", "contended", in + "1 A left; 2 B waiting", "had to wait", ""},
		{"entry during a pause", "taken-over lease-lost holder-hit", in + "1 A fired 40s; 30 A expired; 31 B entered", "", ""},
		{"entry after a crash", "taken-over", in + "1 A crashed; 31 B entered", "", ""},
		{"the pause ends too soon", "taken-over", in + "1 A fired 4s; 5 A over; 6 A left; 7 B entered", "no other client", ""},
		{"the pause hits a waiter", "taken-over", in + "1 C fired 40s; 6 A left; 7 B entered", "no other client", ""},
		{"the pause begins before any key", "taken-over", "0 C fired 40s; " + in + "6 A left", "no other client", ""},
		{"a release is no loss", "lease-lost", in + "1 A fired 4s; 6 A left; 6 A unlocked", "lost its key", ""},
		{"a timeout right after a fault", "timed-out", in + "1 B fired 1s; 2 B over; 2 B waiting; 3 B refused deadline", "", ""},
		{"an error right after a fault", "timed-out", in + "1 B fired 1s; 2 B over; 2 B waiting; 3 B refused network", "no acquire failed", ""},
		{"a fault uses up the time", "timed-out", in + "1 B waiting; 1 B fired 1s; 2 B over; 3 B refused deadline", "no acquire failed", ""},
		{"a longer lease", "taken-over", "0 A locked 1m; 1 A fired 40s", "", "chooses a lease"},
		{"a lease that no scenario outlasts", "taken-over", "0 A locked 5m; 1 A fired 40s", "pass Env.Lease", ""},
		{"no expiry", "lease-lost", "0 A locked; 1 A fired 40s", "", "no expiry"},
		{"renewal", "renewal outlived finished", in + "10 A command pexpire; 45 A checked; 45 A left", "", ""},
		{"a ping is no renewal", "renewal", in + "10 A command ping; 45 A left", "", "never renews"},
		{"too short to tell", "renewal", in + "5 A left", "before the lock tried", ""},
		{"polls", "subscription", in + "1 B waiting; 1 B command set", "", "no waiter subscribed"},
		{"not reentrant", "reentry", in + "1 A unsupported reenter", "", "cannot reenter"},
		{"renewals without effect", "", in + "10 A command set; 27 A aborted", "never extended the key", ""},
		{"gives up early", "", in + "2 A aborted", "no work was done", ""},
		{"gives up in time", "", in + "1 B fired 1s; 27 A aborted", "", "never renews"},
		{"a fault explains the abort", "", in + "1 A fired 40s; 27 A aborted", "", ""},
		{"a cap", "finished", in + "10 A command set; 40 A aborted", "", "stops renewing"},
		{"a fact of a later version", "other", in + "1 A left", "does not know", ""},
	} {
		w := witnessOf(t, tt.happens, tt.script)
		says := func(got, want string) bool {
			return strings.Contains(got, want) && (got == "") == (want == "")
		}
		if o := w.Outcome(); !says(o.Missing, tt.missing) || !says(o.NotApplicable, tt.notApplicable) {
			t.Errorf("%s: %+v, want missing %q, not applicable %q", tt.name, o, tt.missing, tt.notApplicable)
		}
	}
}

func TestStepsAreLearned(t *testing.T) {
	const section = `0 A waiting; 0 A command hello; 0 A command exists; 0 A command set; 0 A locked; 0 A acquired; 0 A entered;
1 B waiting; 1 B command set; 1 B refused; 9 A command get; 9 A command pexpire; 9 A renewed; 9 A left;
9 A releasing; 9 A command get; 9 A command del; 9 A unlocked; 9 A command lpush; 9 A released`
	s := NewSteps(history.Header{})
	for _, want := range []string{"locking=set renewing=get unlocking=get", "locking=set renewing=pexpire unlocking=del"} {
		var got []string
		for _, e := range events(t, section) {
			if step := s.Event(e); step != "" {
				got = append(got, step+"="+e.Detail)
			}
		}
		if strings.Join(got, " ") != want {
			t.Errorf("steps %q, want %q", got, want)
		}
	}
}

func TestReasonsHaveTheirCode(t *testing.T) {
	const in = "0 A waiting; 0 A locked 30s; 0 A acquired; 0 A entered;"
	for _, tt := range []struct {
		happens, script string
		want            Kind
	}{
		{"taken-over", "0 A locked 1m; 1 A fired 40s", LongLease},
		{"taken-over", "0 A locked 5m; 1 A fired 40s", LongLease},
		{"", in + "2 A aborted", NoWork},
		{"", in + "10 A command set; 27 A aborted", Other},
		{"timed-out", in + "1 A left", NoTimeout},
		{"contended", in + "1 A left", Other},
		{"", "0 A waiting; 0 A command wait", Unconfirmed},
	} {
		w := witnessOf(t, tt.happens, tt.script)
		if got := w.Outcome(); got.Code != tt.want || got == (Outcome{}) {
			t.Errorf("%s: %+v, want a reason with the code %q", tt.script, got, tt.want)
		}
	}
}
