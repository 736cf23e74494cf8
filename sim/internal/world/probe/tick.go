package probe

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/lockchaos/simrun/internal/history"
)

func (f *findings) mayHaveKeyPerTick() bool { return f.strategy.Claim && !f.Keyed }

// hasKeyPerTick reports whether a client's claims in two periods have no key in common.
func (p prober) hasKeyPerTick() bool {
	period := max(4*p.lease, 2*time.Minute) // at least that of the periodic scenarios
	out := p.run(fmt.Sprintf("clients: 1\nsections: 2\nwork: 10ms\nlimit: %v\nclient: {ask-every: %v, attempts: 1}", 3*period, period))
	var claims [][]string
	var keys []string
	for _, e := range out.Events {
		switch {
		case e.Kind == history.Command && e.Call == history.InAcquire && e.Keys != "":
			keys = append(keys, strings.Split(e.Keys, ",")...)
		case e.Kind == history.Entered && keys != nil:
			claims, keys = append(claims, keys), nil
		}
	}
	return len(claims) == 2 && !slices.ContainsFunc(claims[0], func(key string) bool { return slices.Contains(claims[1], key) })
}
