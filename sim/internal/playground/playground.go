// Package playground answers the requests of the playground's page. It plays single seeds in
// this process, and leaves judging and drawing to the packages that the command line uses.
// site/web/types.d.ts declares its messages for the page.
//
// Goals: a run equals that of its replay command.
// Non-goals: surviving an endless script; the page ends the whole worker.
package playground

import (
	"encoding/json"
	"errors"
	"fmt"

	"github.com/lockchaos/simrun/sim/internal/strategy/lockspec"
	"github.com/lockchaos/simrun/sim/internal/world/bubble"
)

// Request asks for one operation on a setup.
type Request struct {
	Op string `json:"op"` // judge, show, mends or search
	Setup
}

type reply struct {
	Value   any    `json:"value"`
	Partial bool   `json:"partial"` // more replies follow
	Error   string `json:"error"`
	Line    int    `json:"line"` // of the lock, if the error is there
}

// Answer reads a [Request] as JSON, and sends one or more replies as JSON.
func Answer(h bubble.Host, request []byte, send func([]byte)) {
	write := func(r reply) {
		text, err := json.Marshal(r)
		if err != nil {
			text, _ = json.Marshal(reply{Error: err.Error()})
		}
		send(text)
	}
	value, err := answer(h, request, func(p findings) { write(reply{Value: p, Partial: true}) })
	switch mistake, inLock := errors.AsType[*lockspec.Error](err); {
	case inLock:
		write(reply{Error: mistake.Msg, Line: mistake.Line})
	case err != nil:
		write(reply{Error: err.Error()})
	default:
		write(reply{Value: value})
	}
}

func answer(h bubble.Host, request []byte, progress func(findings)) (any, error) {
	var r Request
	if err := json.Unmarshal(request, &r); err != nil {
		return nil, fmt.Errorf("reading a request: %w", err)
	}
	job, command, err := r.job()
	if err != nil {
		return nil, err
	}
	p, err := profileOf(h, r.Lock, job.Strategy)
	if err != nil {
		return nil, err
	}
	switch r.Op {
	case "judge":
		return play(h, job, p).verdict(), nil
	case "show":
		return play(h, job, p).view(command, r.Cause), nil
	case "mends":
		return lockspec.Mends([]byte(r.Lock), r.Cause), nil
	case "search":
		return search(h, job.Strategy, p, job.Seed, progress)
	}
	return nil, fmt.Errorf("unknown operation %q", r.Op)
}
