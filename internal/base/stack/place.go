package stack

import (
	"path/filepath"
	"regexp"
	"slices"
)

// Place is where a finding stands.
type Place struct {
	Line       string  // as in "lock.go:34", or ""
	InLibrary  bool    // the user cannot edit that line
	CalledFrom string  // the user's own line that led into the library, or ""
	Library    Library // that the line is in, or that it calls; may be zero
}

// installed matches the files of Go's module cache and vendor folders, of pip, of npm and in jars. With -trimpath,
// only the version shows that a Go file is in the cache.
var installed = regexp.MustCompile(`@v\d[^/]*/|\.jar/|(^|/)(vendor|site-packages|dist-packages|node_modules)/`)

// inLibrary reports whether the frame belongs to a dependency of the user's project.
func (f Frame) inLibrary() bool {
	return f.within(module+"/lock") || IsInstalled(f.fullPlace())
}

// IsInstalled reports whether a package manager has put the file there.
func IsInstalled(file string) bool { return installed.MatchString(filepath.ToSlash(file)) }

// placeOf returns the place of the first of a lock's frames.
func placeOf(frames []Frame) Place {
	if len(frames) == 0 {
		return Place{}
	}
	p := Place{Line: frames[0].shortPlace(), InLibrary: frames[0].inLibrary(), Library: frames[0].library()}
	if p.InLibrary {
		p.CalledFrom = ownLine(frames)
	}
	return p
}

// OwnLine returns the innermost line of the user's own code, or "". The site may be nil.
func (s *Site) OwnLine() string {
	if s == nil || s.in != nil {
		return ""
	}
	return ownLine(s.own())
}

// Calls returns the user's lines that lead to the site, the outermost first, if they are in more than one file.
// The site may be nil.
func (s *Site) Calls() (lines []string) {
	if s == nil || s.in != nil {
		return nil
	}
	files := map[string]bool{}
	for _, f := range slices.Backward(s.inLock()) {
		if f.IsUsers() {
			file, _ := SplitLine(f.Place)
			lines, files[file] = append(lines, f.shortPlace()), true
		}
	}
	if len(files) < 2 {
		return nil
	}
	return slices.Compact(lines)
}

func ownLine(frames []Frame) string {
	i := slices.IndexFunc(frames, Frame.IsUsers)
	if i < 0 {
		return ""
	}
	return frames[i].shortPlace()
}

// IsUsers reports whether the user can edit the frame's code.
func (f Frame) IsUsers() bool { return f.InLock() && !f.inLibrary() }
