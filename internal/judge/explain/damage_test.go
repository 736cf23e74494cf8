package explain

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/lockchaos/simrun/internal/dev/historytest"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/check"
)

// overtaken is a history in which A's lease expires and B enters.
const overtaken = `
0s A waiting
0s A locked dur=10s
0s A acquired
0s A entered
0s A read value=100
1s B waiting
10s - expired owner=A
10s B locked dur=10s
10s B acquired
10s B entered
10s B read value=100
`

const bothWrite = overtaken + "15s A wrote value=99\n15s A left\n18s B wrote value=99\n18s B left\n"

func firstOf(t *testing.T, r check.Report, property string) check.Violation {
	t.Helper()
	i := slices.IndexFunc(r.Violations, func(v check.Violation) bool { return v.Property == property })
	if i < 0 {
		t.Fatalf("no %s among %v", property, r.Violations)
	}
	return r.Violations[i]
}

func TestDamage(t *testing.T) {
	const alone = "0s A waiting\n0s A locked dur=10s\n0s A acquired fence=5\n0s A entered\n"
	const released = alone + "1s A left\n1s A releasing\n1s A unlocked\n1s A released\n"
	const orphaned = "0s A waiting\n0s A locked dur=10s\n0s A refused\n0s A gave-up\n"
	for _, tt := range []struct {
		property, history string
		harm              check.Harm
		want              string
	}{
		{"stale-write", bothWrite, check.WrongData, "B writes 99 too: two sold, stock down by one"},
		{"lost-update", bothWrite, check.WrongData, "B writes 99 too: two sold, stock down by one"},
		{"overlap", bothWrite, check.WrongData, "B writes 99 too: two sold, stock down by one"},
		{"stale-write", overtaken + "11s B wrote value=99\n11s B left\n12s C entered\n12s C read value=99 version=1\n13s C wrote value=98 version=1\n13s C left\n15s A wrote value=99",
			check.WrongData, "A writes 99 and undoes the sale of B: three sold, stock down by one"},
		{"stale-write", overtaken + "15s A wrote value=99\n15s A left\n16s B aborted\n16s B left",
			check.WrongData, "B read stock 100, and A changed it to 99; B rolls back, so no sale is lost"},
		{"lost-update", alone + "1s A wrote value=99\n2s - end value=97", check.WrongData, "at the end: one sold, stock down by three"},
		{"overlap", overtaken + "12s A aborted\n12s A left\n18s B wrote value=99\n18s B left",
			check.TwoInside, "A and B are in the critical section together for 2.00 s; A rolls back, so no sale is lost"},
		{"overlap", overtaken + "12s A rejected\n12s A left\n18s B wrote value=99\n18s B left",
			check.TwoInside, "A and B are in the critical section together for 2.00 s; the fence stops A's write, so no sale is lost"},
		{"overlap", "header cut=yes" + overtaken + "12s B checked", check.TwoInside, "A and B are in the critical section together for 2.00 s; the history ends before A writes"},
		{"overlap", "header permits=2\n0s A entered\n1s B entered\n2s C entered\n3s B wrote value=99\n3s A wrote value=99\n3s A left",
			check.TwoInside, "A, B and C are in the critical section together for 1.00 s; the semaphore admits two"},
		{"foreign-release", alone + "2s B unlocked owner=A\n3s C entered\n4s C crashed\n5s A wrote value=99\n5s A left",
			check.TwoInside, "A and C are in the critical section together for 1.00 s; C never writes, so no sale is lost"},
		{"late-notice", alone + "10s - expired owner=A\n15s A left", check.OtherFlaw, "A stays at work for 5.00 s after losing the lock; no other client enters this time"},
		{"false-release", alone + "9s A left\n10s - expired owner=A\n11s A releasing\n11s A released", check.OtherFlaw, "none this time: no other client enters, and no sale is lost"},
		{"old-fence", released + "2s B waiting\n2s B locked\n2s B acquired fence=1\n2s B entered\n3s B rejected\n3s B left",
			check.LockedOut, "B holds the lock, but the store refuses its write: its work is lost"},
		{"zombie", released + "2s A renewed dur=10s", check.OtherFlaw, "A's renewal can keep other clients out for 10.0 s more"},
		{"orphan", orphaned + "4s B waiting\n5s C waiting\n10s - expired owner=A\n11s B acquired", check.LockedOut, "B is kept waiting for 6.00 s; two clients are waiting"},
		{"orphan", orphaned + "10s - expired owner=A", check.OtherFlaw, "none this time: no client waits for the lock meanwhile"},
		{"orphan", orphaned + "1s B waiting\n2s B refused\n2s B gave-up\n6s B waiting\n7s B refused\n7s B gave-up\n10s - expired owner=A",
			check.LockedOut, "B is kept waiting for 6.00 s and gives up"},
		{"stuck", "1s B waiting\n20s - end", check.LockedOut, "B is kept waiting for 19.0 s and still waits at the end"},
		{"starved", alone + "1s B waiting\n200s A left\n201s B acquired", check.LockedOut, "B is kept waiting for 199 s"},
		{"leak", "1s - residue detail=goroutine", check.OtherFlaw, "none in this run, but leftovers add up in a long-running service"},
	} {
		t.Run(tt.property, func(t *testing.T) {
			h, events := historytest.Script(t, tt.history)
			if d := DamageOf(h, events, firstOf(t, judge(h, events), tt.property)); d.Text != tt.want || d.Harm != tt.harm {
				t.Errorf("got  %s: %s\nwant %s: %s", d.Harm, d.Text, tt.harm, tt.want)
			}
		})
	}
}

func TestDamageAndOutlineOfALostSale(t *testing.T) {
	h, events := historytest.Script(t, bothWrite)
	v := firstOf(t, judge(h, events), "stale-write")
	d := DamageOf(h, events, v)
	want := Damage{
		Harm: check.WrongData, Title: "Two sold, stock down by one", Text: d.Text, At: 18e9,
		Clients: []string{"A", "B"}, Events: []int{5, 11, 12, 14}, From: 10e9, Until: 15e9, During: "two holders for 5.00 s",
	}
	if diff := cmp.Diff(want, d); diff != "" {
		t.Errorf("damage (-want +got):\n%s", diff)
	}
	outline := `=> 1. 0.000 s  A enters and reads stock 100
=> 2. 10.000 s  A's key expires; B enters too and reads stock 100
=> 3. 15.000 s  A writes stock 99 with a lease it lost 5.00 s ago
`
	if diff := cmp.Diff(outline, narration(Outline(h, events, v, d))); diff != "" {
		t.Errorf("outline (-want +got):\n%s", diff)
	}
}

// In any history, every violation has a damage, and the checkers confirm what it claims.
func TestAnExpiryNamesThePauseOnlyIfItHeldBackARenewal(t *testing.T) {
	const pause = "2s A fired fault=1:pause dur=12s\n"
	for _, c := range []struct {
		fault         string
		renews, names bool
	}{{pause, true, true}, {pause, false, false}, {pause + "3s A over fault=1:pause\n", true, false}} {
		h, events := historytest.Script(t, strings.Replace(bothWrite, "10s - expired", c.fault+"10s - expired", 1))
		h.Traits = &history.Traits{Keyed: true, Renews: c.renews}
		v := firstOf(t, judge(h, events), "stale-write")
		for _, steps := range [][]Step{Narrate(h, events, v), Outline(h, events, v, DamageOf(h, events, v))} {
			if got := narration(steps); strings.Contains(got, "while A stands still and cannot renew") != c.names {
				t.Errorf("%+v:\n%s", c, got)
			}
		}
	}
}

func TestDamageAgreesWithTheCheckers(t *testing.T) {
	for seed := range uint64(20) {
		h, events := historytest.Wild(seed, 200)
		all := judge(h, events).Violations
		for _, v := range all {
			d := DamageOf(h, events, v)
			if d.Title == "" || d.Text == "" || d.Until < d.From {
				t.Errorf("seed %d: %+v has the damage %+v", seed, v, d)
			}
			for claim, property := range map[string]string{"stock down by": "lost-update", "critical section together": "overlap"} {
				if strings.Contains(d.Text, claim) && !slices.ContainsFunc(all, func(o check.Violation) bool { return o.Property == property }) {
					t.Errorf("seed %d: %q without %s", seed, d.Text, property)
				}
			}
		}
	}
}

func narration(steps []Step) (out string) {
	for i, s := range steps {
		mark := ""
		if s.Key {
			mark = " *"
		}
		out += fmt.Sprintf("=> %d. %.3f s  %s%s\n", i+1, float64(s.At)/1e9, s.Text, mark)
	}
	return out
}
