//go:build ci

package languages

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/internal/history"
)

const sameBytes = `exports.options = { accept: ["minor", "unchecked-release"] };
exports.makeLock = (env) => {
  %s
  return {
    acquire: async () => Boolean(await send(["SET", env.key, "1", "EX", "60", "NX"])),
    release: async () => void (await send(["DEL", env.key])),
  };
};`

// The callers of one process queue equal commands while their clients connect. Only one of them gets the key.
func TestEqualRequestsKeepTheirSenders(t *testing.T) {
	testneeds.OnlyAtNight(t)
	t.Parallel()
	const (
		scenario  = "name: equal\nsummary: A case.\nclients: 1\nsections: 1\nthink: 0s\nwork: 100ms\nnetwork: 5ms..20ms\nclient: {threads: 3, lock-objects: %s}\n"
		ioredis   = `const client = new (require("ioredis").Redis)(env.url), send = (words) => client.call(...words);`
		nodeRedis = `const client = require("redis").createClient({ url: env.url }), send = (words) => client.sendCommand(words); client.connect();`
	)
	cases := []struct{ name, client, objects string }{
		{"ioredis", ioredis, "own"}, {"ioredis", ioredis, "shared"}, {"node-redis", nodeRedis, "own"}, {"node-redis", nodeRedis, "shared"},
	}
	for _, c := range cases {
		t.Run(c.name+"-"+c.objects, func(t *testing.T) {
			t.Parallel()
			lock := writeFile(t, "lock.cjs", fmt.Sprintf(sameBytes, c.client))
			need(t, lock)
			o := simrun(t, lock, []string{writeFile(t, "equal.yaml", fmt.Sprintf(scenario, c.objects))}, "-seed", "1")
			o.wantSound(t)
			wantOwnSets(t, o)
		})
	}
}

// wantOwnSets checks that each acquire has sent one SET, and has succeeded just if that one created the key.
func wantOwnSets(t *testing.T, o outcome) {
	t.Helper()
	files, _ := filepath.Glob(filepath.Join(o.dir, "*", "*", "history.jsonl"))
	if len(files) != 1 {
		t.Fatalf("want one history, got %q", files)
	}
	_, events, err := history.ReadFile(files[0])
	if err != nil {
		t.Fatal(err)
	}
	sets, won := map[string]int{}, map[string]bool{}
	for _, e := range events {
		switch {
		case e.Kind == history.Command && e.Detail == "set":
			sets[e.Thread]++
		case e.Kind == history.Locked:
			won[events[e.Of-1].Thread] = true
		case e.Kind == history.Acquired, e.Kind == history.Refused:
			if sets[e.Client] != 1 || won[e.Client] != (e.Kind == history.Acquired) {
				t.Errorf("event %d: %s is %s after %d SETs; one has won: %t", e.Seq, e.Client, e.Kind, sets[e.Client], won[e.Client])
			}
			sets[e.Client], won[e.Client] = 0, false
		}
	}
}

const servingTask = `import asyncio, redis.asyncio
options = {"accept": ["minor", "library", "no-renewal", "loss-not-reported"]}

async def make_lock(env):
    client, jobs, busy = redis.asyncio.Redis(host=env.host, port=env.port), asyncio.Queue(), []

    async def serve():
        while True:
            work, done = await jobs.get()
            try:
                await locked(work)
            finally:
                done.set()

    async def locked(work):
        async with client.lock(env.key, timeout=env.lease, sleep=1):
            await work()

    async def queued(work, timeout):
        busy or busy.append(asyncio.create_task(serve()))
        jobs.put_nowait((work, done := asyncio.Event()))
        await done.wait()

    async def awaited(work, timeout):
        if not busy:
            busy.append(asyncio.create_task(locked(work)))
            await busy[0]
            busy.clear()

    return {"run": %s}
`

// The release raises an exception in a task. If a caller awaits that task, its end is not the mistake.
func TestExceptionThatEndsATask(t *testing.T) {
	testneeds.OnlyAtNight(t)
	t.Parallel()
	const evicted = "name: evicted\nsummary: A case.\nclients: 1\nsections: 2\nwork: 10ms\nwait: 5s\nlimit: 30s\nfaults: [delete: {keys: lock, on: read}]\n"
	for run, want := range map[string]string{"queued": "sticky-error", "awaited": "release-keeps-state"} {
		t.Run(run, func(t *testing.T) {
			t.Parallel()
			o := simrun(t, writeFile(t, "lock.py", fmt.Sprintf(servingTask, run)), []string{writeFile(t, "evicted.yaml", evicted)}, "-seed", "1")
			if !slices.Equal(o.failing(), []string{want}) {
				t.Errorf("want only %s:\n%s", want, o.printed)
			}
		})
	}
}

func TestCallersBehindALostRequest(t *testing.T) {
	testneeds.OnlyAtNight(t)
	t.Parallel()
	lock := writeFile(t, "lock.cjs", `let redlock;
exports.makeLock = (env) => {
  redlock ??= new (require("redlock").default)([new (require("ioredis").Redis)(env.url).on("error", () => {})], { retryCount: 100 });
  return { run: (work) => redlock.using([env.key], 5000, work) };
};`)
	o := simrun(t, lock, []string{"sweep-pool-a-evalsha1-drop"}, "-seed", "1")
	if !slices.Equal(o.failing(), []string{"ignores-context"}) || strings.Contains(o.printed, "  or: ") {
		t.Errorf("want only ignores-context, and no offer to accept it:\n%s", o.printed)
	}
}
