// Package store names the files of a result folder, reads its JSON files strictly,
// and writes files atomically. It keeps a folder to one test at a time, and replaces only files that simrun has written.
package store

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"

	"github.com/google/renameio/v2/maybe"

	"github.com/lockchaos/simrun/internal/base/limits"
	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/reports/results"
)

// The files of a result folder. Other programs rely on these names.
const (
	ResultsFile    = "results.json"
	ReportFile     = "report.html"
	JUnitFile      = "junit.xml"
	SARIFFile      = "findings.sarif"
	HeatMapFile    = "heatmap.png"    // the summary of several scenarios
	BrokenFile     = "broken.png"     // the worst harm and its share of the runs, in each of several scenarios
	ViolationsFile = "violations.png" // each lock's counts and price; each scenario's folder has one too
	SweepFile      = "sweep.png"      // each fault at each message; sweep-LOCK.png if several locks were swept
	CurvesFile     = "curves.png"     // the counts as the work or a fault grows
	LimitsFile     = "limits.png"     // the longest fault that each lock of an experiment survives
	ChoiceFile     = "choice.png"     // the leases with which each lock meets some requirements
	GateFolder     = "gate"           // the scenario files of a choice
	AgreementFile  = "agreement.json" // of runs in both modes
	AgreementPage  = "agreement.html"
	MarginFile     = "margin.json"
	MarginPicture  = "margin.png"
)

// The files beside a history.
const (
	TraceFile     = "trace.json"
	SpaceTimeFile = "spacetime.svg"
	SpaceTimePNG  = "spacetime.png"
	StderrFile    = "stderr.log" // of a live run's workers, if they wrote anything
)

// Errors of [Read], for errors.Is.
var (
	ErrVersion = errors.New("unknown version of the results")
	ErrResults = errors.New("not valid results")
)

// Read reads results.json from a result folder. Unknown fields are errors.
func Read(dir string) (results.Results, error) {
	r, err := readWith(text.Open, Decode, filepath.Join(dir, ResultsFile))
	for _, sc := range r.Scenarios {
		for i, s := range sc.Strategies {
			// Package evidence reports a history that cannot be read.
			h, _ := readWith(text.Open, decodeHeader, filepath.Join(dir, filepath.FromSlash(s.History)))
			sc.Strategies[i].OwnServer = h.OwnServer
			if r.Version < 5 { // only the history has the result of the probe
				sc.Strategies[i].Probed = h.Traits
			}
		}
	}
	return r, err
}

func decodeHeader(in io.Reader) (h history.Header, err error) {
	err = json.NewDecoder(io.LimitReader(text.NewReader(in), limits.History)).Decode(&h)
	return h, err
}

// ReadFile is [Read] for a file of any name, or a pipe.
func ReadFile(path string) (results.Results, error) { return readWith(os.Open, Decode, path) }

// ReadAgreement is [Read] for agreement.json.
func ReadAgreement(dir string) (results.Agreement, error) {
	return readWith(text.Open, DecodeAgreement, filepath.Join(dir, AgreementFile))
}

// ReadMargin is [Read] for margin.json.
func ReadMargin(dir string) (results.Margin, error) {
	return readWith(text.Open, decodeMargin, filepath.Join(dir, MarginFile))
}

func decodeMargin(in io.Reader) (m results.Margin, err error) {
	if err := decodeVersioned(in, &m); err != nil {
		return m, err
	}
	dimensions := len(m.Parameters)
	if dimensions < 1 || dimensions > 2 {
		return m, fmt.Errorf("%w: %d parameters, want one or two", ErrResults, dimensions)
	}
	for _, l := range m.Locks {
		lacksValue := slices.ContainsFunc(l.Points, func(p results.MarginPoint) bool { return len(p.Values) != dimensions })
		isIncomplete := slices.ContainsFunc(l.Boundaries, func(b results.Boundary) bool {
			return dimensions == 2 && b.Second == nil || b.Replay != "" && b.Breaks == nil
		})
		if lacksValue || isIncomplete {
			return m, fmt.Errorf("%w: a point or a boundary of %s lacks a value", ErrResults, l.Name)
		}
	}
	return m, nil
}

func readWith[T any](open func(string) (*os.File, error), decode func(io.Reader) (T, error), path string) (zero T, _ error) {
	f, err := open(path)
	if err != nil {
		return zero, err
	}
	defer f.Close()
	if info, err := f.Stat(); err == nil && info.Size() > limits.File() { // a pipe has no size, so readAll checks too
		return zero, fmt.Errorf("%s: %w", path, tooLarge())
	}
	v, err := decode(f)
	if err != nil {
		return zero, fmt.Errorf("%s: %w", path, err)
	}
	return v, nil
}

// DecodeAgreement reads and validates the content of agreement.json.
func DecodeAgreement(in io.Reader) (a results.Agreement, err error) {
	b, err := readAll(in)
	if err != nil {
		return a, err
	}
	if err := unmarshalStrict(b, &a); err != nil {
		return a, err
	}
	if a.Version < 0 || a.Version > results.SchemaVersion {
		return a, fmt.Errorf("%w: %d, this program knows %d", ErrVersion, a.Version, results.SchemaVersion)
	}
	for _, c := range a.Cells {
		if c.Scenario == "" || c.Strategy == "" || c.Property == "" {
			return a, fmt.Errorf("%w: a cell lacks a name", ErrResults)
		}
		if err := inFolder(c.Scenario, c.History); err != nil {
			return a, err
		}
	}
	return a, nil
}

// inFolder rejects a history whose path leads out of the result folder.
func inFolder(scenario, history string) error {
	if history == "" || filepath.IsLocal(filepath.FromSlash(history)) {
		return nil
	}
	return fmt.Errorf("%w: scenario %s: history %q is outside the folder", ErrResults, scenario, history)
}

func readAll(in io.Reader) ([]byte, error) {
	b, err := io.ReadAll(io.LimitReader(text.NewReader(in), limits.File()+1))
	if err == nil && int64(len(b)) > limits.File() {
		err = tooLarge()
	}
	return b, err
}

func tooLarge() error {
	return fmt.Errorf("%w: larger than %d MiB; set GOMEMLIMIT to the file's size to raise the limit", ErrResults, limits.File()>>20)
}

// unmarshalStrict rejects unknown fields and trailing data.
func unmarshalStrict(b []byte, v any) error {
	dec := json.NewDecoder(bytes.NewReader(b))
	dec.DisallowUnknownFields()
	err := dec.Decode(v)
	if _, end := dec.Token(); err == nil && end != io.EOF {
		err = errors.New("something follows the object")
	}
	if err != nil {
		return fmt.Errorf("%w: %w", ErrResults, err)
	}
	return nil
}

// Decode reads and validates the content of results.json.
func Decode(in io.Reader) (r results.Results, err error) {
	if err := decodeVersioned(in, &r); err != nil {
		return r, err
	}
	upgrade(&r)
	return r, validate(r)
}

// decodeVersioned reads a file that states its version.
func decodeVersioned(in io.Reader, into any) error {
	b, err := readAll(in)
	if err != nil {
		return err
	}
	// Check the version first: fields of a later version would look like mistakes.
	var v struct {
		Version *int `json:"version"`
	}
	if err := json.Unmarshal(b, &v); err != nil {
		if syntax, ok := errors.AsType[*json.SyntaxError](err); ok {
			err = fmt.Errorf("%w in line %d", err, 1+bytes.Count(b[:max(syntax.Offset-1, 0)], []byte("\n")))
		}
		return fmt.Errorf("%w: %w", ErrResults, err)
	}
	if v.Version == nil {
		return fmt.Errorf("%w: no version", ErrResults)
	}
	if *v.Version < 1 || *v.Version > results.SchemaVersion {
		return fmt.Errorf("%w: %d, this program knows %d", ErrVersion, *v.Version, results.SchemaVersion)
	}
	return unmarshalStrict(b, into)
}

// validate rejects results that no report could show.
func validate(r results.Results) error {
	if r.Mode != "" && r.Mode != "sim" && r.Mode != "live" {
		return fmt.Errorf("%w: mode %.40q, want sim or live", ErrResults, r.Mode)
	}
	if c := r.Curves; c != nil && c.Experiment == nil {
		for _, l := range c.Locks {
			if len(l.Points) != len(c.Locks[0].Points) {
				return fmt.Errorf("%w: the curves of %s and %s differ in their number of points", ErrResults, c.Locks[0].Name, l.Name)
			}
		}
	}
	if c := r.Choice; c != nil && c.Chosen != nil {
		if i := slices.IndexFunc(c.Chosen.Gate, func(file string) bool { return !filepath.IsLocal(filepath.FromSlash(file)) }); i >= 0 {
			return fmt.Errorf("%w: the gate's file %q is outside the folder", ErrResults, c.Chosen.Gate[i])
		}
	}
	seen := map[Cell]bool{}
	for _, sc := range r.Scenarios {
		if sc.Name == "" {
			return fmt.Errorf("%w: a scenario has no name", ErrResults)
		}
		for _, s := range sc.Strategies {
			key := Cell{Scenario: sc.Name, Strategy: s.Name}
			switch {
			case s.Name == "":
				return fmt.Errorf("%w: scenario %s: a strategy has no name", ErrResults, sc.Name)
			case seen[key]:
				return fmt.Errorf("%w: scenario %s: strategy %s appears twice", ErrResults, sc.Name, s.Name)
			case !slices.Contains([]results.Guarantee{results.Holds, results.Broken, results.Unclear, results.NotApplicable}, s.Guarantee):
				return fmt.Errorf("%w: scenario %s, strategy %s: guarantee %q, want holds, broken, unknown or does-not-apply", ErrResults, sc.Name, s.Name, s.Guarantee)
			case !slices.Contains([]results.Expectation{results.AsExpected, results.Changed, results.NotAsked}, s.Expectation):
				return fmt.Errorf("%w: scenario %s, strategy %s: expectation %q, want as-expected, changed or not-asked", ErrResults, sc.Name, s.Name, s.Expectation)
			}
			if err := inFolder(sc.Name, s.History); err != nil {
				return err
			}
			seen[key] = true
		}
	}
	return nil
}

// Cell names one strategy in one scenario.
type Cell struct{ Scenario, Strategy string }

// Encode writes v as JSON in the style of a result folder.
func Encode(w io.Writer, v any) error {
	enc := json.NewEncoder(w)
	enc.SetIndent("", " ")
	enc.SetEscapeHTML(false)
	return enc.Encode(v)
}

// JoinErrors joins errors in one line. It shortens a long list, because one cause, such as
// a full disk, may fail every file.
func JoinErrors(errs []error) (joined error) {
	errs = slices.DeleteFunc(errs, func(err error) bool { return err == nil })
	if more := len(errs) - 3; more > 1 {
		errs = append(errs[:3], fmt.Errorf("and %d more such errors", more))
	}
	for _, err := range errs {
		if joined == nil {
			joined = err
			continue
		}
		joined = fmt.Errorf("%w; %w", joined, err)
	}
	return joined
}

// WriteJSON writes v to a file with [Encode] and [WriteFile].
func WriteJSON(path string, v any) error {
	return WriteFile(path, func(w io.Writer) error { return Encode(w, v) })
}

// WriteFile is [WriteBytes] for the output of a function.
func WriteFile(path string, write func(io.Writer) error) error {
	var b bytes.Buffer
	if err := write(&b); err != nil {
		return fmt.Errorf("writing %s: %w", path, err)
	}
	return WriteBytes(path, b.Bytes())
}

// WriteBytes writes a file under a temporary name and renames it: neither a reader
// nor an interrupted run sees half a file. It replaces no foreign file, even if [Claim] could not foresee its name.
func WriteBytes(path string, content []byte) error {
	if err := CheckReplaceable(path); err != nil {
		return err
	}
	if err := maybe.WriteFile(path, content, 0o644); err != nil {
		return fmt.Errorf("writing %s: %w", path, err)
	}
	return nil
}
