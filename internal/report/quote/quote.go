// Package quote returns the wrong and the right form of a defect, as they stand in examples/forms.
package quote

import (
	"io/fs"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/lockchaos/simrun/examples"
)

// Forms is the source text of a defect's forms.
type Forms struct {
	Wrong string
	Right string // the functions that Wrong replaces, those that belong with them, and their nearest helpers

	// Replaces maps the name of each function in Wrong to the name of its right form.
	Replaces map[string]string
}

// Of returns the forms of a defect. They are empty for any other name.
func Of(defect string) Forms { return all()[defect] }

var (
	// declaration matches a formatted function, method or constant: its comment, its code, its receiver and its name.
	declaration = regexp.MustCompile(`(?m)^((?://.*\n)*)((?:const |func (\(l \*\w+\) )?)(\w+)(?:.*\{\n(?:(?:\t.*)?\n)*\}|.*(?:\n\t.*)*))`)
	// part matches where New sets a field of the lock to a method.
	part = regexp.MustCompile(`(\w+): +(l\.\w+),`)
	// mention matches a comment, or a name with its qualifiers.
	mention = regexp.MustCompile(`//.*|[\w.]+`)
	// wrongForm matches the comment of a wrong form: the defect, the right form and its helpers.
	wrongForm = regexp.MustCompile(`^// \w+ has the defect ([a-z-]+)\. It replaces (\w+)(?:; see also ([\w, ]+))?\.\n$`)
)

var all = sync.OnceValue(func() map[string]Forms {
	declarations := declaration.FindAllStringSubmatch(source(), -1)
	code := index(declarations)
	byDefect, roots := map[string]Forms{}, map[string][]string{}
	for _, m := range declarations {
		says := wrongForm.FindStringSubmatch(m[1])
		if says == nil {
			continue
		}
		defect, f := says[1], byDefect[says[1]]
		if f.Replaces == nil {
			f.Replaces = map[string]string{}
		}
		f.Replaces[m[4]] = says[2]
		f.Wrong = join(f.Wrong, m[2])
		for _, name := range slices.Concat(says[2:3], strings.Fields(strings.ReplaceAll(says[3], ",", ""))) {
			if code.texts["l."+name] == "" {
				panic("examples/forms: the comment of " + m[4] + " names " + name + ", which is no method")
			}
			roots[defect] = append(roots[defect], "l."+name)
		}
		f.Right = code.withHelpers(roots[defect])
		byDefect[defect] = f
	}
	return byDefect
})

// code has the declarations by the names that code uses for them, such as "sleep" and "l.receipt".
type code struct {
	texts map[string]string
	parts map[string]string // the method behind a field such as "l.take"
}

func index(declarations [][]string) code {
	c := code{map[string]string{}, map[string]string{}}
	for _, m := range declarations {
		if m[3] == "" {
			c.texts[m[4]] = m[0]
		} else {
			c.texts["l."+m[4]] = m[0]
		}
	}
	for _, m := range part.FindAllStringSubmatch(c.texts["New"], -1) {
		c.parts["l."+m[1]] = m[2]
	}
	return c
}

// withHelpers returns the named declarations, followed by what they use. It goes no deeper than
// mostDeclarations allows, because a function at the top of the lock uses nearly all of it.
func (c code) withHelpers(names []string) (text string) {
	fields := map[string]string{}
	for {
		wider := c.withCallees(names, fields)
		if len(wider) == len(names) || len(wider) > mostDeclarations {
			break
		}
		names = wider
	}
	for _, name := range names {
		text = join(text, fields[name]+c.texts[name])
	}
	return text
}

// mostDeclarations keeps a right form within about two screens.
const mostDeclarations = 6

// withCallees adds what the declarations use directly. It notes in fields how a method is called.
func (c code) withCallees(names []string, fields map[string]string) []string {
	wider := slices.Clone(names)
	for _, caller := range names {
		for _, name := range mention.FindAllString(c.texts[caller], -1) {
			if method, isPart := c.parts[name]; isPart {
				fields[method], name = "// "+name+" calls this method.\n", method
			}
			if c.texts[name] != "" && !slices.Contains(wider, name) {
				wider = append(wider, name)
			}
		}
	}
	return wider
}

// source returns all files of the package as one text.
func source() string {
	var all strings.Builder
	paths, _ := fs.Glob(examples.Forms, "forms/*.go") // the pattern is valid
	for _, path := range paths {
		text, _ := examples.Forms.ReadFile(path) // an embedded file can always be read
		all.Write(text)
	}
	return strings.ReplaceAll(all.String(), "\r\n", "\n")
}

// join appends a function, indented with spaces so that it looks the same everywhere.
func join(text, function string) string {
	return strings.TrimPrefix(text+"\n\n"+strings.ReplaceAll(function, "\t", "    "), "\n\n")
}
