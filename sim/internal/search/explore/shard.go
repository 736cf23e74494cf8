package explore

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/runner/shard"
	"github.com/lockchaos/simrun/sim/internal/strategy"
)

// A search learns from its own runs, so each shard is a separate search with different scenarios.
// Its file holds the result of each run. A restarted shard draws the same scenarios and takes their
// results from the file. Only the merge judges.

// savedPlan is what a search depends on.
type savedPlan struct {
	Strategy string        `json:"strategy"`
	Seed     uint64        `json:"seed"`
	Runs     int           `json:"runs"`
	For      time.Duration `json:"for"`
	Faults   []string      `json:"faults"`
	Accept   []string      `json:"accept,omitempty"`
	Corpus   string        `json:"corpus"` // a hash of the initial corpus
}

// savedLine is one line of a shard's file; one of the fields is set.
type savedLine struct {
	Run    *run         `json:"run,omitempty"`
	Search *savedSearch `json:"search,omitempty"` // replaces the runs when the search is over
}

// savedSearch is what a merge needs of a search.
type savedSearch struct {
	Runs    int        `json:"runs"`
	Broken  int        `json:"broken"`
	Unknown int        `json:"unknown"`
	Stalls  int        `json:"stalls"`
	Seen    []sighting `json:"seen"`
	Kept    []example  `json:"kept"` // the runs that did something new

	UnknownReasons unknownReasons `json:"unknown_reasons,omitempty"`
}

// RunShard runs the share o.Shard of a search and saves it in a file, or continues from that file.
// o.Runs must be 0 or at least the number of shards. If the file belongs to another search, the
// error is [shard.ErrForeign].
func RunShard(ctx context.Context, o Search, file string, h shard.Header) (Progress, error) {
	s := newSearch(o)
	defer s.close()
	if err := s.corpus.read(); err != nil {
		return Progress{}, err
	}
	h.Shard = o.Shard
	h.Plan, _ = json.Marshal(savedPlan{o.Strategy.Name, o.Seed, o.Runs, o.For, o.Faults, o.Strategy.Accept, s.corpus.hash()}) // strings and integers cannot fail
	first, end := o.Shard.Share(len(s.corpus.old))
	s.corpus = corpus{old: s.corpus.old[first:end]}
	first, end = o.Shard.Share(o.Runs)
	s.Runs = end - first
	log, over, err := s.resume(file, h)
	if err != nil {
		return Progress{}, err
	}
	defer log.Close()
	if over != nil {
		return Progress{Runs: over.Runs, Broken: over.Broken, Unknown: over.Unknown}, nil
	}
	s.learned = func(r *run) error { return log.Add(savedLine{Run: r}) }
	if err := s.work(ctx); err != nil || ctx.Err() != nil {
		return s.tally, err
	}
	over = &savedSearch{Runs: s.tally.Runs, Broken: s.tally.Broken, Unknown: s.tally.Unknown, Stalls: s.stalls, Kept: s.corpus.added, UnknownReasons: s.unknown}
	for _, name := range sortedKeys(s.seen) {
		over.Seen = append(over.Seen, *s.seen[name])
	}
	return s.tally, log.Rewrite([]any{savedLine{Search: over}})
}

// resume reads the shard's file, if there is one, and writes it again without a damaged end.
func (s *search) resume(file string, h shard.Header) (log *shard.Log, over *savedSearch, err error) {
	var lines []any
	err = shard.Resume(file, "this search", &h, func(_ shard.Header, line json.RawMessage) error {
		var l savedLine
		switch err := json.Unmarshal(line, &l); {
		case err != nil:
			return err
		case l.Search != nil:
			over, lines = l.Search, []any{l}
		case l.Run == nil:
			return shard.ErrForeign
		case l.Run.Nth > len(s.known):
			return shard.ErrTorn
		case l.Run.Nth == len(s.known): // a lower number means that two processes ran this shard at once
			s.known, lines = append(s.known, l.Run), append(lines, l)
		}
		return nil
	})
	if err == nil || errors.Is(err, shard.ErrTorn) {
		log, err = shard.Write(file, h, lines)
	}
	return log, over, err
}

// Searched returns the search that the shards belong to.
func Searched(parts []shard.Part) (Search, error) {
	var p savedPlan
	err := json.Unmarshal(parts[0].Header.Plan, &p)
	lock, known := strategy.LookupInfo(p.Strategy)
	if err == nil && !known {
		err = fmt.Errorf("strategy %q is not registered", p.Strategy)
	}
	lock.Accept = slices.Concat(lock.Accept, p.Accept)
	return Search{Strategy: lock, Seed: p.Seed, Runs: p.Runs, For: p.For, Faults: p.Faults}, err
}

// Merge judges what all shards of a search saw, and adds it to the corpus in o.Dir.
func Merge(ctx context.Context, o Search, parts []shard.Part) (Result, error) {
	s := newSearch(o)
	defer s.close()
	if err := CheckVersion(s.corpus.dir); err != nil {
		return Result{}, err
	}
	parts = slices.SortedFunc(slices.Values(parts), func(a, b shard.Part) int { return cmp.Compare(a.Header.Shard.Number, b.Header.Shard.Number) })
	for _, p := range parts {
		whole := false
		_, err := shard.Read(p.Path, func(_ shard.Header, line json.RawMessage) error {
			var l savedLine
			if err := json.Unmarshal(line, &l); err != nil || l.Search == nil {
				return err
			}
			whole = true
			return s.merge(ctx, l.Search)
		})
		if err == nil && !whole {
			err = errors.New("its search is not over")
		}
		if err != nil {
			return Result{}, fmt.Errorf("%w: %s: %w; run it again to continue", shard.ErrUnfinished, p, err)
		}
	}
	s.For *= time.Duration(len(parts)) // judging may take as long as all searches did
	return s.judge(ctx)
}

// merge adds the sightings and the corpus of one shard.
func (s *search) merge(ctx context.Context, l *savedSearch) error {
	s.tally.Runs += l.Runs
	s.tally.Broken += l.Broken
	s.tally.Unknown += l.Unknown
	s.stalls += l.Stalls
	for _, u := range l.UnknownReasons {
		s.unknown.add(u)
	}
	if len(l.UnknownReasons) == 0 {
		s.unknown.add(UnknownReason{Reason: notRecorded, Runs: l.Unknown})
	}
	for _, seen := range l.Seen {
		if len(seen.First.Why) > 0 {
			s.note(&seen)
		} else if err := s.sightAgain(ctx, *cmp.Or(seen.Differs, &seen.First)); err != nil {
			return err
		}
	}
	for _, e := range l.Kept[:min(len(l.Kept), maxCorpus-len(s.corpus.added))] {
		if err := s.corpus.add(e); err != nil {
			return err
		}
	}
	return nil
}

// sightAgain plays an example of an older shard, which does not name its causes.
func (s *search) sightAgain(ctx context.Context, e example) (err error) {
	r := &run{source: []byte(e.Source), seed: e.Seed}
	if r.scenario, err = scenarios.ReadDraft("", r.source); err != nil {
		return err
	}
	if err := s.try(ctx, r); err != nil {
		return err
	}
	r.scenario, _ = r.fired()
	s.sight(r)
	return nil
}
