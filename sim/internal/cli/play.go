package cli

import (
	"cmp"
	"compress/gzip"
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"os/exec"
	"runtime"
	"time"

	"github.com/lockchaos/simrun/sim/internal/playground/site"
)

// openPlayground serves the playground, or writes it to -out.
func openPlayground(e *env) (int, error) {
	if len(e.args) > 0 {
		return 0, usagef("play takes no arguments, but got %q", e.args[0])
	}
	dir := e.flags.out
	files, err := playgroundFiles(e)
	switch {
	case e.interrupted():
		return 0, errInterrupted
	case err != nil:
		return 0, fmt.Errorf("play: %w", err)
	case dir == "":
		return ExitPass, servePlayground(e, files)
	}
	if _, err := openDir(e, verbPlay, files.Claimed(dir)...); err != nil {
		return 0, err
	}
	if err := files.Write(dir); err != nil {
		return 0, fmt.Errorf("play: %w", err)
	}
	fmt.Fprintf(e.out, "The playground is in %s. Any static web server can serve it.\n", dir)
	return ExitPass, nil
}

func playgroundFiles(e *env) (site.Files, error) {
	if files := site.Bundled(); len(files) > 0 {
		return files, nil
	}
	level := gzip.BestSpeed
	if e.flags.out != "" {
		level = gzip.BestCompression
	}
	fmt.Fprintln(e.err, "Compiling the simulator for the browser. The first time takes a few minutes.")
	return site.Build(e.interruptible(), level)
}

func servePlayground(e *env, files site.Files) error {
	l, err := net.Listen("tcp", "127.0.0.1:8379") // a fixed port keeps links valid
	if err != nil {
		l, err = net.Listen("tcp", "127.0.0.1:0")
	}
	if err != nil {
		return fmt.Errorf("play: %w", err)
	}
	url := "http://" + l.Addr().String() + "/"
	fmt.Fprintf(e.out, "The playground is at %s (Ctrl-C stops it).\n", url)
	if e.onTerminal() {
		opener := cmp.Or(map[string]string{"darwin": "open", "windows": "explorer"}[runtime.GOOS], "xdg-open")
		go func() { _ = exec.Command(opener, url).Run() }() // the printed address is enough
	}
	server := &http.Server{Handler: files, ReadHeaderTimeout: time.Minute}
	defer context.AfterFunc(e.interruptible(), func() { _ = server.Close() })()
	if err := server.Serve(l); !errors.Is(err, http.ErrServerClosed) {
		return fmt.Errorf("play: %w", err)
	}
	return nil
}
