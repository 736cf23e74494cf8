package redisserver

import (
	"strings"
	"testing"

	"github.com/redis/go-redis/v9"

	"github.com/lockchaos/simrun/chaos"
)

// A server refuses what writes, wherever that stands in a script, in the same words.
func TestRefuse(t *testing.T) {
	const in = "Redis is configured to save RDB snapshots"
	tests := map[string]struct{ script, want string }{
		"at once":         {`return redis.call('set', KEYS[1], 1)`, in},
		"in a function":   {`local function take() return redis.call('set', KEYS[1], 1) end return take()`, in},
		"after a read":    {"redis.call('get', KEYS[1])\nlocal n = redis.call('incr', KEYS[1])\nreturn n", in},
		"an error caught": {`local r = redis.pcall('set', KEYS[1], 1) return r`, in},
		"only a read":     {`return redis.call('get', KEYS[1])`, ""},
	}
	for _, spec := range started {
		t.Run(spec, func(t *testing.T) {
			s := open(t, spec, Options{})
			rdb := client(t, s)
			end, proof, err := s.Refuse(t.Context(), chaos.Refusal{Error: "MISCONF"})
			if err != nil || !strings.Contains(proof, "MISCONF") {
				t.Fatalf("%q, %v", proof, err)
			}
			for name, tt := range tests {
				got := ""
				if err := rdb.Eval(t.Context(), tt.script, []string{"k"}).Err(); err != nil && err != redis.Nil {
					got = err.Error()
				}
				if want := "MISCONF " + tt.want; tt.want == "" && got != "" || tt.want != "" && !strings.HasPrefix(got, want) {
					t.Errorf("%s: answered %q, want %q", name, got, tt.want)
				}
			}
			end()
			if err := rdb.Set(t.Context(), "k", 1, 0).Err(); err != nil {
				t.Errorf("after the end: %v", err)
			}
		})
	}
}
