package kit

import (
	"cmp"
	"context"
	"errors"
	"strings"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/lockchaos/simrun/examples/forms"
	"github.com/lockchaos/simrun/internal/base/topology"
	"github.com/lockchaos/simrun/internal/judge/cause"
	"github.com/lockchaos/simrun/lock"
	"github.com/lockchaos/simrun/sim/simtest"
)

// formOptions names the options of the example lock. A Side makes it a read-write lock, and says which
// side gets the wrong form.
var formOptions = map[string]forms.Config{
	"plain":      {},
	"claim":      {Claim: true},
	"fair":       {Fair: true},
	"fenced":     {Fenced: true},
	"reentrant":  {Reentrant: true},
	"subscribed": {Subscribe: true},
	"writer":     {Side: forms.Writer},
	"reader":     {Side: forms.Reader},
	"all":        {Fenced: true, Subscribe: true, Fair: true, Reentrant: true, Side: forms.Writer},
}

// FormOptions returns the options in the name of a lock, such as "forms/fenced/late-fence".
func FormOptions(name string) forms.Config { return formOptions[strings.Split(name, "/")[1]] }

// formLocks has the example lock with each of its options, as "forms/OPTIONS/right" and "forms/OPTIONS/DEFECT".
func formLocks() map[string]simtest.Strategy {
	all := map[string]simtest.Strategy{
		"forms/with-receipt":       panicsAtLoss(""),
		"forms/without-receipt":    panicsAtLoss("unchecked-release"),
		"forms/cluster/right":      atClusterNode(form(forms.Config{}, "")),
		"forms/cluster/cross-slot": atClusterNode(form(forms.Config{}, "cross-slot")),
	}
	for _, defect := range []string{"", "error-skips-release", "release-without-grant", "repeated-work", "nested-acquire"} {
		all["forms/callback/"+cmp.Or(defect, "right")] = callbackForm(defect)
	}
	for name, o := range formOptions {
		all["forms/"+name+"/right"] = form(o, "")
		for _, defect := range cause.Names(cause.Defect) {
			all["forms/"+name+"/"+defect] = form(o, defect)
		}
	}
	for name, defect := range map[string]string{"right": "", "low-cap": "low-cap"} {
		s := form(forms.Config{}, defect)
		s.MaxWork = 2 * time.Minute
		all["forms/long-job/"+name] = s
	}
	unwatched := all["forms/subscribed/crossed-grant"]
	unwatched.BySections = true
	all["crossed-grant-by-sections"] = unwatched
	return all
}

// form adapts the example lock. It has the wrong form of a defect, unless that is "".
func form(o forms.Config, defect string) simtest.Strategy {
	return simtest.Strategy{
		Claim: o.Claim,
		Keeps: func(key string) []string { return []string{forms.FenceKey(key)} },
		New: func(e simtest.Env) (lock.Locker, error) {
			c := o
			c.Redis, c.Key, c.Lease, c.Jitter = e.Redis, e.Key, e.Lease, e.Jitter
			c.Side, c.Replica = min(o.Side, forms.Writer), e.Replica
			l := forms.New(c)
			m := &simtest.Methods{Lock: l.Lock, Unlock: l.Unlock, Lost: l.Lost, Held: l.Held, Close: l.Close, Reentrant: o.Reentrant}
			if o.Fenced {
				m.Fence = l.Fence
			}
			sides := map[forms.Side]*forms.Lock{c.Side: l}
			if o.Side != forms.Mutex {
				c.Side = forms.Reader
				r := forms.New(c)
				m.RLock, m.RUnlock, m.RLost, sides[c.Side] = r.Lock, r.Unlock, r.Lost, r
				m.Close = func() error { return cmp.Or(l.Close(), r.Close()) }
			}
			switch defect {
			case "":
				return m, l.Start(context.Background())
			case "loss-not-reported", "no-renewal", "silent-cap": // a holder that polls Held would learn of the loss
				m.Held = nil
			}
			return m, cmp.Or(forms.Break(sides[o.Side], defect, e.Now), l.Start(context.Background()))
		},
	}
}

// atClusterNode gives a lock a client for the first primary of the Cluster, with the options of Env.Redis.
func atClusterNode(s simtest.Strategy) simtest.Strategy {
	build := s.New
	s.New = func(e simtest.Env) (lock.Locker, error) {
		o := *e.Redis.Options()
		o.Addr = topology.Address{Kind: topology.Cluster}.String()
		e.Redis = redis.NewClient(&o)
		return build(e)
	}
	return s
}

// callbackForm is like [form] for the lock's Do.
func callbackForm(defect string) simtest.Strategy {
	return simtest.Strategy{New: func(e simtest.Env) (lock.Locker, error) {
		l := forms.New(forms.Config{Redis: e.Redis, Key: e.Key, Lease: e.Lease, Jitter: e.Jitter})
		m := &simtest.Methods{Lost: l.Lost, Do: func(ctx context.Context, work forms.Work) error {
			err := l.Do(ctx, work)
			if errors.Is(err, forms.ErrNotHeld) {
				return lock.ErrNotHeld
			}
			return err
		}}
		if defect == "" {
			return m, nil
		}
		return m, forms.Break(l, defect, e.Now)
	}}
}

// panicsAtLoss makes an ErrLost of Unlock visible, because no property forbids a false one.
func panicsAtLoss(defect string) simtest.Strategy {
	s := form(forms.Config{}, defect)
	build := s.New
	s.New = func(e simtest.Env) (lock.Locker, error) {
		l, err := build(e)
		m := l.(*simtest.Methods)
		unlock := m.Unlock
		m.Unlock = func(ctx context.Context) error {
			err := unlock(ctx)
			if errors.Is(err, forms.ErrLost) {
				panic(err)
			}
			return err
		}
		return m, err
	}
	return s
}
