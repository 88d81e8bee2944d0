package apiserver

import (
	"testing"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/store/documents"
)

func TestDocumentIsReadInPages(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	path := api.Path("documents", r.Stock("acme", 1, func(_ int, d *model.Document) {
		d.Lines, d.LineCount = []model.Line{{No: "1"}, {No: "2"}, {No: "3"}}, 3
	})[0])
	for query, want := range map[string]string{
		"": "123", "?count=0": "", "?offset=1": "23", "?offset=1&count=1": "2", "?offset=999999999999&count=999999999999": "",
	} {
		var d documents.Stored
		r.Get(accounts.Viewer, path+query, &d)
		got := ""
		for _, l := range d.Lines {
			got += l.No
		}
		if got != want || d.LineCount != 3 {
			t.Errorf("%q: lines %q of %d, want %q of 3", query, got, d.LineCount, want)
		}
	}
}
