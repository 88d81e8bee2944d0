package report

import (
	"bufio"
	"crypto/sha256"
	_ "embed"
	"encoding/base64"
	"html/template"
	"io"

	"github.com/edigw/edigw/internal/payables/scan"
)

// These limits keep the page small enough for a browser. It states how much they omit.
const (
	maxPairs        = 10_000
	maxPairsInGroup = 20
	maxSkipped      = 1000 // for each cause
	openGroups      = 25   // the others start collapsed
)

var (
	//go:embed page.html
	pageTemplate string
	//go:embed page.css
	pageStyle string
	//go:embed page.js
	pageScript string
)

type page struct {
	*scan.Result
	Policy string
	Style  template.CSS
	Script template.JS

	Shown   []pageGroup
	Omitted int // groups
	Causes  []pageCause
}

type pageGroup struct {
	scan.Group
	Number  int
	Open    bool
	Repeats []scan.Member
	Omitted int
}

type pageCause struct {
	Cause          scan.Cause
	Shown          []scan.Unreadable
	Count, Omitted int
}

// HTML writes a page that shows each pair side by side. It loads nothing, and needs its script only to filter.
func HTML(w io.Writer, r *scan.Result) error {
	t, err := template.New("page").Funcs(template.FuncMap{
		"plain": plain, "count": count, "counted": counted, "money": money, "verdict": verdict, "coverage": coverage,
		"skippedNotice": skippedNotice, "title": title, "status": groupStatus, "atRisk": atRisk,
		"sideBySide": sideBySide, "columns": columnsOf, "ledgerTotals": ledgerTotals,
	}).Parse(pageTemplate)
	if err != nil {
		return err
	}
	out := bufio.NewWriter(w)
	if err := t.Execute(out, newPage(r)); err != nil {
		return err
	}
	return out.Flush()
}

func newPage(r *scan.Result) page {
	p := page{Result: r, Style: template.CSS(pageStyle), Script: template.JS(pageScript)}
	p.Policy = "default-src 'none'; base-uri 'none'; form-action 'none'; style-src " + hashSource(pageStyle) +
		"; script-src " + hashSource(pageScript)
	room := maxPairs
	for i, g := range r.Groups {
		if room == 0 {
			break
		}
		repeats, omitted := first(g.Members[1:], min(room, maxPairsInGroup))
		room -= len(repeats)
		p.Shown = append(p.Shown, pageGroup{g, i + 1, i < openGroups, repeats, omitted})
	}
	p.Omitted = len(r.Groups) - len(p.Shown)
	for _, list := range byCause(r) {
		shown, omitted := first(list, maxSkipped)
		p.Causes = append(p.Causes, pageCause{list[0].Cause, shown, len(list), omitted})
	}
	return p
}

// hashSource returns the expression by which a content security policy allows an inline script or style sheet.
func hashSource(text string) string {
	sum := sha256.Sum256([]byte(text))
	return "'sha256-" + base64.StdEncoding.EncodeToString(sum[:]) + "'"
}
