//go:build ci

package languages

import (
	"errors"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/internal/judge/libraries"
	"github.com/lockchaos/simrun/reports/results"
)

// javaUse is a right use in another style than its library's example.
type javaUse struct {
	library, file string
	// further has the artifacts' versions for another major version of the library than the example's.
	further map[string]string
}

var javaUses = []javaUse{
	{"Redisson", "RedissonMethods.java", map[string]string{"redisson": "3.27.2"}},
	{"ShedLock", "ProviderLock.java", map[string]string{"shedlock-provider-redis-spring": "6.10.0"}},
	{"Spring Integration", "ExecuteLocked.java", map[string]string{"spring-integration-redis": "6.5.3", "jedis": "6.0.0"}},
}

var javaLibraries = filepath.Join(examples, "java", "libraries")

func (u javaUse) path() string { return filepath.Join(testdata, "rightuses", "java", u.file) }

func (u javaUse) of() libraries.Library { return misuse{Library: u.library}.library() }

// wantPass runs an adapter in the scenarios of its library's flaws.
func (u javaUse) wantPass(t *testing.T, adapter string) {
	t.Helper()
	var scenarios []string
	for _, f := range u.of().Flaws {
		scenarios = append(scenarios, f.Scenario)
	}
	slices.Sort(scenarios)
	o := simrun(t, adapter, slices.Compact(scenarios), "-seeds", "1")
	isFlaw := func(d results.Defect) bool { return d.FlawOf == u.library }
	if o.Verdict != results.Pass || !slices.ContainsFunc(o.Defects, isFlaw) {
		t.Errorf("%s has the verdict %s, want a pass with flaws of %s:\n%s", filepath.Base(adapter), o.Verdict, u.library, o.printed)
	}
}

// furtherProject copies the examples and the use into a Maven project that has the further versions.
func (u javaUse) furtherProject(t *testing.T) (dir string) {
	t.Helper()
	dir = t.TempDir()
	files, _ := filepath.Glob(filepath.Join(javaLibraries, "*.java")) // the pattern is valid
	for _, file := range append(files, u.path()) {
		text, err := os.ReadFile(file)
		if err := errors.Join(err, os.WriteFile(filepath.Join(dir, filepath.Base(file)), text, 0o600)); err != nil {
			t.Fatal(err)
		}
	}
	pom, err := os.ReadFile(filepath.Join(javaLibraries, "pom.xml"))
	for artifact, version := range u.further {
		pinned := regexp.MustCompile(`(<artifactId>` + artifact + `</artifactId>\s*<version>)[^<]*`)
		if !pinned.Match(pom) {
			t.Fatalf("pom.xml lacks %s: %v", artifact, err)
		}
		pom = pinned.ReplaceAll(pom, []byte("${1}"+version))
	}
	if err := os.WriteFile(filepath.Join(dir, "pom.xml"), pom, 0o600); err != nil {
		t.Fatal(err)
	}
	return dir
}

func TestJavaRightUsesInOtherStyles(t *testing.T) {
	testneeds.OnlyAtNight(t)
	t.Parallel()
	for _, u := range testneeds.Sample(t, len(javaUses), javaUses) {
		t.Run(u.library, func(t *testing.T) {
			t.Parallel()
			need(t, u.file)
			text, err := os.ReadFile(u.path())
			if err != nil {
				t.Fatal(err)
			}
			u.wantPass(t, withJavaLibraries(t, filepath.Join(javaLibraries, u.file), string(text)))
		})
	}
}

func TestJavaRightUsesOnFurtherVersions(t *testing.T) {
	testneeds.TakesMinutes(t)
	t.Parallel()
	for _, u := range testneeds.Sample(t, len(javaUses), javaUses) {
		t.Run(u.library, func(t *testing.T) {
			t.Parallel()
			need(t, u.file)
			dir := u.furtherProject(t)
			u.wantPass(t, filepath.Join(dir, filepath.Base(u.of().Example[0])))
			u.wantPass(t, filepath.Join(dir, u.file))
		})
	}
}

// The partition holds a renewal and then the release, so the renewal is the first request to arrive during the release.
func TestAFailedReleaseDoesNotStandAtAnEarlierRequest(t *testing.T) {
	testneeds.OnlyAtNight(t)
	t.Parallel()
	l := misuse{Library: "Redisson"}.library()
	o := useOf(t, l, nil, "limit-partition3s-at10s-work10500ms-lease30s")
	isFlaw := func(d results.Defect) bool { return d.Name == "release-not-retried" && d.FlawOf == l.Name }
	if !slices.ContainsFunc(o.Defects, isFlaw) {
		t.Errorf("want release-not-retried as a flaw of unlock():\n%s", o.printed)
	}
}
