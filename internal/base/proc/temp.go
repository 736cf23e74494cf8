package proc

import (
	"fmt"
	"os"
	"path/filepath"
)

// TempFolder is a temporary folder for other processes. Its reaper removes it if this program is killed.
type TempFolder struct {
	Path   string
	forget func()
}

// NewTempFolder makes a folder that the caller must remove.
func NewTempFolder(r *Reaper) (*TempFolder, error) {
	parent, err := filepath.Abs(os.TempDir())
	if err != nil {
		return nil, fmt.Errorf("finding the temporary folder: %w", err)
	}
	path, err := os.MkdirTemp(parent, "simrun-") // the name is short, because the path of a Unix socket must be
	if err != nil {
		return nil, fmt.Errorf("making a temporary folder: %w; let TMPDIR name a folder that can be written", err)
	}
	return &TempFolder{path, r.Dir(path)}, nil
}

// Env returns the variables that make it the temporary folder of a process, on each system.
func (f *TempFolder) Env() []string {
	return []string{"TMPDIR=" + f.Path, "TMP=" + f.Path, "TEMP=" + f.Path, "GOTMPDIR=" + f.Path, ownTempVariable + "=" + f.Path}
}

const ownTempVariable = "SIMRUN_TEMP"

// OwnTempFolder returns the [TempFolder] that this process was given, or "". Unlike [os.TempDir], it has no real files.
func OwnTempFolder() string { return os.Getenv(ownTempVariable) }

// Remove removes the folder with its content. After a failure, the reaper tries again.
func (f *TempFolder) Remove() {
	if os.RemoveAll(f.Path) == nil {
		f.forget()
	}
}
