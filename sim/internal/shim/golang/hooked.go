package golang

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/lockchaos/simrun/internal/base/egress"
)

// BuildWithHooks compiles the running test, whose package is in dir, for this system and with [egress.Hooks]. It
// returns the path of the program, which lies in the folder scratch.
func BuildWithHooks(ctx context.Context, dir, scratch string) (string, error) {
	b := builder{dir: dir, flags: ownFlags()}
	env, err := b.replaceableRoot(ctx)
	if err != nil {
		return "", err
	}
	env = append(env, "CGO_ENABLED="+b.flags.last("CGO_ENABLED"))
	flags := append(b.flags.with(), fmt.Sprint("-race=", b.flags.last("-race") == "true"))
	packages, err := b.list(ctx, env, flags)
	if err != nil {
		return "", err
	}
	overlay, program := filepath.Join(scratch, "overlay.json"), filepath.Join(scratch, filepath.Base(os.Args[0]))
	if err := b.writeOverlay(overlay, packages); err != nil {
		return "", err
	}
	linking := "-ldflags=" + strings.TrimSpace(b.flags.last("-ldflags")+" -s -w") // as go test does, for speed
	args := slices.Concat([]string{"test", "-c", "-o", program, "-vet=off"}, flags, []string{linking, "-overlay=" + overlay})
	if output, err := b.command(ctx, env, args).CombinedOutput(); err != nil {
		return "", fmt.Errorf("go test -c: %w%s", err, firstLines(output))
	}
	return program, nil
}

var overlayInGOFLAGS = regexp.MustCompile(`-overlay=(\S+)`)

// writeOverlay writes the user's own overlay with the hooks added, and the files of the hooks beside it.
func (b builder) writeOverlay(file string, packages []listed) error {
	overlay := struct{ Replace map[string]string }{map[string]string{}}
	own := b.flags.last("-overlay")
	if given := overlayInGOFLAGS.FindStringSubmatch(os.Getenv("GOFLAGS")); given != nil && own == "" {
		own = given[1]
	}
	if own != "" {
		if !filepath.IsAbs(own) {
			own = filepath.Join(cmp.Or(b.flags.last("-C"), b.dir), own)
		}
		content, err := os.ReadFile(own)
		if err == nil {
			err = json.Unmarshal(content, &overlay)
		}
		if err != nil {
			return fmt.Errorf("reading the overlay: %w", err)
		}
	}
	for _, p := range packages {
		if !slices.Contains(egress.HookedPackages(), p.ImportPath) {
			continue
		}
		sources, err := egress.Hooks(p.ImportPath, p.files())
		if err != nil {
			return err
		}
		for path, source := range sources {
			overlay.Replace[path] = filepath.Join(filepath.Dir(file), p.Name+"_"+filepath.Base(path))
			if err := os.WriteFile(overlay.Replace[path], source, 0o600); err != nil {
				return err
			}
		}
	}
	content, _ := json.Marshal(overlay) // it has only strings
	return os.WriteFile(file, content, 0o600)
}

// replaceableRoot returns the environment in which an overlay may change the standard library. The go command refuses
// that for a toolchain in the module cache, so a link gives it another path. The link stays, because the build cache
// depends on its path.
func (b builder) replaceableRoot(ctx context.Context) (env []string, err error) {
	cmd := b.command(ctx, nil, nil)
	cmd.Args = []string{"go", "env", "GOROOT", "GOMODCACHE"}
	output, err := cmd.Output()
	if err != nil {
		return nil, fmt.Errorf("go env: %w", err)
	}
	root, modules, _ := strings.Cut(strings.TrimSpace(string(output)), "\n")
	if !strings.HasPrefix(root, modules+string(filepath.Separator)) {
		return nil, nil
	}
	cache, err := os.UserCacheDir()
	if err != nil {
		return nil, err
	}
	link := filepath.Join(cache, "simrun", "toolchains", fmt.Sprintf("%.12x", sha256.Sum256([]byte(root))))
	if err := os.MkdirAll(filepath.Dir(link), 0o700); err != nil {
		return nil, err
	}
	if err := os.Symlink(root, link); err != nil && !errors.Is(err, fs.ErrExist) {
		return nil, err
	}
	return []string{"GOROOT=" + link, "GOTOOLCHAIN=local"}, nil
}
