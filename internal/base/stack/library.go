package stack

import (
	"cmp"
	"encoding/json"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
)

// Library is the installed package in which a finding stands.
type Library struct {
	Package string `json:"package"` // as its package manager names it
	Version string `json:"version,omitempty"`
	Line    string `json:"line"`     // within the package, as in "mutex.go:251"
	Func    string `json:"function"` // that its user has called, without a package or class
}

// layouts match the paths of installed files. They capture the folder of all packages, the package, its version
// and the rest.
var layouts = []*regexp.Regexp{
	regexp.MustCompile(`^(.*/(?:site|dist)-packages/)([^/.]+)()/?(.*)$`),
	regexp.MustCompile(`^((?:.*/)?node_modules/)((?:@[^/]+/)?[^/]+)()/(.*)$`),
	regexp.MustCompile(`^(.*/)?([^/]+?)(?:-(\d[^/]*))?\.jar/(?:.*/)?(.*)$`),
	regexp.MustCompile(`^()([^@]+)@v([^/]+)/(.*)$`),
	regexp.MustCompile(`^((?:.*/)?vendor/)(.*)()/([^/]*)$`),
}

// libraries has the Library of each Frame, because each violation asks for those of several stacks.
var libraries sync.Map

// library returns the zero Library for the user's code, and for simrun's.
func (f Frame) library() Library {
	f.Args = "" // they differ from call to call
	known, ok := libraries.Load(f)
	if !ok {
		known, _ = libraries.LoadOrStore(f, f.findLibrary())
	}
	return known.(Library)
}

func (f Frame) findLibrary() Library {
	if f.within(module+"/lock") || !f.inLibrary() {
		return Library{}
	}
	place := cmp.Or(f.inModuleCache(), filepath.ToSlash(f.fullPlace()))
	for _, layout := range layouts {
		if m := layout.FindStringSubmatch(place); m != nil {
			l := Library{Package: m[2], Version: m[3], Line: m[4], Func: f.Func[strings.LastIndexByte(f.Func, '.')+1:]}
			if strings.HasPrefix(l.Line, ".") { // a Python package of one file
				l.Line = l.Package + l.Line
			}
			if l.Version == "" {
				l.Version = installedVersion(m[1], l.Package)
			}
			l.Version = strings.TrimPrefix(l.Version, "v")
			return l
		}
	}
	return Library{}
}

// entryInto returns the outermost function of a package, up to the first frame of the user's that follows it.
func entryInto(pkg string, frames []Frame) (name string) {
	for _, f := range frames {
		if l := f.library(); l.Package == pkg {
			name = l.Func
		} else if name != "" && !f.inLibrary() {
			break
		}
	}
	return name
}

var versions sync.Map // by folder and package

// installedVersion reads what npm, pip or go mod vendor has recorded of a package. It returns "" if nothing has.
func installedVersion(folder, name string) string {
	if known, ok := versions.Load(folder + name); ok {
		return known.(string)
	}
	var found struct{ Version string }
	if manifest, err := os.ReadFile(filepath.Join(folder, name, "package.json")); err == nil {
		_ = json.Unmarshal(manifest, &found) // without a version, no flaw is accepted
	}
	entries, _ := os.ReadDir(folder)
	for _, e := range entries {
		if rest, ok := strings.CutPrefix(e.Name(), name+"-"); ok && strings.HasSuffix(rest, ".dist-info") {
			found.Version = strings.TrimSuffix(rest, ".dist-info")
		}
	}
	vendored := wordsOf(filepath.Join(folder, "modules.txt"))
	if i := slices.Index(vendored, name); i > 0 && vendored[i-1] == "#" && i+1 < len(vendored) {
		found.Version = vendored[i+1]
	}
	versions.Store(folder+name, found.Version)
	return found.Version
}

// InLibrary reports whether the innermost frame of the lock is in an installed package. The site may be nil.
func (s *Site) InLibrary() bool {
	return s != nil && s.in == nil && s.inLibrary()
}
