// Package site builds the playground as static files, and serves them. A release has the built
// site inside; any other program compiles it from simrun's source with the go command.
package site

import (
	"bytes"
	"compress/gzip"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"strings"
	"time"

	"github.com/lockchaos/simrun/internal/report/canvas"
	"github.com/lockchaos/simrun/sim/internal/playground"
)

const (
	module    = "github.com/lockchaos/simrun"
	webDir    = "sim/internal/playground/site/web"
	reportDir = "internal/report/page/assets"
)

// Build makes the site. It packs the simulator with the given level of gzip.
func Build(ctx context.Context, level int) (Files, error) {
	if _, err := exec.LookPath("go"); err != nil {
		return nil, fmt.Errorf("%w; install Go, which compiles the playground, or use a release of simrun", err)
	}
	root, err := source(ctx)
	if err != nil {
		return nil, err
	}
	goroot, err := goCommand(ctx, root, "env", "GOROOT")
	if err != nil {
		return nil, err
	}
	files, err := pageFiles(root, goroot)
	if err != nil {
		return nil, err
	}
	wasm, err := compile(ctx, root)
	if err != nil {
		return nil, err
	}
	var packed bytes.Buffer
	w, err := gzip.NewWriterLevel(&packed, level)
	if err != nil {
		return nil, err
	}
	_, err = w.Write(wasm)
	err = errors.Join(err, w.Close())
	files["engine.wasm.gz"] = packed.Bytes()
	return files, err
}

// source returns the folder that this program was built from. If that is gone, it takes a
// clone in the current folder, or downloads this program's version.
func source(ctx context.Context) (string, error) {
	_, file, _, _ := runtime.Caller(0)
	for _, root := range []string{filepath.Join(file, "../../../../.."), "."} {
		if _, err := os.Stat(filepath.Join(root, webDir)); err == nil {
			return root, nil
		}
	}
	if info, ok := debug.ReadBuildInfo(); ok {
		for _, m := range append(info.Deps, &info.Main) {
			if m.Path == module && m.Sum != "" {
				return download(ctx, module+"@"+m.Version)
			}
		}
	}
	return "", errors.New("cannot find simrun's source; run this command in a clone of simrun")
}

// download returns the folder of a module in the module cache.
func download(ctx context.Context, module string) (string, error) {
	if _, err := goCommand(ctx, "", "mod", "download", module); err != nil {
		return "", err
	}
	return goCommand(ctx, "", "list", "-m", "-f", "{{.Dir}}", module)
}

// pageFiles returns all files but the simulator.
func pageFiles(root, goroot string) (Files, error) {
	catalog, err := json.Marshal(playground.NewCatalog())
	if err != nil {
		return nil, err
	}
	files := Files{"catalog.js": fmt.Appendf(nil, "export default %s;\n", catalog), "palette.css": []byte(canvas.CSS())}
	paths := []string{filepath.Join(goroot, "lib/wasm/wasm_exec.js")}
	for _, name := range []string{"draw.js", "timeline.js", "report.css", "timeline.css"} {
		paths = append(paths, filepath.Join(root, reportDir, name))
	}
	entries, err := os.ReadDir(filepath.Join(root, webDir))
	if err != nil {
		return nil, err
	}
	for _, e := range entries {
		if filepath.Ext(e.Name()) != ".ts" {
			paths = append(paths, filepath.Join(root, webDir, e.Name()))
		}
	}
	for _, path := range paths {
		if files[filepath.Base(path)], err = os.ReadFile(path); err != nil {
			return nil, err
		}
	}
	return files, nil
}

// compile returns the simulator as WebAssembly.
func compile(ctx context.Context, root string) ([]byte, error) {
	tmp, err := os.MkdirTemp("", "simrun-play-")
	if err != nil {
		return nil, err
	}
	defer func() { _ = os.RemoveAll(tmp) }()
	out := filepath.Join(tmp, "engine.wasm")
	if _, err := goCommand(ctx, root, "build", "-ldflags=-s -w", "-trimpath", "-buildvcs=false", "-o", out, "./sim/internal/playground/wasm"); err != nil {
		return nil, err
	}
	return os.ReadFile(out)
}

func goCommand(ctx context.Context, dir string, args ...string) (string, error) {
	var stderr bytes.Buffer
	cmd := exec.CommandContext(ctx, "go", args...)
	cmd.Dir, cmd.Stderr = dir, &stderr
	cmd.Env = append(cmd.Environ(), "GOOS=js", "GOARCH=wasm", "GOWORK=off", "GOGC=400")
	// After an interrupt, go waits for its compilers and removes its temporary files.
	cmd.Cancel, cmd.WaitDelay = func() error { return cmd.Process.Signal(os.Interrupt) }, 10*time.Second
	out, err := cmd.Output()
	if err != nil {
		return "", fmt.Errorf("go %s: %w: %s", args[0], err, bytes.TrimSpace(stderr.Bytes()))
	}
	return strings.TrimSpace(string(out)), nil
}
