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
	"syscall"
	"time"

	"github.com/lockchaos/simrun/internal/report"
	"github.com/lockchaos/simrun/internal/report/store"
	"github.com/lockchaos/simrun/reports"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/sim/internal/runner"
)

// resultsDir holds the result folders for which -out was not given.
const resultsDir = "results"

var latestLink = filepath.Join(resultsDir, "latest")

// openDir claims the result folder until the command ends, and checks that the files can be written there, so that a
// long run does not lose its results. See [store.Claim] for the files.
func openDir(e *env, scenario string, files ...string) (dir string, err error) {
	if e.flags.out != "" {
		e.folder, err = store.Claim(e.flags.out, files...)
	}
	if e.flags.out == "" || e.mayMove && errors.Is(err, store.ErrInUse) {
		if dir, err = freshDir(scenario); err != nil {
			return "", usagef("cannot make a result folder: %v; name another with -out", err)
		}
		e.folder, err = store.Claim(dir)
	}
	if err != nil {
		return "", usagef("-out: %w", err)
	}
	return e.folder.Dir, checkWritable(e.folder.Dir, "in the folder")
}

// openTestDir is [openDir] for a command that gives a verdict. It removes the earlier one. old is nil if the command
// does not work with baselines, and so saves none.
func openTestDir(e *env, scenario string, old *baseline, files ...string) (dir string, err error) {
	if old != nil {
		files = append(files, savedBaseline)
	}
	if dir, err = openDir(e, scenario, files...); err != nil {
		return "", err
	}
	stale := slices.Clone(store.Conclusions)
	for _, file := range files { // -mode both has more, in its folders
		if path.Dir(file) != "." && slices.Contains(store.Conclusions, path.Base(file)) {
			stale = append(stale, file)
		}
	}
	if old != nil && e.flags.mode != modeBoth {
		err = old.save(e)
	}
	return dir, cmp.Or(e.folder.Clear(stale...), err) // a full disk must leave no earlier verdict either
}

// closeDir releases the result folder, if there is one. A refused command leaves it as it was.
func closeDir(e *env, err error) {
	switch {
	case e.folder == nil:
	case err == nil || exitCode(err) != ExitUsage:
		e.folder.Close()
	default:
		if err := e.folder.Restore(); err != nil {
			fmt.Fprintln(e.err, "simrun: cannot restore the earlier results:", err)
		}
	}
}

func checkWritable(dir, where string) error {
	probe, err := os.MkdirTemp(dir, ".simrun-*")
	if errors.Is(err, syscall.ENOSPC) { // the earlier results must go all the same, which may even make room
		return nil
	} else if err != nil {
		return usagef("-out: cannot write %s: %w", where, err)
	}
	return os.Remove(probe)
}

// linkLatest points results/latest at dir, unless -out was given or the system has no symbolic links. A replay leaves
// the link, which may be a baseline. A failure is only a warning, because the results are complete without the link.
func linkLatest(e *env, dir string) {
	if e.flags.out != "" || e.isReplay {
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

// written lists the files that a run of p may write into its result folder.
func written(p runner.Plan, mode string) []string {
	files := report.Planned(p.Histories())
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
