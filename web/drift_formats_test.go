package web

import (
	"slices"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/doc/compare"
	"github.com/edigw/edigw/internal/format/formats"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/testkit/twin"
)

func TestDriftAcrossFormatsShowsTheFields(t *testing.T) {
	t.Parallel()
	r := newReviewer(t)
	r.Gateway.Formats = formats.All(nil)
	const account = "DE89370400440532013000"
	r.Receive("acme", "", twin.Invoice{Number: "N1"}.In("EDIFACT"))
	if _, err := r.Pool.Exec(t.Context(), `delete from payload`); err != nil {
		t.Fatal(err)
	}
	path := r.drift("", twin.Invoice{Number: "N1", Account: account, Lines: "100.00 57.00", Total: "157.00"}.In("UBL"))

	var got struct {
		Severity, Words string
		Comparison      compare.Result
	}
	r.Get(accounts.Admin, path, &got)
	var changes []string
	for _, m := range got.Comparison.Messages {
		for _, c := range m.Changes {
			changes = append(changes, strings.Join([]string{c.Field, c.Before, c.After}, " "))
		}
	}
	want := []string{"totals.payable 150.00 157.00", "totals.tax_inclusive 150.00 157.00",
		"parties.accounts DE02120300000000202051 " + account, "lines.net_amount 50.00 57.00"}
	if !slices.Equal(changes, want) || got.Severity != "critical" || strings.Contains(got.Words, account) {
		t.Errorf("%s alert %q with changes %q, want %q", got.Severity, got.Words, changes, want)
	}
	page := r.open(path).Body
	for _, value := range []string{account, "DE02120300000000202051", "50.00\u00a0EUR", "57.00\u00a0EUR"} {
		if !strings.Contains(page, "<mark>"+value+"</mark>") {
			t.Errorf("the page does not mark %s", value)
		}
	}
	r.decide(path, "keep_original")
}
