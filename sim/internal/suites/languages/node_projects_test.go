//go:build ci

package languages

import (
	"cmp"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/reports/results"
)

func nodeProgram() string { return cmp.Or(os.Getenv("SIMRUN_NODE"), "node") }

// nodeProject writes files into a folder that has the examples' packages.
func nodeProject(t *testing.T, files map[string]string) (dir string) {
	t.Helper()
	need(t, ".cjs")
	dir = filepath.Dir(writeFile(t, "package.json", "{}"))
	for name, text := range files {
		path := filepath.Join(dir, name)
		if err := cmp.Or(os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, []byte(text), 0o600)); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

// nodeLockAfter returns a sound adapter that runs code before each try.
func nodeLockAfter(code string) string { return strings.Replace(around[".cjs"], "STATEMENT", code, 1) }

// wantNoRenewalAt fails the test unless a lock without renewal has its finding at a place.
func wantNoRenewalAt(t *testing.T, adapter, place string) {
	t.Helper()
	late := writeFile(t, "late.yaml", lateRelease)
	o := simrun(t, adapter, []string{late}, "-seed", "1")
	if !slices.ContainsFunc(o.Defects, func(d results.Defect) bool { return d.Name == "no-renewal" && strings.HasSuffix(d.Source, place) }) {
		t.Errorf("want no-renewal at %s:\n%s", place, o.printed)
	}
}

// A client fails if it finds the mark of another one, or if it has lost its own.
func TestNodeClientsShareNothing(t *testing.T) {
	testneeds.OnlyAtNight(t)
	t.Parallel()
	dir := nodeProject(t, map[string]string{
		"state.json": "{}", "created.cjs": "", "inner.mjs": "export const state = {};", "state.mjs": `export { state } from "./inner.mjs";`,
		"lock.cjs": nodeLockAfter(`for (const place of places) if (place.mark !== mark || Reflect.permanent !== mark) process.exit(1)`) + `
const mark = crypto.randomUUID();
const places = [require.extensions, require.main, globalThis, process, process.env, Map.prototype, Redis.prototype, require("os"), require("./state.json")];
places.push(require("module").createRequire(__filename)("./created.cjs"));
places.push(require("./state.mjs").state);
for (const place of places) place.mark ??= mark;
Object.defineProperty(Reflect, "permanent", { value: mark });
`})
	simrun(t, filepath.Join(dir, "lock.cjs"), []string{"sweep-tiny"}, "-seed", "1").wantSound(t)
}

func TestNodeTimersKeepTheirOrder(t *testing.T) {
	t.Parallel()
	programs, err := os.ReadFile(filepath.Join(testdata, "node", "orders.cjs"))
	if err != nil {
		t.Fatal(err)
	}
	const allowsOwnFolder = "\nexports.options = { allowFiles: [__dirname] };"
	const save = `require("./orders.cjs").orders().then((text) => require("fs").writeFileSync(__filename + ".txt", text))`
	dir := nodeProject(t, map[string]string{"orders.cjs": string(programs), "plain.cjs": save, "lock.cjs": nodeLockAfter("await "+save) + allowsOwnFolder})
	if printed, err := exec.CommandContext(t.Context(), nodeProgram(), filepath.Join(dir, "plain.cjs")).CombinedOutput(); err != nil {
		t.Fatalf("%v:\n%s", err, printed)
	}
	simrun(t, filepath.Join(dir, "lock.cjs"), []string{"sweep-tiny"}, "-seed", "1", withoutProbe).wantSound(t)
	want, _ := os.ReadFile(filepath.Join(dir, "plain.cjs.txt")) // a missing file is empty
	got, _ := os.ReadFile(filepath.Join(dir, "lock.cjs.txt"))
	if len(want) == 0 || string(got) != string(want) {
		t.Errorf("under the shim:\n%s\nin plain Node:\n%s", got, want)
	}
}

// Its SET is in line 12, behind a subclass that wraps all commands.
const typedLock = `import { Redis } from "ioredis";
import { Mode } from "@app/mode.js";
interface Env {
  url: string; key: string; lease: number;
}
class Traced extends Redis {
  sendCommand(command: any, stream: any) { return super.sendCommand(command, stream); }
}
class Lock {
  token = crypto.randomUUID();
  constructor(private env: Env, private client: Redis) {}
  async tryAcquire() { return (await this.client.set(this.env.key, this.token, "PX", this.env.lease, Mode.IfAbsent)) === "OK"; }
  release() { return this.client.eval("return redis.call('GET', KEYS[1]) == ARGV[1] and redis.call('DEL', KEYS[1]) or 0", 1, this.env.key, this.token); }
}
export const makeLock = (env: Env) => new Lock(env, new Traced(env.url));
`

func TestTypeScriptFindingsNameTheirLine(t *testing.T) {
	testneeds.OnlyAtNight(t)
	t.Parallel()
	const compile = `const options = { module: "commonjs", target: "es2022", sourceMap: true };
const out = require("typescript").transpileModule(fs.readFileSync("lock.ts", "utf8"), { fileName: "lock.ts", compilerOptions: options });
fs.writeFileSync("built.cjs", out.outputText);
fs.writeFileSync("lock.js.map", out.sourceMapText);`
	for _, adapter := range []string{"lock.ts", "module.mts", "built.cjs"} {
		t.Run(adapter, func(t *testing.T) {
			t.Parallel()
			dir := nodeProject(t, map[string]string{
				"tsconfig.json":    `{ "extends": "./config/base", /* a comment */ }`,
				"config/base.json": `{ "compilerOptions": { "paths": { "@app/*": ["../src/*"] } } }`,
				"src/mode.ts":      `export enum Mode { IfAbsent = "NX" }`,
				"module.mts":       `export { makeLock } from "./lock";`,
				"lock.ts":          typedLock,
			})
			if adapter == "built.cjs" {
				runInNodeProject(t, dir, nodeProgram(), "-e", compile)
			}
			wantNoRenewalAt(t, filepath.Join(dir, adapter), "lock.ts:12")
		})
	}
}

func TestNestJSRunsUnedited(t *testing.T) {
	testneeds.TakesMinutes(t)
	t.Parallel()
	need(t, ".ts")
	dir := t.TempDir()
	if err := os.CopyFS(dir, os.DirFS(filepath.Join(testdata, "node", "nest"))); err != nil {
		t.Fatal(err)
	}
	runInNodeProject(t, dir, "npm", "install", "--no-audit", "--no-fund", "--ignore-scripts")
	wantNoRenewalAt(t, filepath.Join(dir, "adapter.ts"), "src/lock.service.ts:15")
}

func runInNodeProject(t *testing.T, dir, program string, args ...string) {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), program, args...)
	cmd.Dir = dir
	if printed, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%s: %v:\n%s", program, err, printed)
	}
}
