// Package yamlfile reads a YAML file that a person wrote. It bounds the parser's work, rejects the
// features that no file of simrun needs, and gives each mistake a place and a remedy.
package yamlfile

import (
	"bytes"
	"errors"
	"fmt"
	"strings"
	"unicode/utf8"

	"github.com/goccy/go-yaml"
	"github.com/goccy/go-yaml/ast"
	"github.com/goccy/go-yaml/lexer"
	"github.com/goccy/go-yaml/parser"
	"github.com/goccy/go-yaml/token"

	"github.com/lockchaos/simrun/internal/base/limits"
	"github.com/lockchaos/simrun/internal/base/text"
)

const (
	maxDepth  = 16     // protects the parser's stack; a valid file nests at most 5 deep
	maxTokens = 20_000 // protects against the parser's quadratic time; a valid file has a few hundred
)

// Place is a position in a file. Both count from 1, Col in characters.
type Place struct{ Line, Col int }

var start = Place{1, 1}

// PlaceOf returns the place of a token, which may be nil.
func PlaceOf(t *token.Token) Place {
	if t == nil || t.Position == nil {
		return start
	}
	return Place{max(t.Position.Line, 1), max(t.Position.Column, 1)}
}

// Kind classifies a mistake.
type Kind uint8

// The kinds of mistake.
const (
	Syntax    Kind = iota // not YAML, or a rejected feature
	Content               // not the text of one document
	Duplicate             // a key that its mapping already has
	TooBig
)

// Mistake says why a file was refused.
type Mistake struct {
	Place
	Kind      Kind
	Msg, Hint string
}

// Format is a kind of file.
type Format struct {
	Name    string // for messages, such as "scenario"
	MaxSize int    // in bytes
}

// Parse returns the file's only document, or nil if it has none. The tree has only mappings with
// distinct scalar keys, sequences and scalars.
func (f Format) Parse(src []byte) (ast.Node, *Mistake) {
	if len(src) > f.MaxSize {
		return nil, &Mistake{start, TooBig, fmt.Sprintf("file is larger than %d bytes", f.MaxSize), "is this a " + f.Name + "?"}
	}
	src = text.Decode(src)
	if m := checkText(src); m != nil {
		return nil, m
	}
	tokens := lexer.Tokenize(string(src))
	if m := f.checkTokens(tokens); m != nil {
		return nil, m
	}
	restoreTabs(tokens)
	tree, err := parser.Parse(tokens, 0, parser.AllowDuplicateMapKey())
	if syntax, ok := errors.AsType[*yaml.SyntaxError](err); ok {
		at, msg, hint := explainSyntax(syntax, tokens)
		return nil, &Mistake{at, Syntax, msg, hint}
	} else if err != nil {
		return nil, &Mistake{start, Syntax, err.Error(), ""}
	}
	var root ast.Node
	for _, doc := range tree.Docs {
		if doc.Body == nil {
			continue
		}
		if root != nil {
			return nil, &Mistake{PlaceOf(doc.Body.GetToken()), Content, "a second document", "put each " + f.Name + " into its own file"}
		}
		root = doc.Body
		if m := f.checkNode(root, 0); m != nil {
			return nil, m
		}
	}
	return root, nil
}

// restoreTabs puts back the tabs that the lexer drops from unquoted text. They become spaces.
func restoreTabs(tokens token.Tokens) {
	for i, t := range tokens {
		header := i - 1
		if header > 0 && tokens[header].Type == token.CommentType {
			header--
		}
		inBlock := header >= 0 && (tokens[header].Type == token.LiteralType || tokens[header].Type == token.FoldedType)
		quoted := t.Indicator == token.QuotedScalarIndicator
		if !inBlock && !quoted && t.Type != token.CommentType && strings.Contains(strings.TrimSpace(t.Origin), "\t") {
			t.Value = strings.Join(strings.Fields(t.Origin), " ")
		}
	}
}

// checkText rejects bytes that no text file holds.
func checkText(src []byte) *Mistake {
	if bytes.HasPrefix(src, []byte("```")) {
		return &Mistake{start, Content, "this is a Markdown code fence", "remove it here and at the end"}
	}
	for i := 0; i < len(src); {
		c, size := utf8.DecodeRune(src[i:])
		what := ""
		switch {
		case c == utf8.RuneError && size == 1:
			what = "invalid UTF-8"
		case c < ' ' && c != '\n' && c != '\r' && c != '\t', c == 0x7f:
			what = fmt.Sprintf("control character %#02x", c)
		}
		if what != "" {
			line := bytes.Count(src[:i], []byte("\n")) + 1
			from := bytes.LastIndexByte(src[:i], '\n') + 1
			return &Mistake{Place{line, utf8.RuneCount(src[from:i]) + 1}, Content, "file is not text: " + what, "save it as UTF-8"}
		}
		i += size
	}
	return nil
}

var rejectedTokens = map[token.Type]string{
	token.AnchorType:     "anchors (&)",
	token.AliasType:      "aliases (*)",
	token.MergeKeyType:   "merge keys (<<)",
	token.TagType:        "tags (!)",
	token.DirectiveType:  "directives (%)",
	token.MappingKeyType: "complex keys (?)",
}

// checkTokens runs before the parser, whose recursion follows the nesting.
func (f Format) checkTokens(tokens token.Tokens) *Mistake {
	flow, dashes, line := 0, 0, 0
	for i, t := range tokens {
		if t.Position == nil { // the parser reads it
			t.Position = &token.Position{Line: 1, Column: 1}
		}
		if t.Position.Line != line {
			line, dashes = t.Position.Line, 0
		}
		switch t.Type {
		case token.SequenceStartType, token.MappingStartType:
			flow++
		case token.SequenceEndType, token.MappingEndType:
			flow--
		case token.SequenceEntryType:
			dashes++
		}
		if what, rejected := rejectedTokens[t.Type]; rejected {
			return &Mistake{PlaceOf(t), Syntax, "a " + f.Name + " has no " + what, "write the value out"}
		}
		if i >= maxTokens {
			return &Mistake{PlaceOf(t), TooBig, fmt.Sprintf("more than %d words and marks", maxTokens), "is this a " + f.Name + "?"}
		}
		if max(flow, dashes) > maxDepth {
			return tooDeep(t)
		}
	}
	return nil
}

func tooDeep(t *token.Token) *Mistake {
	return &Mistake{PlaceOf(t), TooBig, fmt.Sprintf("nested deeper than %d", maxDepth), ""}
}

func (f Format) checkNode(n ast.Node, depth int) *Mistake {
	if depth > maxDepth {
		return tooDeep(n.GetToken())
	}
	var children []ast.Node
	switch n := n.(type) {
	case ast.ScalarNode:
	case *ast.SequenceNode:
		children = n.Values
	case *ast.MappingNode:
		if m := checkKeys(n); m != nil {
			return m
		}
		for _, entry := range n.Values {
			children = append(children, entry.Key, entry.Value)
		}
	default:
		return &Mistake{PlaceOf(n.GetToken()), Syntax, "a " + f.Name + " has no such YAML: " + n.Type().String(), ""}
	}
	for _, child := range children {
		if m := f.checkNode(child, depth+1); m != nil {
			return m
		}
	}
	return nil
}

func checkKeys(n *ast.MappingNode) *Mistake {
	seen := map[string]Place{}
	for _, entry := range n.Values {
		key := entry.Key.GetToken()
		if _, scalar := entry.Key.(ast.ScalarNode); !scalar || entry.Key.Type() == ast.NullType {
			return &Mistake{PlaceOf(key), Syntax, "a key must be a word", "write it as key: value"}
		}
		if first, twice := seen[key.Value]; twice {
			msg := fmt.Sprintf("duplicate key %q", limits.Shorten(key.Value, 40))
			return &Mistake{PlaceOf(key), Duplicate, msg, fmt.Sprintf("it is already set in line %d", first.Line)}
		}
		seen[key.Value] = PlaceOf(key)
	}
	return nil
}
