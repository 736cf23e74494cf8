package golang

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
)

// Sources are the packages of the running test, and of its build for wasip1.
type Sources struct{ native, wasip1 []listed }

// listed is a package as go list describes it.
type listed struct {
	ImportPath, Name, Dir string
	GoFiles, CgoFiles     []string
	Imports               []string
	Error                 *struct{} // it cannot be loaded, as when wasip1 selects none of its files
	Standard, DepOnly     bool
	Module                *listedModule
}

type listedModule struct {
	Path, Version string
	Dir, GoMod    string
	Main          bool
	Replace       *listedModule
}

// path returns the import path without the name of the test for which the package is compiled.
func (p listed) path() string {
	path, _, _ := strings.Cut(p.ImportPath, " ")
	return path
}

// isUsers reports whether the package is the test's own, or in a module that the user edits.
func (p listed) isUsers() bool {
	switch m := p.Module; {
	case m == nil, strings.HasSuffix(p.ImportPath, ".test"): // go test generates that one
		return false
	case strings.HasPrefix(reflect.TypeFor[listed]().PkgPath(), m.Path+"/"):
		return !p.DepOnly
	default:
		return m.Main || m.Replace != nil && m.Replace.Version == ""
	}
}

func (p listed) files() (paths []string) {
	for _, name := range slices.Concat(p.GoFiles, p.CgoFiles) {
		paths = append(paths, filepath.Join(p.Dir, name))
	}
	return paths
}

func (b builder) sources(ctx context.Context) (s Sources, err error) {
	race := fmt.Sprint("-race=", b.flags.last("-race") == "true")
	if s.native, err = b.list(ctx, []string{"CGO_ENABLED=" + b.flags.last("CGO_ENABLED")}, append(b.flags.with(), race)); err == nil {
		s.wasip1, err = b.listForWasip1(ctx)
	}
	return s, err
}

func (b builder) listForWasip1(ctx context.Context) ([]listed, error) {
	return b.list(ctx, forWasip1, append(b.flags.with(b.tags...), "-race=false"))
}

func (b builder) list(ctx context.Context, env, flags []string) (all []listed, err error) {
	const fields = "-json=ImportPath,Name,Dir,GoFiles,CgoFiles,Imports,Error,Standard,DepOnly,Module"
	cmd := b.command(ctx, env, append([]string{"list", "-e", "-deps", "-test", fields}, flags...))
	var complaint bytes.Buffer
	cmd.Stderr = &complaint
	output, err := cmd.Output()
	for packages := json.NewDecoder(bytes.NewReader(output)); err == nil && packages.More(); {
		var p listed
		err = packages.Decode(&p)
		all = append(all, p)
	}
	if err != nil {
		return nil, fmt.Errorf("go list: %w%s", err, firstLines(complaint.Bytes()))
	}
	return all, nil
}

func (s Sources) standard() (paths []string) {
	for _, p := range s.wasip1 {
		if p.Standard {
			paths = append(paths, p.path())
		}
	}
	return paths
}

// Differences returns the user's files that only one of the builds has, and those of them that a test function may use.
func (s Sources) Differences(test string) (all, used []string) {
	for _, builds := range [][2][]listed{{s.native, s.wasip1}, {s.wasip1, s.native}} {
		others := usersFiles(builds[1])
		only := slices.DeleteFunc(usersFiles(builds[0]), func(file string) bool { return slices.Contains(others, file) })
		if len(only) == 0 {
			continue
		}
		all = append(all, only...)
		reached := reachedFiles(builds[0], test)
		used = append(used, slices.DeleteFunc(only, func(file string) bool { return !reached[file] })...)
	}
	return all, used
}

func usersFiles(packages []listed) (files []string) {
	for _, p := range packages {
		if p.isUsers() {
			files = append(files, p.files()...)
		}
	}
	slices.Sort(files)
	return slices.Compact(files)
}
