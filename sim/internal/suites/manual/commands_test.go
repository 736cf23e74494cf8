//go:build ci && unix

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
	{` -update\b|^export SIMRUN_NIGHTLY`, "rewrites the checkout; the same tests also run without -update"},
	{`^go run ./sim/internal/suites/matrix *(#|$)`, "takes many minutes; TestBrokenLocksAreCaught and TestSoundStylesPass do the same"},
	{`simrun play\b`, "serves until it is interrupted"},
	{`^go install `, "writes outside the test's folder"},
	{`^make bench`, "takes minutes on a quiet machine"},
}

// mainJob is the README's first command. A push runs it, although it needs a build.
const mainJob = "go run ./cmd/simrun -scenario expiry"

var (
	// slow matches the commands that cost too much for a push.
	slow = regexp.MustCompile(`^go |^simrun (choose|explore|margin|risk|shrink)|^simrun expiry,|published/|^simrun all -strategy (lock|fixed)|-strategy lock\.py`)
	// live matches the commands that run in real time.
	live = regexp.MustCompile(`-mode (live|both)|worker-check`)

	exitComment = regexp.MustCompile(`# exit (\d+)$`)
	fileComment = regexp.MustCompile(`^# ([\w-]+\.yaml)\n`)
	commandLike = regexp.MustCompile(`(?m)^ *(\$|simrun|go|make|cd) `)
)

func TestCommands(t *testing.T) {
	forUsers := slices.DeleteFunc(pages(t), func(page string) bool { // the recipes for contributors have placeholders
		return page != "README.md" && !strings.HasPrefix(page, "docs/") && !strings.HasPrefix(page, "examples/")
	})
	if !strings.Contains(read(t, "README.md"), "\n$ "+mainJob+"\n") {
		t.Errorf("README.md lacks the command %s", mainJob)
	}
	skipped := outsideTheSample(t, forUsers)
	for _, page := range forUsers {
		t.Run(strings.TrimPrefix(page, "docs/"), func(t *testing.T) {
			sh, old := newShell(t), read(t, page)
			sh.skipped = skipped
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

// outsideTheSample returns the costly commands that this night skips. It samples only those that quote no
// output, so every night checks every quote.
func outsideTheSample(t *testing.T, pages []string) []string {
	var all []string
	for _, page := range pages {
		for _, block := range fenced.FindAllStringSubmatch(read(t, page), -1) {
			for _, line := range lines(block[2]) {
				if command := strings.TrimSpace(line); block[1] == "sh" && costly(command) && whyNotRun(command) == "" {
					all = append(all, command)
				}
			}
		}
	}
	sample := testneeds.Sample(t, len(all), all)
	return slices.DeleteFunc(all, func(command string) bool { return slices.Contains(sample, command) })
}

func costly(command string) bool { return slow.MatchString(command) || live.MatchString(command) }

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
		if costly(command) && command != mainJob {
			testneeds.OnlyAtNight(t)
		}
		if len(quote) == 0 && slices.Contains(sh.skipped, command) {
			t.Skip("not in the sample; set " + testneeds.NightlyEnv + "=" + testneeds.Full + " to run all commands")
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
		if len(quote) == 0 {
			return
		}
		now, err := requote(quote, lines(stdout))
		if err != nil {
			t.Fatalf("%v:\n%s%s", err, stdout, stderr)
		}
		quote = now
	})
	return quote
}

// whyNotRun returns the reason why a command cannot run here, or "".
func whyNotRun(command string) string {
	for _, n := range notRun {
		if regexp.MustCompile(n.pattern).MatchString(command) {
			return n.reason
		}
	}
	return ""
}

func skipUnlessRunnable(t *testing.T, command string) {
	if reason := whyNotRun(command); reason != "" {
		t.Skip("not run: " + reason)
	}
	if strings.Contains(command, "python3") {
		testneeds.Python(t)
	}
}
