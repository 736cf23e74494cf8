package scenarios

import (
	"maps"
	"testing"

	"github.com/lockchaos/simrun/internal/builtin"
)

func TestABuiltinScenarioListsOnlyTheDifferences(t *testing.T) {
	for _, complete := range Builtin() {
		listed, err := Load("library/" + complete.Name + ".yaml") // as a user's file, which inherits nothing
		if err != nil {
			t.Fatal(err)
		}
		for _, lock := range builtin.Locks {
			got, inherited := complete.Expect[lock.Name], complete.Expect[lock.Extends]
			want, isListed := listed.Expect[lock.Name]
			if isListed && maps.Equal(want, inherited) {
				t.Errorf("%s: remove the line of %s, which inherits it from %s", complete.Name, lock.Name, lock.Extends)
			}
			if !isListed {
				want = inherited
			}
			if len(got) == 0 || !maps.Equal(got, want) {
				t.Errorf("%s expects %v of %s, want %v", complete.Name, got, lock.Name, want)
			}
			delete(listed.Expect, lock.Name)
		}
		if len(listed.Expect) > 0 {
			t.Errorf("%s names locks that are not built in: %v", complete.Name, listed.Strategies())
		}
	}
}
