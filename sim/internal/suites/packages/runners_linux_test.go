//go:build ci

package packages

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
)

const (
	compareLocks = " -scenario expiry -seeds 2 -no-png -out compared"
	simrunsChild = "__simrun-child"
)

// The environment is never active, and borrows its other packages, so that a push downloads nothing.
const installWheel = `"$PYTHON" -m venv --without-pip .venv
ln -s "$("$PYTHON" -c 'import site; print(site.getsitepackages()[0])')"/* .venv/lib/python3*/site-packages
.venv/bin/python -m pip install -q --disable-pip-version-check --no-index "$DIST"/*.whl`

func TestPytest(t *testing.T) {
	testneeds.OnlyAtNight(t)
	const pytest, mypy = ".venv/bin/python -m pytest -q -k ", ".venv/bin/python -m mypy --strict lock.py"
	p := newProject(t, "python")
	p.run(installWheel, 0)
	p.run(".venv/bin/simrun"+compareLocks, 0)
	p.run(pytest+"crash", 0)

	p.run(pytest+"endless --timeout 1 --timeout-method signal", 1, "Timeout")
	p.run(pytest+"endless --timeout 1 --timeout-method thread", 1, "Timeout")
	p.killOnceStarted(pytest+"endless", simrunsChild)
	p.run("chmod +x hanging-python; rm -r results", 0)
	p.killOnceStarted("env SIMRUN_PYTHON=./hanging-python "+pytest+"endless", "sleep 1000")

	place := p.edit("lock.py", "timeout=30, ", "")
	p.run(pytest+"whole", 1, "AssertionError", place)
	p.run(p.moveAndReadReplay(), 1, place)

	p.run(mypy, 0)
	p.edit("lock.py", "env.key", "env.kye")
	p.run(mypy, 1, "kye")
	p.run(pytest+"crash", 1, "RuntimeError", "kye")
}

const installNPM = `npm install --offline --no-audit --no-fund "$DIST"/*.tgz
ln -s "$CHECKOUT/examples/testing/node/node_modules/ioredis" "$CHECKOUT/examples/testing/node/node_modules/typescript" node_modules`

func TestNodeTest(t *testing.T) {
	testneeds.OnlyAtNight(t)
	const test, tsc = "node --test --test-name-pattern ", "node node_modules/typescript/bin/tsc"
	p := newProject(t, "node")
	p.run(installNPM, 0)
	p.run("node_modules/.bin/simrun"+compareLocks, 0)
	p.run(test+"endless node.test.mjs", 1, "timed out")
	p.killOnceStarted(`node -e 'require("simrun").check("lock.ts", { flags: ["-seeds", "1000000000", "-scenario", "crash"] })'`, simrunsChild)

	p.run("rm -rf results; "+test+"crash node.test.mjs", 0)
	place := p.edit("lock.ts", `"PX", 30000, `, "")
	p.run(test+"crash node.test.mjs", 1, place)
	p.run(p.moveAndReadReplay(), 1, place)

	p.run(tsc, 0)
	p.edit("lock.ts", "env.key", "env.kye")
	p.run(tsc, 2, "kye")
}

func TestVitestAndJest(t *testing.T) {
	testneeds.TakesMinutes(t)
	runners := []string{"node_modules/.bin/vitest run vitest.test -t ", "node_modules/.bin/jest jest.test -t "}
	p := newProject(t, "node")
	p.run(`npm install --no-audit --no-fund --ignore-scripts "$DIST"/*.tgz vitest@4 jest@30 ioredis@6 typescript@6`, 0)
	for _, test := range runners {
		p.run(test+"crash", 0)
		p.run(test+"endless", 1, "timeout")
	}
	place := p.edit("lock.ts", `"PX", 30000, `, "")
	for _, test := range runners {
		p.run(test+"crash", 1, place)
	}
}

func TestJUnit(t *testing.T) {
	testneeds.OnlyAtNight(t)
	const withProgram = `PATH="$DIST/bin:$PATH" `
	const test = withProgram + `MAVEN_OPTS="-XX:TieredStopAtLevel=1 $MAVEN_OPTS" mvn -q -B test -DargLine=-XX:TieredStopAtLevel=1`
	p := newProject(t, "java")
	p.run(`mkdir lib; cp "$DIST"/*.jar lib/simrun.jar`, 0)
	p.run(test, 0)

	place := p.edit("src/main/java/shop/Orders.java", ".px(30000)", "")
	p.run("rm -r results; "+test+" -Dtest=LockTest#crash", 1, place)
	p.run("rm -r target; "+withProgram+p.moveAndReadReplay(), 1, place)

	p.edit("src/test/java/shop/LockAdapter.java", "env.key", "env.kye")
	p.run(test, 1, "COMPILATION ERROR", "kye")
}

var storedCommand = regexp.MustCompile(`"(replay|command)": *"([^"]+)"`)

// moveAndReadReplay moves the project, as to another machine, and returns a replay command from its only results.
func (p *project) moveAndReadReplay() (replay string) {
	p.t.Helper()
	moved := filepath.Join(p.t.TempDir(), "moved")
	p.must(os.Rename(p.dir, moved))
	p.dir = moved
	files, _ := filepath.Glob(filepath.Join(p.dir, "results", "*", "results.json"))
	if len(files) != 1 {
		p.t.Fatalf("one test has the results %q", files)
	}
	results, err := os.ReadFile(files[0])
	p.must(err)
	for _, m := range storedCommand.FindAllStringSubmatch(string(results), -1) {
		if strings.Contains(" "+m[2], " /") || strings.Contains(m[2], "'/") {
			p.t.Errorf("%s has an absolute path", m[0])
		}
		if m[1] == "replay" && strings.Contains(m[2], "-scenario crash ") {
			replay = m[2]
		}
	}
	return replay + " -no-png"
}
