package java

import (
	"bytes"
	"cmp"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

const dependencyPlugin = "org.apache.maven.plugins:maven-dependency-plugin:3.11.0"

// unresolved matches Maven's error for a missing dependency.
var unresolved = regexp.MustCompile(`Could not (resolve|find artifact)`)

// unresolvedError is such an error.
type unresolvedError struct{ error }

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

		// Maven 4 has another name for them.
		Subprojects           []string `xml:"subprojects>subproject"`
		SubprojectsOfProfiles []string `xml:"profiles>profile>subprojects>subproject"`
	}
	text, _ := os.ReadFile(filepath.Join(dir, pomFile))
	decoder := xml.NewDecoder(bytes.NewReader(bytes.ToValidUTF8(text, nil)))
	decoder.Strict, decoder.CharsetReader = false, func(_ string, r io.Reader) (io.Reader, error) { return r, nil }
	_ = decoder.Decode(&pom)
	for _, name := range slices.Concat(pom.Modules, pom.OfProfiles, pom.Subprojects, pom.SubprojectsOfProfiles) {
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
	err := maven(root, args...)
	if _, lacksDependency := errors.AsType[unresolvedError](err); lacksDependency && root != module {
		args[0] = "test-compile" // it takes longer, but only that phase provides another module's test-jar
		err = maven(root, args...)
	}
	if err != nil {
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

// maven runs Maven in a folder. Its error has Maven's first one. The project's wrapper comes first, because it pins
// the version that the build needs. mvn takes over if the wrapper cannot get that version.
func maven(dir string, args ...string) error {
	var commands [][]string
	if exists(filepath.Join(dir, "mvnw")) {
		commands = append(commands, []string{"sh", "./mvnw"}) // a checkout may have lost that script's mode
	}
	if _, err := exec.LookPath("mvn"); err == nil {
		commands = append(commands, []string{"mvn"})
	}
	failure := errors.New("mvn is not in PATH")
	for _, command := range commands {
		cmd := exec.Command(command[0], slices.Concat(command[1:], []string{"--batch-mode", "--quiet"}, args)...)
		cmd.Dir, cmd.Env = dir, append(os.Environ(), "MAVEN_OPTS="+quickStart+" "+os.Getenv("MAVEN_OPTS"))
		output, err := cmd.CombinedOutput()
		if err == nil {
			return nil
		}
		if first := firstError(output); first != "" && unresolved.Match(output) {
			return unresolvedError{errors.New(first)}
		} else if first != "" {
			return errors.New(first)
		}
		failure = fmt.Errorf("%w; make %s --version work", err, strings.Join(command, " "))
	}
	return failure
}

// firstError returns the first error of Maven's output that is no heading, or "".
func firstError(output []byte) string {
	first := firstGroup(`\[(?:ERROR|FATAL)\] +(.*(?:\.java|Failed|Non-| @ ).*)`, output)
	if strings.Contains(first, "Fatal error compiling") || wrongJDK.Match(output) { // javac itself has failed, as with an old Lombok
		return strings.TrimSuffix(first, " -> [Help 1]") + setJavaHome
	}
	return cmp.Or(first, firstGroup(`\[ERROR\] +(\S.*)`, output))
}
