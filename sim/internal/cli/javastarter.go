package cli

import (
	_ "embed" // for go:embed
	"maps"
	"path/filepath"
	"slices"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/sim/internal/shim/java"
)

//go:embed starters/pom.xml
var starterPOM string

const javaAdapter = "Lock.java"

// withMavenProject adds a pom.xml to a Java adapter that will be written into dir, unless a project is
// around it already. It returns any other starter as it is.
func (s starter) withMavenProject(dir string) (starter, error) {
	names := slices.Collect(maps.Keys(s.files))
	if len(names) != 1 || filepath.Ext(names[0]) != filepath.Ext(javaAdapter) {
		return s, nil
	}
	pom := filepath.Join(filepath.Dir(names[0]), "pom.xml")
	path, err := filepath.Abs(filepath.Join(dir, pom))
	if err != nil || java.ModuleAround(filepath.Dir(path)) != "" {
		return s, err
	}
	return starter{
		files: map[string]string{names[0]: s.files[names[0]], pom: starterPOM},
		next:  slices.Insert(s.next, 1, "# add your lock's dependencies to "+text.Quote(pom)+", or delete that file and set CLASSPATH"),
	}, nil
}
