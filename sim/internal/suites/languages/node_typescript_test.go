//go:build ci

package languages

import (
	"cmp"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
)

// Each folder is a project of its own kind, whose main.ts exports ok.
func TestTypeScriptResolvesItsOwnProjects(t *testing.T) {
	testneeds.OnlyAtNight(t)
	t.Parallel()
	const ok, byAlias = `export const ok = true;`, `export { ok } from "@/ok";`
	dir := nodeProject(t, map[string]string{
		"lock.cjs": nodeLockAfter(`for (const name of "interop modern awaits configdir references imports workspace roots javascript detected live".split(" ")) {
    if (!(await (await import("./" + name + "/main.ts")).ok)) throw new TypeError(name);
  }`),

		"interop/tsconfig.json": `{"compilerOptions": {"module": "commonjs", "esModuleInterop": false}}`,
		"interop/yes.js":        `module.exports = () => true;`,
		"interop/yes.d.ts":      `declare function yes(): boolean; declare namespace yes {} export = yes;`,
		"interop/main.ts":       `import * as yes from "./yes"; export const ok = yes();`,

		"modern/tsconfig.json": `{"compilerOptions": {"module": "nodenext", "optionOfALaterVersion": true}}`,
		"modern/main.ts":       `import * as yes from "../interop/yes.js"; export const ok = yes.default();`,

		"awaits/tsconfig.json": `{"compilerOptions": {"module": "node16"}}`,
		"awaits/late.mjs":      `export const ok = await Promise.resolve(true);`,
		"awaits/main.ts":       `export const ok = import("./late.mjs").then((late) => late.ok && __filename);`,

		"configdir/tsconfig.json":    `{"extends": "./shared/base.json"}`,
		"configdir/shared/base.json": `{"compilerOptions": {"paths": {"@/*": ["${configDir}/src/*"]}}}`,
		"configdir/main.ts":          byAlias, "configdir/src/ok.ts": ok,

		"references/tsconfig.json":      `{"files": [], "references": [{"path": "./tsconfig.test.json"}, {"path": "./tsconfig.app.json"}]}`,
		"references/tsconfig.test.json": `{"include": ["test"]}`,
		"references/tsconfig.app.json":  `{"include": ["main.ts", "src"], "compilerOptions": {"paths": {"@/*": ["./src/*"]}}}`,
		"references/main.ts":            byAlias, "references/src/ok.ts": ok, "references/test/empty.ts": "",

		"imports/package.json":  `{"type": "module", "imports": {"#src/*": "./src/*"}}`,
		"imports/tsconfig.json": `{"compilerOptions": {"module": "nodenext"}}`,
		"imports/main.ts":       `export { ok } from "#src/ok.js";`, "imports/src/ok.ts": ok,

		"workspace/tsconfig.json":             `{"extends": "config/node.json"}`,
		"workspace/tsconfig.base.json":        `{"compilerOptions": {"paths": {"@/*": ["./src/*"]}}}`,
		"workspace/packages/config/node.json": `{"extends": "../../tsconfig.base.json"}`,
		"workspace/node_modules/empty":        "",
		"workspace/main.ts":                   byAlias, "workspace/src/ok.ts": ok,

		"roots/tsconfig.json": `{"compilerOptions": {"rootDirs": [".", "generated"]}}`,
		"roots/main.ts":       `export { ok } from "./ok";`, "roots/generated/ok.ts": ok,

		"javascript/package.json":  `{"type": "commonjs"}`,
		"javascript/tsconfig.json": `{"compilerOptions": {"allowJs": true, "experimentalDecorators": true}}`,
		"javascript/main.ts":       `export { ok } from "./mixed";`,
		"javascript/mixed.js":      `export const { ok } = require("./decorated");`,
		"javascript/decorated.js":  `const mark = (c) => { c.ok = require("./view").ok; }; @mark class C {} exports.ok = C.ok;`,
		"javascript/view.jsx":      ok,

		"live/tsconfig.json": `{"compilerOptions": {"allowJs": true, "module": "commonjs"}}`,
		"live/main.ts":       `export const ok = require("./cycle").isLive();`,
		"live/cycle.js":      `import add, { count } from "./counter"; export const isLive = () => count === 0 && add() && count === 1;`,
		"live/counter.ts":    `import "./cycle"; export let count = 0; export default () => ++count;`,

		"detected/tsconfig.json":       `{"compilerOptions": {"allowJs": true}}`,
		"detected/main.ts":             `export { ok } from "./mixed";`,
		"detected/mixed.js":            `export const ok = require("./plain/ok.js").ok;`,
		"detected/plain/tsconfig.json": `{"extends": "missing-package"}`,
		"detected/plain/ok.js":         ok,
	})
	if err := os.Symlink("../packages/config", filepath.Join(dir, "workspace", "node_modules", "config")); err != nil {
		t.Fatal(err)
	}
	simrun(t, filepath.Join(dir, "lock.cjs"), []string{"sweep-tiny"}, "-seed", "1", withoutProbe).wantSound(t)
}

func TestAMistakeInATypeScriptProjectNamesItsLine(t *testing.T) {
	testneeds.OnlyAtNight(t)
	t.Parallel()
	for want, files := range map[string]map[string]string{
		`tsconfig.json:3: ',' expected`: {"lock.ts": "", "tsconfig.json": "{\n\"files\": []\n\"include\": []\n}"},
		`index.ts:2: SyntaxError: The requested module './take.js' does not provide an export named 'Options'; if Options is a type, write "export type`: {
			"package.json": `{"type": "module"}`, "lock.ts": `import "./index.js";`,
			"index.ts": "\nexport { take, Options } from './take.js';", "take.ts": "export const take = 1; export interface Options {}",
		},
	} {
		t.Run(want[:8], func(t *testing.T) {
			t.Parallel()
			wantNodeStop(t, nodeProject(t, files), "lock.ts", want)
		})
	}
}

// removePackages removes the link to the examples' packages, which include a compiler.
func removePackages(t *testing.T, dir string) {
	t.Helper()
	if err := os.Remove(filepath.Join(dir, "node_modules")); err != nil {
		t.Fatal(err)
	}
}

// The package has no build, and the project has no compiler that could resolve its sources.
func TestCustomConditionsLeadToTheSources(t *testing.T) {
	testneeds.OnlyAtNight(t)
	t.Parallel()
	dir := nodeProject(t, map[string]string{
		"app/tsconfig.json": `{"compilerOptions": {"customConditions": ["source"]}}`,
		"app/lock.mjs":      `import a from "one"; import b from "many"; import c from "many/c"; throw new Error("found " + a + b + c);`,

		"app/node_modules/one/package.json": `{"exports": {"source": "./a.mjs", "default": "./dist/a.js"}}`,
		"app/node_modules/many/package.json": `{"exports": {".": {"import": {"source": "./b.mjs", "default": "./dist/b.js"}},
			"./*": {"browser": "./b.mjs", "source": "./*.mjs"}}}`,
		"app/node_modules/one/a.mjs":  `export default "a";`,
		"app/node_modules/many/b.mjs": `export default "b";`,
		"app/node_modules/many/c.mjs": `export default "c";`,
	})
	removePackages(t, dir)
	wantNodeStop(t, filepath.Join(dir, "app"), "lock.mjs", "found abc")
}

const installCompiler = "install --save-dev @typescript/typescript6"

// To remove the types is not enough for these.
var syntaxForACompiler = map[string]string{
	"decorator": `const service = (target: any) => target; @service class Names {}`,
	"accessor":  `class Prefixes { static accessor prefix: string = "app:"; }`,
	"method":    `const traced = (method: any) => method; class Job { @traced run() {} }`,
	"enum":      `export enum Mode { IfAbsent = "NX" }`,
}

func TestAMissingCompilerIsNamed(t *testing.T) {
	testneeds.OnlyAtNight(t)
	t.Parallel()
	for name, code := range syntaxForACompiler {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			dir := nodeProject(t, map[string]string{"lock.mjs": `import "./names.mts";`, "names.mts": code})
			removePackages(t, dir)
			wantNodeStop(t, dir, "lock.mjs", "names.mts needs a compiler", installCompiler)
		})
	}
}

func TestTheNamedCompilerWorksBesideTypeScript7(t *testing.T) {
	testneeds.TakesMinutes(t)
	t.Parallel()
	dir := nodeProject(t, map[string]string{
		"package.json": `{"dependencies": {"typescript": "7", "ioredis": "5"}}`,
		"names.mts":    strings.Join(slices.Sorted(maps.Values(syntaxForACompiler)), "\n"),
		"lock.cjs":     nodeLockAfter(`await import("./names.mts")`),
	})
	removePackages(t, dir)
	runInNodeProject(t, dir, "npm", strings.Fields(installCompiler+" --no-audit --no-fund --ignore-scripts")...)
	simrun(t, filepath.Join(dir, "lock.cjs"), []string{"sweep-tiny"}, "-seed", "1").wantSound(t)
}

// The edit keeps the file's size and time, so that only its text shows the change.
func TestAnEditOfATypeScriptLockChangesTheVerdict(t *testing.T) {
	testneeds.OnlyAtNight(t)
	t.Parallel()
	for _, entry := range []string{"folder", "link"} {
		t.Run(entry, func(t *testing.T) {
			t.Parallel()
			dir := nodeProject(t, map[string]string{
				"tsconfig.json": `{"compilerOptions": {"paths": {"@app/*": ["./src/*"]}}}`,
				"adapter.ts":    `export { makeLock } from "@app/lock";`,
				"src/mode.ts":   `export enum Mode { IfAbsent = "NX" }`,
			})
			lock := filepath.Join(dir, "src", "lock.ts")
			if entry == "link" {
				link := filepath.Join(t.TempDir(), "link")
				if err := os.Symlink(dir, link); err != nil {
					t.Fatal(err)
				}
				dir = link
			}
			runWith := func(text string) (printed string, code int) {
				stamp := time.Unix(1e9, 0)
				if err := cmp.Or(os.WriteFile(lock, []byte(text), 0o600), os.Chtimes(lock, stamp, stamp)); err != nil {
					t.Fatal(err)
				}
				return call(t, dir, "-scenario", "sweep-tiny", "-strategy", filepath.Join(dir, "adapter.ts"), "-seed", "1", "-procs", "1", "-no-png", withoutProbe)
			}
			const condition = "Mode.IfAbsent"
			if printed, code := runWith(typedLock); code != 0 {
				t.Fatalf("exit code %d before the edit:\n%s", code, printed)
			}
			printed, code := runWith(strings.Replace(typedLock, condition, strings.Repeat(" ", len(condition)), 1))
			if code != 1 || !strings.Contains(printed, "lock.ts:12") {
				t.Errorf("exit code %d, want a defect at lock.ts:12:\n%s", code, printed)
			}
		})
	}
}

// TypeScript 5 has no interop by default, but its projects may also run on a tool that has.
func TestTypeScript5TakesBothKindsOfImport(t *testing.T) {
	testneeds.TakesMinutes(t)
	t.Parallel()
	dir := nodeProject(t, map[string]string{
		"lock.cjs":      nodeLockAfter(`if (!(await import("./main.ts")).ok) throw new TypeError("main.ts");`),
		"tsconfig.json": `{"compilerOptions": {"module": "commonjs"}}`,
		"yes.js":        `module.exports = () => true;`,
		"main.ts":       `import * as yes from "./yes"; import os from "os"; export const ok = yes() && os.EOL;`,
	})
	removePackages(t, dir)
	runInNodeProject(t, dir, "npm", "install", "--no-audit", "--no-fund", "--ignore-scripts", "typescript@5", "ioredis@6")
	simrun(t, filepath.Join(dir, "lock.cjs"), []string{"sweep-tiny"}, "-seed", "1", withoutProbe).wantSound(t)
}

// TypeScript 7 has no API, and tsx brings a compiler of its own.
func TestTypeScriptRunsOnTsx(t *testing.T) {
	testneeds.TakesMinutes(t)
	t.Parallel()
	dir := nodeProject(t, map[string]string{
		"tsconfig.json": `{"compilerOptions": {"paths": {"@app/*": ["${configDir}/src/*"]}}}`,
		"src/mode.ts":   `export enum Mode { IfAbsent = "NX" }`,
		"lock.ts":       typedLock,
	})
	removePackages(t, dir)
	runInNodeProject(t, dir, "npm", "install", "--no-audit", "--no-fund", "--ignore-scripts", "typescript@7", "tsx@4", "ioredis@6")
	wantNoRenewalAt(t, filepath.Join(dir, "lock.ts"), "lock.ts:12")
}
