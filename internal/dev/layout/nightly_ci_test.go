//go:build ci

package layout

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// Stand-ins for curl and go decide how the part ends.
func TestANightlyPartSaysHowItEnded(t *testing.T) {
	dir := t.TempDir()
	for program, code := range map[string]string{"curl": "$CURL_CODE", "go": "$GO_CODE"} {
		if err := os.WriteFile(filepath.Join(dir, program), []byte("#!/bin/sh\n[ $1 = env ] || exit "+code+"\n"), 0o700); err != nil {
			t.Fatal(err)
		}
	}
	t.Setenv("PATH", dir+string(os.PathListSeparator)+os.Getenv("PATH"))
	for _, tt := range []struct {
		curl, goCommand, github, want string
		ok                            bool
	}{
		{"0", "0", "", "nightly: ok vulnerabilities", true},
		{"6", "0", "", "nightly: SKIPPED vulnerabilities", true},
		{"6", "0", "true", "nightly: FAIL vulnerabilities", false},
		{"0", "1", "", "repeat it with: .ci/nightly --date 2026-12-29 vulnerabilities", false},
	} {
		t.Setenv("CURL_CODE", tt.curl)
		t.Setenv("GO_CODE", tt.goCommand)
		t.Setenv("GITHUB_ACTIONS", tt.github)
		if printed, ok := nightly(t, "--date", "2026-12-29", "vulnerabilities"); ok != tt.ok || !strings.Contains(printed, tt.want) {
			t.Errorf("%+v: success is %t:\n%s", tt, ok, printed)
		}
	}
}
