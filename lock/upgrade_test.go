//go:build ci

package lock_test

import (
	"archive/zip"
	"bytes"
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
)

// The latest release comes from the repository's history.
func TestTheReleasedLockSharesAKey(t *testing.T) {
	t.Parallel()
	server, dir := startServer(t, testneeds.RedisServer(t)), t.TempDir()
	const release = "2e7ee16b"
	archive, err := exec.Command("git", "-C", "..", "archive", "--format=zip", release+":lock").Output()
	if err != nil {
		testneeds.Missing(t, "the git history with commit "+release+" is missing; try git fetch --unshallow")
	}
	files, err := zip.NewReader(bytes.NewReader(archive), int64(len(archive)))
	must(t, err)
	must(t, os.CopyFS(filepath.Join(dir, "released"), files))
	must(t, os.CopyFS(filepath.Join(dir, "lock"), os.DirFS(".")))
	for _, name := range []string{"go.mod", "go.sum"} {
		text, err := os.ReadFile(filepath.Join("..", name))
		must(t, err)
		must(t, os.WriteFile(filepath.Join(dir, name), text, 0o600))
	}
	program := filepath.Join(dir, "versions.exe")
	if out, err := exec.Command("go", "build", "-C", dir, "-o", program, "./lock/testdata/versions").CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	ctx, cancel := context.WithTimeout(t.Context(), 8*time.Minute)
	defer cancel()
	out, err := exec.CommandContext(ctx, program, server.Options().Addr, testneeds.Size("300", "10000")).CombinedOutput()
	t.Logf("%s", out)
	must(t, err)
}
