package gotest

import (
	"os"
	"os/exec"
	"strings"
	"testing"
)

func TestABaselineExcusesOnlyItsOwnDefects(t *testing.T) {
	t.Parallel()
	old, later := t.TempDir(), t.TempDir()
	for _, step := range []struct {
		subject string
		flags   []string
		passes  bool
		says    string
	}{
		{"never renews", []string{"-simrun.baseline=" + old + "/none"}, false, "record it with -simrun.out="},
		{"never renews", []string{"-simrun.baseline=" + old}, false, "has no results of this test"},
		{"never renews", []string{"-simrun.out=" + old}, false, "no-renewal"},
		{"never renews", []string{"-simrun.baseline=" + old}, true, "compared with"},
		{"never renews", []string{"-simrun.baseline=" + old, "-simrun.out=" + old}, false, "would replace it"},
		{"also deletes any key", []string{"-simrun.baseline=" + old, "-simrun.out=" + later}, false, "unchecked-release"},
		{"also deletes any key", []string{"-simrun.baseline=" + later}, false, "did not pass against its own baseline"},
	} {
		args := append([]string{"-test.run=^TestSubject$", "-subject=" + step.subject, "-simrun.seeds=1"}, step.flags...)
		said, err := exec.CommandContext(t.Context(), os.Args[0], args...).CombinedOutput()
		if (err == nil) != step.passes || !strings.Contains(string(said), step.says) {
			t.Fatalf("%v ends with %v, and should say %q:\n%s", args, err, step.says, said)
		}
		if strings.Contains(string(said), "version of simrun") {
			t.Errorf("%v reports another version, although one program made all results:\n%s", args, said)
		}
	}
}
