package scenarios

import (
	"embed"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/guarantee"
	"github.com/lockchaos/simrun/internal/sweep"
)

//go:embed library/*.yaml
var library embed.FS

// first lists built-in scenarios in teaching order. The others follow in alphabetical order.
var first = []string{
	"expiry", "overrun", "gc-pause", "pause-before-write", "unfenced-read", "standby", "partition", "delayed-write",
	"clock-jump", "clock-back", "hung-holder", "crash", "reply-lost", "flash-sale",
	"slow-replies", "redis-restart", "redis-restart-kept", "failover", "planned-failover",
}

// last lists the scenarios that need several servers.
var last = []string{
	"redlock-split-vote", "redlock-clock-jump", "redlock-paused", "redlock-rolling-restart", "redlock-bare-majority", "redlock-amnesia",
	"redlock-try", "redlock-distant",
}

// catalogue lists the built-in scenarios.
var catalogue = sync.OnceValue(func() []string {
	files, err := library.ReadDir("library")
	if err != nil {
		panic(fmt.Sprintf("scenarios: built-in: %v", err)) // embedded
	}
	names := slices.Clone(first)
	for _, f := range files { // sorted by name
		if name := strings.TrimSuffix(f.Name(), ".yaml"); !slices.Contains(first, name) && !slices.Contains(last, name) {
			names = append(names, name)
		}
	}
	return append(names, last...)
})

// Names lists the built-in scenarios in teaching order.
func Names() []string { return slices.Clone(catalogue()) }

// Builtin returns the built-in scenarios in the order of [Names]. The caller may
// change them.
func Builtin() []*Scenario {
	all := make([]*Scenario, len(catalogue()))
	for i, name := range catalogue() {
		s, err := parseBuiltin(name)
		if err != nil {
			panic(fmt.Sprintf("scenarios: built-in: %v", err)) // the package's tests read them all
		}
		all[i] = s
	}
	return all
}

func parseBuiltin(name string) (*Scenario, error) {
	src, origin := lookup(name)
	s, err := Parse(name+".yaml", src)
	if err == nil {
		s.Origin, s.unchanged = origin, true
	}
	return s, err
}

// Load reads a built-in scenario by its name, or one from a file. A path separator
// or the ending .yaml or .yml makes it a file; so does any other name that is not
// built in, if the file exists. It fails with [ErrNoScenario] if there is neither,
// with the error of reading the file, or with an [*Error].
func Load(pathOrName string) (*Scenario, error) {
	s, _, err := Read(pathOrName)
	return s, err
}

// Read is [Load] that also returns the text of a file; nil for a built-in scenario.
func Read(pathOrName string) (*Scenario, []byte, error) {
	return ReadWithWork(pathOrName, chaos.Range{})
}

// ReadWithWork is [Read] for a file that may leave out the key work. It then gets this work, and so does its text.
func ReadWithWork(pathOrName string, work chaos.Range) (*Scenario, []byte, error) {
	ext := filepath.Ext(pathOrName)
	isPath := strings.ContainsRune(pathOrName, os.PathSeparator) || ext == ".yaml" || ext == ".yml"
	if !isPath && Text(pathOrName) != nil {
		s, err := parseBuiltin(pathOrName)
		return s, nil, err
	}
	f, err := os.Open(pathOrName)
	if errors.Is(err, os.ErrNotExist) && !isPath {
		return nil, nil, fmt.Errorf("%w: %s; %s", ErrNoScenario, shown(pathOrName), text.Suggest(pathOrName, catalogue()))
	}
	if err != nil {
		return nil, nil, fmt.Errorf("scenario: %w", err)
	}
	defer f.Close()
	src, err := io.ReadAll(io.LimitReader(f, MaxSize+1))
	if err != nil {
		return nil, nil, fmt.Errorf("scenario: %w", err)
	}
	s, err := Parse(pathOrName, src)
	if errors.Is(err, ErrMissing) && work.Max > 0 {
		if s, err = parseWithWork(pathOrName, src, work); err == nil {
			src = []byte(Format(s))
		}
	}
	if err != nil {
		return nil, nil, err
	}
	s.File = pathOrName
	return s, text.Decode(src), nil
}

// Text returns the text of a built-in scenario, or nil if there is none of that name. The runs
// of a sweep or a guarantee, such as sweep-tiny-a-set1-drop, are built in too, but [Names] does not list them.
func Text(name string) []byte {
	src, _ := lookup(name)
	return src
}

func lookup(name string) ([]byte, Origin) {
	if c, ok := sweep.Parse(name); ok {
		return c.YAML(), FromSweep
	}
	if c, ok := guarantee.Parse(name); ok {
		return c.YAML(), FromGuarantee
	}
	src, _ := library.ReadFile("library/" + name + ".yaml") // nil after an error
	return withInheritedExpectations(src), FromLibrary
}

// Core names six scripted examples of what a fixed lease, a watchdog and a cap do.
func Core() []string {
	return []string{"expiry", "gc-pause", "partition", "clock-jump", "overrun", "hung-holder"}
}
