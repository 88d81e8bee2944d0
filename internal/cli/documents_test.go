package cli

import (
	"slices"
	"testing"

	"github.com/edigw/edigw/internal/api"
)

func TestDocumentRowShowsTypeCodeAndTests(t *testing.T) {
	t.Parallel()
	row := documentRow(api.DocumentItem{TypeCode: "381", State: "test", Test: true})
	if code, state := row[slices.Index(documentTitles, "CODE")], row[slices.Index(documentTitles, "STATE")]; code != "381" || state != "test" {
		t.Errorf("row %q", row)
	}
}
