// Package keyobserver turns the changes of a lock's key into events. The caller shows it the key after
// each command. It works for any lock, because the client that created the key owns it.
package keyobserver

import (
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/lockchaos/simrun/internal/history"
)

// Observer observes one key.
type Observer struct {
	// Turn, if not nil, keeps commands out while the observer checks for an expiry.
	Turn sync.Locker
	// Changed, if not nil, is called when the value or the life of the key has changed.
	Changed func(actor string)

	look    func() State
	emit    func(history.Event)
	slack   Slack
	diary   *diary // nil if the key has an owner
	threads bool   // an actor without a thread's number may be any thread of that process

	mu      sync.Mutex // never held while looking or emitting
	last    State
	owner   string
	wrote   []string          // the parts of the value that the owner wrote
	known   map[string]string // value → its last owner
	senders senders
	drawn   map[string]bool // the values that the key had before any client sent them
	twins   []string        // the clients that have presented the owner's token
	alarm   *time.Timer
	rings   time.Time // when alarm is due
	ended   bool

	tried   atomic.Bool // a command tried to create the key
	existed atomic.Bool
	zeroed  atomic.Bool // the present command has given the key a time to live of 0
}

// New returns the observer of a key that does not exist yet. It calls look to read the key, and emit
// with each event. Durations are measured by time.Now.
func New(look func() State, slack Slack, emit func(history.Event)) *Observer {
	return &Observer{look: look, slack: slack, emit: emit, known: map[string]string{}, senders: senders{}, drawn: map[string]bool{}}
}

// Try notes that a command tries to create the key.
func (o *Observer) Try() { o.tried.Store(true) }

// Zero notes that the present command gives the key a time to live of 0 or less.
func (o *Observer) Zero() { o.zeroed.Store(true) }

// Unkept reports whether commands tried to create the key, but it never existed.
func (o *Observer) Unkept() bool { return o.tried.Load() && !o.existed.Load() }

// state returns the key as the observer last saw it.
func (o *Observer) state() State {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.last
}

// Expire emits an expiry that is due, ahead of the alarm. It is cheap while the key has time left.
func (o *Observer) Expire() {
	o.mu.Lock()
	due := o.last.Due(o.slack.Expiry) || o.last.Told && len(o.last.Holders) > 0
	o.mu.Unlock()
	if due {
		o.Sync("")
	}
}

// Sync emits the key's changes since the last look, and attributes them to the client actor. If
// actor is empty, only time has passed.
func (o *Observer) Sync(actor string) {
	o.see(actor, func(was, now State) []history.Event {
		if now.Told {
			return handed(now.Holders, o.owner, actor)
		}
		if heir := o.senders.heir(was, now, o.owner); heir != "" && actor != "" && actsAs(actor, o.owner) && !was.Due(o.slack.Expiry) {
			return []history.Event{
				{Kind: history.Unlocked, Client: actor, Owner: actor},
				{Kind: history.Locked, Client: heir, Dur: now.life()},
			}
		}
		events := changes(was, now, o.owner, o.wrote, actor, o.slack)
		if i := slices.IndexFunc(events, func(e history.Event) bool { return e.Kind == history.Locked }); i >= 0 {
			events[i].Client = o.grantee(now, actor)
		}
		if o.mayBeRival(actor) && replaces(was, now, o.wrote) {
			return append([]history.Event{{Kind: history.Changed, Client: actor, Detail: history.KeyOverwritten}}, events...)
		}
		if o.zeroed.Swap(false) && len(events) == 1 && events[0].Kind == history.Unlocked {
			events[0].Value = history.ZeroTTL
		}
		if actor != "" && actsAs(actor, o.owner) && o.diary == nil && replaces(was, now, o.wrote) {
			return append([]history.Event{{Kind: history.Rewritten, Client: actor}}, events...)
		}
		return events
	})
}

// mayBeRival reports whether an actor may be the owner as well as another thread of its process.
func (o *Observer) mayBeRival(actor string) bool {
	known := actor != history.Process(actor) && o.owner != history.Process(o.owner)
	return o.threads && !known && actor != "" && actsAs(actor, o.owner)
}

// see reads the key and emits the events that compare returns. It holds the mutex for compare.
func (o *Observer) see(actor string, compare func(was, now State) []history.Event) {
	now := o.look()
	o.mu.Lock()
	was := o.last
	events := compare(was, now)
	onlyRewritten := len(events) == 1 && events[0].Kind == history.Rewritten
	if (len(events) == 0 || onlyRewritten) && actor != "" && o.owner != "" && o.slack.shorter(was, now) {
		events = append(events, history.Event{Kind: history.Shortened, Client: actor, Owner: o.owner, Dur: now.life()})
	}
	var notes []history.Event
	if o.diary != nil {
		notes = o.diary.changes(was, now, actor, len(events) > 0 && events[0].Kind == history.Unlocked, o.slack)
	}
	o.last = now
	if now.There && actor != "" && actsAs(actor, o.owner) {
		o.wrote = append(o.wrote, wrote(was.parts(), now.parts())...)
		slices.Sort(o.wrote)
		o.wrote = slices.Compact(o.wrote)
	}
	for _, e := range events {
		switch e.Kind {
		case history.Locked:
			o.twins = nil
			if before := o.known[now.Value]; before != "" && !actsAs(e.Client, before) && o.isToken(now.Value) && !now.Told {
				events = append(events, history.Event{Kind: history.SameToken, Client: e.Client, Owner: before})
			}
			o.owner, o.wrote = e.Client, wrote(nil, now.parts())
			if was.There && actor != "" {
				o.wrote = wrote(was.parts(), now.parts())
			}
		case history.Unlocked, history.Expired:
			o.owner, o.wrote = "", nil
		}
	}
	if now.There {
		o.known[now.Value] = o.owner
		o.existed.Store(true)
	}
	o.arm()
	o.mu.Unlock()
	if o.Changed != nil && (was.There != now.There || was.Value != now.Value || now.Expires.Sub(was.Expires).Abs() > o.slack.Life) {
		o.Changed(actor)
	}
	for _, e := range events {
		o.emit(e)
	}
	for _, e := range notes {
		o.diary.emit(e)
	}
}

// arm sets the alarm for the key's expiry, or clears it. The mutex is held.
func (o *Observer) arm() {
	next := o.last.next()
	if o.alarm != nil && !o.ended && next.Equal(o.rings) && time.Until(next) > 0 {
		return // most commands leave the expiry as it is
	}
	if o.alarm != nil {
		o.alarm.Stop()
		o.alarm = nil
	}
	if o.ended || next.IsZero() {
		return
	}
	left := time.Until(next)
	if left <= 0 { // the key is overdue, so look again soon
		left = o.slack.Expiry
	}
	o.alarm, o.rings = time.AfterFunc(left, o.ring), next
}

// ring checks whether the key has expired. If not, Sync sets the alarm again.
func (o *Observer) ring() {
	if o.Turn != nil {
		o.Turn.Lock()
		defer o.Turn.Unlock()
	}
	o.Sync("")
}

// Stop ends the observation.
func (o *Observer) Stop() {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.ended = true
	o.arm()
}

// Group is the observers of the keys of one server.
type Group []*Observer

// Sync is [Observer.Sync] of each key.
func (g Group) Sync(actor string) {
	for _, o := range g {
		o.Sync(actor)
	}
}

// Replaced emits the changes after the server's data were replaced, as in a failover.
// A key belongs to the client that last owned it with that value.
func (g Group) Replaced() {
	for _, o := range g {
		o.see("", func(was, now State) []history.Event {
			heir := o.known[now.Value]
			switch {
			case now.Told:
				return handed(now.Holders, o.owner, "")
			case was.There && now.There && o.owner == heir && !replaces(was, now, o.wrote):
				return nil
			}
			return handover(was, now, history.Event{Kind: history.Expired, Owner: o.owner, Dur: o.slack.early(was)}, heir)
		})
	}
}

// Deleted emits that a third party has removed each key.
func (g Group) Deleted() {
	for _, o := range g {
		o.see("", func(was, now State) []history.Event {
			if now.Told && o.owner != "" && !slices.Contains(now.Holders, o.owner) || !now.Told && was.There && !now.There {
				return []history.Event{{Kind: history.Unlocked, Owner: o.owner}}
			}
			return nil
		})
	}
}

// Overwritten emits that a third party has set each key, and owns it now.
func (g Group) Overwritten() {
	for _, o := range g {
		o.see(history.Outsider, func(was, now State) []history.Event {
			return handover(was, now, history.Event{Kind: history.Unlocked, Owner: o.owner}, history.Outsider)
		})
	}
}

// Stop ends the observation.
func (g Group) Stop() {
	for _, o := range g {
		o.Stop()
	}
}
