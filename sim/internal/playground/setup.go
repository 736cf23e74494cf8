package playground

import (
	"errors"
	"fmt"
	"strings"
	"sync"
	"unicode"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/required"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/runner/pool"
	"github.com/lockchaos/simrun/sim/internal/strategy"
	"github.com/lockchaos/simrun/sim/internal/strategy/lockspec"
	"github.com/lockchaos/simrun/sim/internal/world/bubble"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
)

// The files that a replay command writes. A history names the lock by its file.
const (
	LockFile     = "playground-lock.yaml"
	scenarioFile = "playground-scenario.yaml"
)

// Setup decides a run completely. It may come from a stranger's link.
type Setup struct {
	Lock     string           `json:"lock"`     // the text of a lock file
	Scenario string           `json:"scenario"` // the name of a built-in scenario
	Source   string           `json:"source"`   // or the text of one that the search found
	Numbers  map[string]int64 `json:"numbers"`  // changed parameters, in milliseconds
	Seed     uint64           `json:"seed"`
	Cause    string           `json:"cause"` // the cause to show or repair; it does not change the run
}

// job returns the run, and the shell command that replays it.
func (s Setup) job() (job engine.Job, command string, err error) {
	if i := strings.IndexFunc(s.Lock, isControl); i >= 0 {
		return job, "", &lockspec.Error{Line: 1 + strings.Count(s.Lock[:i], "\n"), Msg: "this line has an invisible control character; type it again"}
	}
	job = engine.Job{Seed: max(s.Seed, 1), Record: true}
	if job.Strategy, err = lockspec.Parse(LockFile, []byte(s.Lock)); err != nil {
		return job, "", err
	}
	source, err := s.source()
	if err != nil {
		return job, "", err
	}
	command, name := saveCommand(LockFile, s.Lock), s.Scenario
	if source == "" {
		job.Scenario, err = scenarios.Load(name)
	} else {
		command, name = command+saveCommand(scenarioFile, source), scenarioFile
		job.Scenario, err = parseScenario([]byte(source))
	}
	return job, command + fmt.Sprintf("simrun -scenario %s -strategy %s -seed %d", name, LockFile, job.Seed), err
}

// profile is what the dry run and the probe runs show of a lock.
type profile struct {
	lockspec.Notes
	traits *history.Traits
}

// profiles has the profile of each valid lock by its text, because the page plays a lock many times.
var profiles sync.Map

func profileOf(h bubble.Host, text string, lock strategy.Strategy) (profile, error) {
	if p, ok := profiles.Load(text); ok {
		return p.(profile), nil
	}
	notes, err := lockspec.DryRun([]byte(text))
	if err != nil {
		return profile{}, err
	}
	p := profile{notes, (&pool.Player{Host: h}).Probe(lock)}
	profiles.Store(text, p)
	return p, nil
}

// source returns the scenario's text, or "" for an unchanged built-in scenario.
func (s Setup) source() (string, error) {
	src := scenarios.Text(s.Scenario)
	switch {
	case strings.ContainsFunc(s.Source, isControl):
		return "", errors.New("the scenario has a control character")
	case s.Source == "" && src == nil:
		return "", fmt.Errorf("there is no scenario %.40q", s.Scenario)
	case s.Source != "" || len(s.Numbers) == 0:
		return s.Source, nil
	}
	var err error
	for name, ms := range s.Numbers {
		if src, err = scenarios.Vary(scenarioFile, src, name, fmt.Sprint(ms, "ms")); err != nil {
			return "", err
		}
	}
	sc, err := parseScenario(src)
	if err != nil {
		return "", err
	}
	sc.Story, sc.Source, sc.Expect, sc.Library = "", "", nil, scenarios.Library{} // they describe the original numbers
	sc.Happens = required.WithAnyNumbers(sc.Happens, len(sc.Faults) > 0)
	return scenarios.Format(sc), nil
}

func parseScenario(src []byte) (*scenarios.Scenario, error) {
	sc, err := scenarios.Parse(scenarioFile, src)
	if err == nil {
		sc.File = scenarioFile
	}
	return sc, err
}

// isControl reports whether a terminal may act on r in a pasted command, even between quotes.
func isControl(r rune) bool { return unicode.IsControl(r) && r != '\n' && r != '\t' }

// quoter also escapes backslashes, because fish reads them between single quotes.
var quoter = strings.NewReplacer(`'`, `'\''`, `\`, `'\\'`)

func saveCommand(file, text string) string {
	quoted := `"` + text + `"` // keeps Lua's single quotes readable
	if strings.ContainsAny(text, "\"$`\\!") {
		quoted = "'" + quoter.Replace(text) + "'"
	}
	return "printf %s " + quoted + " > " + file + " &&\n"
}
