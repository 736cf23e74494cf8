package golang

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"
)

// This file says what to do about a test that does not compile for wasip1.

// remedy returns advice for the compiler's output, each line after a line break. It may use the scratch folder.
func (b builder) remedy(ctx context.Context, output []byte, scratch string) (advice string) {
	all, _ := b.listForWasip1(ctx) // without a list, the output stands alone
	failed := failedPackages(all, output)
	if len(failed) == 0 {
		return ""
	}
	const enough = 3
	for _, p := range failed[:min(len(failed), enough)] {
		if chain := importChain(all, p); len(chain) > 1 {
			advice += "\n" + chain[0] + " imports " + strings.Join(chain[1:], ", which imports ")
		}
	}
	if slices.ContainsFunc(failed, listed.isUsers) {
		return advice + "\nIf the lock does not use that code of yours, move it and its callers to files that begin with //go:build !wasip1"
	}
	const split = "move the lock and its test to a package without these imports"
	own := all[len(all)-1].Module // go list prints a package after its imports
	switch versions, err := b.workingVersions(ctx, own, failed, scratch); {
	case err != nil:
		return fmt.Sprintf("%s\nsimrun could not try newer versions: %v\nUpgrade, or %s", advice, err, split)
	case len(versions) == 0:
		return advice + "\nAn upgrade does not help; " + split
	default:
		return advice + "\nIt compiles after this upgrade, in " + own.Dir + ":\n    " + upgradeCommand(own, versions)
	}
}

// failedPackages returns the packages that cannot be loaded, or that have a heading in the compiler's output.
func failedPackages(all []listed, output []byte) []listed {
	isUnloadable := func(p listed) bool { return p.Error != nil }
	hasCompilerRun := !slices.ContainsFunc(all, isUnloadable) // otherwise the heading is the test's
	return slices.DeleteFunc(slices.Clone(all), func(p listed) bool {
		isRejected := hasCompilerRun && bytes.Contains(output, []byte("# "+p.ImportPath+"\n"))
		return !isRejected && !isUnloadable(p)
	})
}

// importChain returns the shortest way from the test's package to another one, with both ends.
func importChain(all []listed, to listed) []string {
	chains := map[string][]string{to.ImportPath: {to.path()}}
	for queue := []listed{to}; len(queue) > 0; queue = queue[1:] {
		imported := queue[0].ImportPath
		if !queue[0].DepOnly {
			return chains[imported]
		}
		for _, p := range all {
			if chains[p.ImportPath] == nil && slices.Contains(p.Imports, imported) {
				chains[p.ImportPath], queue = append([]string{p.path()}, chains[imported]...), append(queue, p)
			}
		}
	}
	return nil
}

// workingVersions upgrades the modules of the failed packages in a copy of go.mod. It returns each as PATH@VERSION
// if the test then compiles, and otherwise none.
func (b builder) workingVersions(ctx context.Context, own *listedModule, failed []listed, scratch string) ([]string, error) {
	modfile := filepath.Join(scratch, "go.mod")
	if err := copyRequirements(own, modfile); err != nil {
		return nil, err
	}
	b.flags = maps.Clone(b.flags)
	b.flags["-modfile"], b.flags["-mod"] = []string{modfile}, []string{"mod"}
	for upgraded := map[string]bool{}; len(failed) > 0; { // one failure may hide the next
		m := failed[0].Module
		if m == nil || m.Main || m.Replace != nil || upgraded[m.Path] {
			break
		}
		upgraded[m.Path] = true
		if err := upgrade(ctx, own.Dir, modfile, m.Path); err != nil {
			return nil, err
		}
		output, failure := b.compile(ctx, filepath.Join(scratch, "upgraded.wasm"))
		all, err := b.listForWasip1(ctx)
		if err != nil || failure == nil {
			return versionsOf(upgraded, all), err
		}
		failed = failedPackages(all, output)
	}
	return nil, nil
}

// copyRequirements copies a module's go.mod and go.sum.
func copyRequirements(m *listedModule, modfile string) error {
	if m == nil {
		return errors.New("the test is in no module")
	}
	sumOf := func(modfile string) string { return strings.TrimSuffix(modfile, ".mod") + ".sum" }
	requirements, err := os.ReadFile(m.GoMod)
	sums, _ := os.ReadFile(sumOf(m.GoMod)) // go get adds what is missing
	return errors.Join(err, os.WriteFile(modfile, requirements, 0o600), os.WriteFile(sumOf(modfile), sums, 0o600))
}

func upgrade(ctx context.Context, dir, modfile, module string) error {
	ctx, cancel := context.WithTimeout(ctx, time.Minute) // a firewall may drop the requests
	defer cancel()
	cmd := exec.CommandContext(ctx, "go", "get", "-modfile="+modfile, module+"@upgrade")
	cmd.Dir, cmd.WaitDelay = dir, time.Second
	cmd.Env = append(cmd.Environ(), "GOTOOLCHAIN=local")
	if output, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("go get %s@upgrade: %w%s", module, err, firstLines(output))
	}
	return nil
}

func versionsOf(modules map[string]bool, all []listed) (versions []string) {
	for _, p := range all {
		if m := p.Module; m != nil && modules[m.Path] {
			versions = append(versions, m.Path+"@"+m.Version)
		}
	}
	slices.Sort(versions)
	return slices.Compact(versions)
}

func upgradeCommand(own *listedModule, versions []string) string {
	flag := ""
	if own.GoMod != filepath.Join(own.Dir, "go.mod") {
		flag = fmt.Sprintf(" -modfile=%q", own.GoMod)
	}
	// go get records only the checksums that a module's root package needs.
	command := "go get" + flag + " " + strings.Join(versions, " ") + " && go mod tidy" + flag
	if _, err := os.Stat(filepath.Join(own.Dir, "vendor", "modules.txt")); err == nil {
		command += " && go mod vendor" + flag
	}
	return command
}
