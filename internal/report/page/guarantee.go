package page

import (
	"regexp"
	"strings"

	"github.com/lockchaos/simrun/internal/guarantee/statement"
	"github.com/lockchaos/simrun/internal/report/picture"
	"github.com/lockchaos/simrun/internal/report/wording"
	"github.com/lockchaos/simrun/reports/results"
)

// guaranteeView is what guarantee.tmpl shows of one lock.
type guaranteeView struct {
	results.LockGuarantee
	Titled     bool // the page's headline is not this guarantee's
	Table      [][]string
	Notes      []wording.FixNote
	Chart      *picture.Picture // nil without a comparison
	References []wording.Remark
}

func guaranteeViews(r results.Results, headline string) []guaranteeView {
	references := wording.Map(statement.References(), func(lock string) wording.Remark {
		return wording.Remark{Names: []string{lock}, Text: wording.Describe(results.Strategy{Name: lock})}
	})
	return wording.Map(r.Guarantees, func(g results.LockGuarantee) guaranteeView {
		return guaranteeView{g, headline != g.Strategy+" "+g.Headline, wording.GuaranteeTable(g), wording.LimitNotes(g), picture.Beside(g), references}
	})
}

// onPage drops a pointer to -v from a line of an older guarantee, because the page has those details itself.
func onPage(line string) string {
	line, _, _ = strings.Cut(line, "; -v ")
	return line
}

var spaceBeforeUnit = regexp.MustCompile(`(\d) (ms|s|min|h)\b`)

// withUnits keeps each number on one line with its unit.
func withUnits(cell string) string { return spaceBeforeUnit.ReplaceAllString(cell, "$1\u00a0$2") }
