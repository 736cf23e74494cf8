//go:build ci

package redisconformance

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/lockchaos/simrun/internal/base/dialect"
	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/internal/judge/check"
)

// mismatch is a step that two servers answer differently.
type mismatch struct {
	name       string // of the case
	step       step
	real, fake string
}

// timed matches steps whose replies contain the rest of a life.
var timed = regexp.MustCompile(`(?i)^keys|pttl|\.lua|> EXEC`)

// compare plays a case on a real server and on a new simulation of it. It ends at the
// first thing that the simulation reports as lacking.
func compare(t *testing.T, real server, d *dialect.Dialect, c script) (found []mismatch, lack string) {
	t.Helper()
	began, fake := time.Now(), newFake(t, d)
	defer fake.close()
	r, f := newPlayer(t, real), newPlayer(t, fake)
	defer r.close()
	defer f.close()
	for _, s := range c.steps {
		m := mismatch{c.name, s, r.perform(s), f.perform(s)}
		if m.real == m.fake || timed.MatchString(s.String()) && alike(m.fake, m.real, time.Since(began)) {
			continue
		}
		if class, what := fake.Harm(); class == check.Lacking && !otherWording(m) {
			lack, _, _ = strings.Cut(strings.TrimPrefix(what, "miniredis has no "), ";")
			break
		}
		found = append(found, m)
	}
	return found, lack
}

// Every difference from the three servers is known, and the page lists exactly those found.
// The page depends on all cases, so this test takes no sample.
func TestDifferential(t *testing.T) {
	testneeds.OnlyAtNight(t)
	families := corpus(t)
	seen, lacks := map[int][]string{}, map[string]bool{}
	for _, d := range dialect.All {
		real := startRedis(t, d)
		for _, f := range families {
			for _, c := range f.cases {
				found, lack := compare(t, real, d, c)
				if slices.ContainsFunc(found, func(m mismatch) bool { return explain(m) < 0 }) {
					found, lack = compare(t, real, d, c) // a stall of the machine lets real lives run out
				}
				lacks[lack] = true
				for _, m := range found {
					known := explain(m)
					if known < 0 {
						t.Errorf("%s: %.200s\n%.200v: real %.200s, simrun %.200s", d, c.name, m.step, m.real, m.fake)
						break
					}
					seen[known] = slices.Compact(append(seen[known], d.Name))
				}
			}
		}
	}
	delete(lacks, "")
	var b strings.Builder
	fmt.Fprintf(&b, "\n| compared on %s, %s and %s | cases, at least |\n| --- | --- |\n", dialect.Redis7, dialect.Redis8, dialect.Valkey)
	for _, f := range families {
		t.Logf("%d cases: %s", len(f.cases), f.what)
		fmt.Fprintf(&b, "| %s | %d |\n", f.what, len(f.cases)/50*50)
	}
	b.WriteString("\n| difference | from | reason |\n| --- | --- | --- |\n")
	for i, d := range differences {
		if seen[i] == nil {
			t.Errorf("no case shows this any more: %s", d.what)
		}
		fmt.Fprintf(&b, "| %s | %s | %s |\n", d.what, strings.Join(seen[i], ", "), d.why)
	}
	names := strings.NewReplacer(`command "`, "`", `option "`, "`", `"`, "`", " for scripts", "")
	fmt.Fprintf(&b, "\nReported as lacking: %s.\n\n", names.Replace(strings.Join(slices.Sorted(maps.Keys(lacks)), ", ")))
	const begin, end = "<!-- written by TestDifferential -->\n", "<!-- end -->\n"
	before, rest, _ := strings.Cut(read(t, page), begin)
	_, after, _ := strings.Cut(rest, end)
	generated(t, page, before+begin+b.String()+end+after)
}

const page = "../../../../docs/limits.md"

// Without real servers, the recorded differences can still be checked against the page.
func TestDifferencesAreListed(t *testing.T) {
	text := read(t, page)
	for file, tr := range files(t) {
		for _, c := range tr.cases {
			for _, s := range c.steps {
				if s.miniredis == "" {
					continue
				}
				if i := explain(mismatch{c.name, s, s.redis, s.miniredis}); i < 0 || !strings.Contains(text, differences[i].what) {
					t.Errorf("%s/%s: the page does not list why %v differs", file, c.name, s)
				}
			}
		}
	}
}
