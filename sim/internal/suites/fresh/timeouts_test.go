//go:build ci

package fresh

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
)

// recipe is a lock of testdata/timeouts on one version of its client.
type recipe struct{ file, version, install string }

func recipes(t *testing.T) (all []recipe) {
	pom, err := filepath.Abs("../../../../examples/testing/java/pom.xml")
	if err != nil {
		t.Fatal(err)
	}
	add := func(file, install string, versions ...string) {
		for _, v := range versions {
			all = append(all, recipe{file, v, strings.ReplaceAll(install, "VERSION", v)})
		}
	}
	add("threads.py", "pip install -q 'redis==VERSION.*'", "5", "6", "7", "8")
	add("tasks.py", "pip install -q 'redis==VERSION.*'", "5", "6", "7", "8")
	add("ioredis.mjs", "npm install ioredis@VERSION", "5", "6")
	add("node-redis.mjs", "npm install redis@VERSION", "4", "5", "6")
	add("TimedJedis.java", "sed 's/<jedis.version>[^<]*/<jedis.version>VERSION/' '"+pom+"' > pom.xml", "7.5.3", "8.0.2")
	return all
}

// Each timeout that a fix advises passes the whole sweep.
func TestRecipesForATimeout(t *testing.T) {
	testneeds.TakesMinutes(t)
	bin, all := buildProgram(t), recipes(t)
	for _, r := range testneeds.Sample(t, len(all), all) {
		t.Run(r.file+" "+r.version, func(t *testing.T) {
			t.Parallel()
			f := newFolder(t, bin)
			source, err := os.ReadFile(filepath.Join("testdata", "timeouts", r.file))
			if err == nil {
				err = os.WriteFile(filepath.Join(f.dir, r.file), source, 0o600)
			}
			if err != nil {
				t.Fatal(err)
			}
			if filepath.Ext(r.file) == ".py" {
				f.activateVenv()
			}
			if r.file == "node-redis.mjs" && r.version == "4" {
				f.run("sed -i.old 's/client.destroy()/client.disconnect().catch(() => {})/' "+r.file, 0)
			}
			f.run(r.install, 0)
			f.run("simrun explore -sweep 1 -no-png -strategy "+r.file, 0)
		})
	}
}
