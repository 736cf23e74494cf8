package java

import (
	"archive/zip"
	"bytes"
	"crypto/sha256"
	"embed"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
)

//go:embed simrun
var sources embed.FS

// shim has the paths of the two jars of the compiled shim.
type shim struct{ hooks, agent string }

func shimIn(dir string) shim {
	return shim{filepath.Join(dir, "hooks.jar"), filepath.Join(dir, "agent.jar")}
}

// buildShim compiles the shim once for each of its versions and each JDK.
func buildShim(j jdk, asm string) (shim, error) {
	cache, err := cacheDir()
	if err != nil {
		return shim{}, err
	}
	names, _ := fs.Glob(sources, "simrun/*.java") // the patterns are valid
	agents, _ := fs.Glob(sources, "simrun/agent/*.java")
	names = append(names, agents...)
	sum := sha256.New()
	for _, name := range names {
		source, _ := sources.ReadFile(name) // it is embedded
		fmt.Fprintln(sum, name, string(source))
	}
	dir := filepath.Join(cache, fmt.Sprintf("shim-%s-%x", j.version, sum.Sum(nil)[:8]))
	if _, err := os.Stat(shimIn(dir).agent); err == nil {
		return shimIn(dir), nil
	}
	work, err := os.MkdirTemp(cache, "build-")
	if err != nil {
		return shim{}, err
	}
	defer discard(work)
	if err := compileShim(j, asm, work, names); err != nil {
		return shim{}, fmt.Errorf("building simrun's shim with Java %s: %w", j.version, err)
	}
	err = os.Rename(filepath.Join(work, "jars"), dir)
	if _, other := os.Stat(shimIn(dir).agent); other == nil { // another simrun may have been faster
		err = nil
	}
	return shimIn(dir), err
}

// compileShim leaves the jars in the folder jars of work.
func compileShim(j jdk, asm, work string, names []string) error {
	classes, jars := filepath.Join(work, "classes"), filepath.Join(work, "jars")
	if err := errors.Join(os.CopyFS(work, sources), os.Mkdir(jars, 0o700)); err != nil {
		return err
	}
	// Hooks run inside the classes that an invokedynamic for strings would need.
	args := []string{"-XDstringConcat=inline", "--add-exports=java.base/jdk.internal.misc=ALL-UNNAMED", "-cp", asm}
	for _, name := range names {
		args = append(args, filepath.Join(work, name))
	}
	if err := j.compile(classes, args...); err != nil {
		return err
	}
	const manifest = "Premain-Class: simrun.agent.Agent\nCan-Retransform-Classes: true\n"
	return errors.Join(writeJar(shimIn(jars).hooks, classes, "simrun", "\n"), writeJar(shimIn(jars).agent, classes, "simrun/agent", manifest))
}

// writeJar packs the classes of one package.
func writeJar(jar, classes, pkg, manifest string) error {
	files := map[string][]byte{"META-INF/MANIFEST.MF": []byte(manifest)}
	entries, err := os.ReadDir(filepath.Join(classes, pkg))
	for _, entry := range entries {
		if name := pkg + "/" + entry.Name(); err == nil && strings.HasSuffix(name, ".class") {
			files[name], err = os.ReadFile(filepath.Join(classes, name))
		}
	}
	var packed bytes.Buffer
	archive := zip.NewWriter(&packed)
	for name, content := range files {
		w, _ := archive.Create(name) // a buffer does not fail
		_, _ = w.Write(content)
	}
	return errors.Join(err, archive.Close(), os.WriteFile(jar, packed.Bytes(), 0o600))
}
