package realfiles

import (
	"errors"
	"os"
	"path/filepath"
	"runtime"
	"testing"
	"time"
)

func TestDestroys(t *testing.T) {
	for flags, want := range map[int]bool{
		os.O_RDONLY:                            false,
		os.O_WRONLY:                            true,
		os.O_RDWR | os.O_CREATE:                true,
		os.O_RDONLY | os.O_TRUNC:               true,
		os.O_WRONLY | os.O_APPEND:              false,
		os.O_WRONLY | os.O_APPEND | os.O_TRUNC: true,
		os.O_WRONLY | os.O_CREATE | os.O_EXCL:  false,
		os.O_WRONLY | os.O_EXCL:                true,
	} {
		if Destroys(flags) != want {
			t.Errorf("the flags %#x: want %v", flags, want)
		}
	}
}

func TestOnlyOldFilesWithContentAreGuarded(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("symbolic links need a privilege")
	}
	t.Chdir(t.TempDir())
	for _, name := range []string{"old", "inbox/old", "inbox2/old", "listed", "__pycache__/a.pyc", ".coverage", "jacoco.exec"} {
		if err := errors.Join(os.MkdirAll(filepath.Dir(name), 0o700), os.WriteFile(name, nil, 0o600)); err != nil {
			t.Fatal(err)
		}
	}
	if err := errors.Join(os.Symlink("../old", "inbox/link"), os.Symlink("..", "inbox/up"), os.Symlink("inbox", "alias")); err != nil {
		t.Fatal(err)
	}
	dir, _ := os.Getwd()
	g := Guard{Began: time.Now().Add(time.Hour), Allowed: []string{dir + "/inbox", dir + "/listed"}}
	for c, want := range map[Change]bool{
		{Remove, "old"}: true, {Rename, "old"}: true, {Replace, "old"}: true, {Overwrite, "old"}: true,
		{Remove, "inbox2"}: true, {Remove, "inbox2/old"}: true, {Remove, "inbox/../old"}: true,
		{Overwrite, "inbox/link"}: true, {Remove, "inbox/up/old"}: true, {Remove, "alias"}: true,

		{Replace, "absent"}: false, {Remove, "listed"}: false, {Remove, "inbox"}: false, {Remove, "inbox/old"}: false,
		{Remove, "inbox/link"}: false, {Remove, "alias/old"}: false,
		{Replace, "__pycache__/a.pyc"}: false, {Overwrite, ".coverage"}: false, {Overwrite, "jacoco.exec"}: false,
		{Overwrite, os.DevNull}: false, {Overwrite, "/dev/stdout"}: false,
	} {
		if !filepath.IsAbs(c.Path) {
			c.Path = dir + "/" + c.Path
		}
		if g.Refuses(c) != want {
			t.Errorf("%s %s: want a refusal: %v", c.Action, c.Path, want)
		}
	}
}

func TestAFileOfTheTestMayBeChanged(t *testing.T) {
	g, path := Guard{Began: time.Now().Add(-time.Hour)}, filepath.Join(t.TempDir(), "new")
	if err := os.WriteFile(path, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	if info, _ := os.Lstat(path); createdAt(path, info).IsZero() {
		t.Skip("this file system does not know when a file was made")
	}
	if g.Refuses(Change{Remove, path}) {
		t.Error("its removal is refused")
	}
}
