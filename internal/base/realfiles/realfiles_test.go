package realfiles

import (
	"errors"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
)

func TestOpening(t *testing.T) {
	for flags, want := range map[int]Action{
		os.O_RDONLY:                            "",
		os.O_RDONLY | os.O_CREATE:              Create,
		os.O_WRONLY:                            Overwrite,
		os.O_RDONLY | os.O_TRUNC:               Overwrite,
		os.O_RDWR | os.O_CREATE:                Update,
		os.O_RDWR | os.O_APPEND:                Append,
		os.O_WRONLY | os.O_APPEND | os.O_TRUNC: Overwrite,
	} {
		if got := Opening(flags); got != want {
			t.Errorf("the flags %#x: got %q, want %q", flags, got, want)
		}
	}
}

// enterProject changes to a folder with some files, and returns it.
func enterProject(t *testing.T) string {
	t.Helper()
	if runtime.GOOS == "windows" {
		t.Skip("symbolic links need a privilege")
	}
	t.Chdir(t.TempDir())
	for _, name := range []string{"old", "inbox/old", "inbox2/old", "listed", "app.log"} {
		if err := errors.Join(os.MkdirAll(filepath.Dir(name), 0o700), os.WriteFile(name, nil, 0o600)); err != nil {
			t.Fatal(err)
		}
	}
	if err := errors.Join(os.Symlink("../old", "inbox/link"), os.Symlink("..", "inbox/up"), os.Symlink("inbox", "alias")); err != nil {
		t.Fatal(err)
	}
	dir, _ := os.Getwd()
	return dir
}

func TestOnlyListedPathsAndLogsMayChange(t *testing.T) {
	dir := enterProject(t)
	g := Guard{Allowed: []string{dir + "/inbox", dir + "/listed"}}
	for _, c := range []Change{{Append, dir + "/app.log"}, {Overwrite, dir + "/new.log"}, {Update, dir + "/old"}} {
		g.NoteLog(c)
	}
	for c, want := range map[Change]bool{
		{Remove, "old"}: true, {Rename, "old"}: true, {Replace, "old"}: true, {Overwrite, "old"}: true, {Append, "old"}: true,
		{Update, "old"}: true, {Modify, "old"}: true, {Create, "absent"}: true, {Append, "absent"}: true, {Replace, "absent"}: true,
		{Remove, "inbox2"}: true, {Remove, "inbox2/old"}: true, {Remove, "inbox/../old"}: true, {Create, "inbox/absent/../../new"}: true,
		{Overwrite, "inbox/link"}: true, {Remove, "inbox/up/old"}: true, {Remove, "alias"}: true,
		{Overwrite, "app.log"}: true, {Rename, "app.log"}: true, {Remove, "inbox"}: true,

		{Remove, "absent"}: false, {Create, "inbox2"}: false, {Remove, "listed"}: false, {Remove, "inbox/old"}: false,
		{Remove, "inbox/link"}: false, {Remove, "alias/old"}: false, {Create, "alias/a/b"}: false,
		{Append, "app.log"}: false, {Overwrite, "new.log"}: false, {Append, "new.log"}: false,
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

func TestTheRemedyNamesAFolder(t *testing.T) {
	dir := enterProject(t)
	for c, want := range map[Change]string{
		{Rename, "app.log"}: `if it may, list "." in`, {Append, "inbox/new"}: `list "inbox" in`, {Create, "logs"}: `list "logs" in`,
		{Update, "inbox/old"}: `mode=ro for SQLite; if it may write, list "inbox" in`,
	} {
		if c.Path = dir + "/" + c.Path; !strings.Contains(c.Remedy("X"), want) {
			t.Errorf("%s %s: got %q, want %q", c.Action, c.Path, c.Remedy("X"), want)
		}
	}
}
