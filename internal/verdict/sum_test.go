package verdict

import (
	"encoding/json"
	"math/rand/v2"
	"reflect"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/scenarios"
)

func TestSumDoesNotDependOnTheOrder(t *testing.T) {
	rng := rand.New(rand.NewPCG(3, 4))
	var all []*Run
	for seed := uint64(1); seed <= 50; seed++ {
		r := check.Report{Waits: []int64{rng.Int64N(1e9)}}
		r.Sections, r.Aborted = 3, rng.IntN(2)
		if seed%4 == 0 {
			r.SoldOut = 1
		}
		if seed%3 == 0 {
			r.Violations = []check.Violation{{Property: "overlap", Size: rng.Int64N(100)}, {Property: "overlap", Size: rng.Int64N(100)}}
		}
		if seed%10 == 7 {
			r.Unknown = "too few sections"
		}
		if seed%10 == 9 {
			r.Findings = []check.Finding{{Class: "leak", Detail: "one"}, {Class: "leak", Detail: "two"}}
		}
		all = append(all, NewRun(seed, r))
	}
	sum := func() Sum {
		f := NewSum()
		for _, x := range all {
			x.Dead = x.Seed%25 == 0
			f.Add(x)
		}
		return f
	}
	want := sum()
	unexported := cmp.AllowUnexported(evidence{})
	for range 20 {
		rng.Shuffle(len(all), func(i, j int) { all[i], all[j] = all[j], all[i] })
		if diff := cmp.Diff(want, sum(), unexported); diff != "" {
			t.Fatal(diff)
		}
	}
}

func TestSumKeepsOnlyTheViolationsOfUnknownRuns(t *testing.T) {
	f := NewSum()
	breach := []check.Violation{{Property: "overlap"}}
	f.Add(NewRun(1, check.Report{Counters: check.Counters{Sections: 9, Aborted: 1}, Unknown: "thin", Violations: breach}))
	f.Add(NewRun(2, check.Report{Counters: check.Counters{Sections: 9}}))
	e := f.Evidence["overlap"]
	if f.Runs != 2 || f.Unknown != 1 || f.Sections != 9 || f.Aborted != 0 || e.runs != 1 || e.with != 0 || f.Breaches["overlap"].Runs != 1 {
		t.Errorf("%+v, %+v", f, e)
	}
	for _, tt := range []struct {
		name       string
		want       scenarios.Expectation
		with, runs int
	}{
		{"overlap", scenarios.None, 1, 2},
		{"overlap", scenarios.Some, 0, 1},
		{"overlap", scenarios.Every, 0, 1},
		{"aborted", scenarios.None, 0, 1},
	} {
		if e := f.evidenceFor(tt.name, tt.want); e.with != tt.with || e.runs != tt.runs {
			t.Errorf("%s, %s: %+v", tt.name, tt.want, e)
		}
	}
	if f.FirstEvidence != 2 || f.FirstAlive != 1 {
		t.Errorf("first evidence %d, first alive %d", f.FirstEvidence, f.FirstAlive)
	}
}

func TestSumCountsBrokenRuns(t *testing.T) {
	twice := []check.Violation{{Property: "overlap"}, {Property: "stale-write"}}
	a := NewSum()
	for seed, r := range []check.Report{
		{},
		{Violations: twice},
		{Violations: twice[1:], Findings: []check.Finding{{Class: "panic"}}},
		{Findings: []check.Finding{{Class: "leak"}}},
		{Findings: []check.Finding{{Class: check.Standstill}}},
		{Violations: twice[:1], Unknown: "too few sections"},
	} {
		a.Add(NewRun(uint64(seed+1), r))
	}
	if a.Broken != 4 {
		t.Errorf("%d broken runs, want 4: each counts once, and a machine that stood still is none", a.Broken)
	}
}

// Each field of a sum must outlive a file and a merge.
func TestSumsCombine(t *testing.T) {
	rng := rand.New(rand.NewPCG(5, 6))
	whole := NewSum()
	parts := []Sum{NewSum(), NewSum(), NewSum()}
	for seed := uint64(1); seed <= 200; seed++ {
		r := check.Report{Counters: check.Counters{
			Sections: 3, Finished: 2, LockOut: rng.Int64N(9), Aborted: rng.IntN(2), Rejected: rng.IntN(2), Commands: 9, Fenced: 1, SoldOut: rng.IntN(2),
			Unsupported: rng.IntN(2), Virtual: rng.Int64N(1e12), Inside: 5, Lost: 2,
		}, Waits: []int64{rng.Int64N(1e12), rng.Int64N(1e6)}}
		if r.Unsupported > 0 {
			r.Cannot = []string{[]string{"extend a lease", "be asked without waiting"}[rng.IntN(2)]}
		}
		if rng.IntN(3) == 0 {
			r.Violations = []check.Violation{{Property: "overlap", Size: rng.Int64N(100), Events: []int{int(seed)}, Clients: []string{"A"}}}
		}
		if rng.IntN(9) == 0 {
			r.Unknown, r.UnknownAfter = "too few sections", "no-expiry"
		}
		if rng.IntN(9) == 0 {
			r.Findings = []check.Finding{{Class: "panic", Detail: "one", Stack: "stack"}}
		}
		switch reason := string(rune('a' + seed%26)); seed % 7 {
		case 0:
			r.Story.Missing = reason
		case 1:
			r.Story.NotApplicable = reason
		}
		run := NewRun(seed, r)
		run.Dead, run.Wall = rng.IntN(9) == 0, time.Second
		if seed%50 == 0 {
			run.Repeated, run.Differs = true, "another event"
			run.Dead, run.Findings = true, []check.Finding{{Class: Spin}}
		}
		run.Worst = seed%67 == 0
		whole.Add(run)
		parts[rng.IntN(len(parts))].Add(run)
	}
	whole.Moments, parts[1].Moments = 7, 7
	for _, f := range reflect.VisibleFields(reflect.TypeFor[Sum]()) {
		if len(f.Index) <= 2 && reflect.ValueOf(whole).FieldByIndex(f.Index).IsZero() {
			t.Errorf("the test says nothing about %s", f.Name)
		}
	}
	sum := NewSum()
	for _, p := range parts {
		text, err := json.Marshal(p)
		if err != nil {
			t.Fatal(err)
		}
		read := NewSum()
		if err := json.Unmarshal(text, &read); err != nil {
			t.Fatal(err)
		}
		sum.Merge(&read)
	}
	if diff := cmp.Diff(whole, sum, cmp.AllowUnexported(evidence{})); diff != "" {
		t.Error(diff)
	}
}
