package chaos_test

import (
	"testing"
	"time"

	"github.com/lockchaos/simrun/chaos"
)

func TestRangeString(t *testing.T) {
	const second = time.Second
	tests := []struct {
		r    chaos.Range
		want string
	}{
		{chaos.Range{Min: 40 * second, Max: 40 * second}, "40 s"},
		{chaos.Range{Min: second, Max: 10 * second}, "1–10 s"},
		{chaos.Range{Min: 0, Max: 5 * time.Millisecond}, "0–5 ms"},
		{chaos.Range{Min: 500 * time.Millisecond, Max: 2 * second}, "500 ms – 2 s"},
		{chaos.Range{Min: 90 * second, Max: 12 * time.Minute}, "90 s – 12 min"},
		{chaos.Range{Min: 90 * second, Max: 2 * time.Minute}, "90–120 s"},
	}
	for _, tt := range tests {
		if got := tt.r.String(); got != tt.want {
			t.Errorf("%#v is %q, want %q", tt.r, got, tt.want)
		}
	}
}

func TestDescribe(t *testing.T) {
	at := func(d time.Duration) *chaos.Range { return &chaos.Range{Min: d, Max: d} }
	seconds := func(low, high int) chaos.Range {
		return chaos.Range{Min: time.Duration(low) * time.Second, Max: time.Duration(high) * time.Second}
	}
	tests := []struct {
		fault string
		plan  chaos.Plan
		args  chaos.Args
		want  string
	}{
		{"pause", chaos.Plan{Client: "any", For: seconds(40, 40), On: "entered", After: seconds(1, 10), Every: 3}, chaos.Args{},
			"stops the whole process of the client for 40 s, 1–10 s after it entered, every 3rd time"},
		{"pause", chaos.Plan{Client: "all", For: seconds(40, 40), At: at(5 * time.Second)}, chaos.Args{},
			"stops the whole process of every client for 40 s, 5 s into the run"},
		{"pause", chaos.Plan{Client: "all", For: seconds(40, 40), On: "entered"}, chaos.Args{},
			"stops the whole process of every client for 40 s, as soon as a client entered, the first time"},
		{"block", chaos.Plan{Client: "A", For: seconds(45, 45), On: "entered", Nth: 2}, chaos.Args{},
			"blocks the thread or the event loop of client A for 45 s, as soon as it entered, the 2nd time"},
		{"hang", chaos.Plan{Client: "A", For: seconds(600, 600), On: "entered", Nth: 2}, chaos.Args{},
			"hangs the work of client A, but not its renewals, for 10 min, as soon as it entered, the 2nd time"},
		{"crash", chaos.Plan{Client: "any", At: at(0)}, chaos.Args{},
			"kills the process of a client drawn from the seed, 0 s into the run"},
		{"partition", chaos.Plan{Client: "any", For: seconds(30, 40), On: "renewed", Every: 1}, words("direction", "downstream", "mode", "drop"),
			"cuts the way from Redis to the client, losing what was sent, for 30–40 s, as soon as Redis renewed the lock for it, every time"},
		{"partition", chaos.Plan{Client: "B", For: seconds(30, 30), On: "expired"}, words("direction", "upstream"),
			"cuts the way from client B to Redis for 30 s, as soon as the lock ran out on it, the first time"},
		{"partition", chaos.Plan{Client: "any", For: seconds(30, 30), On: "released", Nth: 21}, chaos.Args{},
			"cuts the client off from Redis for 30 s, as soon as it released, the 21st time"},
		{"toxic", chaos.Plan{Client: "any", For: seconds(5, 5), On: "entered"}, toxic("latency", "", 0, map[string]int64{"latency": 100, "jitter": 10}),
			"puts the toxic latency (jitter 10, latency 100) on what Redis sends to the client for 5 s, as soon as it entered, the first time"},
		{"toxic", chaos.Plan{Client: "any", For: seconds(5, 5), On: "entered", Nth: 12}, toxic("slow_close", "upstream", 0, nil),
			"puts the toxic slow_close on what the client sends to Redis for 5 s, as soon as it entered, the 12th time"},
		{"reset", chaos.Plan{Client: "any", On: "command", Nth: 3}, chaos.Args{},
			"resets the connections of the client to Redis, as soon as a command from it reached Redis, the 3rd time"},
		{"reply-lost", chaos.Plan{Client: "any", On: "locked"}, chaos.Args{},
			"loses Redis's next reply to the client and resets that connection, as soon as Redis gave the lock to it, the first time"},
		{"message", chaos.Plan{Client: "any", On: "command", Command: "evalsha", Nth: 2}, words("do", "duplicate"),
			"has Redis apply a command of the client twice, as soon as EVALSHA from it reached Redis, the 2nd time"},
		{"crash", chaos.Plan{Client: "any", On: "command", Script: "pexpire"}, chaos.Args{},
			`kills the process of the client, as soon as a script with "pexpire" from it reached Redis, the first time`},
		{"message", chaos.Plan{Client: "A", On: "releasing"}, late,
			"delays a reply of Redis to client A by 10 s, as soon as it began to release, the first time"},
		{"message", chaos.Plan{Client: "A", On: "releasing"}, words("do", "reset"),
			"loses a command of client A and resets that connection, as soon as it began to release, the first time"},
		{"message", chaos.Plan{Client: "A", On: "releasing"}, words("do", "drop", "part", "reply"),
			"loses a reply of Redis to client A and all that follows on that connection, as soon as it began to release, the first time"},
		{"message", chaos.Plan{Client: "B", On: "published"}, words("do", "half-open", "part", "published"),
			"loses a published message to client B and leaves that connection open only at Redis, as soon as Redis sent a published message to it, the first time"},
		{"message", chaos.Plan{Client: "A", On: "releasing"}, words("do", "error", "error", "OOM"),
			"answers a command of client A with OOM instead of applying it, as soon as it began to release, the first time"},
		{"client-clock", chaos.Plan{Client: "A", At: at(0)}, duration("by", -time.Minute),
			"sets the clock of client A back by 60 s, 0 s into the run"},
		{"replica-stall", chaos.Plan{At: at(0), For: seconds(8, 8)}, chaos.Args{},
			"lets no write reach the replica of Redis for 8 s, 0 s into the run"},
		{"delayed-write", chaos.Plan{Client: "any", On: "entered", Every: 2}, duration("by", 40*time.Second),
			"keeps the next write of the client in the network for 40 s, as soon as it entered, every 2nd time"},
		{"clock-jump", chaos.Plan{On: "crashed"}, duration("by", -time.Minute),
			"sets Redis's clock back by 60 s, as soon as a client crashed, the first time"},
		{"clock-jump", chaos.Plan{At: at(time.Second)}, duration("by", 31*time.Second),
			"sets Redis's clock forward by 31 s, 1 s into the run"},
		{"clock-rate", chaos.Plan{At: at(0), For: seconds(60, 60)}, rate(1.1),
			"lets Redis's clock run at 1.1 times real speed for 60 s, 0 s into the run"},
		{"redis-restart", chaos.Plan{For: seconds(2, 2), On: "entered", After: seconds(1, 3), Nth: 3}, words("data", "lost"),
			"restarts Redis, which loses its data and refuses everybody for 2 s, 1–3 s after a client entered, the 3rd time"},
		{"redis-restart", chaos.Plan{For: seconds(2, 2), At: at(5 * time.Second)}, words("data", "kept"),
			"restarts Redis, which keeps its data and refuses everybody for 2 s, 5 s into the run"},
		{"failover", chaos.Plan{On: "entered", After: seconds(0, 1), Every: 1}, duration("lag", 500*time.Millisecond),
			"kills Redis and promotes its replica, which is 500 ms behind, 0–1 s after a client entered, every time"},
		{"clock-jump", chaos.Plan{At: at(time.Second), Server: chaos.Servers{Numbers: []int{3}}}, duration("by", 31*time.Second),
			"sets Redis's clock forward by 31 s, at server 3, 1 s into the run"},
		{"partition", chaos.Plan{Client: "A", For: seconds(30, 30), On: "waiting", Server: chaos.Servers{Word: "minority"}}, chaos.Args{},
			"cuts client A off from Redis for 30 s, at a minority of the servers, as soon as it began to wait for the lock, the first time"},
		{"delete", chaos.Plan{On: "entered", After: seconds(1, 3)}, words("keys", "lock"),
			"deletes the lock's key, as a third party, 1–3 s after a client entered, the first time"},
		{"delete", chaos.Plan{At: at(time.Second)}, words("keys", "all"),
			"flushes Redis, as a third party, 1 s into the run"},
		{"refuse", chaos.Plan{For: seconds(20, 20), On: "releasing"}, refusal("MISCONF"),
			"has Redis refuse commands with MISCONF for 20 s, as soon as a client began to release, the first time"},
		{"refuse", chaos.Plan{For: seconds(20, 20), At: at(time.Second)}, refusal("BUSY", "evalsha", "del"),
			"has Redis refuse EVALSHA, DEL with BUSY for 20 s, 1 s into the run"},
		{"script-flush", chaos.Plan{At: at(time.Second)}, chaos.Args{}, "makes Redis forget every loaded script, 1 s into the run"},
		{"client-kill", chaos.Plan{Client: "any", On: "entered"}, chaos.Args{},
			"has Redis close the connections of the client, as soon as it entered, the first time"},
		{"client-pause", chaos.Plan{For: seconds(5, 5), At: at(time.Second)}, chaos.Args{},
			"has Redis hold every client's commands for 5 s, 1 s into the run"},
		{"overwrite", chaos.Plan{At: &chaos.Range{Min: time.Second, Max: time.Second}}, chaos.Args{},
			"sets the lock's key for one lease, as a third party, 1 s into the run"},
		{"cancel", chaos.Plan{Client: "A", On: "releasing"}, chaos.Args{},
			"cancels the acquire or release of client A, as soon as it began to release, the first time"},
		{"noop", chaos.Plan{Client: "any", On: "acquired"}, chaos.Args{},
			"marks a moment of the client, as soon as an acquire by it succeeded, the first time"},
	}
	covered := map[string]bool{}
	for _, tt := range tests {
		covered[tt.fault] = true
		tt.plan.Spec, _ = chaos.Lookup(tt.fault)
		if got := chaos.Describe(tt.plan, tt.args); got != tt.want {
			t.Errorf("%s:\n got %q\nwant %q", tt.fault, got, tt.want)
		}
	}
	for _, s := range chaos.Specs() {
		if !covered[s.Name] {
			t.Errorf("no test describes %s: add a case to TestDescribe", s.Name)
		}
	}
}

// Every word of `on:` has its words for people.
func TestTriggers(t *testing.T) {
	pause, _ := chaos.Lookup("pause")
	for _, word := range chaos.Triggers() {
		plan := chaos.Plan{Spec: pause, Client: "any", On: word}
		if got := chaos.Describe(plan, chaos.Args{}); len(got) < len("stops the whole process of the client for 0 s, as soon as it X") {
			t.Errorf("%s is described as %q", word, got)
		}
	}
}
