package page

import (
	"cmp"
	"html/template"
	"net/url"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/report/store"
	"github.com/lockchaos/simrun/internal/report/wording"
	"github.com/lockchaos/simrun/reports/results"
)

// link is a file of the result folder that a page offers.
type link struct {
	Text string
	Href string // relative to the page
}

// href escapes a relative path with slashes for use in a link.
func href(name string) string { return (&url.URL{Path: name}).String() }

// folder lists the files that a page may link to. Other files in dir come from earlier runs.
type folder struct {
	dir   string
	names []string
}

// Exists reports whether a page in dir can link to the file with that relative path.
func Exists(dir, name string) bool {
	rel := filepath.FromSlash(name)
	if !filepath.IsLocal(rel) {
		return false
	}
	info, err := os.Stat(filepath.Join(dir, rel))
	return err == nil && info.Mode().IsRegular()
}

// in links to the files in dir that have one of the endings.
func (f folder) in(dir string, endings ...string) (out []link) {
	for _, name := range f.names {
		if path.Dir(name) == dir && slices.Contains(endings, path.Ext(name)) && Exists(f.dir, name) {
			out = append(out, link{path.Base(name), href(name)})
		}
	}
	return out
}

// ofCell links to a cell's history, trace and diagram.
func (f folder) ofCell(s results.Strategy) (out []link) {
	if s.History == "" || !Exists(f.dir, s.History) {
		return nil
	}
	out = append(out, link{path.Base(s.History), href(s.History)})
	for _, name := range []string{store.TraceFile, store.SpaceTimeFile, store.SpaceTimePNG} {
		if file := path.Join(path.Dir(s.History), name); slices.Contains(f.names, file) && Exists(f.dir, file) {
			out = append(out, link{name, href(file)})
		}
	}
	return out
}

// agreement returns the address of agreement.html in the parent folder. It returns "" unless
// that page links here, because it may belong to another run.
func (f folder) agreement() string {
	abs, err := filepath.Abs(f.dir)
	if err != nil {
		return ""
	}
	page, err := text.ReadFile(filepath.Join(filepath.Dir(abs), store.AgreementPage))
	here := `href="` + template.HTMLEscapeString(href(path.Join(filepath.Base(abs), store.ReportFile))) + `"`
	if err != nil || !strings.Contains(string(page), here) {
		return ""
	}
	return "../" + store.AgreementPage
}

var notWord = regexp.MustCompile(`[^a-z0-9.]+`)

// anchor makes an element's id from names.
func anchor(parts ...string) string {
	slug := func(s string) string { return strings.Trim(notWord.ReplaceAllString(strings.ToLower(s), "-"), "-") }
	return strings.Join(wording.Map(parts, slug), "--")
}

// ChartFolder returns the folder for a scenario's charts. It prefers the folder of the
// histories, which no other scenario uses.
func ChartFolder(sc results.Scenario) string {
	for _, s := range sc.Strategies {
		if dir, _, deep := strings.Cut(s.History, "/"); deep && filepath.IsLocal(filepath.FromSlash(dir)) {
			return dir
		}
	}
	return cmp.Or(strings.Trim(anchor(sc.Name), ".-"), "scenario")
}
