package sarif

import (
	"net/url"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/lockchaos/simrun/internal/base/stack"
	"github.com/lockchaos/simrun/internal/report/wording"
	"github.com/lockchaos/simrun/reports/results"
)

type location struct {
	Physical struct {
		Artifact struct {
			URI string `json:"uri"`
		} `json:"artifactLocation"`
		Region struct {
			StartLine int `json:"startLine"`
		} `json:"region"`
	} `json:"physicalLocation"`
}

func locationAt(file string, line int) (at location) {
	at.Physical.Artifact.URI, at.Physical.Region.StartLine = (&url.URL{Path: file}).String(), max(line, 1)
	return at
}

// project is the user's repository, in which a run took place.
type project struct {
	results.Results
	made   results.Made
	root   string // empty outside a repository
	folder string // of the run, from the root; go test runs in the folder of its package
}

func projectOf(r results.Results) project {
	p := project{Results: r}
	if r.Made != nil {
		p.made = *r.Made
	}
	p.root, p.folder = stack.Repository()
	if p.root != "" && p.made.Folder != "" { // simrun report may run in another folder
		p.folder = p.made.Folder
	}
	return p
}

// category identifies the run. GitHub refuses an upload in which two runs have the same one, and takes
// only what comes before the last slash.
func (p project) category() string {
	if p.made.Test != "" {
		return "simrun/" + p.made.Test + "/"
	}
	parts := []string{"simrun", p.folder, strings.Join(wording.StrategyNames(p.Results), ",")}
	if len(p.Scenarios) == 1 {
		parts = append(parts, p.Scenarios[0].Name)
	}
	parts = slices.DeleteFunc(append(parts, p.Mode), func(part string) bool { return part == "" })
	return strings.Join(parts, "/") + "/"
}

// locate returns the line nearest to a defect that the user can edit, and whether that is the defect's
// own line. GitHub refuses a whole file if one result has no location.
func (p project) locate(d results.Defect) (at location, isSource bool) {
	if d.CalledFrom == "" {
		if at, found := p.find(d.Source); found {
			return at, true
		}
	}
	for _, place := range append([]string{d.CalledFrom}, p.origins(d)...) {
		if at, found := p.find(place); found {
			return at, false
		}
	}
	return locationAt(strings.TrimLeft(filepath.ToSlash(d.Strategy), "/"), 1), false
}

// origins lists what may have brought a defect's lock into the run, the most specific first.
func (p project) origins(d results.Defect) []string {
	places := []string{p.made.TestLine, d.Strategy}
	if p.Setup != nil {
		words := strings.Fields(p.Setup.Worker)
		slices.Reverse(words) // a script comes after its interpreter
		places = append(places, words...)
	}
	for _, sc := range p.Scenarios {
		if slices.Contains(d.Scenarios, sc.Name) {
			places = append(places, sc.File)
		}
	}
	// A preset is named only in the command. The variable reads OWNER/REPOSITORY/FILE@REF.
	workflow, _, _ := strings.Cut(os.Getenv("GITHUB_WORKFLOW_REF"), "@")
	if parts := strings.SplitN(workflow, "/", 3); len(parts) == 3 {
		places = append(places, filepath.Join(p.root, parts[2]))
	}
	return places
}

// find returns the location of a file, with or without a line, if it is one of the user's own. A code
// host needs its path from the root of the repository.
func (p project) find(place string) (at location, found bool) {
	file, line := stack.SplitLine(place)
	if !filepath.IsAbs(file) {
		file = filepath.Join(p.root, p.folder, file)
	}
	if info, err := os.Stat(file); err != nil || !info.Mode().IsRegular() {
		return at, false
	}
	if p.root != "" {
		relative, err := filepath.Rel(p.root, file)
		if err != nil || !filepath.IsLocal(relative) {
			return at, false
		}
		file = relative
	}
	return locationAt(path.Clean(filepath.ToSlash(file)), line), !stack.IsInstalled(file)
}
