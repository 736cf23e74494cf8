package lock

import (
	"context"
	"slices"
	"time"
)

const (
	// stragglerWait is how long a vote waits for the other servers once a majority has answered.
	// Without this bound, a hung server would stall each vote that the others leave undecided.
	stragglerWait = 250 * time.Millisecond
	// The leader of a split vote asks again for at least splitWait, at pauses that double from splitPause.
	splitWait, splitPause = 150 * time.Millisecond, 5 * time.Millisecond
)

// stance is what one server has said in a vote.
type stance int

const (
	unanswered stance = iota
	granted
	refused
	failed
)

// vote is one try to take a Redlock.
type vote struct {
	*quorum
	id      string
	stances []stance // by server
	leaving []bool   // by server: a release of this lock was under way when the vote began
	errs    []error
	replies chan voteReply
	cutoff  *cutoff
}

type voteReply struct {
	server int
	outcome
}

func (q *quorum) enter(ctx context.Context, c *claim) (answer, error) {
	v := &vote{quorum: q, id: c.id, stances: make([]stance, len(q.servers)), replies: make(chan voteReply, len(q.servers))}
	v.cutoff = newCutoff(ctx)
	begun := time.Now()
	for i, m := range q.servers {
		v.leaving = append(v.leaving, m.releases.Load() > 0)
		v.askServer(ctx, i)
	}
	inTime := v.await(q.patience(), func() bool { return v.isDecided() || v.majorityAnswered() })
	if inTime {
		v.await(min(stragglerWait, q.patience()), v.isDecided)
	}
	if v.mayInsist() && !v.facesHolder(ctx) {
		v.resolveSplit(ctx, min(max(splitWait, 2*time.Since(begun)), q.patience()))
	}
	if v.isWon() {
		return answer{held: true}, nil
	}
	v.undo(ctx)
	switch {
	case v.majorityAnswered():
		// Otherwise a refusal proves nothing: in an outage, contenders hold the surviving servers in turn.
		return answer{spent: true, retry: time.Millisecond}, nil
	case len(v.errs) == 0, !inTime && !v.cutoff.passed:
		v.errs = append(v.errs, v.cutoff.reason())
	}
	return answer{spent: true}, q.failure(v.errs)
}

func (v *vote) askServer(ctx context.Context, i int) {
	v.stances[i] = unanswered
	enter := v.servers[i].prepare(v.id)
	ask := func() {
		held, err := enter(ctx)
		v.replies <- voteReply{i, outcome{held, err}}
	}
	if len(v.servers) == 1 {
		ask()
		return
	}
	go ask()
}

// await counts replies until enough is true, and reports whether that happened within the limit.
func (v *vote) await(limit time.Duration, enough func() bool) bool {
	if enough() {
		return true
	}
	late := time.After(limit)
	for !enough() {
		r, inTime := receive(v.replies, late, v.cutoff)
		if !inTime {
			return false
		}
		v.record(r)
	}
	return true
}

func (v *vote) record(r voteReply) {
	switch {
	case r.err != nil:
		v.stances[r.server] = failed
		v.errs = append(v.errs, r.err)
	case r.held:
		v.stances[r.server] = granted
	default:
		v.stances[r.server] = refused
	}
}

func (v *vote) count(s stance) (n int) {
	for _, said := range v.stances {
		if said == s {
			n++
		}
	}
	return n
}

// first returns the stance of the first server that has one of the given stances, or failed.
func (v *vote) first(stances ...stance) stance {
	for _, said := range v.stances {
		if slices.Contains(stances, said) {
			return said
		}
	}
	return failed
}

func (v *vote) isWon() bool { return v.won(v.count(granted)) }

func (v *vote) majorityAnswered() bool { return v.won(v.count(granted) + v.count(refused)) }

// isDecided reports whether no reply can change what the caller does next.
func (v *vote) isDecided() bool {
	open := v.count(granted) + v.count(unanswered)
	switch {
	case v.isWon(), !v.won(open + v.count(refused)):
		return true
	case v.won(open), !v.majorityAnswered():
		return false
	}
	return v.first(granted, refused, unanswered) != unanswered // see leadsSplit
}

// leadsSplit reports whether the caller should keep its minority. If contenders split the servers
// among them and all gave up, nobody would get a free lock. So the one that has the first working
// server stays, and takes the others as the rest give them up.
func (v *vote) leadsSplit() bool {
	return !v.isWon() && v.majorityAnswered() && v.first(granted, refused) == granted
}

// facesOwnKeys reports whether the caller's own keys may have cost it the majority. A release waits only
// for a majority, so the next try can overtake it on the other servers.
func (v *vote) facesOwnKeys() bool {
	ours := v.count(granted)
	for i, said := range v.stances {
		if said == refused && v.leaving[i] {
			ours++
		}
	}
	return len(v.servers) > 1 && !v.isWon() && v.won(ours)
}

// mayInsist reports whether the caller should ask the servers that have refused again.
func (v *vote) mayInsist() bool { return v.leadsSplit() || v.facesOwnKeys() }

// facesHolder reports whether one other client has a majority, so that the vote is not split. The caller
// must then give its minority up at once, because the holder needs those servers to restore its key.
func (v *vote) facesHolder(ctx context.Context) bool {
	due := len(v.servers) - v.count(granted) - v.count(failed)
	if !v.won(due) {
		return false
	}
	holders := make(chan string, due)
	for i, said := range v.stances {
		if said == refused || said == unanswered {
			go func() { holders <- v.servers[i].holder(ctx) }()
		}
	}
	late := time.After(min(stragglerWait, v.patience()))
	keys, most := map[string]int{}, 0
	for ; !v.won(most) && v.won(most+due); due-- {
		id, inTime := receive(holders, late, v.cutoff)
		if !inTime {
			return false
		}
		if keys[id]++; id != "" {
			most = max(most, keys[id])
		}
	}
	return v.won(most)
}

// resolveSplit asks the servers that have refused again. If they still refuse at the end of the
// wait, they belong to a holder.
func (v *vote) resolveSplit(ctx context.Context, wait time.Duration) {
	end := time.Now().Add(wait)
	for pause := splitPause; time.Now().Before(end) && !v.isWon(); pause *= 2 {
		v.await(min(pause, time.Until(end)), v.isWon)
		if !v.mayInsist() || hasEnded(ctx) {
			return
		}
		silent := v.count(unanswered)
		for i, said := range v.stances {
			if said == refused {
				v.askServer(ctx, i)
			}
		}
		v.await(v.patience(), func() bool { return v.isWon() || v.count(unanswered) <= silent })
	}
}

// undo gives a minority up at once, or two clients could block each other. It waits only for the
// servers that have granted the key.
func (v *vote) undo(ctx context.Context) {
	var awaited []*pending
	for i, m := range v.servers {
		if p := m.undo(ctx, v.id); p != nil && v.stances[i] == granted {
			awaited = append(awaited, p)
		}
	}
	end := time.Now().Add(min(undoWait, v.patience()))
	for _, p := range awaited {
		p.wait(context.Background(), max(time.Until(end), 1))
	}
}
