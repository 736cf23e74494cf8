package cli

import (
	"regexp"
	"strings"

	"github.com/lockchaos/simrun/docs"
)

var (
	termRow  = regexp.MustCompile(`(?m)^\| (.+?) \| (.+) \|$`)
	pageLink = regexp.MustCompile(`\[([^]]+)\]\(([^)#]+)[^)]*\)`)
	emphasis = regexp.MustCompile(`\*(\w[^*]*)\*`)
)

// termEntries reads the tables of docs/glossary.md. A row may have several names, separated by commas.
func termEntries() (all []entry) {
	for _, row := range termRow.FindAllStringSubmatch(docs.Glossary, -1) {
		names, meaning := row[1], row[2]
		if isHeading := names == "term" || names == "---"; isHeading {
			continue
		}
		page := ""
		if link := pageLink.FindStringSubmatch(meaning); link != nil {
			page = "The manual has more in docs/" + link[2] + "."
		}
		meaning = emphasis.ReplaceAllString(pageLink.ReplaceAllString(meaning, "$1"), "$1")
		e := define("Term", names, strings.ReplaceAll(meaning, "`", ""), page)
		for name := range strings.SplitSeq(names, ", ") {
			all = append(all, entry{name, e.text})
		}
	}
	return all
}
