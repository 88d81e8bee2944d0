package apiserver

import (
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/store/accounts"
)

func TestTestDocumentsAreExportedOnlyOnRequest(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	ids := r.Stock("acme", 2, func(i int, d *model.Document) { d.Test = i == 0 })
	for _, format := range []string{"jsonl", "csv", "ubl"} {
		for query, want := range map[string]string{"": "1", "&include_tests=true": "2"} {
			if resp, _, err := r.Exported("format=" + format + query); err != nil || resp.Trailer.Get(exportedTrailer) != want {
				t.Errorf("%s%s: %v, %v, want %s documents", format, query, resp.Trailer, err, want)
			}
		}
	}
	if got := r.ExportedColumn("&include_tests=true", "state"); got != "test|live" {
		t.Errorf("states %s", got)
	}
	_, body, _ := r.Exported("format=ubl&include_tests=true")
	files := unpacked(t, body)
	if !strings.Contains(files["acme/test/S-0."+ids[0]+".xml"], "<cbc:Note>TEST") || strings.Count(files["manifest.jsonl"], `"test":true`) != 1 {
		t.Errorf("the test invoice is not labelled: %v", files)
	}
}

func TestCSVKeepsOtherCurrencies(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.Stock("acme", 2, func(i int, d *model.Document) {
		if i == 0 {
			d.Lines[0].Detail = &model.LineDetail{NetAmountCurrency: "SEK"}
			d.Detail.Invoice = &model.Invoice{ForeignTotals: []model.Amount{{Role: "payable", Amount: d.Lines[0].NetAmount, Currency: "SEK"}}}
		}
	})
	if got := r.ExportedColumn("&rows=lines", "net_amount_currency"); got != "SEK|EUR" {
		t.Errorf("line currencies %s", got)
	}
	if got := r.ExportedColumn("", "foreign_totals"); got != "payable 1.00 SEK|" {
		t.Errorf("foreign totals %s", got)
	}
	if _, body, _ := r.Exported(""); !strings.Contains(body, `"net_amount_currency":"SEK"`) {
		t.Errorf("JSON Lines: %s", body)
	}
}

func TestDocumentListShowsTypeCode(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.Stock("acme", 1, func(_ int, d *model.Document) { d.TypeCode = "381" })
	var page struct{ Items []api.DocumentItem }
	if r.Get(accounts.Viewer, "/documents", &page); len(page.Items) != 1 || page.Items[0].TypeCode != "381" {
		t.Errorf("%+v", page)
	}
}
