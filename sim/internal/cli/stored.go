package cli

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"path/filepath"

	"github.com/lockchaos/simrun/internal/base/stack"
	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/report/picture"
	"github.com/lockchaos/simrun/internal/report/raster"
	"github.com/lockchaos/simrun/internal/report/store"
	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/reports"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/sim/internal/pipeline"
	"github.com/lockchaos/simrun/sim/internal/runner"
	"github.com/lockchaos/simrun/sim/internal/runner/shard"
)

// diffResults prints what changed from one result folder to another.
func diffResults(e *env) (int, error) {
	if len(e.args) != 2 {
		return 0, usagef("diff needs two result folders, the older first, such as %s diff main-report results/latest", program())
	}
	older, errOlder := readWholeResults(earlierResults(e.args[0]))
	newer, errNewer := readWholeResults(e.args[1])
	if err := cmp.Or(errOlder, errNewer); err != nil {
		return 0, usagef("diff: %w", err)
	}
	d := results.Compare(older, newer)
	return codeOf(verdict.OfDiff(d)), reports.DiffMarkdown(e.out, d)
}

// drawAgain redraws the reports of a result folder from its results and histories. After -mode both,
// it redraws each mode's folder and the page that compares them. It also redraws a margin.
func drawAgain(e *env) (int, error) {
	if len(e.args) != 1 {
		return 0, usagef("report needs one result folder, such as %s report results/latest", program())
	}
	dir := e.args[0]
	if isFile(filepath.Join(dir, reports.MarginFile)) && !isFile(filepath.Join(dir, reports.ResultsFile)) {
		return ExitPass, drawMargin(e, dir)
	}
	if !isFile(filepath.Join(dir, reports.AgreementFile)) {
		return ExitPass, drawFolder(e, dir)
	}
	a, err := reports.ReadAgreement(dir)
	if err != nil {
		return 0, usagef("report: %w", err)
	}
	var folders []string
	for _, folder := range []string{virtualFolder, liveFolder, againFolder} {
		if !isFile(filepath.Join(dir, folder, reports.ResultsFile)) {
			continue
		}
		if err := drawFolder(e, filepath.Join(dir, folder)); err != nil {
			return 0, err
		}
		folders = append(folders, folder)
		fmt.Fprintln(e.out)
	}
	return ExitPass, concludeBoth(e, dir, a, folders)
}

func drawMargin(e *env, dir string) error {
	m, err := store.ReadMargin(dir)
	if err != nil {
		return usagef("report: %w", err)
	}
	folder, err := store.Claim(dir, reports.MarginPicture)
	if err != nil {
		return usagef("report: %w", err)
	}
	defer folder.Close()
	draw := func(w io.Writer) error { return raster.WritePNG(w, picture.Margin(m).File()) }
	if err := store.WriteFile(filepath.Join(dir, reports.MarginPicture), draw); err != nil {
		return usagef("report: not everything can be drawn: %w", err)
	}
	t := e.terminal()
	t.Dir = dir
	return reports.TerminalMargin(e.out, m, t)
}

func drawFolder(e *env, dir string) error {
	if isFile(dir) {
		return usagef("report: %s is a file; name the folder that it is in", dir)
	}
	r, err := readResults(dir)
	if err != nil {
		return usagef("report: %w", err)
	}
	folder, err := store.Claim(dir, reports.Files(r)...)
	if err != nil {
		return usagef("report: %w", err)
	}
	defer folder.Close()
	files, err := writeReports(context.Background(), e, dir, r)
	if err != nil {
		return usagef("report: not everything can be drawn: %w", err)
	}
	return show(e, dir, r, files, false)
}

// mergeShards puts the shards of a run together, and reports as if one machine had run them.
func mergeShards(e *env) (int, error) {
	files, err := shardFiles(e.args)
	if err != nil {
		return 0, err
	}
	own, err := shard.ThisProgram()
	if err != nil {
		return 0, err
	}
	parts, err := shard.Open(files, own)
	if err != nil {
		return 0, usagef("merge: %w", err)
	}
	if err := e.locks.readOfShard(parts[0].Header); err != nil {
		return 0, err
	}
	otherVersion := !parts[0].Header.HasVersionOf(own)
	if otherVersion {
		fmt.Fprintf(e.err, "simrun: this run was made by version %s; it has only the scenarios and checks of that version\n", text.OneLine(parts[0].Header.Simrun))
	}
	if parts[0].Header.Verb == verbExplore {
		return mergeSearches(e, parts)
	}
	if e.flags.given("avoidable") {
		return 0, usagef("-avoidable works only with the shards of %s", verbExplore)
	}
	s, err := runner.Planned(parts)
	if err != nil {
		return 0, usagef("merge: %s: %w", parts[0], err)
	}
	old, err := readBaseline(e)
	if err != nil {
		return 0, err
	}
	first := parts[0].Header
	s.OtherVersion, s.Plan.Control = otherVersion, !otherVersion
	s.Plan.MayVary = first.Flags["check-determinism"] == "" || s.Plan.Repeat == 0
	o := e.runOptions()
	o.MaxWork, _ = parseDays(first.Flags["max-work"])   // 0 without that flag
	_ = o.Thresholds.SetList(first.Flags["thresholds"]) // likewise
	if o.Dir, err = openTestDir(e, first.Flags["scenario"], &old, written(s.Plan, modeSim)...); err != nil {
		return 0, err
	}
	whole := &flags{values: maps.Clone(first.Flags)} // the flags for a single machine
	if e.flags.given("out") {
		whole.values["out"] = e.flags.out
	}
	made := &results.Made{Simrun: first.Simrun, Command: program() + whole.arguments(false), Date: first.Began}
	_, made.Folder = stack.Repository()
	r, err := runTest(e, &pipeline.Test{Plan: s.Plan, Shards: &s, Options: o, Made: made}, old, first.Flags["strategy"])
	if err != nil {
		return 0, usageIf(err, "merge: ", shard.ErrUnfinished)
	}
	linkLatest(e, o.Dir)
	return codeOf(r.Verdict), nil
}

// shardFiles lists the named files, and the shard files below the named folders.
func shardFiles(args []string) (files []string, err error) {
	if len(args) == 0 {
		return nil, usagef("merge needs the shards, or the folder that they are in, such as %s merge -out report shards", program())
	}
	for _, arg := range args {
		before := len(files)
		err := filepath.WalkDir(arg, func(path string, f fs.DirEntry, err error) error {
			if err != nil || f.IsDir() {
				return err
			}
			if is, _ := filepath.Match(shard.Files, f.Name()); is || path == arg {
				files = append(files, path)
			}
			return nil
		})
		if err != nil {
			return nil, usagef("merge: %w", err)
		}
		if len(files) == before {
			return nil, usagef("merge: no file in %s is named %s", arg, shard.Files)
		}
	}
	return files, nil
}
