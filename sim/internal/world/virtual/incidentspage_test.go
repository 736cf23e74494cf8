//go:build ci

package virtual_test

import (
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/known"
	"github.com/lockchaos/simrun/scenarios"
)

// proofs maps each test of this package that breaks a lock by a known flaw, and mends it, to
// the property that the flaw breaches.
func proofs() map[string]string {
	found := map[string]string{}
	add := func(property string, name ...string) {
		found[strings.ReplaceAll(strings.Join(name, "/"), " ", "_")] = property
	}
	for _, m := range mechanisms {
		add(m.property, "TestMechanisms", m.scenario, m.flaw)
	}
	for _, f := range serverFaults {
		add(f.property, "TestServerFaults", f.flaw)
	}
	for _, l := range keyless { // mended in TestLocksWithoutAnOwnersKeyRaiseNoAlarm
		add(l.property, "TestLocksWithoutAnOwnersKeyAreJudgedBySections", l.name)
	}
	for _, i := range incidents {
		add(i.property, "TestIncidents", i.flaw)
	}
	for _, r := range reported {
		add(r.property, "TestReports", r.name)
	}
	for _, l := range shutOut {
		add("stuck", "TestLocksThatLetNobodyIn", l.name)
	}
	add("stuck", "TestACircleOfTwoKeysIsStuck")
	add("overlap", "TestTwoClientsAreOneOwner")
	return found
}

// selects reports whether go test -run pattern runs the test.
func selects(pattern, name string) bool {
	parts := strings.Split(name, "/")
	for i, p := range strings.Split(pattern, "/") {
		if i >= len(parts) || !regexp.MustCompile(p).MatchString(parts[i]) {
			return false
		}
	}
	return true
}

// breaches reports whether the lock is expected to breach the property in the built-in scenario,
// which TestLibraryHolds checks.
func breaches(t *testing.T, name, lock, property string) bool {
	t.Helper()
	if known, ok := known.Violations(name, lock); ok {
		return known[property] > 0
	}
	t.Errorf("nothing is known of %s in %s", lock, name)
	return false
}

var (
	played = regexp.MustCompile("^`([a-z-]+) ([a-z]+)`$")
	tested = regexp.MustCompile("^`(Test[A-Za-z_/0-9-]+)`$")
	number = regexp.MustCompile(`[a-z][A-Za-z-]+( PR)?#[0-9]+`)
)

// Each row of testdata/incidents.md names a broken lock that breaches the property, and a mended
// one that does not: a reference lock in a built-in scenario, or those of a test here.
func TestIncidentsPage(t *testing.T) {
	page, err := os.ReadFile("testdata/incidents.md")
	if err != nil {
		t.Fatal(err)
	}
	proofs, rows := proofs(), 0
	for line := range strings.Lines(string(page)) {
		cells := strings.Split(strings.Trim(strings.TrimSpace(line), "| "), " | ")
		if len(cells) != 5 || cells[0] == "flaw" {
			continue
		}
		rows++
		shown, property := cells[2], strings.Trim(cells[3], "`")
		if m := played.FindStringSubmatch(shown); m != nil {
			_, after, _ := strings.Cut(cells[4], "`")
			mended, _, _ := strings.Cut(after, "`")
			if !breaches(t, m[1], m[2], property) || breaches(t, m[1], mended, property) {
				t.Errorf("%s: want %s of %s, and none of %q", cells[0], property, m[2], mended)
			}
			continue
		}
		m := tested.FindStringSubmatch(shown)
		if m == nil {
			t.Errorf("%s: %s is neither a scenario to play nor a test of this package", cells[0], shown)
			continue
		}
		var found []string
		for name, breached := range proofs {
			if selects(m[1], name) {
				found = append(found, breached)
			}
		}
		if len(found) != 1 || found[0] != property {
			t.Errorf("%s: the tests that %s runs show %q, want one that shows %s", cells[0], shown, found, property)
		}
	}
	if rows < 40 {
		t.Errorf("found %d rows, want at least 40", rows)
	}
	for _, s := range scenarios.Builtin() {
		for _, r := range number.FindAllString(s.Source, -1) {
			if !strings.Contains(string(page), r) {
				t.Errorf("the page lacks %s, the source of %s", r, s.Name)
			}
		}
	}
}
