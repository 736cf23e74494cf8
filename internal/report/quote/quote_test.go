package quote

import (
	"go/parser"
	"go/token"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/judge/cause"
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

func TestRightFormsHaveTheirNearestHelpers(t *testing.T) {
	for defect, forms := range all() {
		if lines := strings.Count(forms.Right, "\n"); lines > 120 {
			t.Errorf("%s: the right form has %d lines", defect, lines)
		}
	}
	if right := Of("unchecked-release").Right; !strings.Contains(right, "func beside(") {
		t.Errorf("the release lacks the helper that names its second key:\n%s", right)
	}
}
