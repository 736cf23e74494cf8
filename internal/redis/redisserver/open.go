package redisserver

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/lockchaos/simrun/chaos"
)

// Open opens the server that spec names: "miniredis", "redis-server", "host:port" or
// "redis://:password@host:port". ctx bounds only the opening.
func Open(ctx context.Context, spec string, o Options) (s Server, err error) {
	switch spec {
	case Miniredis:
		s, err = openHosted(ctx, o)
	case RedisServer:
		s, err = openSpawned(ctx, o)
	default:
		s, err = openExternal(ctx, spec, o)
	}
	if err != nil {
		return nil, err
	}
	return &lifecycle{Server: s}, nil
}

// lifecycle serializes the calls that change a server, and rejects those that its state forbids.
type lifecycle struct {
	Server

	mu           sync.Mutex // held while the server changes
	down, closed bool
}

// change calls do. It fails instead if the server is closed, or if up is set and the server is down.
func (s *lifecycle) change(what string, up bool, do func() (string, error)) (proof string, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	switch {
	case s.closed:
		err = ErrClosed
	case up && s.down:
		err = ErrDown
	default:
		proof, err = do()
	}
	if err != nil {
		return "", fmt.Errorf("%s %s: %w", what, s.Version(), err)
	}
	return proof, nil
}

func (s *lifecycle) Stop(ctx context.Context, keepData bool) (proof string, err error) {
	return s.change("stop", true, func() (string, error) {
		proof, err := s.Server.Stop(ctx, keepData)
		s.down = err == nil
		return proof, err
	})
}

func (s *lifecycle) Start(ctx context.Context) (proof string, err error) {
	return s.change("start", false, func() (string, error) {
		proof, err := s.Server.Start(ctx)
		s.down = s.down && err != nil
		return proof, err
	})
}

func (s *lifecycle) Replicate(ctx context.Context, lag time.Duration, link Linker) error {
	_, err := s.change("replicate", true, func() (string, error) { return "", s.Server.Replicate(ctx, lag, link) })
	return err
}

func (s *lifecycle) ServeReplica(ctx context.Context) (addr string, err error) {
	return s.change("serve the replica of", true, func() (string, error) { return s.Server.ServeReplica(ctx) })
}

func (s *lifecycle) Promote(ctx context.Context) (proof string, err error) {
	return s.change("promote the replica of", true, func() (string, error) { return s.Server.Promote(ctx) })
}

func (s *lifecycle) Refuse(ctx context.Context, r chaos.Refusal) (end func(), proof string, err error) {
	proof, err = s.change("have writes refused by", true, func() (proof string, err error) {
		end, proof, err = s.Server.Refuse(ctx, r)
		return proof, err
	})
	return end, proof, err
}

// Close ends the server. A second call does nothing.
func (s *lifecycle) Close() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closed {
		return nil
	}
	s.closed = true
	if err := s.Server.Close(); err != nil {
		return fmt.Errorf("close %s: %w", s.Version(), err)
	}
	return nil
}

// List returns the specs of at least n independent servers. spec is a comma-separated list of
// running servers, or names the kind of server to start. List fails with [ErrList].
func List(spec string, n int) ([]string, error) {
	if spec == Miniredis || spec == RedisServer {
		return slices.Repeat([]string{spec}, n), nil
	}
	list := strings.Split(spec, ",")
	if passwords := strings.Count(spec, "@"); passwords > 0 && passwords < len(list) {
		list = []string{spec} // the comma is part of a password
	}
	for i, one := range list {
		switch {
		case len(list) > 1 && (one == Miniredis || one == RedisServer):
			return nil, fmt.Errorf("%w: a list is of running servers, and %s is none: alone, -redis %s starts as many as it takes", ErrList, one, one)
		case slices.Contains(list[:i], one):
			return nil, fmt.Errorf("%w: %s is there twice, and the servers must be independent of each other", ErrList, Redacted(one))
		}
	}
	if len(list) < n {
		return nil, fmt.Errorf("%w: a scenario needs %d, and this is %d: list them with commas, or have them started by -redis redis-server, or leave the scenario out", ErrList, n, len(list))
	}
	return list, nil
}
