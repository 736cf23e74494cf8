package check

import (
	"testing"

	"github.com/lockchaos/simrun/internal/dev/historytest"
	"github.com/lockchaos/simrun/internal/history"
)

func TestAnExitNeedsAnErrorBeforeIt(t *testing.T) {
	const asked, failed = "1s A waiting\n1s A command detail=evalsha\n", "1s A errored\n"
	for name, tt := range map[string]struct {
		before string
		want   FindingCode
	}{
		"a busy lock":              {asked, ExitWithoutError},
		"a fault":                  {asked + "2s A fired fault=1:reset\n", Exit},
		"a failed request":         {asked + failed, Exit},
		"a request that went on":   {asked + failed + "1s A command detail=eval\n", ExitWithoutError},
		"another client's request": {asked + "1s B errored\n", ExitWithoutError},
		"its own release":          {asked + "1s A locked dur=9s\n1s A acquired\n1s A entered\n2s A left\n2s A releasing\n2s A unlocked owner=A\n2s A released\n", ExitWithoutError},
		"a lost key":               {asked + "1s A locked dur=1s\n1s A acquired\n1s A entered\n2s - expired owner=A\n", Exit},
	} {
		h, events := historytest.Script(t, tt.before+"3s A finding detail=panic")
		for i, e := range events {
			if e.Kind == history.Finding {
				events[i].Code = string(Exit)
			}
		}
		j := NewJudge(h)
		historytest.Record(h, events, j.Event)
		if got := j.Report().Findings; len(got) != 1 || got[0].Code != tt.want {
			t.Errorf("%s: findings %+v, want the code %s", name, got, tt.want)
		}
	}
}
