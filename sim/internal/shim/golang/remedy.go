package golang

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// This file says what to do about a test that does not compile for wasip1.

// remedy returns advice for the compiler's output, each line after a line break.
func (b builder) remedy(ctx context.Context, output []byte) (advice string) {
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
	own := all[len(all)-1].Module // go list prints a package after its imports
	return advice + "\nMove the lock and its test to a package without these imports" + upgradeAdvice(own, failed)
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

// upgradeAdvice says how to get newer versions of the failed packages. A test downloads none to try them.
func upgradeAdvice(own *listedModule, failed []listed) (advice string) {
	var seen, versions []string
	for _, p := range failed {
		m := p.Module
		if m == nil || m.Main || slices.Contains(seen, m.Path) {
			continue
		}
		if seen = append(seen, m.Path); m.Replace != nil {
			advice += "\nOr try a newer version in the replace directive for " + m.Path
		} else {
			versions = append(versions, m.Path+"@upgrade")
		}
	}
	if own != nil && len(versions) > 0 {
		advice += "\nOr try an upgrade, in " + own.Dir + ":\n    " + upgradeCommand(own, versions)
	}
	return advice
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
