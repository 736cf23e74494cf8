//go:build ci

package languages

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
)

// wantNodeStop fails the test unless simrun stops before its first run, with one line that has all the texts.
func wantNodeStop(t *testing.T, dir, adapter string, texts ...string) {
	t.Helper()
	printed, code := call(t, dir, "expiry", "-strategy", adapter)
	for _, want := range texts {
		if code != exitUsage || !strings.Contains(printed, want) || strings.Count(printed, "\n") != 1 {
			t.Errorf("exit code %d, want one line with %q:\n%s", code, want, printed)
		}
	}
}

func TestNodeAllowsWhatCannotAffectTheLock(t *testing.T) {
	testneeds.OnlyAtNight(t)
	t.Parallel()
	harmless, err := os.ReadFile(filepath.Join(testdata, "node", "harmless.cjs"))
	if err != nil {
		t.Fatal(err)
	}
	dir := nodeProject(t, map[string]string{
		"harmless.cjs":                   string(harmless),
		"late.mjs":                       `import harmless from "./harmless.cjs"; await harmless.whileLoading();`,
		"lib/node_modules/logs/index.js": `new (require("worker_threads").Worker)(__filename).unref();`,
		"lib/logs.cjs":                   `require("logs");`,
		"lock.cjs": nodeLockAfter(`try {
    await import("./late.mjs");
    await harmless.inTheBackground();
    await harmless.withoutANetwork();
    require("assert")(require.main !== module && require.cache[__filename] === module && module.paths.length > 0);
  } catch (error) { throw new TypeError(error.stack) }`) + `
const [harmless, build] = [require("./harmless.cjs"), exports.makeLock];
exports.makeLock = async (env) => (require("./lib/logs.cjs"), await harmless.whileLoading(), build(env));
`})
	simrun(t, filepath.Join(dir, "lock.cjs"), []string{"sweep-tiny"}, "-seeds", "2", newInterpreter, "-check-determinism", "100").wantSound(t)
}

// The stall watchdog allows three seconds. Only the first client is slow, which keeps the test short.
func TestANodeImportMayTakeLong(t *testing.T) {
	testneeds.OnlyAtNight(t)
	t.Parallel()
	dir := nodeProject(t, map[string]string{
		"lock.cjs": nodeLockAfter(`require("./large.cjs")`) + "exports.options = { allowFiles: [__dirname] };\n",
		"large.cjs": `const [fs, began] = [require("fs"), process.cpuUsage()];
if (!fs.existsSync(__filename + ".done")) while (process.cpuUsage(began).user < 4.2e6) for (let i = 0; i < 1e6; i++);
fs.writeFileSync(__filename + ".done", "");`,
	})
	simrun(t, filepath.Join(dir, "lock.cjs"), []string{"sweep-tiny"}, "-seed", "1", withoutProbe).wantSound(t)
}

// Its SET is in line 5. It returns what Redis has answered: "OK" or null.
const lockWithClient = `exports.makeLock = async (env) => {
  const [url, token] = ["rediss://default:secret@cache.invalid:6379", crypto.randomUUID()];
  const client = CLIENT;
  return {
    tryAcquire: () => SET,
    release: () => client.del(env.key),
  };
};
`

func TestNodeClientsWithTLSAPasswordAndBatches(t *testing.T) {
	testneeds.OnlyAtNight(t)
	t.Parallel()
	for _, c := range testneeds.Sample(t, 2, []struct{ name, client, set string }{
		{"ioredis", `new (require("ioredis"))(url, { enableAutoPipelining: true })`, `client.set(env.key, token, "PX", env.lease, "NX")`},
		{"node-redis", `await require("redis").createClient({ url }).connect()`, `client.set(env.key, token, { PX: env.lease, NX: true })`},
	}) {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			dir := nodeProject(t, map[string]string{"lock.cjs": strings.NewReplacer("CLIENT", c.client, "SET", c.set).Replace(lockWithClient)})
			wantNoRenewalAt(t, filepath.Join(dir, "lock.cjs"), "lock.cjs:5")
		})
	}
}

// Plain Node runs the same file, which shows that its checks are right.
func TestModulesLoadAsInPlainNode(t *testing.T) {
	t.Parallel()
	dir := nodeProject(t, map[string]string{
		"lock.cjs": nodeLockAfter(`await import("./main.mjs")`),
		"main.mjs": `import assert from "node:assert";
import { hidden, unassigned } from "./names.cjs";
import { hidden as passedOn } from "./index.cjs";
assert.deepEqual([hidden, unassigned, passedOn], [1, undefined, 1]);
import "./first.mjs";
import "./last.cjs";
assert.deepEqual(order, ["inner", "cycle", "first", "last"]);
await assert.rejects(import("./missing.mjs"), { code: "ERR_MODULE_NOT_FOUND" });`,
		"first.mjs": `import "./cycle.mjs"; order.push("first"); await new Promise((resolve) => (globalThis.resume = resolve));`,
		"cycle.mjs": `import "./first.mjs"; import "./inner.cjs"; order.push("cycle");`,
		"inner.cjs": `globalThis.order = ["inner"];`,
		"last.cjs":  `order.push("last"); resume();`,
		"index.cjs": `module.exports = require("./names.cjs");`,
		"names.cjs": `Object.defineProperty(exports, "hidden", { value: 1 });
Object.defineProperty(exports, "optional", { enumerable: true, get: () => require("missing-package") });
if (globalThis.window) exports.unassigned = 2;`,
	})
	runInNodeProject(t, dir, nodeProgram(), "main.mjs")
	simrun(t, filepath.Join(dir, "lock.cjs"), []string{"sweep-tiny"}, "-seed", "1", withoutProbe).wantSound(t)
}

func TestAMissingNodeModuleHasARemedy(t *testing.T) {
	testneeds.OnlyAtNight(t)
	t.Parallel()
	for _, c := range []struct{ adapter, code, want string }{
		{"lock.mjs", `import "@app/log";`, "'@app/log'; build the package in ../log first"},
		{"lock.cjs", `require("@app/log");`, "'@app/log'; build the package in ../log first"},
		{"lock.mjs", `import "./generated.js";`, "'./generated.js'; if your build generates"},
		{"lock.cjs", `require("~/log");`, "'~/log'; install it, or import the project's build"},
	} {
		t.Run(c.code, func(t *testing.T) {
			t.Parallel()
			dir := nodeProject(t, map[string]string{
				"app/" + c.adapter: c.code, "app/node_modules/@app/empty": "", "log/package.json": `{"exports": "./dist/index.js"}`,
			})
			removePackages(t, dir)
			if err := os.Symlink(filepath.Join(dir, "log"), filepath.Join(dir, "app", "node_modules", "@app", "log")); err != nil {
				t.Fatal(err)
			}
			wantNodeStop(t, filepath.Join(dir, "app"), c.adapter, c.adapter+":1: ", c.want)
		})
	}
}

func TestANodeMistakeStopsTheFirstRun(t *testing.T) {
	testneeds.OnlyAtNight(t)
	t.Parallel()
	for _, c := range testneeds.Sample(t, 3, []struct{ adapter, code, want string }{
		{"lock.cjs", `exports.makeLock = () => ({ tryAcquire() {}, release() {} });`, "returned no value"},
		{"lock.cjs", nodeLockAfter(`require("child_process").execSync("true")`), "lock.cjs:3: Error: spawn true EPERM"},
		{"lock.cjs", nodeLockAfter(`new (require("worker_threads").Worker)(__filename)`), "lock.cjs:3: a worker thread"},
		{"lock.cjs", nodeLockAfter("") + `console.error(new RangeError("no SECRET")); console.error("====="); process.exit(1);`, "RangeError: no SECRET"},
		{"lock.cjs", nodeLockAfter("") + `exports.makeLock = () => new Promise(() => require("net").connect(5432).on("error", () => process.exit(1)));`, "a connection had failed"},
		{"lock.mjs", "// line 1\nimport 'missing-package';\n", "lock.mjs:2: "},
	}) {
		t.Run(c.want, func(t *testing.T) {
			t.Parallel()
			wantNodeStop(t, nodeProject(t, map[string]string{c.adapter: c.code}), c.adapter, c.want)
		})
	}
}
