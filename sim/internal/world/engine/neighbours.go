package engine

import (
	"cmp"
	"slices"
	"strconv"
	"time"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/lockinfo"
	"github.com/lockchaos/simrun/scenarios"
)

// A neighbour is an unjudged copy of a client that uses another key or database. It has the owner's
// name and the random numbers of its client. The copies are symmetric, so a grant that can cross from
// one lock to another also crosses into the watched one.

// TwinDatabase is the database of the neighbours. Few locks select it by themselves.
const TwinDatabase = 11

// Neighbourhood is the place of one neighbour's lock.
type Neighbourhood struct {
	Key      string
	Database int
}

// Neighbourhoods lists the places of the neighbours of a client that locks key.
func Neighbourhoods(c scenarios.Client, key string) []Neighbourhood {
	switch c.Neighbours {
	case scenarios.OtherKeys:
		return []Neighbourhood{{Key: "{" + key + "}"}, {Key: key + ":2"}}
	case scenarios.OtherDatabase:
		return []Neighbourhood{{key, TwinDatabase}}
	}
	return nil
}

func (n Neighbourhood) String() string {
	if n.Database != 0 {
		return "database " + strconv.Itoa(n.Database)
	}
	return "key " + n.Key
}

// AddNeighbour gives a process its next neighbour. Call it after the last AddThread.
func (s *Stage[P]) AddNeighbour(l *Life, at Neighbourhood, d Driver) *Actor {
	quiet := *s.Scenario // a neighbour does nothing to the process that it shares
	quiet.Client.Closes, quiet.Client.ShutsDown = false, false
	quiet.Client.PoolBusy, quiet.Client.AskEvery = chaos.Range{}, 0
	name := l.ID() + " at " + at.String()
	a := &Actor{
		Name: l.Actors[0].Name, thread: len(l.Actors) + l.neighbours, neighbourhood: at.String(),
		life: l, driver: d, last: quiet.Sections, reported: map[string]bool{},
		scenario: &quiet, clock: s.Clock, rests: s.Rests, over: s.Over.Done(),
		resource: &resource{emit: func(history.Event) {}, stock: quiet.Stock},
		rng:      Generator(s.Seed, "worker "+name), net: Generator(s.Seed, "resource "+name),
	}
	l.neighbours++
	return a
}

// IsNeighbour reports whether the actor uses another lock than the one under test.
func (a *Actor) IsNeighbour() bool { return a.neighbourhood != "" }

// asNeighbour returns what the history keeps of a neighbour's event.
func (a *Actor) asNeighbour(e history.Event) (_ history.Event, kept bool) {
	switch e.Kind {
	case history.Entered, history.Releasing:
		return history.Event{Kind: history.Neighbour, Client: e.Client, Detail: string(e.Kind), Text: a.neighbourhood}, true
	}
	return e, e.Kind == history.Finding
}

// Dependence returns why the job's neighbours would take the clients' own lock, or "". It plays one
// short run, in which the neighbours ask first. A lock that ignores Env.Key or the database lets only some in.
// A broken one may let all in, so the place of the first key counts too.
func (j Job) Dependence(play func(Job) Outcome) string {
	s, places := *j.Scenario, len(Neighbourhoods(j.Scenario.Client, ""))
	if places == 0 || j.Strategy.Permits > lockinfo.MaxThreads { // no run can fill such a semaphore
		return ""
	}
	s.Clients, s.Sections, s.Faults, s.Happens = max(j.Strategy.Permits, 1), 1, nil, nil
	lease := s.Lease
	if j.Traits != nil && j.Traits.Lease > 0 { // a rival must not get in because a shorter lease has ended
		lease = min(lease, time.Duration(j.Traits.Lease))
	}
	s.Think, s.Work = chaos.Range{}, chaos.Range{Min: lease / 2, Max: lease / 2}
	s.Client = scenarios.Client{Threads: 1, Depth: 1, Keys: 1, Attempts: 1, Neighbours: s.Client.Neighbours}
	const timeToAcquire = 100 * time.Millisecond
	trial := play(Job{Scenario: &s, Strategy: j.Strategy, Seed: 1, Record: true, Survey: true, neighboursLead: min(lease/8, timeToAcquire)})
	inside, panics := firstRound(trial)
	switch {
	case inside == s.Clients*(1+places) && !j.tookClientsPlace(trial):
		return ""
	case panics && !j.panicsAtRival(s, play): // it says nothing about the neighbours, and the run reports it
		return ""
	case s.Client.Neighbours == scenarios.OtherKeys:
		return "locks with different values of " + j.Terms().Key + " keep each other out"
	}
	return "the lock does not use " + j.Terms().Database
}

// tookClientsPlace reports whether a neighbour got the first grant, and used the clients' key or database for it.
func (j Job) tookClientsPlace(trial Outcome) bool {
	first := slices.IndexFunc(trial.Events, func(e history.Event) bool { return e.Kind == history.Neighbour || e.Kind == history.Waiting })
	if first < 0 || trial.Events[first].Kind != history.Neighbour {
		return false
	}
	if used := trial.Survey.Databases; j.Scenario.Client.Neighbours == scenarios.OtherDatabase {
		return len(used) > 0 && !slices.Contains(used, TwinDatabase)
	}
	return j.Traits != nil && slices.Contains(trial.Survey.Keys, cmp.Or(j.Traits.RawKey(), VirtualKey))
}

// firstRound counts who has entered before the first release or panic.
func firstRound(trial Outcome) (inside int, panics bool) {
	did := func(e history.Event, kind history.Kind) bool {
		return e.Kind == kind || (e.Kind == history.Neighbour && e.Detail == string(kind))
	}
	for _, e := range trial.Events {
		switch {
		case did(e, history.Entered):
			inside++
		case did(e, history.Releasing):
			return inside, false
		case e.Kind == history.Finding && e.Detail == "panic":
			return inside, true
		}
	}
	return inside, false
}

// panicsAtRival reports whether, without neighbours, the lock panics only if a client must wait.
// A panic beside neighbours then shows that they are rivals.
func (j Job) panicsAtRival(s scenarios.Scenario, play func(Job) Outcome) bool {
	s.Client.Neighbours = ""
	trial := Job{Scenario: &s, Strategy: j.Strategy, Seed: 1, Record: true}
	if _, panics := firstRound(play(trial)); panics {
		return false
	}
	s.Clients++
	_, panics := firstRound(play(trial))
	return panics
}
