package live

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strconv"
	"sync/atomic"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/lockchaos/simrun/internal/base/stack"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/redis/keyobserver"
	"github.com/lockchaos/simrun/internal/redis/proxy"
	"github.com/lockchaos/simrun/sim/internal/strategy"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
	"github.com/lockchaos/simrun/sim/internal/world/scope"
)

// observer reads the lock's keys before and after each command that can touch them.
type observer struct {
	admin      *redis.Client
	keys       []string                             // in which the lock is kept
	emit       func(history.Event)                  // records commands and their errors
	arrive     func(e history.Event, args []string) // like emit, for a command
	classifier *scope.Classifier                    // may be nil
	stalls     *monitor                             // is told how long a fault has held the clients
	scripts    engine.Scripts
	replies    engine.Replies
	resends    resends
	watch      keyobserver.Group // one observer for each key
	serial     proxy.Serializer
	broken     atomic.Pointer[error] // the first reason why the key could not be watched
	there      atomic.Bool           // one of the keys was there at the last look

	// Under serial:
	last []keyobserver.State // each key as last seen
	down bool                // a fault has taken the server down
	made bool                // the command that was just applied makes keys

	// holders, if not nil, says who holds the lock.
	holders strategy.HoldersFunc
	again   time.Duration // the time between two calls of holders
}

// newObserver makes an observer. renew is the real time between two renewals. A time to live that
// grows by less than a tenth of renew does not count as renewed.
func newObserver(admin *redis.Client, keys []string, renew time.Duration, b *keyobserver.Ballot, emit func(history.Event)) *observer {
	o := &observer{admin: admin, keys: keys, emit: emit, serial: proxy.NewSerializer(), last: make([]keyobserver.State, len(keys)), again: renew / 20}
	o.arrive = func(e history.Event, _ []string) { emit(e) }
	o.resends.last = map[string]*lastCommand{}
	for i := range keys {
		w := b.Observe(func() keyobserver.State { return o.look(i) }, keyobserver.Slack{Life: renew / 10, Expiry: expirySlack})
		w.Turn = o.serial
		o.watch = append(o.watch, w)
	}
	return o
}

// expirySlack: Redis reports lives in milliseconds, and its answer takes a moment.
const expirySlack = 3 * time.Millisecond

// options make a client's tap report to the observer.
func (o *observer) options() proxy.Options {
	requests := clientRequests{classifier: o.classifier}
	return proxy.Options{
		Keys:   o.keys,
		Serial: o.serial,
		// An expiry before the command must not be credited to the client.
		Before: func(_, _ string) { o.watch.Sync("") },
		After: func(client, name string) {
			o.made = keyobserver.Makes(name) // false for a script, whose commands the tap cannot see
			if o.made {
				o.watch[0].Try()
			}
			o.watch.Sync(client)
			o.made = false
		},
		Command: func(client, name string, args []string, site string) {
			e := o.scripts.Command(client, name, args)
			if e.Site = stack.ParseSender(site); !requests.isOfLock(name, args) {
				e.Kind = history.OtherCommand
				o.arrive(e, args)
				return
			}
			if o.watch.Hear(client, name, args); o.resends.sent(client, name, args) {
				e.Value = history.Resent
			}
			o.arrive(e, args)
			if why := keyobserver.Leaves(name, args); why != "" && args[0] != strconv.Itoa(o.admin.Options().DB) {
				o.breaks(errors.New(why))
			}
		},
		Published: func(client string) { o.emit(history.Event{Kind: history.Published, Client: client}) },
		Reply: func(client, name string, reply []byte) {
			if requests.wasOfService(name) {
				return
			}
			o.resends.replied(client, name, reply)
			if e, ok := o.replies.Errored(client, name, reply); ok {
				o.emit(e)
			}
		},
		Strange: func(err error) {
			if !errors.Is(err, proxy.ErrUpstream) { // if the server is gone, a look fails as well
				o.breaks(err)
			}
		},
	}
}

// back marks the server as running again. If it failed to start, the run is unwatched.
func (o *observer) back(err error) {
	o.serial.Lock()
	defer o.serial.Unlock()
	if err != nil {
		o.breaks(err)
		return
	}
	o.down = false
	o.watch.Sync("")
}

// intervene runs a fault's action on the server while no client's command can touch the key, so
// that no client is credited with the effect. see then reports the change. Calling intervene from
// a tap's callback deadlocks.
func (o *observer) intervene(timeout time.Duration, see func(), action func(context.Context) (string, error)) (proof string, err error) {
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	o.serial.Lock()
	defer o.serial.Unlock()
	o.sync()
	defer see()
	return action(ctx)
}

// atOnce is intervene for a fault that takes no time in the scenario. If it holds the clients for long, that is a stall.
func (o *observer) atOnce(see func(), action func(context.Context) (string, error)) (proof string, err error) {
	var from time.Time
	proof, err = o.intervene(lookTimeout, see, func(ctx context.Context) (string, error) {
		from = time.Now()
		return action(ctx)
	})
	if held := (failure{from: from, to: time.Now(), process: "the traffic to Redis, held for a fault,"}); held.length() >= maxSchedulerDelay {
		o.stalls.note(held)
	}
	return proof, err
}

// sync reports changes of the keys without crediting a client.
func (o *observer) sync() { o.watch.Sync("") }

// look reads a key through the admin connection. While Redis does not answer, the key counts as
// unchanged, except that it expires on a server that is down.
func (o *observer) look(i int) keyobserver.State {
	ctx, cancel := context.WithTimeout(context.Background(), lookTimeout)
	defer cancel()
	if o.down && !o.listens(ctx) {
		if o.last[i].Due(0) {
			o.last[i] = keyobserver.State{}
		}
	} else if state, err := o.read(ctx, o.keys[i]); err == nil {
		o.last[i] = state
	} else if !o.down { // a restarting server may listen before it is ready
		o.breaks(err)
	}
	o.there.Store(slices.ContainsFunc(o.last, func(s keyobserver.State) bool { return s.There }))
	now := o.last[i]
	now.Made = o.made
	return now
}

// listens reports whether a stopped server is back. It serves clients before Start has returned.
func (o *observer) listens(ctx context.Context) bool {
	to := o.admin.Options()
	conn, err := to.Dialer(ctx, to.Network, to.Addr)
	if err == nil {
		_ = conn.Close()
	}
	return err == nil
}

// breaks records why the key cannot be watched. It keeps the first reason.
func (o *observer) breaks(err error) { o.broken.CompareAndSwap(nil, &err) }

// lookTimeout bounds one look at the server by the harness.
const lookTimeout = 2 * time.Second

func (o *observer) read(ctx context.Context, key string) (keyobserver.State, error) {
	if o.holders != nil {
		names, err := o.holders(ctx, o.admin, key)
		return keyobserver.State{There: len(names) > 0, Told: true, Holders: names, Again: time.Now().Add(o.again)}, err
	}
	state, err := o.ask(ctx, o.admin.TxPipeline(), key) // all at one instant of Redis's clock
	if redis.HasErrorPrefix(err, "OOM") {               // a full Redis refuses transactions
		return o.ask(ctx, o.admin.Pipeline(), key)
	}
	return state, err
}

func (o *observer) ask(ctx context.Context, pipe redis.Pipeliner, key string) (keyobserver.State, error) {
	asked := time.Now()
	kind, left := pipe.Type(ctx, key), pipe.PTTL(ctx, key)
	text, fields := pipe.Get(ctx, key), pipe.HGetAll(ctx, key)
	list, members, ranked := pipe.LRange(ctx, key, 0, -1), pipe.SMembers(ctx, key), pipe.ZRange(ctx, key, 0, -1)
	_, _ = pipe.Exec(ctx) // four of the last five fail with a wrong type
	if err := cmp.Or(kind.Err(), left.Err()); err != nil {
		return keyobserver.State{}, err
	}
	if kind.Val() == "none" || left.Val() == gone {
		return keyobserver.State{}, nil
	}
	value := keyobserver.Value{String: text.Val(), Hash: fields.Val(), List: list.Val(), Set: members.Val(), Ranked: ranked.Val()}
	state := value.Held()
	state.Expires, state.Unsure = end(asked, time.Now(), left.Val())
	return state, nil
}

// gone is the answer to PTTL if there is no key any more.
const gone = -2 * time.Nanosecond

// end turns the answer to PTTL into a key's earliest expiry and its uncertainty. Redis read its
// clock between asked and answered, and rounded down to a millisecond.
func end(asked, answered time.Time, left time.Duration) (at time.Time, unsure time.Duration) {
	if left < 0 {
		return time.Time{}, 0
	}
	return asked.Add(left), answered.Sub(asked) + time.Millisecond
}

// err returns why the key could not be watched all the time, or nil.
func (o *observer) err() error {
	if err := o.broken.Load(); err != nil {
		return *err
	}
	return nil
}

// awaitTurn waits for the commands that are queuing to be watched, or for the end of ctx.
func (o *observer) awaitTurn(ctx context.Context) {
	select {
	case o.serial <- struct{}{}:
		o.serial.Unlock()
	case <-ctx.Done():
	}
}
