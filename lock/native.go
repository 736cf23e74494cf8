package lock

import (
	"context"
	"runtime"
	"sync"
	"sync/atomic"
	"weak"

	"github.com/redis/go-redis/v9"
)

// The ways to compare and delete, numbered as in token_release.lua.
const (
	byUnknown = iota
	byScript
	byDelex   // Redis 8.4
	byDelifeq // Valkey 9
)

// deleter deletes a key that has a given value, in the fastest way that a client's server
// offers. The first release is a script that also reports that way, so finding out costs no
// round trip and sends no unknown command.
type deleter struct {
	way    atomic.Int32
	proven atomic.Bool // the native command has worked
}

// deleters maps a weak pointer to each client to its deleter. A service may make a lock for each
// request, so the lock cannot keep what was learned.
var deleters sync.Map

func deleterOf(rdb redis.UniversalClient) *deleter {
	switch c := rdb.(type) {
	case *redis.Client:
		return sharedDeleter(c)
	case *redis.ClusterClient:
		return sharedDeleter(c)
	}
	return new(deleter)
}

func sharedDeleter[C any](client *C) *deleter {
	key := any(weak.Make(client))
	d, known := deleters.LoadOrStore(key, new(deleter))
	if !known {
		runtime.AddCleanup(client, deleters.Delete, key)
	}
	return d.(*deleter)
}

// delete reports whether the key had the token.
func (d *deleter) delete(ctx context.Context, rdb redis.UniversalClient, key, token string) (bool, error) {
	var cmd *redis.IntCmd
	switch d.way.Load() {
	case byDelex:
		cmd = redis.NewIntCmd(ctx, "delex", key, "ifeq", token)
	case byDelifeq:
		cmd = redis.NewIntCmd(ctx, "delifeq", key, token)
	default:
		return d.script(ctx, rdb, key, token)
	}
	cmd.SetFirstKeyPos(1)
	err := rdb.Process(ctx, cmd)
	if err == nil {
		d.proven.Store(true)
		return cmd.Val() == 1, nil
	}
	if isLocal(err) || d.proven.Load() && !isHopeless(err) {
		return false, err
	}
	// An ACL forbids the command, an older server has taken over, or a proxy hangs up on it.
	d.way.Store(byScript)
	return d.script(ctx, rdb, key, token)
}

func (d *deleter) script(ctx context.Context, rdb redis.UniversalClient, key, token string) (bool, error) {
	args := []any{token}
	if d.way.Load() == byUnknown {
		args = append(args, "probe")
	}
	n, err := tokenReleaseScript.Run(ctx, rdb, []string{key}, args...).Int()
	d.way.CompareAndSwap(byUnknown, int32(n/2))
	return n%2 == 1, err
}
