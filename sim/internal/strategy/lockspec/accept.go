package lockspec

import (
	"cmp"
	"regexp"
	"strings"

	"github.com/goccy/go-yaml/ast"
)

// acceptList is the value of the key accept. It has no commands, so it allows more forms than other lists.
type acceptList []string

// readAccept reads names that spaces, commas or semicolons separate, or a YAML list of them.
func readAccept(n ast.Node) (all acceptList, err error) {
	switch n := n.(type) {
	case *ast.SequenceNode:
		for _, item := range n.Values {
			names, err := readAccept(item)
			if err != nil {
				return nil, err
			}
			all = append(all, names...)
		}
		return all, nil
	case *ast.MappingNode:
		return readAcceptedPairs(n)
	}
	v, err := readScalar(n)
	if err != nil {
		return nil, errorAt(n.GetToken().Position.Line, "%s", acceptForm(""))
	}
	v.text = strings.ReplaceAll(v.text, ";", ",")
	all, arrow, err := v.words(listWord)
	if arrow != "" {
		return nil, errorAt(v.line, "%s", acceptForm(""))
	}
	return all, err
}

// readAcceptedPairs reads "defect: scenario", which YAML takes for a mapping because of the space.
func readAcceptedPairs(m *ast.MappingNode) (all acceptList, err error) {
	for _, pair := range m.Values {
		scenarios, err := readAccept(pair.Value)
		if err != nil {
			return nil, err
		}
		if len(scenarios) == 0 {
			return nil, errorAt(pair.Key.GetToken().Position.Line, "%s", acceptForm(""))
		}
		for _, scenario := range scenarios {
			all = append(all, pair.Key.GetToken().Value+":"+scenario)
		}
	}
	return all, nil
}

var (
	// acceptLine matches the key, and also the forms for Go and for the command line.
	acceptLine   = regexp.MustCompile(`(?i)^\s*-*accept\b[\s:=]*(?:\[\]string)?([^#]*)`)
	acceptedName = regexp.MustCompile(`\w[\w-]*(: *[\w.-]+)?`)
)

// acceptMistake returns an error with the right form if the line, which is not valid YAML, is meant
// as the key accept. Otherwise it returns nil.
func acceptMistake(src []byte, line int) error {
	lines := strings.Split(string(src), "\n")
	if line < 1 || line > len(lines) {
		return nil
	}
	m := acceptLine.FindStringSubmatch(lines[line-1])
	if m == nil {
		return nil
	}
	names := strings.Join(acceptedName.FindAllString(m[1], -1), ",")
	return errorAt(line, "%s", acceptForm(strings.NewReplacer(" ", "", ",", ", ").Replace(names)))
}

// acceptForm says how to write the names, or an example if there are none.
func acceptForm(names string) string {
	return `accept takes plain names with commas between them; write "accept: ` + cmp.Or(names, "DEFECT, DEFECT:SCENARIO") + `"`
}
