//go:build unix

package main

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"os"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/redis/go-redis/v9"
)

// misbehaving is the first argument of a worker that misbehaves; the second is its seed.
const misbehaving = "misbehaving-worker"

// misbehave serves the protocol of docs/worker-protocol.md with a lock that guards nothing, and
// does harm at one request in ten.
func misbehave(seed string) {
	n, _ := strconv.ParseUint(seed, 10, 64)
	var rng *rand.Rand
	var rdb *redis.Client
	in := bufio.NewReader(os.Stdin)
	for {
		line, err := in.ReadBytes('\n')
		if err != nil {
			os.Exit(0)
		}
		var r struct {
			ID         int64
			Do, Redis  string
			JitterSeed uint64 `json:"jitter_seed"`
			MS         int
		}
		if json.Unmarshal(line, &r) != nil {
			os.Exit(1)
		}
		if r.Do == "start" {
			rng = rand.New(rand.NewPCG(n, r.JitterSeed))
			rdb = redis.NewClient(&redis.Options{Addr: r.Redis})
		}
		if rng.IntN(10) == 0 {
			misdeeds[rng.IntN(len(misdeeds))](rdb, r.ID)
		}
		time.Sleep(time.Duration(r.MS) * time.Millisecond)
		fmt.Printf("{\"id\":%d,\"ok\":true}\n", r.ID)
		if r.Do == "stop" {
			os.Exit(0)
		}
	}
}

// misdeeds are the things that a worker may do before it answers a request.
var misdeeds = []func(r *redis.Client, id int64){
	// Bad output.
	func(*redis.Client, int64) { fmt.Println("starting…") },
	func(*redis.Client, int64) { fmt.Print(strings.Repeat("[", megabyte)) },
	func(_ *redis.Client, id int64) { fmt.Printf("{\"id\":%d,\"ok\":true}\n", id+1) },
	func(_ *redis.Client, id int64) { fmt.Printf("{\"id\":%d,\"ok\":true}\n", id) }, // and once more
	func(_ *redis.Client, id int64) { fmt.Printf("{\"id\":%d,\"ok\":false,\"error\":%q}\n", id, nasty) },
	func(*redis.Client, int64) { fmt.Fprint(os.Stderr, strings.Repeat("nonsense ", megabyte)) },

	// Harm to its own process.
	func(*redis.Client, int64) { os.Exit(0) },
	func(*redis.Client, int64) { panic(nasty) },
	func(*redis.Client, int64) { select {} },
	func(*redis.Client, int64) { _ = syscall.Kill(0, syscall.SIGKILL) },
	func(*redis.Client, int64) { _ = syscall.Kill(0, syscall.SIGSTOP) },
	func(*redis.Client, int64) { closeAll() },
	func(*redis.Client, int64) { breed() },

	// Harm to Redis.
	func(r *redis.Client, _ int64) { r.FlushAll(context.Background()) },
	func(r *redis.Client, _ int64) {
		r.Eval(context.Background(), `while true do redis.pcall("GET", "k") end`, nil)
	},
	func(r *redis.Client, _ int64) {
		r.Set(context.Background(), "big", strings.Repeat("v", 20*megabyte), 0)
	},
	func(r *redis.Client, _ int64) { garble(r) },
}
