package egress

import (
	"embed"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"maps"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
)

//go:embed hooks
var addedFiles embed.FS

// hook is a call at the start of a function of the standard library. $0 is the receiver, and $1 the first parameter.
type hook struct {
	call string
	fail string // the results if the call returns err; empty if it returns nothing
}

// hookedFunctions has the hooks of each package, by "Function" or "Type.Method". All systems share these names.
var hookedFunctions = map[string]map[string]hook{
	"os": {
		"OpenFile":       {`simrunPath("open", $1, $2)`, "nil, err"},
		"Remove":         {`simrunPath("remove", $1, 0)`, "err"},
		"RemoveAll":      {`simrunPath("remove", $1, 0)`, "err"},
		"Rename":         {`simrunRename($1, $2)`, "err"},
		"Truncate":       {`simrunPath("overwrite", $1, 0)`, "err"},
		"Mkdir":          {`simrunPath("create", $1, 0)`, "err"},
		"Link":           {`simrunPath("create", $2, 0)`, "err"},
		"Symlink":        {`simrunPath("create", $2, 0)`, "err"},
		"Chmod":          {`simrunPath("modify", $1, 0)`, "err"},
		"Chown":          {`simrunPath("modify", $1, 0)`, "err"},
		"Chtimes":        {`simrunPath("modify", $1, 0)`, "err"},
		"StartProcess":   {`simrunPath("start", $1, 0)`, "nil, err"},
		"File.Chmod":     {`$0.simrunChange("modify")`, "err"},
		"Root.Mkdir":     {`simrunPath("create", joinPath($0.Name(), $1), 0)`, "err"},
		"Root.OpenFile":  {`simrunPath("open", joinPath($0.Name(), $1), $2)`, "nil, err"},
		"Root.Remove":    {`simrunPath("remove", joinPath($0.Name(), $1), 0)`, "err"},
		"Root.RemoveAll": {`simrunPath("remove", joinPath($0.Name(), $1), 0)`, "err"},
		"Root.Rename":    {`simrunRename(joinPath($0.Name(), $1), joinPath($0.Name(), $2))`, "err"},
		"File.Truncate":  {`$0.simrunChange("overwrite")`, "err"},
		"File.Write":     {`$0.simrunWrite(false)`, "0, err"},
		"File.ReadFrom":  {`$0.simrunWrite(false)`, "0, err"},
		"File.WriteAt":   {`$0.simrunWrite(true)`, "0, err"},
		"File.writeTo":   {`error(ErrInvalid)`, "0, false, nil"}, // an ordinary copy follows, whose writes have hooks
	},
	"net": {
		"netFD.setAddr":       {call: `$0.simrunOpen($1, $2)`},
		"netFD.Close":         {call: `simrun.listeners.Delete($0)`},
		"netFD.Write":         {`$0.simrunWrite(nil)`, "0, err"},
		"netFD.writeBuffers":  {`$0.simrunWrite(nil)`, "0, err"},
		"TCPConn.readFrom":    {`$0.fd.simrunWrite(nil)`, "0, err"},
		"TCPConn.writeTo":     {`error(ErrClosed)`, "genericWriteTo($0, $1)"}, // likewise
		"netFD.writeTo":       {`$0.simrunWrite($2)`, "0, err"},
		"netFD.writeToInet4":  {`$0.simrunWrite($2)`, "0, err"},
		"netFD.writeToInet6":  {`$0.simrunWrite($2)`, "0, err"},
		"netFD.writeMsg":      {`$0.simrunWrite($3)`, "0, 0, err"},
		"netFD.writeMsgInet4": {`$0.simrunWrite($3)`, "0, 0, err"},
		"netFD.writeMsgInet6": {`$0.simrunWrite($3)`, "0, 0, err"},
	},
}

// HookedPackages are the packages that [Hooks] changes.
func HookedPackages() []string { return slices.Sorted(maps.Keys(hookedFunctions)) }

// Hooks returns the sources by which a package of the standard library lets [Start] work on any system, by their paths.
// files are those that the package has on this system. Each line keeps its number.
func Hooks(pkg string, files []string) (map[string][]byte, error) {
	added, err := addedFiles.ReadFile("hooks/" + pkg + ".go.txt")
	if err != nil {
		return nil, err
	}
	sources, missing := map[string][]byte{filepath.Join(filepath.Dir(files[0]), "simrun.go"): added}, maps.Clone(hookedFunctions[pkg])
	for _, path := range files {
		source, err := os.ReadFile(path)
		if err != nil {
			return nil, err
		}
		parsed, err := parser.ParseFile(token.NewFileSet(), path, source, parser.SkipObjectResolution)
		if err != nil {
			return nil, err
		}
		for _, declaration := range slices.Backward(parsed.Decls) { // so that the earlier offsets stay
			f, isFunction := declaration.(*ast.FuncDecl)
			if !isFunction || missing[nameOf(f)].call == "" {
				continue
			}
			source = slices.Insert(source, int(f.Body.Lbrace-parsed.FileStart)+1, []byte(missing[nameOf(f)].statementIn(f))...)
			sources[path] = source
			delete(missing, nameOf(f))
		}
	}
	if len(missing) > 0 {
		return nil, fmt.Errorf("simrun's hook for %s.%s is gone in %s", pkg, slices.Sorted(maps.Keys(missing))[0], runtime.Version())
	}
	return sources, nil
}

func nameOf(f *ast.FuncDecl) string {
	if f.Recv == nil {
		return f.Name.Name
	}
	if pointer, ok := f.Recv.List[0].Type.(*ast.StarExpr); ok {
		return fmt.Sprint(pointer.X, ".", f.Name)
	}
	return ""
}

func (h hook) statementIn(f *ast.FuncDecl) string {
	var names []string
	if f.Recv != nil && len(f.Recv.List[0].Names) > 0 {
		names = []string{"$0", f.Recv.List[0].Names[0].Name}
	}
	n := 0
	for _, parameters := range f.Type.Params.List {
		for _, name := range parameters.Names {
			n++
			names = append(names, fmt.Sprint("$", n), name.Name)
		}
	}
	statement := h.call + ";"
	if h.fail != "" {
		statement = "if err := " + h.call + "; err != nil { return " + h.fail + " };"
	}
	return strings.NewReplacer(names...).Replace(statement)
}
