// Command objectstore is simrun with two locks that use conditional writes to S3.
package main

import (
	"context"
	"io"
	"net/http"
	"os"
	"strings"

	"github.com/redis/go-redis/v9"

	"github.com/lockchaos/simrun/lock"
	"github.com/lockchaos/simrun/sim"
	"github.com/lockchaos/simrun/sim/simtest"
)

func main() {
	sim.Register(strategy("lockfile", "PUT with If-None-Match; GET, then DELETE", false))
	sim.Register(strategy("mended", "lockfile that recognizes its own object, and deletes with If-Match", true))
	os.Exit(sim.Main(os.Args[1:], os.Stdout, os.Stderr))
}

func strategy(name, summary string, mended bool) sim.Strategy {
	return sim.Strategy{Name: name, Summary: summary, Serve: serve, Holders: holders, Unguarded: true, New: func(e sim.Env) (lock.Locker, error) {
		l := &lockfile{client: newClient(e), key: e.Key, owner: e.Owner, jitter: e.Jitter, mended: mended}
		return &simtest.Methods{Lock: l.Lock, Unlock: l.Unlock}, nil
	}}
}

// holders reads the owner from the object. It is optional, and adds the owner to the steps.
func holders(_ context.Context, server *redis.Client, key string) ([]string, error) {
	client := http.Client{Transport: &http.Transport{DialContext: server.Options().Dialer, DisableKeepAlives: true}}
	reply, err := client.Get(endpoint + "/" + bucket + "/" + key)
	if err != nil {
		return nil, err
	}
	defer func() { _ = reply.Body.Close() }()
	if reply.StatusCode == http.StatusNotFound {
		return nil, nil
	}
	id, err := io.ReadAll(reply.Body)
	owner, _, _ := strings.Cut(string(id), " ")
	return []string{owner}, err
}
