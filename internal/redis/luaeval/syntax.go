package luaeval

import (
	"fmt"
	"slices"

	"github.com/yuin/gopher-lua/ast"
)

// plain lists the globals through which a script cannot change its interpreter.
var plain = []string{"KEYS", "ARGV", "_VERSION", "assert", "error", "ipairs", "next", "pairs", "pcall",
	"select", "tonumber", "tostring", "type", "unpack"}

// libraries lists the global tables. A script may read their fields, but could change a table
// that it holds in a variable.
var libraries = []string{"redis", "server", "string", "table", "math", "cjson", "bit"}

// prepare rewrites the constructs in which gopher-lua differs from Lua 5.1. It reports whether
// the script cannot change its interpreter. New globals fail at run time, so only the uses of
// existing globals matter. A local with a global's name counts as that global.
func prepare(script []ast.Stmt) bool {
	w := walker{ok: true}
	w.block(script)
	return w.ok
}

// walker visits a script, and clears ok if the script might change its interpreter.
type walker struct{ ok bool }

func (w *walker) block(stmts []ast.Stmt) {
	for i, s := range stmts {
		w.stmt(s)
		if assign, is := s.(*ast.AssignStmt); is && miscompiled(assign) {
			stmts[i] = simultaneous(assign)
		}
	}
}

func (w *walker) stmt(s ast.Stmt) {
	switch s := s.(type) {
	case *ast.AssignStmt:
		for _, to := range s.Lhs {
			w.assigned(to)
		}
		w.exprs(s.Rhs...)
	case *ast.LocalAssignStmt:
		w.exprs(s.Exprs...)
	case *ast.FuncCallStmt:
		w.exprs(s.Expr)
	case *ast.DoBlockStmt:
		w.block(s.Stmts)
	case *ast.WhileStmt:
		w.exprs(s.Condition)
		w.block(s.Stmts)
	case *ast.RepeatStmt:
		w.exprs(s.Condition)
		w.block(s.Stmts)
	case *ast.IfStmt:
		w.exprs(s.Condition)
		w.block(s.Then)
		w.block(s.Else)
	case *ast.NumberForStmt:
		w.exprs(s.Init, s.Limit, s.Step)
		s.Init, s.Limit, s.Step = converted(s.Init, numberOperand), converted(s.Limit, numberOperand), converted(s.Step, numberOperand)
		w.block(s.Stmts)
	case *ast.GenericForStmt:
		w.exprs(s.Exprs...)
		w.block(s.Stmts)
	case *ast.FuncDefStmt:
		if s.Name.Func != nil {
			w.assigned(s.Name.Func)
		}
		w.exprs(s.Name.Receiver, s.Func)
	case *ast.ReturnStmt:
		w.exprs(s.Exprs...)
	case *ast.BreakStmt, *ast.LabelStmt, *ast.GotoStmt:
	default:
		w.ok = false
	}
}

// assigned visits the target of an assignment.
func (w *walker) assigned(to ast.Expr) {
	switch to := to.(type) {
	case *ast.IdentExpr:
		w.ok = w.ok && !initialGlobals()[to.Value]
	case *ast.AttrGetExpr:
		w.exprs(to.Object, to.Key)
	default:
		w.ok = false
	}
}

func (w *walker) exprs(all ...ast.Expr) {
	for _, e := range all {
		w.expr(e)
	}
}

func (w *walker) expr(e ast.Expr) {
	switch e := e.(type) {
	case nil, *ast.TrueExpr, *ast.FalseExpr, *ast.NilExpr, *ast.NumberExpr, *ast.StringExpr, *ast.Comma3Expr:
	case *ast.IdentExpr:
		w.ok = w.ok && (slices.Contains(plain, e.Value) || !initialGlobals()[e.Value])
	case *ast.AttrGetExpr:
		if !ofLibrary(e) {
			w.exprs(e.Object, e.Key)
		}
	case *ast.TableExpr:
		for _, f := range e.Fields {
			w.exprs(f.Key, f.Value)
		}
	case *ast.FuncCallExpr:
		w.exprs(e.Func, e.Receiver)
		w.exprs(e.Args...)
	case *ast.LogicalOpExpr:
		w.exprs(e.Lhs, e.Rhs)
	case *ast.RelationalOpExpr:
		w.exprs(e.Lhs, e.Rhs)
	case *ast.StringConcatOpExpr:
		w.exprs(e.Lhs, e.Rhs)
		e.Lhs, e.Rhs = converted(e.Lhs, textOperand), converted(e.Rhs, textOperand)
	case *ast.ArithmeticOpExpr:
		w.exprs(e.Lhs, e.Rhs)
	case *ast.UnaryMinusOpExpr:
		w.exprs(e.Expr)
	case *ast.UnaryNotOpExpr:
		w.exprs(e.Expr)
	case *ast.UnaryLenOpExpr:
		w.exprs(e.Expr)
	case *ast.FunctionExpr:
		w.block(e.Stmts)
	default:
		w.ok = false
	}
}

// ofLibrary reports whether an expression is library.name.
func ofLibrary(e *ast.AttrGetExpr) bool {
	lib, named := e.Object.(*ast.IdentExpr)
	_, fixed := e.Key.(*ast.StringExpr)
	return named && fixed && slices.Contains(libraries, lib.Value)
}

// placed gives a new node the lines of the node that it stands for.
func placed[T ast.PositionHolder](node T, at ast.PositionHolder) T {
	node.SetLine(at.Line())
	node.SetLastLine(at.LastLine())
	return node
}

// converted wraps an operand in a call of the converter, unless its type is already right.
func converted(e ast.Expr, converter string) ast.Expr {
	switch e.(type) {
	case nil:
		return nil
	case *ast.StringExpr, *ast.StringConcatOpExpr:
		if converter == textOperand {
			return e
		}
	case *ast.NumberExpr, *ast.UnaryLenOpExpr:
		if converter == numberOperand {
			return e
		}
	}
	return placed(&ast.FuncCallExpr{Func: placed(&ast.IdentExpr{Value: converter}, e), Args: []ast.Expr{e}, AdjustRet: true}, e)
}

// miscompiled reports whether gopher-lua may get an assignment wrong. It writes straight into
// locals: "a, b = b, a" loses a, and "x = f() and y" keeps the old x if f returns nil.
func miscompiled(s *ast.AssignStmt) bool {
	_, logical := s.Rhs[0].(*ast.LogicalOpExpr)
	return logical || len(s.Lhs) > 1
}

// simultaneous rewrites an assignment so that all of its expressions are evaluated first.
func simultaneous(s *ast.AssignStmt) ast.Stmt {
	temps := placed(&ast.LocalAssignStmt{}, s)
	temp := func() ast.Expr {
		name := fmt.Sprintf("(%d)", len(temps.Names))
		temps.Names = append(temps.Names, name)
		return placed(&ast.IdentExpr{Value: name}, s)
	}
	for _, to := range s.Lhs {
		if field, is := to.(*ast.AttrGetExpr); is {
			temps.Exprs = append(temps.Exprs, field.Object, field.Key)
			field.Object, field.Key = temp(), temp()
		}
	}
	temps.Exprs = append(temps.Exprs, s.Rhs...)
	block := []ast.Stmt{temps}
	for _, to := range s.Lhs {
		block = append(block, placed(&ast.AssignStmt{Lhs: []ast.Expr{to}, Rhs: []ast.Expr{temp()}}, s))
	}
	slices.Reverse(block[1:]) // Lua assigns from the right
	return placed(&ast.DoBlockStmt{Stmts: block}, s)
}
