//go:build unix

package manual

import (
	"flag"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/sim/internal/cli"
)

var update = flag.Bool("update", false, "rewrite the output that the pages quote")

// notRun lists the commands that cannot run here.
var notRun = []struct{ pattern, reason string }{
	{`^(parallel|sbatch|docker|kubectl) `, "needs a scheduler or a cluster, and hours"},
	{`^go (mod|install) |^go test$`, "needs the reader's module and a published simrun"},
	{` -update\b|^export SIMRUN_NIGHTLY`, "rewrites the checkout; the same tests run at night without -update"},
	{`^go run ./sim/internal/suites/matrix *(#|$)`, "takes many minutes; TestWholeMatrix does the same at night"},
	{`simrun play\b`, "serves until it is interrupted"},
	{`^go install `, "writes outside the test's folder"},
	{`^make bench`, "takes minutes on a quiet machine"},
}

var (
	// slow matches the commands that run only at night.
	slow = regexp.MustCompile(`^go |^simrun (explore|margin|risk|shrink)|published/|^simrun all -strategy lock|-strategy lock\.py`)
	// live matches the commands that run in real time, also only at night.
	live = regexp.MustCompile(`-mode (live|both)|worker-check`)

	exitComment = regexp.MustCompile(`# exit (\d+)$`)
	fileComment = regexp.MustCompile(`^# ([\w-]+\.yaml)\n`)
	commandLike = regexp.MustCompile(`(?m)^ *(\$|simrun|go|make|cd) `)
)

// everyTime lists the pages whose commands run in a plain go test. The others run in CI.
var everyTime = []string{"docs/lock-specs.md"}

func TestCommands(t *testing.T) {
	for _, page := range pages(t) {
		if page != "README.md" && !strings.HasPrefix(page, "docs/") && !strings.HasPrefix(page, "examples/") {
			continue // the recipes for contributors have placeholders
		}
		t.Run(strings.TrimPrefix(page, "docs/"), func(t *testing.T) {
			sh, old := newShell(t), read(t, page)
			sh.onlyInCI = !slices.Contains(everyTime, page)
			now := fenced.ReplaceAllStringFunc(old, func(block string) string {
				m := fenced.FindStringSubmatch(block)
				return strings.Replace(block, m[2], runBlock(t, sh, m[1], m[2]), 1)
			})
			if diff := cmp.Diff(lines(old), lines(now)); diff != "" && *update {
				must(t, os.WriteFile(filepath.Join(root, page), []byte(now), 0o644))
			} else if diff != "" {
				t.Errorf("%s is out of date; run this test with -update (-page +now):\n%s", page, diff)
			}
		})
	}
}

// runBlock runs a code block and returns its up-to-date content.
func runBlock(t *testing.T, sh *shell, language, content string) string {
	switch language {
	case "yaml":
		if m := fileComment.FindStringSubmatch(content); m != nil {
			must(t, os.WriteFile(filepath.Join(sh.dir, m[1]), []byte(content), 0o600))
		}
	case "sh":
		for _, command := range lines(content) {
			runCommand(t, sh, strings.TrimSpace(command), nil)
		}
	case "console":
		if !strings.HasPrefix(content, "$ ") {
			t.Fatalf("a console block must begin with a command:\n%s", content)
		}
		var now []string
		for part := range strings.SplitSeq(content[len("$ "):], "\n$ ") {
			command, quote, _ := strings.Cut(part, "\n")
			now = append(now, "$ "+command)
			now = append(now, runCommand(t, sh, command, lines(quote))...)
		}
		return strings.Join(now, "\n") + "\n"
	default:
		if language != "go" && commandLike.MatchString(content) {
			t.Errorf("mark this block as sh or console, so that it runs:\n%s", content)
		}
	}
	return content
}

// runCommand runs a command as a subtest and returns its up-to-date quote. If the subtest
// skips or fails, the quote stays.
func runCommand(t *testing.T, sh *shell, command string, quote []string) []string {
	if words := strings.Fields(command); len(words) == 2 && words[0] == "cd" {
		sh.cd(t, words[1])
		return quote
	}
	t.Run(strings.ReplaceAll(command, "/", " "), func(t *testing.T) {
		skipUnlessRunnable(t, command)
		if sh.onlyInCI {
			testneeds.InCI(t)
		}
		want := "0"
		if m := exitComment.FindStringSubmatch(command); m != nil {
			want = m[1]
		}
		var stdout, stderr string
		var code int
		testneeds.Undisturbed(t, func() string {
			stdout, stderr, code = sh.run(t, command)
			if code == cli.ExitUnknown && live.MatchString(command) && strings.Contains(stdout+stderr, "machine") {
				return stdout + stderr
			}
			return ""
		})
		if strconv.Itoa(code) != want {
			t.Fatalf("exit code %d, want %s\n%s%s", code, want, stdout, stderr)
		}
		if len(quote) > 0 {
			now, err := requote(quote, lines(stdout))
			if err != nil {
				t.Fatalf("%v:\n%s%s", err, stdout, stderr)
			}
			quote = now
		}
	})
	return quote
}

func skipUnlessRunnable(t *testing.T, command string) {
	for _, n := range notRun {
		if regexp.MustCompile(n.pattern).MatchString(command) {
			t.Skip("not run: " + n.reason)
		}
	}
	if slow.MatchString(command) || live.MatchString(command) {
		testneeds.Nightly(t)
	}
	if strings.Contains(command, "python3") {
		testneeds.Python(t)
	}
}
