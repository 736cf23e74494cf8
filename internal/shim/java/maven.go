package java

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
)

const dependencyPlugin = "org.apache.maven.plugins:maven-dependency-plugin:3.9.0"

// classPathOf returns the class path of the Maven project around an adapter, or else that of CLASSPATH.
func classPathOf(adapter string) ([]string, error) {
	if module := ModuleAround(filepath.Dir(adapter)); module != "" {
		return mavenClassPath(module)
	}
	var entries []string
	for _, entry := range filepath.SplitList(os.Getenv("CLASSPATH")) {
		entry, err := filepath.Abs(entry)
		if err != nil {
			return nil, err
		}
		if filepath.Base(entry) != "*" {
			entries = append(entries, entry)
			continue
		}
		files, _ := os.ReadDir(filepath.Dir(entry)) // as java does, it ignores a missing folder
		for _, file := range files {
			if strings.EqualFold(filepath.Ext(file.Name()), ".jar") {
				entries = append(entries, filepath.Join(filepath.Dir(entry), file.Name()))
			}
		}
	}
	return entries, nil
}

// ModuleAround returns the nearest folder with a pom.xml from an absolute path upward, or "". It does not
// leave a Git repository.
func ModuleAround(dir string) string {
	for ; !exists(filepath.Join(dir, "pom.xml")); dir = filepath.Dir(dir) {
		if exists(filepath.Join(dir, ".git")) || dir == filepath.Dir(dir) {
			return ""
		}
	}
	return dir
}

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}

// rootOf returns the outermost project that lists a module, directly or through others.
func rootOf(module string) string {
	parent := ModuleAround(filepath.Dir(module))
	if parent == "" || parent == module || exists(filepath.Join(module, ".git")) {
		return module
	}
	pom, _ := os.ReadFile(filepath.Join(parent, "pom.xml")) // without it, the module stands alone
	relative, _ := filepath.Rel(parent, module)
	if !bytes.Contains(pom, []byte(filepath.ToSlash(relative)+"</module>")) {
		return module
	}
	return rootOf(parent)
}

// mavenClassPath compiles a module and the modules that it needs. Maven takes seconds, so it runs only if a
// file of the project has changed.
func mavenClassPath(module string) ([]string, error) {
	cache, err := cacheDir()
	if err != nil {
		return nil, err
	}
	root, file := rootOf(module), filepath.Join(cache, fmt.Sprintf("classpath-%x", sha256.Sum256([]byte(module))))
	known, _ := os.ReadFile(file) // it may be missing
	stamp, joined, _ := strings.Cut(string(known), "\n")
	isMissing := func(entry string) bool { return !exists(entry) }
	if stamp == stampOf(root) && !slices.ContainsFunc(filepath.SplitList(joined), isMissing) {
		return filepath.SplitList(joined), nil
	}

	work, err := os.MkdirTemp(cache, "maven-")
	if err != nil {
		return nil, err
	}
	defer discard(work)
	output := filepath.Join(work, "classpath")
	args := []string{"compile", dependencyPlugin + ":build-classpath", "-Dmdep.outputFile=" + output, "-Dmdep.regenerateFile=true"}
	if relative, _ := filepath.Rel(root, module); root != module {
		args = append(args, "--projects", relative, "--also-make") // the module comes last, so its output stays
	}
	if err := maven(root, args...); err != nil {
		return nil, fmt.Errorf("building %s: %w", filepath.Join(module, "pom.xml"), err)
	}
	dependencies, err := os.ReadFile(output)
	if err != nil {
		return nil, err
	}
	entries := slices.DeleteFunc(append([]string{filepath.Join(module, "target", "classes")}, filepath.SplitList(string(dependencies))...), isMissing)
	return entries, errors.Join(os.WriteFile(output, []byte(stampOf(root)+"\n"+joinPath(entries...)), 0o600), os.Rename(output, file))
}

// stampOf changes when a pom.xml, a main source or a compiled class of a project does.
func stampOf(root string) string {
	sum := sha256.New()
	_ = filepath.WalkDir(root, func(path string, entry fs.DirEntry, err error) error { // what cannot be read does not count
		if err != nil || entry.IsDir() && (entry.Name() == ".git" || entry.Name() == "node_modules") {
			return fs.SkipDir
		}
		slashed := filepath.ToSlash(path)
		counts := entry.Name() == "pom.xml" || strings.Contains(slashed, "/src/main/") || strings.Contains(slashed, "/target/classes/")
		if info, err := entry.Info(); counts && err == nil && !entry.IsDir() {
			fmt.Fprintln(sum, path, info.Size(), info.ModTime().UnixNano())
		}
		return nil
	})
	return fmt.Sprintf("%x", sum.Sum(nil))
}

// maven runs Maven in a folder. Its error has Maven's first one.
func maven(dir string, args ...string) error {
	program, err := exec.LookPath("mvn")
	if wrapper := filepath.Join(dir, "mvnw"); err != nil && exists(wrapper) {
		program, err = wrapper, nil
	}
	if err != nil {
		return errors.New("mvn is not in PATH")
	}
	cmd := exec.Command(program, append([]string{"--batch-mode", "--quiet"}, args...)...)
	cmd.Dir = dir
	output, err := cmd.CombinedOutput()
	if first := firstError(output); err != nil && first != "" {
		return errors.New(first)
	}
	return err
}

// firstError returns the first error of Maven's output that is no heading, or "".
func firstError(output []byte) string {
	first := firstGroup(`\[(?:ERROR|FATAL)\] +(.*(?:\.java|Failed|Non-| @ ).*)`, output)
	if strings.Contains(first, "Fatal error compiling") { // javac itself has failed, as with an old Lombok
		return strings.TrimSuffix(first, " -> [Help 1]") + "; set JAVA_HOME to the JDK that builds your project"
	}
	return cmp.Or(first, firstGroup(`\[ERROR\] +(\S.*)`, output))
}
