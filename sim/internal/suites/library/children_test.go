package library

import (
	"flag"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"sync"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/strategy"
)

var update = flag.Bool("update", false, "rewrite the rows of the cells that run")

const (
	childEnv = "SIMRUN_LIBRARY_CHILD"
	rowMark  = "row: " // begins a line in which a child reports a new row
)

// table is a file with the line "scenario strategy value…" for each cell.
type table map[[2]string]string

func readTable(t *testing.T, file string) table {
	t.Helper()
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	rows := table{}
	rows.add(string(text), "")
	return rows
}

// add reads the lines that begin with the mark.
func (rows table) add(text, mark string) {
	for line := range strings.Lines(text) {
		line, marked := strings.CutPrefix(line, mark)
		if words := strings.Fields(line); marked && len(words) >= 2 {
			rows[[2]string(words)] = strings.Join(words[2:], " ")
		}
	}
}

func (rows table) write(t *testing.T, file string) {
	t.Helper()
	var out strings.Builder
	for _, s := range scenarios.Builtin() {
		for _, st := range strategy.All() {
			if value, ok := rows[[2]string{s.Name, st.Name}]; ok {
				fmt.Fprintln(&out, strings.TrimSpace(s.Name+" "+st.Name+" "+value))
			}
		}
	}
	if err := os.WriteFile(file, []byte(out.String()), 0o666); err != nil {
		t.Fatal(err)
	}
}

// eachCell calls value for each cell, and compares the result with the cell's row in the file. The worlds
// of one process take turns, so each lock gets a child process, which probes it once.
func eachCell(t *testing.T, file string, value func(*testing.T, *scenarios.Scenario, strategy.Strategy) string) {
	var mu sync.Mutex
	rows, child := readTable(t, file), os.Getenv(childEnv) != ""
	if *update && !child {
		t.Cleanup(func() { rows.write(t, file) })
	}
	for i, st := range strategy.All() {
		t.Run(strings.ReplaceAll(st.Name, "/", "-"), func(t *testing.T) {
			if !child {
				t.Parallel()
				out := runInChild(t)
				mu.Lock()
				defer mu.Unlock()
				rows.add(out, rowMark)
				return
			}
			for _, s := range scenariosOf(i) {
				t.Run(s.Name, func(t *testing.T) {
					got, want := value(t, s, st), rows[[2]string{s.Name, st.Name}]
					if *update {
						fmt.Println(rowMark+s.Name, st.Name, got)
					} else if got != want {
						t.Errorf("got %q, but %s has %q; if the change is intended, run make generate ARGS=hashes", got, file, want)
					}
				})
			}
		})
	}
}

// scenariosOf returns the scenarios of the nth lock. CI runs all. In a plain go test, the locks take
// turns, so that each scenario gets two.
func scenariosOf(nth int) (some []*scenarios.Scenario) {
	const locksPerScenario = 2
	for i, s := range scenarios.Builtin() {
		if testneeds.IsCI() || *update || (locksPerScenario*i+nth)%len(strategy.All()) < locksPerScenario {
			some = append(some, s)
		}
	}
	return some
}

// runInChild runs the subtest of one lock in a new process, and returns its output.
func runInChild(t *testing.T) string {
	t.Helper()
	pattern := "^" + strings.ReplaceAll(t.Name(), "/", "$/^") + "$"
	if asked := strings.SplitN(flag.Lookup("test.run").Value.String(), "/", 3); len(asked) == 3 && !strings.Contains(asked[1], "|Test") {
		pattern += "/" + asked[2] // selects scenarios
	}
	cmd := exec.CommandContext(t.Context(), os.Args[0], "-test.run="+pattern, fmt.Sprint("-update=", *update),
		"-test.timeout="+flag.Lookup("test.timeout").Value.String())
	// A world is the work of one thread, and most of its garbage dies young.
	cmd.Env = append(os.Environ(), childEnv+"=1", "GOMAXPROCS=1", "GOGC=800")
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Errorf("%v\n%s", err, out)
	}
	return string(out)
}
