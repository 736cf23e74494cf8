package attempt

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/history"
)

func TestAGrowingLogFindsWhatAScanFinds(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 1))
	kinds := []history.Kind{history.Waiting, history.Locked, history.Left}
	var j journal
	var now int64
	for seq := range 500 {
		now += random.Int64N(2)
		j.events = append(j.events, &Event{Event: &history.Event{Seq: seq, At: now, Kind: kinds[random.IntN(3)], Client: []string{"A", "B"}[random.IntN(2)]}})
		since, until := j.events[random.IntN(seq+1)], random.Int64N(now+1)
		for _, f := range []Filter{Is(history.Left), By("A", history.Left), By("B", history.Left), By("A", history.Left, history.Locked)} {
			want := slices.DeleteFunc(slices.Clone(j.events), func(e *Event) bool { return e.Seq <= since.Seq || e.At > until || !f.Match(e) })
			if got := j.log().After(since).Until(until).All(f).Events; !slices.Equal(got, want) {
				t.Fatalf("%q after event %d, until %d: got %d events, want %d", f.key, since.Seq, until, len(got), len(want))
			}
		}
	}
}

func TestAFilterReadsEachEventOnce(t *testing.T) {
	var events []*Event
	for seq := range 100 {
		events = append(events, &Event{Event: &history.Event{Seq: seq}})
	}
	l, tested := LogFrom(events), 0
	for _, e := range events {
		l.After(e).First(Where("none", func(*Event) bool { tested++; return false }))
	}
	if tested != len(events) {
		t.Errorf("%d tests of %d events", tested, len(events))
	}
}

func TestShortStretchesAreScannedUntilAnIndexPays(t *testing.T) {
	var events []*Event
	for seq := range 100 {
		events = append(events, &Event{Event: &history.Event{Seq: seq}})
	}
	before, tested := FilterTests(), int64(0)
	stretch := LogFrom(events).After(events[50]).UpTo(events[55])
	for _, want := range []int64{5, 10, 110, 110} {
		got := stretch.All(Where("even", func(e *Event) bool { tested++; return e.Seq%2 == 0 }))
		if !slices.Equal(got.Events, []*Event{events[52], events[54]}) {
			t.Errorf("got %d events, want numbers 52 and 54", got.Len())
		}
		if counted := FilterTests() - before; tested != want || counted != want {
			t.Errorf("%d tests, of which %d were counted; want %d", tested, counted, want)
		}
	}
}

func TestFaultsOnFindsWhatAScanFinds(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 1))
	r := newRun(history.Header{})
	for now := range int64(500) {
		r.add(&history.Event{
			Seq: int(now), At: now, Dur: random.Int64N(20), Fault: "1:pause", Client: []string{"", "A.1", "B"}[random.IntN(3)],
			Kind: []history.Kind{history.Fired, history.Over, history.Occupied}[random.IntN(3)],
		})
		from := random.Int64N(now + 1)
		until := from + random.Int64N(10)
		want := slices.DeleteFunc(slices.Clone(r.AllFaults), func(f *Fault) bool {
			return f.Fired.At > until || f.Until < from || f.Fired.Client == "B" || !f.Has(chaos.Stops, Busy)
		})
		if got := r.FaultsOn("A.2", from, until, chaos.Stops, Busy); !slices.Equal(got, want) {
			t.Fatalf("from %d until %d: got %d faults, want %d", from, until, len(got), len(want))
		}
		if got := r.LastFaultOn("A.2", from, until, chaos.Stops, Busy); got != want.Fired() {
			t.Fatalf("from %d until %d: the last fault is %+v", from, until, got)
		}
	}
}
