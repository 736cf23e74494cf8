package java

import (
	"bytes"
	"cmp"
	"encoding/xml"
	"errors"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
)

const dependencyPlugin = "org.apache.maven.plugins:maven-dependency-plugin:3.9.0"

// rootOf returns the outermost project that lists a module, directly or through others.
func rootOf(module string) string {
	for seen := map[string]bool{}; !seen[module]; module = aggregatorOf(module) {
		seen[module] = true
	}
	return module
}

// aggregatorOf returns the project above or beside a module that lists it, or else the module.
func aggregatorOf(module string) string {
	candidates := slices.Collect(upward(module))[1:]
	if len(candidates) > 0 {
		siblings, _ := os.ReadDir(candidates[0]) // without them, the module stands alone
		for _, sibling := range siblings {
			candidates = append(candidates, filepath.Join(candidates[0], sibling.Name()))
		}
	}
	if i := slices.IndexFunc(candidates, func(dir string) bool { return slices.Contains(modulesOf(dir), module) }); i >= 0 {
		return candidates[i]
	}
	return module
}

// modulesOf returns the folders of the modules that a project lists. Maven reports a broken pom.xml itself.
func modulesOf(dir string) (folders []string) {
	var pom struct {
		Modules    []string `xml:"modules>module"`
		OfProfiles []string `xml:"profiles>profile>modules>module"`
	}
	text, _ := os.ReadFile(filepath.Join(dir, pomFile))
	decoder := xml.NewDecoder(bytes.NewReader(bytes.ToValidUTF8(text, nil)))
	decoder.Strict, decoder.CharsetReader = false, func(_ string, r io.Reader) (io.Reader, error) { return r, nil }
	_ = decoder.Decode(&pom)
	for _, name := range slices.Concat(pom.Modules, pom.OfProfiles) {
		folders = append(folders, realPath(filepath.Join(dir, strings.TrimSuffix(strings.TrimSpace(name), pomFile))))
	}
	return folders
}

// mavenClassPath compiles a module and the modules that it needs. An adapter may use the dependencies of the tests,
// but they come last, so that none replaces a class of the service.
func mavenClassPath(module, scratch string) ([]string, error) {
	root, pathFile, scopeFile := rootOf(module), filepath.Join(scratch, "dependencies"), filepath.Join(scratch, "scopes")
	args := []string{
		"compile", dependencyPlugin + ":build-classpath", "-Dmdep.outputFile=" + pathFile, "-Dmdep.regenerateFile=true",
		dependencyPlugin + ":list", "-DoutputFile=" + scopeFile, "-DoutputAbsoluteArtifactFilename",
	}
	if relative, _ := filepath.Rel(root, module); root != module {
		args = append(args, "--projects", relative, "--also-make") // the module comes last, so its output stays
	}
	if err := maven(root, args...); err != nil {
		return nil, err
	}
	dependencies, err := os.ReadFile(pathFile)
	scopes, _ := os.ReadFile(scopeFile) // a project may have chosen another file for that list
	var ofTests []string
	entries := []string{filepath.Join(module, "target", "classes")}
	for _, entry := range filepath.SplitList(string(dependencies)) {
		if bytes.Contains(scopes, []byte(":test:"+entry)) {
			ofTests = append(ofTests, entry)
		} else {
			entries = append(entries, entry)
		}
	}
	return append(entries, ofTests...), err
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
	cmd.Dir, cmd.Env = dir, append(os.Environ(), "MAVEN_OPTS="+quickStart+" "+os.Getenv("MAVEN_OPTS"))
	output, err := cmd.CombinedOutput()
	if first := firstError(output); err != nil && first != "" {
		return errors.New(first)
	}
	return err
}

// firstError returns the first error of Maven's output that is no heading, or "".
func firstError(output []byte) string {
	first := firstGroup(`\[(?:ERROR|FATAL)\] +(.*(?:\.java|Failed|Non-| @ ).*)`, output)
	if strings.Contains(first, "Fatal error compiling") || wrongJDK.Match(output) { // javac itself has failed, as with an old Lombok
		return strings.TrimSuffix(first, " -> [Help 1]") + setJavaHome
	}
	return cmp.Or(first, firstGroup(`\[ERROR\] +(\S.*)`, output))
}
