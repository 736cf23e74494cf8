package layout

import (
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"path"
	"slices"
	"strconv"
	"strings"
	"testing"
	"unicode"
)

// sentenceFields are the fields that hold text for people. Event.Detail is absent, because it mostly holds a code.
var sentenceFields = strings.Fields(`Barred Cannot Doc Doubt Evidence Harm Hint Inherent Message Missing Mistake Msg NotApplicable
	Reason Rejected Repair Replay Status Summary Text Title Unknown UnknownReason doc`)

// searches are the functions and methods of strings, fmt and regexp that look for a pattern, by the start of their names.
var searches = strings.Fields(`Contains Count Cut EqualFold Find HasPrefix HasSuffix Index LastIndex Match Replace Split Sscanf TrimPrefix TrimSuffix`)

const wrappedMarker = "it finds a marker in an error that the lock may have wrapped without %w"

// sentenceReaders may match on a sentence. Each is a file, or a file and a function.
var sentenceReaders = map[string]string{
	"internal/judge/attempt/rediserror.go":                   "it reads Redis's errors",
	"sim/internal/world/virtual/slots.go locateReleaseError": "it reads the errors of Redis clients",
	"internal/report/junit/junit.go withReason":              "it only avoids printing a sentence twice",
	"internal/verdict/cause_first.go withDamageOf":           "a stored step has no kind, only its label",
	"lock/failure.go":                                    "it reads the errors of Redis and go-redis",
	"internal/base/yamlfile/syntax.go":                   "it reads the YAML parser's errors",
	"internal/base/stack/ancestor.go":                    "it reads Go's stack traces",
	"internal/report/wording/remedy.go reliefOf":         "it reads old files",
	"sim/internal/shim/java/jvm.go compileAdapter":       "it replaces a path in javac's error",
	"sim/internal/world/live/doubts.go note":             "it reads a Lua script",
	"sim/internal/cli/flags.go parseFlags":               "package flag has no typed errors",
	"sim/internal/world/engine/failure.go FailWork":      wrappedMarker,
	"sim/internal/world/virtual/driver.go afterCall":     wrappedMarker,
	"sim/internal/shim/golang/end.go explainEnd":         "it reads wazero's stack trace",
	"sim/internal/shim/golang/guest/goroutines.go":       "it reads Go's stack traces",
	"sim/internal/shim/golang/guest/hooks.go checkHooks": "it tests the text of an error",
	"sim/internal/world/virtual/process.go dialsItself":  wrappedMarker,
}

func TestCodeDoesNotMatchOnSentences(t *testing.T) {
	root, used := os.DirFS("../../.."), map[string]bool{}
	err := fs.WalkDir(root, ".", func(file string, d fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if d.IsDir() && !hasProductCode(file) {
			return fs.SkipDir
		}
		if path.Ext(file) != ".go" || strings.HasSuffix(file, "_test.go") || d.Name() == "upgrade.go" {
			return nil
		}
		src, err := fs.ReadFile(root, file)
		if err != nil {
			return err
		}
		for _, m := range sentenceMatches(t, file, src) {
			function := file + " " + m.function
			used[file], used[function] = true, true
			if sentenceReaders[file] == "" && sentenceReaders[function] == "" {
				t.Errorf("%s:%d matches on a sentence; use a field, a code or a typed error", file, m.line)
			}
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	for reader := range sentenceReaders {
		if !used[reader] {
			t.Errorf("%s matches on no sentence; remove it from sentenceReaders", reader)
		}
	}
}

func TestAPlantedMatchOnASentenceIsFound(t *testing.T) {
	for code, want := range map[string]int{
		`_ = strings.Contains(why.Evidence, "was not repeated")`:                 1,
		`_ = strings.Contains(why.Evidence, phrase)`:                             1,
		`_ = strings.HasPrefix(strings.ToLower(err.Error()), "timeout")`:         1,
		`what := strings.Join(s.Cannot, ", "); _ = strings.Index(what, "again")`: 1,
		`for _, c := range s.Cannot { _ = c == "start again" }`:                  1,
		`fmt.Sscanf(s.Inherent, "but %s keeps it", &lock)`:                       1,
		`_ = pattern.MatchString(entry.Repair)`:                                  1,
		`_ = "exit status 0" != p.Exit().Status`:                                 1,
		`switch r.Unknown { case "too few sections": }`:                          1,

		`_ = r.Unknown == ""`:                             0,
		`_ = first.Text == second.Text`:                   0,
		`_, _, _ = strings.Cut(e.Text, "\n")`:             0,
		`_ = strings.ReplaceAll(e.Repair, "{server}", s)`: 0,
		`_ = strings.HasSuffix(file, ".yaml")`:            0,
	} {
		if got := sentenceMatches(t, "planted.go", []byte("package p; func f() { "+code+" }")); len(got) != want {
			t.Errorf("%s: %d matches, want %d", code, len(got), want)
		}
	}
}

func hasProductCode(dir string) bool {
	name := path.Base(dir)
	isHidden := dir != "." && strings.HasPrefix(name, ".")
	isForTests := name == "testdata" || dir == "internal/dev" || dir == "sim/internal/suites"
	return !isHidden && !isForTests && dir != "examples"
}

type sentenceMatch struct {
	function string // empty outside a function
	line     int
}

// sentenceMatches goes by names, because loading types takes too long for a quick test. It follows a
// sentence into local variables, but not into the functions that get it.
func sentenceMatches(t *testing.T, name string, src []byte) (found []sentenceMatch) {
	t.Helper()
	positions := token.NewFileSet()
	file, err := parser.ParseFile(positions, name, src, parser.SkipObjectResolution)
	if err != nil {
		t.Fatal(err)
	}
	for _, decl := range file.Decls {
		function, locals := "", sentenceVariables{}
		if f, isFunction := decl.(*ast.FuncDecl); isFunction {
			function = f.Name.Name
		}
		ast.Inspect(decl, func(n ast.Node) bool {
			if locals.follow(n); locals.isMatch(n) {
				found = append(found, sentenceMatch{function, positions.Position(n.Pos()).Line})
			}
			return true
		})
	}
	return found
}

// sentenceVariables has the names of the local variables that hold a sentence.
type sentenceVariables map[string]bool

func (v sentenceVariables) follow(n ast.Node) {
	assign := func(to, from ast.Expr) {
		if name, isVariable := to.(*ast.Ident); isVariable && v.isSentence(from) {
			v[name.Name] = true
		}
	}
	switch n := n.(type) {
	case *ast.AssignStmt:
		for i, from := range n.Rhs {
			assign(n.Lhs[i], from)
		}
	case *ast.RangeStmt:
		assign(n.Value, n.X)
	}
}

func (v sentenceVariables) isSentence(e ast.Expr) bool {
	switch e := e.(type) {
	case *ast.Ident:
		return v[e.Name]
	case *ast.SelectorExpr:
		return slices.Contains(sentenceFields, e.Sel.Name)
	case *ast.IndexExpr:
		return v.isSentence(e.X)
	case *ast.BinaryExpr:
		return e.Op == token.ADD && (v.isSentence(e.X) || v.isSentence(e.Y))
	case *ast.CallExpr:
		receiver, name := callee(e)
		isErrorText := name == "Error" && len(e.Args) == 0
		passesTextOn := receiver == "strings" || receiver == "text" || receiver == "cmp"
		return isErrorText || passesTextOn && slices.ContainsFunc(e.Args, v.isSentence)
	}
	return false
}

func (v sentenceVariables) isMatch(n ast.Node) bool {
	switch n := n.(type) {
	case *ast.BinaryExpr:
		compares := n.Op == token.EQL || n.Op == token.NEQ
		return compares && (v.isSentence(n.X) && hasWords(n.Y) || v.isSentence(n.Y) && hasWords(n.X))
	case *ast.SwitchStmt:
		listsWords := func(s ast.Stmt) bool { return slices.ContainsFunc(s.(*ast.CaseClause).List, hasWords) }
		return v.isSentence(n.Tag) && slices.ContainsFunc(n.Body.List, listsWords)
	case *ast.CallExpr:
		return v.isSearch(n)
	}
	return false
}

func (v sentenceVariables) isSearch(call *ast.CallExpr) bool {
	receiver, name := callee(call)
	searchesText := slices.ContainsFunc(searches, func(prefix string) bool { return strings.HasPrefix(name, prefix) })
	if !searchesText || strings.HasSuffix(name, "Func") || !slices.ContainsFunc(call.Args, v.isSentence) {
		return false
	}
	if receiver != "strings" && receiver != "fmt" {
		return strings.Contains(name, "String") // as in MatchString
	}
	_, isLiteral := call.Args[1].(*ast.BasicLit)
	return v.isSentence(call.Args[0]) && (!isLiteral || hasWords(call.Args[1]))
}

// callee returns the parts of a call's name, as in strings.Cut. The receiver is empty unless it is a plain name.
func callee(call *ast.CallExpr) (receiver, name string) {
	selector, isSelector := call.Fun.(*ast.SelectorExpr)
	if !isSelector {
		return "", ""
	}
	if x, isName := selector.X.(*ast.Ident); isName {
		receiver = x.Name
	}
	return receiver, selector.Sel.Name
}

// hasWords reports whether e is a literal text with letters. A placeholder such as {server} is no word.
func hasWords(e ast.Expr) bool {
	literal, isLiteral := e.(*ast.BasicLit)
	if !isLiteral || literal.Kind != token.STRING {
		return false
	}
	text, _ := strconv.Unquote(literal.Value) // the parser has checked it
	isPlaceholder := strings.HasPrefix(text, "{") && strings.HasSuffix(text, "}")
	return !isPlaceholder && strings.ContainsFunc(text, unicode.IsLetter)
}
