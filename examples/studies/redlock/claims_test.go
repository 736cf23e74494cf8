//go:build ci

package main

import (
	"flag"
	"fmt"
	"os"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/reports"
	"github.com/lockchaos/simrun/sim"
)

var update = flag.Bool("update", false, "rewrite the table of docs/redlock.md; needs SIMRUN_NIGHTLY=full")

var atNight = os.Getenv("SIMRUN_NIGHTLY") != ""

func size(push, night int) int {
	if atNight {
		return night
	}
	return push
}

func TestMain(m *testing.M) {
	if len(os.Args) == 2 && strings.HasPrefix(os.Args[1], "__simrun") {
		main()
	}
	os.Exit(m.Run())
}

const (
	kleppmann, antirez, both = "Kleppmann", "antirez", "both"
	confirmed                = "confirmed"
	tableSeeds               = 20
)

// claims are the rows of docs/redlock.md. The scenario files say what each lock must show.
var claims = []struct{ by, text, scenario, lock, verdict string }{
	{both, "Redlock works while delays, pauses and drift are small.", "bounded", "redlock", confirmed},
	{both, "Expiry frees a crashed holder's lock.", "dead-holder", "redlock", confirmed},
	{both, "A single server loses locks when it crashes.", "one-crash", "guarded", confirmed},
	{antirez, "Redlock survives that crash.", "one-crash", "redlock", confirmed},
	{kleppmann, "A long pause corrupts data, despite a last check.", "pause", "redlock", confirmed},
	{both, "Other leases share that flaw.", "pause", "guarded", confirmed},
	{kleppmann, "A delayed write corrupts data too.", "slow-write", "redlock", confirmed},
	{kleppmann, "Fencing tokens protect the data.", "pause", "fenced", "confirmed only if reads carry the token too"},
	{kleppmann, "The store needs to check only the tokens of writes.", "pause-writes-only", "fenced", "refuted for a holder that reads and then writes"},
	{antirez, "Tokens cannot protect effects outside the store.", "pause", "fenced", "follows, because there are two holders"},
	{antirez, "A linearizable store can issue Redlock's tokens.", "pause", "numbered", "confirmed, with an ideal counter"},
	{kleppmann, "One Redis cannot issue reliable tokens.", "one-crash", "fenced", confirmed},
	{kleppmann, "Counters on several servers diverge.", "counters", "counted", "confirmed for independent counters"},
	{kleppmann, "A partition and one clock jump can break Redlock.", "jump", "redlock", "confirmed; antirez assumes no jumps"},
	{antirez, "Each clock may be 10 % off.", "drift-margin", "redlock", "confirmed if holders stop 19 % early"},
	{antirez, "The same, if holders stop 10 % early.", "drift-half-margin", "redlock", "too little: the errors of two clocks add up"},
	{both, "Drift needs a known bound.", "drift-no-margin", "redlock", confirmed},
	{kleppmann, "A partition and one restart without data can break Redlock.", "restart", "redlock", confirmed},
	{antirez, "A delayed restart prevents that.", "restart-late", "redlock", confirmed},
	{antirez, "So does fsync on every write.", "restart-kept", "redlock", "confirmed, with an ideal disk"},
	{kleppmann, "A pause during the acquire gives two holders.", "paused-acquire", "redlock", "not reproduced: the try times out"},
	{antirez, "Delayed grants give no second holder.", "slow-acquire", "redlock", "confirmed: the try times out"},
	{antirez, "A check of the elapsed time discards a late grant.", "late-grant", "redlock", "confirmed on one server, where no timeout comes first"},
	{antirez, "Other leases need that check of the time too.", "late-grant", "token", confirmed},
}

func TestClaims(t *testing.T) {
	seeds := size(1, tableSeeds)
	if *update && seeds != tableSeeds {
		t.Fatal("-update needs SIMRUN_NIGHTLY=full")
	}
	rows := []string{"| source | claim | `go run . -seeds 20 …` | two holders | wrong data | verdict |\n| --- | --- | --- | ---: | ---: | --- |\n"}
	for _, c := range claims {
		t.Run(c.scenario+"/"+c.lock, func(t *testing.T) {
			var out strings.Builder
			dir, args := t.TempDir(), c.scenario+".yaml -strategy "+c.lock
			if code := sim.Main(append(strings.Fields(args), "-seeds", strconv.Itoa(seeds), "-q", "-out", dir), &out, &out); code != 0 {
				t.Fatalf("exit code %d\n%s", code, &out)
			}
			r, err := reports.Read(dir)
			if err != nil {
				t.Fatal(err)
			}
			cell := r.Scenarios[0].Strategies[0]
			if len(cell.Expected) == 0 || cell.MissedRuns > 0 {
				t.Errorf("no evidence: expected %v, and %d runs miss the story", cell.Expected, cell.MissedRuns)
			}
			rows = append(rows, fmt.Sprintf("| %s | %s | `%s` | %d | %d | %s |\n",
				c.by, c.text, args, cell.Violations["overlap"].Runs, cell.Violations["stale-write"].Runs, c.verdict))
		})
	}
	if len(rows) > len(claims) {
		compareTable(t, strings.Join(rows, ""), seeds)
	}
}

var counts = regexp.MustCompile(`\| \d+ \| \d+ \|`)

// compareTable compares the table of the page. With other seeds than the page's, it ignores the counts.
func compareTable(t *testing.T, want string, seeds int) {
	const file, begin, end = "../../../docs/redlock.md", "<!-- table of claims -->\n", "<!-- end of the table -->\n"
	page, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	before, rest, _ := strings.Cut(string(page), begin)
	got, after, _ := strings.Cut(rest, end)
	if seeds != tableSeeds {
		got, want = counts.ReplaceAllString(got, "| … | … |"), counts.ReplaceAllString(want, "| … | … |")
	}
	if *update {
		if err := os.WriteFile(file, []byte(before+begin+want+end+after), 0o644); err != nil {
			t.Fatal(err)
		}
	} else if got != want {
		t.Errorf("%s is out of date; run this test with SIMRUN_NIGHTLY=full and -update to write:\n%s", file, want)
	}
}
