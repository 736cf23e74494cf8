package lock

import (
	"embed"

	"github.com/redis/go-redis/v9"
)

//go:embed lua
var luaFiles embed.FS

// The first lines of each file describe its protocol.
//
// A renewal or an extension always sends its whole script. If an outage holds the request back until its
// client has given up, it still works on arrival. EVALSHA could get a NOSCRIPT that nobody reads.
var (
	acquireScript      = newScript("count_fence", "acquire")
	clockAcquireScript = newScript("clock_fence", "acquire")
	fairScript         = newScript("count_fence", "queue", "fair", "acquire")
	clockFairScript    = newScript("clock_fence", "queue", "fair", "acquire")
	holderScript       = newScript("holder")
	readScript         = newScript("read")
	recountScript      = newScript("recount")
	renewScript        = newScript("renew")
	releaseScript      = newScript("queue", "release")
	forceReleaseScript = newScript("queue", "force_release")
	tokenReleaseScript = newScript("token_release")
	tokenExtendScript  = newScript("token_extend")
)

// newScript joins files from the folder lua.
func newScript(names ...string) *redis.Script {
	var source []byte
	for _, name := range names {
		text, err := luaFiles.ReadFile("lua/" + name + ".lua")
		if err != nil {
			panic(err)
		}
		source = append(source, text...)
	}
	return redis.NewScript(string(source))
}

// acquireScript returns acquire.lua with the parts that the policy needs.
func (p policy) acquireScript() *redis.Script {
	switch {
	case p.fair && p.clockFences:
		return clockFairScript
	case p.fair:
		return fairScript
	case p.clockFences:
		return clockAcquireScript
	}
	return acquireScript
}
