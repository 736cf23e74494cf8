package cli

import (
	"maps"
	"path/filepath"
	"slices"

	"github.com/lockchaos/simrun/examples"
	"github.com/lockchaos/simrun/internal/shim/java"
	"github.com/lockchaos/simrun/sim/internal/runner"
)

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
	project, _ := examples.Starters.ReadFile("starter-java/pom.xml") // a test writes every starter
	return starter{
		files: map[string]string{names[0]: s.files[names[0]], pom: string(project)},
		next:  slices.Insert(s.next, 1, "# add its dependencies to "+runner.Quote(pom)+", or delete that file and set CLASSPATH"),
	}, nil
}
