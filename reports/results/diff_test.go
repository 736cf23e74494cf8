package results

import "testing"

func breaching(names ...string) Strategy {
	s := Strategy{Name: "ours", Runs: 10, Verdict: Pass, Expectation: AsExpected, Violations: map[string]Breach{}}
	for _, n := range names {
		s.Violations[n] = Breach{Count: 3, Runs: 3, FirstSeed: 1}
	}
	s.JudgeGuarantee(true)
	return s
}

func with(s Strategy, change func(*Strategy)) Strategy {
	change(&s)
	s.JudgeGuarantee(s.UnknownRuns == 0)
	return s
}

func often(name string, runs, each int) Strategy {
	s := breaching(name)
	s.Violations[name] = Breach{Count: runs * each, Runs: runs, Squares: runs * each * each, FirstSeed: 1}
	return s
}

func once(name string, seed uint64, runs int) func(*Strategy) {
	return func(s *Strategy) { s.Runs, s.Violations[name] = runs, Breach{Count: 1, Runs: 1, FirstSeed: seed} }
}

func finishes(each int) func(*Strategy) {
	return func(s *Strategy) { s.Price = &Price{Finished: s.Runs * each, FinishedSquares: s.Runs * each * each} }
}

func unclear(s *Strategy) { s.UnknownRuns, s.Verdict, s.Expectation = 1, Unknown, NotAsked }

func of(cells ...Strategy) Results {
	return Results{Scenarios: []Scenario{{Name: "expiry", Strategies: cells}}}
}

// What counts as worse, what as better, and the verdict of a run that is compared with
// a baseline: never a pass where too little is known.
func TestChange(t *testing.T) {
	holds, unknown := breaching(), with(breaching(), unclear)
	changed := func(s *Strategy) { s.Expectation, s.Verdict = Changed, Fail }
	for _, tt := range []struct {
		name    string
		was, is Strategy
		want    Change
		verdict Verdict
	}{
		{"holds as before", holds, holds, Unchanged, Pass},
		{"broken as before", breaching("overlap"), breaching("overlap"), Unchanged, Pass},
		{"broken against expectation, as before", with(breaching("overlap"), changed), with(breaching("overlap"), changed), Unchanged, Pass},
		{"holds no longer", holds, breaching("leak"), Worse, Fail},
		{"not known to hold any longer", holds, unknown, Worse, Fail},
		{"not known, and broken now", unknown, breaching("leak"), Worse, Fail},
		{"a more severe harm", breaching("overlap"), breaching("stale-write"), Worse, Fail},
		{"one more property", breaching("overlap"), breaching("overlap", "leak"), Worse, Fail},
		{"a panic", breaching("overlap"), with(breaching("overlap"), func(s *Strategy) { s.Findings = []Finding{{Class: "panic"}} }), Worse, Fail},
		{"not as expected any longer", holds, with(breaching(), changed), Worse, Fail},
		{"more of the same", breaching("overlap"), often("overlap", 10, 5), Worse, Fail},
		{"more of one, none of another", breaching("overlap", "lost-update"), often("overlap", 10, 5), Worse, Fail},
		{"less of the same", often("overlap", 10, 5), breaching("overlap"), Better, Pass},
		{"a little more", breaching("overlap"), often("overlap", 5, 1), Unchanged, Pass},
		{"a rare companion", breaching("overlap"), with(breaching("overlap"), once("leak", 4, 10)), Otherwise, Pass},
		{"a rare, worse harm", breaching("overlap"), with(breaching("overlap"), once("lost-update", 4, 10)), Worse, Fail},
		{"broken by a new seed", holds, with(breaching(), once("overlap", 40, 100)), Otherwise, Pass},
		{"broken by an old seed", holds, with(breaching(), once("overlap", 4, 100)), Worse, Fail},
		{"finishes less", with(holds, finishes(9)), with(holds, finishes(5)), Worse, Fail},
		{"safer, and finishes less", with(breaching("overlap"), finishes(9)), with(holds, finishes(5)), Better, Pass},
		{"safer, and finishes nothing", with(breaching("overlap"), finishes(9)), with(holds, finishes(0)), Worse, Fail},
		{"holds now", breaching("overlap"), holds, Better, Pass},
		{"one property less", breaching("overlap", "leak"), breaching("overlap"), Better, Pass},
		{"as expected again", with(breaching(), changed), holds, Better, Pass},
		{"known to hold", unknown, holds, Better, Pass},
		{"unknown as before", unknown, unknown, Unchanged, Unknown},
		{"broken, and unknown now: no gain", breaching("overlap"), unknown, Otherwise, Unknown},
		{"unknown in fewer runs: no loss", holds, with(unknown, func(s *Strategy) { s.Runs = 3 }), Otherwise, Unknown},
		{"holds in fewer runs: no gain", breaching("overlap"), with(breaching(), func(s *Strategy) { s.Runs = 3 }), Otherwise, Pass},
	} {
		d := Compare(of(tt.was), of(tt.is))
		if got, v := d.Cells[0].Change, d.Verdict(); got != tt.want || v != tt.verdict {
			t.Errorf("%s: change %d, verdict %s, want %d, %s", tt.name, got, v, tt.want, tt.verdict)
		}
	}
}

func TestCellsThatComeAndGo(t *testing.T) {
	fails := with(breaching("overlap"), func(s *Strategy) { s.Verdict = Fail })
	d := Compare(of(fails), of())
	if d.Count(Removed) != 1 || d.Count(Better) != 0 || d.CellVerdict(d.Cells[0]) != Pass || d.Verdict() != Unknown {
		t.Errorf("a cell that vanished: %+v, verdict %s; want it removed, and no gain", d.Cells, d.Verdict())
	}
	if d := Compare(of(), of(fails)); d.Count(Added) != 1 || d.Count(Worse) != 0 || d.Verdict() != Fail {
		t.Errorf("a new cell that fails: %+v, verdict %s; want it added, and judged as usual", d.Cells, d.Verdict())
	}
	early := of(breaching())
	early.Interrupted = true
	if v := Compare(of(breaching()), early).Verdict(); v != Unknown {
		t.Errorf("an interrupted run: %s", v)
	}
	if v := Compare(of(breaching()), Results{}).Verdict(); v != Unknown {
		t.Errorf("nothing ran: %s", v)
	}
}

func TestChangedScenario(t *testing.T) {
	for version := 1; version <= 2; version++ { // their files have no digest
		older, newer := of(breaching()), of(breaching("overlap"))
		older.Version, newer.Scenarios[0].Digest = version, "another"
		if d := Compare(older, newer); d.Count(Replaced) != 1 || d.Verdict() != Pass {
			t.Errorf("version %d: %+v, want a replaced scenario that passes", version, d.Cells)
		}
		newer.Scenarios[0].Strategies[0].Verdict = Fail
		if v := Compare(older, newer).Verdict(); v != Fail {
			t.Errorf("version %d: a lock that fails the new scenario gets %s", version, v)
		}
	}
}

func TestAcceptUnknown(t *testing.T) {
	unknown := with(breaching(), unclear)
	for name, tt := range map[string]struct {
		was, is Strategy
		want    Verdict
	}{
		"as before":       {unknown, unknown, Pass},
		"newly unknown":   {breaching("overlap"), unknown, Unknown},
		"in all runs now": {unknown, with(unknown, func(s *Strategy) { s.UnknownRuns = s.Runs }), Unknown},
	} {
		d := Compare(of(tt.was), of(tt.is))
		d.AcceptUnknown = true
		if got := d.Verdict(); got != tt.want {
			t.Errorf("%s: %s, want %s", name, got, tt.want)
		}
	}
}

func TestASweepIsWorseOnlyByANewDefect(t *testing.T) {
	proving := func(scenario, defect string) Results {
		why := Cause{Name: defect, Fails: true}
		cell := breaching("orphan")
		cell.Verdict, cell.Explained = Fail, []Explanation{{Property: "orphan", Causes: []Cause{why}}}
		r := of(breaching())
		r.Add(Results{Scenarios: []Scenario{{Name: scenario, Strategies: []Strategy{cell}}}})
		r.Defects = []Defect{{Strategy: cell.Name, Cause: why}}
		return r
	}
	older := proving("sweep-tiny-a-set1-busy", "acquire-leaves-key")
	for defect, want := range map[string]Verdict{"acquire-leaves-key": Pass, "release-not-retried": Fail} {
		if got := Compare(older, proving("sweep-tiny-a-set2-busy", defect)).Verdict(); got != want {
			t.Errorf("with %s in another run: %s, want %s", defect, got, want)
		}
	}
}
