package web

import (
	"encoding/csv"
	"strings"
	"testing"

	"github.com/edigw/edigw/accounts"
	"github.com/edigw/edigw/documents"
)

// exportedColumn returns the cells of one column of a CSV export, joined by "|".
func (r *rig) exportedColumn(query, name string) string {
	r.t.Helper()
	_, body, err := r.exported("format=csv" + query)
	if err != nil {
		r.t.Fatal(err)
	}
	rows, err := csv.NewReader(strings.NewReader(body)).ReadAll()
	if err != nil {
		r.t.Fatal(err)
	}
	var cells []string
	for i, title := range rows[0] {
		for _, row := range rows[1:] {
			if title == name {
				cells = append(cells, row[i])
			}
		}
	}
	return strings.Join(cells, "|")
}

func TestTestDocumentsAreExportedOnlyOnRequest(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	ids := r.stock("acme", 2, func(i int, d *documents.Document) { d.Test = i == 0 })
	for _, format := range []string{"jsonl", "csv", "ubl"} {
		for query, want := range map[string]string{"": "1", "&include_tests=true": "2"} {
			if resp, _, err := r.exported("format=" + format + query); err != nil || resp.Trailer.Get(exportedTrailer) != want {
				t.Errorf("%s%s: %v, %v, want %s documents", format, query, resp.Trailer, err, want)
			}
		}
	}
	if got := r.exportedColumn("&include_tests=true", "state"); got != "test|live" {
		t.Errorf("states %s", got)
	}
	_, body, _ := r.exported("format=ubl&include_tests=true")
	files := unpacked(t, body)
	if !strings.Contains(files["acme/test/S-0."+ids[0]+".xml"], "<cbc:Note>TEST") || strings.Count(files["manifest.jsonl"], `"test":true`) != 1 {
		t.Errorf("the test invoice is not labelled: %v", files)
	}
}

func TestCSVKeepsOtherCurrencies(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.stock("acme", 2, func(i int, d *documents.Document) {
		if i == 0 {
			d.Lines[0].Detail = &documents.LineDetail{NetAmountCurrency: "SEK"}
			d.Detail.Invoice = &documents.Invoice{ForeignTotals: []documents.Amount{{Role: "payable", Amount: d.Lines[0].NetAmount, Currency: "SEK"}}}
		}
	})
	if got := r.exportedColumn("&rows=lines", "net_amount_currency"); got != "SEK|EUR" {
		t.Errorf("line currencies %s", got)
	}
	if got := r.exportedColumn("", "foreign_totals"); got != "payable 1.00 SEK|" {
		t.Errorf("foreign totals %s", got)
	}
	if _, body, _ := r.exported(""); !strings.Contains(body, `"net_amount_currency":"SEK"`) {
		t.Errorf("JSON Lines: %s", body)
	}
}

func TestDocumentListShowsTypeCode(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.stock("acme", 1, func(_ int, d *documents.Document) { d.TypeCode = "381" })
	var page struct{ Items []documentItem }
	if r.get(accounts.Viewer, "/documents", &page); len(page.Items) != 1 || page.Items[0].TypeCode != "381" {
		t.Errorf("%+v", page)
	}
}
