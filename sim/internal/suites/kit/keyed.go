package kit

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"

	"github.com/lockchaos/simrun/lock"
	"github.com/lockchaos/simrun/sim/simtest"
)

// HandlersWithKeys are handlers that use further keys, or other ones than Env.Key. Their lock is sound.
func HandlersWithKeys() map[string]simtest.Strategy {
	transfer := ordersHandler(func(o order) error { return o.under("payer:"+o.Key, "payee:"+o.Key) })
	watched := transfer
	watched.Watches = func(key string) []string { return []string{"payer:" + key, "payee:" + key} }
	return map[string]simtest.Strategy{
		"keys/transfer":         transfer,
		"keys/transfer-watched": watched,
		"keys/for-each-order":   ordersHandler(func(o order) error { return o.under(o.id) }),
		"keys/second-lock":      ordersHandler(func(o order) error { return o.under(o.Key, "wallet") }),
		"keys/charges-twice":    ordersHandler(func(o order) error { return o.charging().under(o.id) }),
		"keys/marks-each-order": ordersHandler(func(o order) error {
			o.Redis.SetNX(o.ctx, o.id, 1, o.Lease)
			return o.under("app:" + o.Key)
		}),
	}
}

// order is one request to a handler.
type order struct {
	simtest.Env
	ctx  context.Context
	id   string
	work func(context.Context) error
}

// ordersHandler gives each client the orders 1, 2, 3 and so on.
func ordersHandler(handle func(order) error) simtest.Strategy {
	return simtest.Strategy{Accept: []string{"minor"}, New: func(e simtest.Env) (lock.Locker, error) {
		n := 1
		return &simtest.Methods{Do: func(ctx context.Context, work func(context.Context) error) error {
			err := handle(order{e, ctx, fmt.Sprint("order:", n), work})
			if err == nil {
				n++
			}
			return err
		}}, nil
	}}
}

// under does the work while it holds all keys.
func (o order) under(keys ...string) error {
	const free = `return redis.call('GET', KEYS[1]) == ARGV[1] and redis.call('DEL', KEYS[1])`
	if len(keys) == 0 {
		return o.work(o.ctx)
	}
	token := rand.Text()
	if won, err := o.Redis.SetNX(o.ctx, keys[0], token, o.Lease).Result(); err != nil {
		return err
	} else if !won {
		return errors.New("taken")
	}
	defer o.Redis.Eval(context.WithoutCancel(o.ctx), free, keys[:1], token)
	return o.under(keys[1:]...)
}

// charging adds a charge to the work, and never asks whether the order is paid.
func (o order) charging() order {
	work := o.work
	o.work = func(ctx context.Context) error {
		simtest.Shared(o.Env, o.id, func(charges *int) {
			if *charges++; *charges > 1 {
				o.Violated("once", "%s has %d charges", o.id, *charges)
			}
		})
		return work(ctx)
	}
	return o
}
