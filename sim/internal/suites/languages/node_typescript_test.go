package languages

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
)

// Each folder is a project of its own kind, whose main.ts exports ok.
func TestTypeScriptResolvesItsOwnProjects(t *testing.T) {
	testneeds.InCI(t)
	t.Parallel()
	const ok, byAlias = `export const ok = true;`, `export { ok } from "@/ok";`
	dir := nodeProject(t, map[string]string{
		"lock.cjs": nodeLockAfter(`for (const name of "interop modern configdir references imports workspace roots".split(" ")) {
    if (!(await import("./" + name + "/main.ts")).ok) throw new TypeError(name);
  }`),

		"interop/tsconfig.json": `{"compilerOptions": {"module": "commonjs"}}`,
		"interop/yes.js":        `module.exports = () => true;`,
		"interop/yes.d.ts":      `declare function yes(): boolean; declare namespace yes {} export = yes;`,
		"interop/main.ts":       `import * as yes from "./yes"; import os from "os"; export const ok = yes() && os.EOL;`,

		"modern/tsconfig.json": `{"compilerOptions": {"module": "nodenext", "optionOfALaterVersion": true}}`,
		"modern/main.ts":       `import * as yes from "../interop/yes.js"; export const ok = yes.default();`,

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
	})
	if err := os.Symlink("../packages/config", filepath.Join(dir, "workspace", "node_modules", "config")); err != nil {
		t.Fatal(err)
	}
	simrun(t, filepath.Join(dir, "lock.cjs"), []string{"sweep-tiny"}, "-seed", "1", "-procs", "1").wantSound(t)
}

func TestAMistakeInATypeScriptProjectNamesItsLine(t *testing.T) {
	testneeds.InCI(t)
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

// TypeScript 7 has no API, and tsx brings a compiler of its own.
func TestTypeScriptRunsOnTsx(t *testing.T) {
	testneeds.OnlyAtNight(t)
	dir := nodeProject(t, map[string]string{
		"tsconfig.json": `{"compilerOptions": {"paths": {"@app/*": ["${configDir}/src/*"]}}}`,
		"src/mode.ts":   `export enum Mode { IfAbsent = "NX" }`,
		"lock.ts":       typedLock,
	})
	if err := os.Remove(filepath.Join(dir, "node_modules")); err != nil { // the link to the examples' packages
		t.Fatal(err)
	}
	runInNodeProject(t, dir, "npm", "install", "--no-audit", "--no-fund", "--ignore-scripts", "typescript@7", "tsx@4", "ioredis@5")
	wantNoRenewalAt(t, filepath.Join(dir, "lock.ts"), "lock.ts:12")
}
