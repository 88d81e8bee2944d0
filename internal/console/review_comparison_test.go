package console

import (
	"html"
	"regexp"
	"strings"
	"testing"

	"github.com/edigw/edigw/accounts"
)

var (
	changedRow = regexp.MustCompile(`(?s)<tr data-change>.*?</tr>`)
	anyTag     = regexp.MustCompile(`<[^>]*>`)
)

// changedRows returns the text of the rows that a page marks as different.
func changedRows(page string) string {
	rows := strings.Join(changedRow.FindAllString(page, -1), " | ")
	return strings.Join(strings.Fields(html.UnescapeString(anyTag.ReplaceAllString(rows, " "))), " ")
}

func TestAChangedCopyIsComparedOnThePageOfItsDocument(t *testing.T) {
	t.Parallel()
	r := newReviewer(t)
	r.twoEyes()
	invoice := func(reference, total string, lines ...string) string {
		return strings.NewReplacer("UNS+", strings.Join(lines, "")+"UNS+", "UNT+14", "UNT+18").Replace(billed(reference, "RE-1", total))
	}
	const tea, milk = "LIN+2++TEA:SA'QTY+47:5:KGM'", "LIN+3++MILK:SA'QTY+47:7:LTR'"
	// The lines change places, and one quantity only gains zeros.
	drift := r.drift("", invoice("A", "119.00", tea, milk),
		invoice("B", "129.00", "LIN+2++MILK:SA'QTY+47:7.00:LTR'", "LIN+3++TEA:SA'QTY+47:6:KGM'"))
	document := at("documents", r.One(`select document_id::text from document`))

	for _, path := range []string{document, drift} {
		page := r.open(path)
		r.shows(page, `data-page="document"`, `id="decide"`, "!MOA+")
		rows := changedRows(page.Body)
		if !strings.HasPrefix(rows, "Total (differs) 119.00 EUR 129.00 EUR") || !strings.HasSuffix(rows, "Line 3 (differs) TEA 5 kg 6 kg") ||
			strings.Contains(rows, "MILK") {
			t.Errorf("%s marks %q", path, rows)
		}
	}
	viewed := changedRows(r.pageAs(accounts.Viewer, document))
	if !strings.Contains(viewed, "129.00 EUR") || !strings.HasSuffix(viewed, "Line 3 (differs) Withheld Withheld") {
		t.Errorf("a viewer sees %q", viewed)
	}
	r.MustExec(`update account set amounts_withheld = true where person = 'p. viewer'`)
	if viewed := changedRows(r.pageAs(accounts.Viewer, document)); !strings.HasPrefix(viewed, "Total (differs) Withheld Withheld") {
		t.Errorf("a user without amounts sees %q", viewed)
	}

	revised := r.send(r.open(document), drift+"/decide", "decision", "replace").Header.Get("Location")
	for _, path := range []string{document, revised} {
		if got := captured(`class="chip" href="([^"]+)"[^>]*>Version`, r.open(path).Body); got != document+" "+revised {
			t.Errorf("%s lists the versions %q", path, got)
		}
	}
}
