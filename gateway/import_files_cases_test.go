package gateway_test

import (
	"cmp"
	"encoding/hex"
	"slices"
	"strings"
	"testing"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/format/formats"
	"github.com/edigw/edigw/partners"
)

// importFrom imports files as --partner does.
func (r *rig) importFrom(partner string, files ...string) (dedup.ImportCounts, []string) {
	r.t.Helper()
	o := r.beginFileImport(false)
	o.Carrier = r.Partner(partner)
	return r.importBatch(o, files...)
}

func TestInvoiceImportedForAnotherPartnerIsHeld(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.Formats = formats.All(nil)
	for _, id := range []string{"acme", "hub", "abroad"} {
		r.set(id, noAddress, func(p *partners.Partner) { p.Types, p.Policy.FourEyes = []string{edi.UBLInvoice}, "off" })
	}
	r.set("hub", noAddress, func(p *partners.Partner) { p.SpeaksFor = []string{"acme"} })
	r.set("abroad", noAddress, func(p *partners.Partner) { p.Organisation = "other" })
	r.importFrom("hub", bareUBL(1), bareUBL(2), bareUBL(4))
	r.importFrom("acme", bareUBL(3))
	for _, c := range []struct{ name, partner, text, want string }{
		{"in another organisation", "abroad", bareUBL(4), "posted"},
		{"another number", "acme", bareUBL(5), "posted"},
		{"changed, from the supplier", "acme", edited(bareUBL(2), ">9.59<", ">9.95<"), "held document-held"},
		{"the supplier's, through the hub", "hub", bareUBL(3), "held document-held"},
		{"the hub's, from the supplier", "acme", bareUBL(1), "held document-held"},
	} {
		if got := r.keyOutcome(c.partner, c.text); got != c.want {
			t.Errorf("%s: %s, want %s", c.name, got, c.want)
		}
	}
	if review := r.review(); !review.Confidential || review.Suspicions[0].Code != "imported-number" {
		t.Errorf("review: %+v", review)
	}
	if got := r.decide(gateway.ProcessAsNew); got.Posted != 1 {
		t.Errorf("release: %+v", got)
	}
}

func TestNumberImportedForAnotherSupplierIsPosted(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.set("bolt", noAddress, nil)
	row := gateway.ImportRow{Partner: "bolt", Kind: "document", Class: "invoice", Type: "380", Number: "R-1", Date: "2026"}
	withIssuer := row
	withIssuer.Issuer, withIssuer.IssuerScheme = "9520420000011", "GLN"
	if im, faults := r.importing()(row, withIssuer); im.Counts.Added != 2 {
		t.Fatalf("%+v, %v", im, faults)
	}
	if got := r.effectOf(interchange("1", message{number: "R-1"})); got != "posted" {
		t.Errorf("the invoice is %s", got)
	}
}

func TestFileImportOfUnparsedFiles(t *testing.T) {
	t.Parallel()
	r := newUnparsedRig(t)
	if counts, notes := r.importFrom("acme", stockList, stockList); counts != (dedup.ImportCounts{Added: 1, Known: 1}) || notes != nil {
		t.Fatalf("%+v, %q", counts, notes)
	}
	digest := sha(stockList)
	r.expectXML("acme", "", stockList, gateway.ToldAccepted, 0)
	r.expectXML("acme", "file-"+hex.EncodeToString(digest[:]), stockList, gateway.ToldAccepted, 0)
	r.expectXML("acme", "", laterStockList, gateway.ToldAccepted, 1)
	r.expectXML("acme", "tuesday", stockList, gateway.ToldAccepted, 2)

	r.set("bolt", noAddress, nil)
	for _, c := range []struct {
		name, partner, text, note string
		faulty                    int64
	}{
		{"a partner without FILE", "bolt", stockList, "unreadable", 1},
		{"a header", "acme", "as2-from: ACME\r\n", "metadata", 0},
		{"a header with an encoded body", "acme", "as2-from: ACME\r\n\r\nVU5CK1VOT0M6Mw+/\r\n", "unreadable", 1},
		{"XML with an encoded payload", "acme", `<ebmsMessage><Messaging/><Payload>VU5CK1VOT0M6Mw==</Payload></ebmsMessage>`, "unreadable", 1},
	} {
		if counts, notes := r.importFrom(c.partner, c.text); counts != (dedup.ImportCounts{Faulty: c.faulty}) || !slices.Equal(notes, []string{c.note}) {
			t.Errorf("%s: %+v, %q", c.name, counts, notes)
		}
	}
}

func TestFileImportWarnsOfTypesThatThePartnerMayNotSend(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	const text = "UNB+UNOC:3+9520001000010:14+9520002000019:14+260603:0900+1'UNH+1+GENRAL:D:96A:UN'FTX+AAI+++a'UNT+3+1'" +
		"UNH+2+INVRPT:D:96A:UN'BGM+35+S-1+9'UNT+3+2'UNH+3+GENRAL:D:96A:UN'FTX+AAI+++b'UNT+3+3'UNZ+3+1'"
	for _, dryRun := range []bool{true, false} {
		counts, notes := r.importBatch(r.beginFileImport(dryRun), text, invoiceDated("260603", "2", "R-1"))
		if want := []string{"type-not-allowed acme GENRAL", "type-not-allowed acme INVRPT"}; counts != (dedup.ImportCounts{Added: 2}) || !slices.Equal(notes, want) {
			t.Errorf("dry run %v: %+v, %q", dryRun, counts, notes)
		}
	}
	r.set("acme", noAddress, func(p *partners.Partner) { p.Types = []string{"GENRAL", "INVRPT"} })
	if _, notes := r.importBatch(r.beginFileImport(true), text); notes != nil {
		t.Errorf("after the remedy: %q", notes)
	}
}

func TestDriftWithoutAnOriginalPostsNewInvoicesAndHoldsChangedOnes(t *testing.T) {
	t.Parallel()
	file := func(ms ...message) string { return interchangeFrom("9520001000010:14", "261120:0900", "20", ms...) }
	unchanged := message{number: "M-0"}
	original, drifted := file(unchanged, message{number: "M-1"}), file(unchanged, message{number: "M-1", amount: "90.00"}, message{number: "M-2"})
	imported := func(r *rig) { r.mustImportFiles(dedup.ImportCounts{Added: 1}, original) }
	purged := func(statements string) func(*rig) {
		return func(r *rig) {
			r.must("", original, gateway.First, gateway.ToldAccepted, "I1b")
			if _, err := r.Pool.Exec(r.t.Context(), statements); err != nil {
				r.t.Fatal(err)
			}
		}
	}
	const onlyChanged = "M-1=90.00 M-2=100.00"
	for name, c := range map[string]struct {
		prepare     func(*rig)
		drift, held gateway.Choice
		live        string
	}{
		"imported, and completed":        {imported, gateway.CompleteWith, gateway.KeepOriginal, "M-2=100.00"},
		"imported, and replaced":         {imported, gateway.Replace, gateway.Replace, ""},
		"imported, and processed as new": {imported, gateway.ProcessAsNew, gateway.ProcessAsNew, ""},
		"the documents are purged":       {purged(`delete from payload; delete from document`), gateway.CompleteWith, gateway.Replace, ""},
		"the interchange is purged": {func(r *rig) {
			purged(`delete from payload; delete from variant; delete from inbox`)(r)
			r.now = r.now.AddDate(2, 0, 0)
		}, gateway.ProcessAsNew, gateway.Replace, "M-0=100.00 " + onlyChanged},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := advised(t, false)
			r.policy(func(p *partners.Policy) { p.OnDrift = "hold" })
			c.prepare(r)
			if got := r.effectOf(drifted); got != "held" {
				t.Fatalf("the interchange is %s", got)
			}
			if got := r.decide(c.drift); got.Posted != 1 || got.Held != 1 || got.Absorbed != 1 || got.Replaced+got.Cancelled != 0 {
				t.Fatalf("the decision on the interchange: %+v", got)
			}
			if got := r.review().Suspicions; len(got) != 1 || got[0].Number != "M-1" || len(r.advices()) != 1 {
				t.Fatalf("held %+v, with advices %q", got, r.advices())
			}
			if got := r.effectOf(drifted); got != "duplicate" {
				t.Errorf("a resend is %s", got)
			}
			r.decide(c.held)
			if got, want := r.liveDocuments(), cmp.Or(c.live, onlyChanged); got != want || r.count(`select count(*) from drift_alert where state = 'open'`) != 0 {
				t.Errorf("live documents: %s, want %s and no open alert", got, want)
			}
		})
	}
}

func TestFileImportWarnsOfTheTestIndicator(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	flagged := strings.Replace(invoiceDated("260603", "77", "R-1"), "+77'", "+77++++++1'", 1)
	counts, notes := r.importBatch(r.beginFileImport(false), flagged, invoiceDated("260603", "78", "R-2"))
	if counts != (dedup.ImportCounts{Added: 2}) || !slices.Equal(notes, []string{"test-flagged acme"}) {
		t.Errorf("%+v, %q", counts, notes)
	}
}
