//go:build ci

package languages

import (
	"slices"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
)

func (o outcome) hasHostToken() bool { return o.Scenarios[0].Strategies[0].Probed.HostToken }

func TestAProcessStartsDuringAHold(t *testing.T) {
	testneeds.OnlyAtNight(t)
	t.Parallel()
	const defect = "start-resets-key"
	before := map[string]string{".py": "def make_lock", ".cjs": "exports.makeLock", ".java": "  }\n  boolean tryAcquire"}
	eachStatement(t, []statement{
		{".py", `[client.delete(key) for key in client.scan_iter("lock:*")]`, defect},
		{".py", `client.get("lock:item"), client.set("started", 1)`, ""},
		{".cjs", `client.flushdb()`, defect},
		{".cjs", `client.get("lock:item"), client.set("started", 1)`, ""},
		{".java", `client.del(env.key())`, defect},
		{".java", `client.get(env.key()); client.set("started", "1")`, ""},
	}, func(t *testing.T, s statement) {
		need(t, s.language)
		source := strings.NewReplacer("STATEMENT", "client.ping()", before[s.language], s.code+";\n"+before[s.language]).Replace(around[s.language])
		o := simrun(t, writeFile(t, "lock"+s.language, source), []string{"late-start"}, "-seed", "1")
		if o.wantApplied(t); s.want == "" {
			o.wantSound(t)
		} else if !slices.Equal(o.failing(), []string{s.want}) {
			t.Errorf("the defects are %v, want %s\n%s", o.failing(), s.want, o.printed)
		}
	})
}

func TestTokensOfForkedWorkers(t *testing.T) {
	testneeds.OnlyAtNight(t)
	t.Parallel()
	need(t, ".py")
	const (
		head = "import itertools, os, random, socket, uuid, sound\nfrom sound import make_lock, options\ntries = itertools.count()\n"
		draw = "drawn = [uuid.uuid4()]\n"
		hook = "os.register_at_fork(after_in_child=lambda: globals().update(drawn=[uuid.uuid4()]))\n"
	)
	for name, c := range map[string]struct {
		atImport, token string
		isOfHost        bool
	}{
		"host name":        {"", "socket.gethostname()", true},
		"drawn at import":  {draw, "drawn", true},
		"number at import": {"drawn = random.getrandbits(64)", "drawn", true},
		"own generator":    {"own = random.Random()", "own.random()", true},

		"host and process":   {"", "os.getenv('HOSTNAME'), os.getpid()", false},
		"shared generator":   {"random.seed()", "random.random()", false},
		"drawn for each try": {draw, "drawn, uuid.uuid4()", false},
		"drawn after a fork": {draw + hook, "drawn", false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			source := head + c.atImport + "\nsound.Lock.new_token = lambda self: str((" + c.token + ", next(tries)))\n"
			o := simrun(t, writeFile(t, "workers.py", source), []string{"late-start"}, "-seed", "1")
			if o.wantSound(t); o.hasHostToken() != c.isOfHost {
				t.Errorf("want host_token: %v", c.isOfHost)
			}
		})
	}
}
