//go:build ci

// Package redisconformance compares the simulated Redis with real servers. It contains
// tests only.
//
// The virtual world judges locks on miniredis, which proves nothing unless miniredis
// answers a lock's commands as Redis does. Testdata contains transcripts of commands
// and of redis-server's replies, including time that passes and a clock that jumps
// both ways. The tests send both servers the same commands, replay on both whatever
// the strategies of package lock really send, and run the strategies on both. A generated
// corpus is compared on each server of package dialect.
//
// Goals: every difference that a lock could notice is found, pinned by a test and
// listed in docs/limits.md, so that new differences, and ones fixed upstream, are
// noticed. If a lock starts to send another command, the tests fail until a
// transcript contains it.
// Non-goals: commands that no lock sends, and speed.
package redisconformance

import (
	"flag"
	"maps"
	"os"
	"slices"
	"testing"
	"time"
)

var update = flag.Bool("update", false, "rewrite the transcripts, the command tables and the page of differences")

// No redis-server is needed here: its replies are in the transcripts.
func TestMiniredisAnswersAsRecorded(t *testing.T) {
	eachCase(t, startMiniredis(t), true)
}

// The transcripts contain what a real redis-server answers.
func TestRedisServerAnswersAsRecorded(t *testing.T) {
	real := startRedis(t, recordedOf)
	if *update {
		record(t, real, startMiniredis(t))
	}
	eachCase(t, real, false)
}

func eachCase(t *testing.T, srv server, miniredis bool) {
	t.Helper()
	all := files(t)
	for _, file := range slices.Sorted(maps.Keys(all)) {
		for _, c := range all[file].cases {
			t.Run(file+"/"+c.name, func(t *testing.T) {
				p := newPlayer(t, srv)
				defer p.close()
				for _, s := range c.steps {
					got := p.perform(s)
					taken := time.Since(p.began)
					if miniredis {
						taken = 0 // its clock stands still
					}
					if want := s.expected(miniredis); !alike(want, got, taken) {
						t.Fatalf("%v\nanswered %s\nwant     %s", s, got, want)
					}
				}
			})
		}
	}
}

// record writes the replies of both servers into the transcripts. New differences
// must be added to [differences].
func record(t *testing.T, real, fake server) {
	t.Helper()
	for name, file := range files(t) {
		for _, c := range file.cases {
			r, f := newPlayer(t, real), newPlayer(t, fake)
			for i := range c.steps {
				s := &c.steps[i]
				s.redis, s.miniredis = r.perform(*s), f.perform(*s)
				if alike(s.miniredis, s.redis, time.Since(r.began)) {
					s.redis, s.miniredis = s.miniredis, "" // with a life as if no time had passed
				}
			}
			r.close()
			f.close()
		}
		if err := os.WriteFile("testdata/"+name+".txt", []byte(file.String()), 0o644); err != nil {
			t.Fatal(err)
		}
	}
}
