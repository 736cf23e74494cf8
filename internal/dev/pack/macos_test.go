//go:build ci

package main

import (
	"bytes"
	"debug/macho"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
)

func TestTheWheelNeedsTheMacOSOfItsProgram(t *testing.T) {
	dir := t.TempDir()
	path := filepath.Join(dir, "simrun")
	if err := os.WriteFile(path+".go", []byte("package main\n\nfunc main() {}\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	build := exec.CommandContext(t.Context(), "go", "build", "-o", path, path+".go")
	build.Env = append(build.Environ(), "GOOS=darwin", "GOARCH=arm64", "CGO_ENABLED=0")
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	built, err := readProgram(path)
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(path, needingMacOS(t, built.content, 99), 0o600); err != nil {
		t.Fatal(err)
	}
	if later, err := readProgram(path); err != nil || later.platform.wheel != "macosx_99_0_arm64" || built.platform.wheel < "macosx_12_0_arm64" {
		t.Errorf("got the tags %s and, for macOS 99, %s: %v", built.platform.wheel, later.platform.wheel, err)
	}
}

// needingMacOS imitates the program of a later Go.
func needingMacOS(t *testing.T, content []byte, major uint32) []byte {
	t.Helper()
	file, err := macho.NewFile(bytes.NewReader(content))
	if err != nil {
		t.Fatal(err)
	}
	for _, load := range file.Loads {
		if raw := load.Raw(); file.ByteOrder.Uint32(raw) == buildVersion {
			file.ByteOrder.PutUint32(content[bytes.Index(content, raw)+leastVersionAt:], major<<16)
		}
	}
	return content
}
