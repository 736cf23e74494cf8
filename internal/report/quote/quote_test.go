package quote

import (
	"go/parser"
	"go/token"
	"regexp"
	"testing"

	"github.com/lockchaos/simrun/internal/history/cause"
)

func TestEachDefectHasFormsThatParse(t *testing.T) {
	defects := cause.Names(cause.Defect)
	if len(all()) != len(defects) {
		t.Errorf("examples/forms has wrong forms of %d defects, and the catalogue has %d", len(all()), len(defects))
	}
	for _, name := range defects {
		forms := Of(name)
		for _, text := range []string{forms.Wrong, forms.Right} {
			if file, err := parser.ParseFile(token.NewFileSet(), name, "package p\n"+text, 0); err != nil || len(file.Decls) == 0 {
				t.Errorf("%s: %q is no list of functions: %v", name, text, err)
			}
		}
	}
}

func TestRightFormsShowWhatTheyCall(t *testing.T) {
	call := regexp.MustCompile(`\bl\.(\w+)\(|\b(sleep|beside|FenceKey|luaNow|retryPause)\b`)
	for defect, forms := range all() {
		for _, m := range call.FindAllStringSubmatch(forms.Right, -1) {
			name := m[1] + m[2]
			shown := regexp.MustCompile(`(?m)^(// l\.|const |func (\(l \*Lock\) )?)` + name + `\b`).MatchString(forms.Right)
			if !shown && name != "jitter" && name != "shut" { // these fields are no code of the lock
				t.Errorf("%s: the right form lacks %s", defect, name)
			}
		}
	}
}
