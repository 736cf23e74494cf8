package shim

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/lockchaos/simrun/internal/history"
)

const (
	useWorker = "or test it in real time as a worker (see simrun help new)"

	greenThreads = "its timers never fire, and its waits stop the test. If the lock relies on it, leave out its monkey patch " +
		"and declare its time limit as max_work, " + useWorker
	otherClient = "it cannot reach the simulated Redis. If the lock uses it, let the adapter send the same commands with %s, " +
		"or describe them in a lock spec"
	oldClient = "findings may be wrong or lack their line. Upgrade it for the test, " + useWorker
)

// unsupportedPackages lists what is known not to work in virtual time.
var unsupportedPackages = []struct {
	language history.Language
	names    []string
	since    int // the first major version that is supported; 0 if none is
	advice   string
}{
	{history.Python, []string{"gevent", "eventlet"}, 0, greenThreads},
	{history.Python, []string{"glide", "glide_sync", "upstash_redis"}, 0, fmt.Sprintf(otherClient, "redis-py")},
	{history.Python, []string{"redis"}, 5, oldClient},
	{history.Node, []string{"@valkey/valkey-glide", "@upstash/redis"}, 0, fmt.Sprintf(otherClient, "ioredis")},
	{history.Node, []string{"redis", "ioredis"}, 4, oldClient},
}

// unsupportedWarnings returns a warning for each such package among the loaded ones, which are given with their versions.
func unsupportedWarnings(language history.Language, loaded map[string]string) (warnings []string) {
	for _, p := range unsupportedPackages {
		for _, name := range p.names {
			version, isLoaded := loaded[name]
			major, err := strconv.Atoi(strings.Split(version, ".")[0])
			isUnsupported := p.since == 0 || err == nil && major < p.since
			if p.language == language && isLoaded && isUnsupported {
				warnings = append(warnings, strings.TrimSpace(name+" "+version)+" is loaded, which simrun does not support: "+p.advice)
			}
		}
	}
	return warnings
}
