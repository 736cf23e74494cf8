package main

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// Every line that is to be broken stands where it should.
func TestMutantsFitTheCode(t *testing.T) {
	mutants, err := allMutants()
	if err != nil {
		t.Fatal(err)
	}
	seen := map[string]bool{}
	for _, m := range mutants {
		if _, err := m.broken("../../.."); err != nil {
			t.Errorf("%s: %v", m.Name, err)
		}
		if seen[m.Name] || len(m.Tests) == 0 || m.Old == m.New {
			t.Errorf("%s: its name is taken, or no test is to catch it, or it breaks nothing", m.Name)
		}
		seen[m.Name] = true
		for _, test := range m.Tests {
			if !exists(t, test) {
				t.Errorf("%s: there is no test %s", m.Name, test)
			}
		}
	}
}

var testFunc = regexp.MustCompile(`(?m)^func (Test\w+)`)

// exists reports whether a package has a test that matches the pattern. go test passes if it has none.
func exists(t *testing.T, test string) bool {
	pkg, pattern, _ := strings.Cut(test, " ")
	top, _, _ := strings.Cut(pattern, "/")
	wanted := regexp.MustCompile(top)
	files, _ := filepath.Glob(filepath.Join("../../..", pkg, "*_test.go"))
	for _, file := range files {
		source, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for _, found := range testFunc.FindAllSubmatch(source, -1) {
			if wanted.Match(found[1]) {
				return true
			}
		}
	}
	return false
}
