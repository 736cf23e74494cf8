//go:build ci

package fresh

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/goccy/go-yaml"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
)

const (
	actionlint = "go run github.com/rhysd/actionlint/cmd/actionlint@v1.7.12"
	commitAll  = "git add . && git -c user.name=test -c user.email=test@example.com commit -qm change"
	invariant  = `name: gate\nsummary: A pause.\nclients: 2\nlease: 30s\nwork: 8s\nfaults:\n  - pause: {for: 15s, on: entered}\nexpect:\n  watchdog: {overlap: none}\n`
)

// Each workflow passes in a clone of its project, and fails after a mistake. It builds the latest commit of this checkout.
func TestWorkflows(t *testing.T) {
	testneeds.TakesMinutes(t)
	bin := buildProgram(t)
	packages := t.TempDir()
	newFolder(t, bin).run(fmt.Sprintf("go run -C '%s' ./internal/dev/pack '%s' '%s/simrun'", checkoutPath(t), packages, bin), 0)
	workspace := filepath.Join(t.TempDir(), "workspace") // one path for all, so that Go compiles simrun once
	projects := []struct{ kind, setUp, file, mistake string }{
		{"go", "go mod init example.com/shop && simrun new go", "locktest/lock_test.go", "s/token, lease)/token, 0)/"},
		{"python", "echo redis >requirements.txt && simrun new lock.py", "lock.py", "s/timeout=LEASE, //"},
		{"node", "npm init -y && npm install --package-lock-only ioredis@6 && simrun new lock.mjs", "lock.mjs", `s/, "NX"//`},
		{"wheel", "cp " + packages + "/*.whl . && echo '[tool.ruff]' >pyproject.toml && mkdir app migrations && printf '[packages]\\nredis = \"*\"\\n' >Pipfile && simrun new lock.py", "lock.py", "s/timeout=LEASE, //"},
		{"yarn", "cp " + packages + "/*.tgz . && echo '{\"packageManager\": \"yarn@4.9.2\"}' >package.json && npx --yes corepack@0.36 yarn add ioredis@6 simrun@file:$(ls *.tgz) && simrun new lock.mjs", "lock.mjs", `s/, "NX"//`},
		{"pnpm", "cp " + packages + "/*.tgz . && npm install --prefix ../.pnpm pnpm@12 && echo .pnpm >../.gitignore && PATH=$PWD/../.pnpm/node_modules/.bin:$PATH && pnpm init && " +
			"pnpm add ioredis@6 ./*.tgz && echo node_modules >.gitignore && simrun new lock.mjs", "lock.mjs", `s/, "NX"//`},
		{"java", "simrun new Lock.java", "Lock.java", "s/.nx()//"},
		{"spec", "simrun new redis-py", "lock.yaml", "s/ NX//"},
		{"scenario", "printf '" + invariant + "' >gate.yaml", "gate.yaml", "s/lease: 30s/lease: 10s/"},
	}
	for _, p := range testneeds.Sample(t, len(projects), projects) {
		t.Run(p.kind, func(t *testing.T) {
			f := newFolder(t, bin)
			f.run("git init -q && mkdir service && cd service && "+p.setUp, 0)
			f.run("simrun new workflow && "+commitAll+" && "+actionlint, 0)
			runWorkflow(t, f.dir, workspace, 0)
			f.run("sed -i '"+p.mistake+"' service/"+p.file+" && "+commitAll, 0)
			runWorkflow(t, f.dir, workspace, 1)
		})
	}
}

// runWorkflow runs a workflow's commands in a new clone. This machine's languages stand for those of its actions.
func runWorkflow(t *testing.T, project, workspace string, wantCode int) {
	t.Helper()
	var workflow struct {
		Jobs map[string]struct {
			Steps []struct {
				Uses, Run string
				Dir       string `yaml:"working-directory"`
			}
		}
	}
	content, err := os.ReadFile(filepath.Join(project, ".github/workflows/simrun.yml"))
	if err := cmp.Or(err, yaml.Unmarshal(content, &workflow), os.RemoveAll(workspace)); err != nil {
		t.Fatal(err)
	}
	bin := t.TempDir()
	machine := newFolder(t, bin)
	script := fmt.Sprintf("set -e\nexport GITHUB_WORKSPACE='%s' GOBIN='%s' SIMRUN_REPOSITORY='file://%s' SIMRUN_COMMIT=HEAD\ngit clone -q '%s' '%[1]s'\n", workspace, bin, checkoutPath(t), project)
	script += "export NPM_CONFIG_PREFIX=$GOBIN/npm PATH=$GOBIN/npm/bin:$PATH GITHUB_ENV=$GOBIN/env && touch $GITHUB_ENV\n"
	for _, step := range workflow.Jobs["lock"].Steps {
		if strings.HasPrefix(step.Uses, "actions/setup-python") {
			machine.activateVenv()
		}
		script += fmt.Sprintf("cd '%s'\n%s\nset -a && . $GITHUB_ENV && set +a\n", filepath.Join(workspace, step.Dir), step.Run)
	}
	machine.run(script, wantCode)
	machine.run("find '"+workspace+"/simrun-report' -name findings.sarif | grep -q .", 0)
}

func checkoutPath(t *testing.T) string {
	t.Helper()
	path, err := filepath.Abs("../../../..")
	if err != nil {
		t.Fatal(err)
	}
	return path
}
