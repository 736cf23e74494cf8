// Package secrets has a lock without an expiry, which quotes its secrets when it is taken.
package secrets

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"testing"

	"github.com/lockchaos/simrun/lock"
	"github.com/lockchaos/simrun/sim/simtest"
)

var (
	scenario = flag.String("scenario", "", "the file to run")
	_        = flag.String("db.password", "", "a secret on the command line")
)

func TestSecret(t *testing.T) {
	simtest.Test(t, simtest.Strategy{Name: "secret", New: func(e simtest.Env) (lock.Locker, error) {
		try := func(ctx context.Context) error {
			login, settings, token := "sentin"+"auth", struct{ Password string }{Password: "in" + "source"}, "plaintoken"
			e.Redis.Do(ctx, "auth", login)
			if won, err := e.Redis.SetNX(ctx, e.Key, token, 0).Result(); won || err != nil {
				return err
			}
			said := fmt.Sprintf("%s %s %s secret="+"tiny redis://:in"+"url@cache", e.Key, login, os.Getenv("DB_PASSWORD"))
			if os.Getenv("FAILURE") == "crash" {
				fmt.Fprintf(os.Stderr, "%s %+v\n", said, settings)
				go panic(said)
				<-ctx.Done()
			}
			return errors.New(said)
		}
		return &simtest.Methods{TryLock: try, Unlock: func(ctx context.Context) error { return e.Redis.Del(ctx, e.Key).Err() }}, nil
	}}, *scenario)
}
