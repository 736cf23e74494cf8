package live_test

import (
	"bufio"
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/strategy"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
	"github.com/lockchaos/simrun/sim/internal/world/live"
	"github.com/lockchaos/simrun/sim/internal/world/live/worker"
)

const declaresEnv = "SIMRUN_TEST_DECLARES"

// servePrefixed is a worker that puts "mutex:" before its key and declares lock.
func servePrefixed(lock string) int {
	in := bufio.NewReader(os.Stdin)
	start, _ := in.ReadString('\n')
	var c worker.Config
	var fields map[string]any
	if json.Unmarshal([]byte(start), &c) != nil || json.Unmarshal([]byte(start), &fields) != nil {
		return 1
	}
	// A worker refuses each field that it does not know, so a plain scenario must send no new one.
	for name := range fields {
		if !slices.Contains(strings.Fields("id do version redis password key owner strategy lease_ms renew_ms cap scale jitter_seed"), name) {
			fmt.Fprintln(os.Stderr, "unknown field", name)
			return 1
		}
	}
	start = strings.Replace(start, `"key":"`, `"key":"mutex:`, 1)
	lock = strings.NewReplacer("$key", c.Key, "$owner", c.Owner).Replace(lock)
	return worker.Main(io.MultiReader(strings.NewReader(start), in), declaring(lock), os.Stderr)
}

type declaring string

func (d declaring) Write(answer []byte) (int, error) {
	_, err := os.Stdout.Write(bytes.Replace(answer, []byte(`{"id":1,`), fmt.Appendf(nil, `{"id":1,"lock":%s,`, d), 1))
	return len(answer), err
}

func runDeclaring(t *testing.T, lock, server string, clients int) (engine.Outcome, error) {
	t.Helper()
	self, err := worker.Self()
	if err != nil {
		t.Fatal(err)
	}
	self.Env = append(self.Env, declaresEnv+"="+lock)
	session, err := live.Open(t.Context(), live.Options{Worker: self, Redis: server})
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = session.Close() }()
	s, err := scenarios.Parse("f", fmt.Appendf(nil, "{name: x, summary: y, clients: %d, sections: 2, lease: 1h, work: 1s, client: {attempts: 2}}", clients))
	if err != nil {
		t.Fatal(err)
	}
	fenced, _ := strategy.Lookup("fenced")
	return session.Run(t.Context(), engine.Job{Scenario: s, Strategy: fenced, Seed: 1, Record: true})
}

func TestAWorkerDeclaresItsLock(t *testing.T) {
	t.Parallel()
	type seen struct {
		owner, leak, told bool
		permits           int
	}
	const full = `{"keys":["mutex:$key"],"keeps":["{mutex:$key}:fence"]}`
	for lock, want := range map[string]seen{
		full:            {owner: true},
		`{}`:            {leak: true},
		`{"permits":2}`: {leak: true, permits: 2},
		`{"keys":["mutex:$key"],"holders":"return {redis.call('exists',KEYS[1]) == 1 and 'A' or nil}"}`: {owner: true, leak: true, told: true},
	} {
		t.Run(lock, func(t *testing.T) {
			if lock != full {
				testneeds.InCI(t)
			}
			t.Parallel()
			var out engine.Outcome
			has := func(k history.Kind) bool {
				return slices.ContainsFunc(out.Events, func(e history.Event) bool { return e.Kind == k })
			}
			testneeds.Undisturbed(t, func() string {
				var err error
				if out, err = runDeclaring(t, lock, "", 1); err != nil {
					t.Fatal(err)
				}
				if slices.ContainsFunc(out.Report.Findings, isStandstill) && !has(history.Entered) {
					return out.Report.Unknown
				}
				return ""
			})
			if got := (seen{has(history.Locked), has(history.Residue), out.Header.Told, out.Header.Permits}); got != want {
				t.Errorf("got %+v, want %+v; findings: %+v", got, want, out.Report.Findings)
			}
		})
	}
}

func TestWorkersMustDeclareTheSameLock(t *testing.T) {
	if _, err := runDeclaring(t, `{"keys":["$key:$owner"]}`, "", 2); !strings.Contains(fmt.Sprint(err), "declare different locks") {
		t.Errorf("got %v", err)
	}
}
