package web

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/internal/format/formats"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/testkit/twin"
	"github.com/edigw/edigw/internal/testkit/webtest"
)

func TestDriftNamesTheSuspicionAndItsReasons(t *testing.T) {
	t.Parallel()
	r := newReviewer(t)
	r.Gateway.Formats = formats.All(nil)
	path := r.drift("", twin.Invoice{Number: "<b>0815"}.In("EDIFACT"), twin.Invoice{Number: "B815", Type: "388"}.In("UBL"))
	var got struct {
		Changes    []string
		Suspicions []dedup.Suspicion
	}
	r.Get(accounts.Admin, path, &got)
	if len(got.Suspicions) != 1 || got.Suspicions[0].Code != "possible-duplicate" || !slices.Equal(got.Changes, []string{"document", "reference"}) {
		t.Fatalf("%+v", got)
	}
	page := r.open(path)
	r.shows(page, `data-suspicion="possible-duplicate"`, `data-reason="number-respelled"`, `data-reason="same-supplier"`,
		`data-reason="same-total"`, `data-reason="changed"`, "/documents/"+got.Suspicions[0].Earlier.ID.String(), "<mark>B815</mark>", `data-page="document"`)
	if strings.Contains(page.Body, "<b>0815") {
		t.Error("the partner's number is not escaped")
	}
	r.decide(path, "keep_original")
}

func TestInvoiceHeldForANewAccountHasNoOriginal(t *testing.T) {
	t.Parallel()
	r := newReviewer(t)
	config := strings.Replace(webtest.Configuration, "name: ACME", "name: ACME\nchecks: {new-bank-account: hold}", 1)
	if _, err := r.Apply(t.Context(), accounts.Identity{}, []byte(config)); err != nil {
		t.Fatal(err)
	}
	withAccount := strings.NewReplacer("NAD+BY", "FII+RB+DE89370400440532013000'NAD+BY", "UNT+14", "UNT+15")
	path := r.drift("", billed("R1", "N1", "119.00"), withAccount.Replace(billed("R2", "N2", "130.00")))
	r.shows(r.open(path), `data-suspicion="new-bank-account"`, say("comparison.absent.original"), "DE89370400440532013000")
	r.shows(r.open(path+"?view=side"), say("compared.no_original"), "!"+say("compared.original_gone"))
}

func TestDriftPageShowsTheCauseOfAHold(t *testing.T) {
	t.Parallel()
	r := newReviewer(t)
	r.Gateway.Formats = formats.All(nil)
	otherID := r.drift("", twin.Invoice{Number: "N1"}.In("EDIFACT"), twin.Invoice{Number: "N1", GLN: "9520001000096"}.In("EDIFACT"))
	r.shows(r.open(otherID), `data-suspicion="possible-duplicate"`, `data-reason="supplier-unclear"`)

	more := regexp.MustCompile(`(InvoicedQuantity[^>]*>)[\d.]+<`).ReplaceAllString(twin.Invoice{Number: "N2", Lines: "70.00", Total: "70.00"}.In("UBL"), "${1}130<")
	quantity := r.drift("", twin.Invoice{Number: "N2", Lines: "70.00", Total: "70.00"}.In("EDIFACT"), more)
	r.shows(r.open(quantity), "<mark>130 ", "!do not affect deduplication")
}
