package cli

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"time"

	"github.com/lockchaos/simrun/reports"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/sim/internal/runner"
)

// resultsDir holds the result folders for which -out was not given.
const resultsDir = "results"

var latestLink = filepath.Join(resultsDir, "latest")

// openDir makes the result folder and checks that the files can be written there, so that a long
// run does not lose its results. The files are slash-separated paths within the folder.
func openDir(e *env, scenario string, files ...string) (dir string, err error) {
	if dir = e.flags.out; dir == "" {
		if dir, err = freshDir(scenario); err != nil {
			return "", usagef("cannot make a result folder: %v; name another with -out", err)
		}
	} else if err := os.MkdirAll(dir, 0o777); err != nil {
		return "", usagef("-out: cannot make the folder: %v", err)
	}
	return dir, cmp.Or(roomFor(dir, files), checkWritable(dir, "in the folder"))
}

func checkWritable(dir, where string) error {
	probe, err := os.MkdirTemp(dir, ".simrun-*")
	if err != nil {
		return usagef("-out: cannot write %s: %w", where, err)
	}
	return os.Remove(probe)
}

// linkLatest points results/latest at dir, unless -out was given or the system has no symbolic
// links. A failure is only a warning, because the results are complete without the link.
func linkLatest(e *env, dir string) {
	if e.flags.out != "" {
		return
	}
	const warning = "simrun: no link to the latest results:"
	link := latestLink
	if f, err := os.Lstat(link); err == nil && f.Mode()&os.ModeSymlink == 0 {
		fmt.Fprintln(e.err, warning, link, "exists and is not a link: move it away")
		return
	}
	fresh := link + ".new"
	_ = os.Remove(fresh)
	if os.Symlink(filepath.Base(dir), fresh) != nil {
		return
	}
	if err := os.Rename(fresh, link); err != nil {
		_ = os.Remove(fresh)
		fmt.Fprintln(e.err, warning, err)
	}
}

// roomFor fails if a folder exists where a file must go, or the reverse.
func roomFor(dir string, files []string) error {
	for _, file := range files {
		path := filepath.Join(dir, filepath.FromSlash(file))
		if isDir(path) {
			return usagef("-out: %s is a folder, but a file of that name must be written", path)
		}
		for up := filepath.Dir(path); len(up) > len(filepath.Clean(dir)); up = filepath.Dir(up) {
			if isFile(up) {
				return usagef("-out: %s is a file, but a folder of that name must be made", up)
			}
		}
	}
	return nil
}

// written lists the files that a run of p may write into its result folder.
func written(p runner.Plan, mode string) []string {
	histories := p.Histories()
	files := slices.Concat(histories, reports.Files(outline(histories)))
	if mode != modeBoth {
		return files
	}
	both := []string{reports.AgreementFile, reports.AgreementPage}
	for _, folder := range []string{virtualFolder, liveFolder, againFolder} {
		for _, f := range files {
			both = append(both, path.Join(folder, f))
		}
	}
	return both
}

// outline builds empty results from paths of the form scenario/strategy/file, grouped by scenario.
func outline(histories []string) (r reports.Results) {
	for _, h := range histories {
		dir, strategy := path.Split(path.Dir(h))
		if n := len(r.Scenarios); n == 0 || r.Scenarios[n-1].Name != dir {
			r.Scenarios = append(r.Scenarios, results.Scenario{Name: dir})
		}
		sc := &r.Scenarios[len(r.Scenarios)-1]
		sc.Strategies = append(sc.Strategies, results.Strategy{Name: strategy, History: h})
	}
	return r
}

var unsafeInName = regexp.MustCompile(`[^A-Za-z0-9_-]+`)

// freshDir makes results/<time>-<scenario>, with a number after it where two
// runs start within a second.
func freshDir(scenario string) (string, error) {
	if err := os.MkdirAll(resultsDir, 0o777); err != nil {
		return "", err
	}
	name := unsafeInName.ReplaceAllString(filepath.Base(scenario), "-")
	base := filepath.Join(resultsDir, time.Now().Format("20060102-150405")+"-"+name[:min(len(name), 40)])
	path := base
	for n := 2; ; n++ {
		err := os.Mkdir(path, 0o777)
		if !errors.Is(err, os.ErrExist) {
			return path, err
		}
		path = fmt.Sprintf("%s-%d", base, n)
	}
}

// The folders of -mode both in its result folder.
const (
	virtualFolder = "sim"
	liveFolder    = "live"
	againFolder   = "live-again" // only where a cell did not agree at once
)

func isFile(path string) bool {
	info, err := os.Stat(path)
	return err == nil && !info.IsDir()
}

func isDir(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.IsDir()
}

// readResults reads the results of an earlier run: its folder, or results.json under
// any name.
func readResults(path string) (results.Results, error) {
	f, err := os.Stat(path)
	switch {
	case path == "":
		return results.Results{}, errors.New("the name is empty; name a result folder, such as results/latest")
	case err == nil && !f.IsDir():
		return reports.ReadFile(path)
	case err != nil:
		return results.Results{}, fmt.Errorf("%w; name a result folder, such as results/latest, or its %s", err, reports.ResultsFile)
	}
	r, err := reports.Read(path)
	if !errors.Is(err, os.ErrNotExist) {
		return r, err
	}
	if isFile(filepath.Join(path, virtualFolder, reports.ResultsFile)) {
		return r, fmt.Errorf("%s holds the results of both modes; name one: %s or %s", path,
			filepath.Join(path, virtualFolder), filepath.Join(path, liveFolder))
	}
	return r, fmt.Errorf("%s is not a result folder: it has no %s", path, reports.ResultsFile)
}
