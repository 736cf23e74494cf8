package scenarios

import (
	"github.com/goccy/go-yaml/ast"
	"github.com/goccy/go-yaml/token"

	"github.com/lockchaos/simrun/internal/base/yamlfile"
)

// MaxSize is the largest scenario file in bytes.
const MaxSize = 1 << 20

// node is a YAML value reduced to what scenarios use: a mapping in the order of
// the file, a sequence, or a scalar as its author wrote it.
type node struct {
	place
	kind    nodeKind
	text    string // of a scalar
	quoted  bool   // a scalar that can only be a string
	entries []entry
	items   []*node
}

type entry struct{ key, value *node }

// list returns the items of a sequence, or else the node itself.
func (n *node) list() []*node {
	if n.kind == sequenceNode {
		return n.items
	}
	return []*node{n}
}

type nodeKind uint8

const (
	nullNode nodeKind = iota
	scalarNode
	mappingNode
	sequenceNode
)

func (k nodeKind) String() string {
	return [...]string{"nothing", "a single value", "a mapping", "a list"}[k]
}

var yamlErrors = map[yamlfile.Kind]error{
	yamlfile.Syntax: ErrSyntax, yamlfile.Content: ErrSyntax, yamlfile.Duplicate: ErrDuplicate, yamlfile.TooBig: ErrTooBig,
}

// parse reads one YAML document.
func (r *reader) parse(src []byte) *node {
	root, m := yamlfile.Format{Name: "scenario", MaxSize: MaxSize}.Parse(src)
	if m != nil {
		r.fail(place{m.Line, m.Col}, yamlErrors[m.Kind], m.Msg, m.Hint)
	}
	if root == nil || root.Type() == ast.NullType {
		r.fail(place{1, 1}, ErrMissing, "file is empty", "a scenario needs at least a name, a summary and work")
	}
	return convert(root)
}

func convert(n ast.Node) *node {
	at := yamlfile.PlaceOf(n.GetToken())
	out := &node{place: place{at.Line, at.Col}}
	switch n := n.(type) {
	case *ast.NullNode:
	case *ast.MappingNode:
		out.kind = mappingNode
		for _, v := range n.Values {
			out.entries = append(out.entries, entry{convert(v.Key), convert(v.Value)})
		}
		if len(out.entries) > 0 {
			out.place = out.entries[0].key.place
		}
	case *ast.SequenceNode:
		out.kind = sequenceNode
		for _, v := range n.Values {
			out.items = append(out.items, convert(v))
		}
	case *ast.StringNode:
		out.kind, out.text, out.quoted = scalarNode, n.Value, n.Token.Type != token.StringType
	case *ast.LiteralNode:
		out.kind, out.text, out.quoted = scalarNode, n.Value.Value, true
	default:
		out.kind, out.text = scalarNode, n.GetToken().Value
	}
	return out
}
