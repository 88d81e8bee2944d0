package gateway_test

import (
	"bytes"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/internal/doc/checks"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/format/docwrite/ubl"
	"github.com/edigw/edigw/internal/format/readers"
	"github.com/edigw/edigw/internal/store/documents"
	"github.com/edigw/edigw/internal/testkit/maptest"
	"github.com/edigw/edigw/internal/testkit/twin"
	"github.com/edigw/edigw/partners"
)

// meaningFiles returns the files of one case, in order. Each pair of edits replaces a text in all of them or, if the
// text begins with "b:", in the second.
func meaningFiles(t *testing.T, prefix string, edits ...string) (texts []string) {
	t.Helper()
	files, err := filepath.Glob("testdata/meaning/" + prefix + "-*")
	if err != nil || len(files) == 0 {
		t.Fatalf("%v, %v", files, err)
	}
	for i, file := range files {
		raw, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		text := string(raw)
		for edit := range slices.Chunk(edits, 2) {
			if old, second := strings.CutPrefix(edit[0], "b:"); !second || i == 1 {
				text = strings.ReplaceAll(text, old, edit[1])
			}
		}
		texts = append(texts, text)
	}
	return texts
}

func newMeaningRig(t *testing.T) *rig {
	r := newIdentityRig(t)
	r.now, r.Senders = time.Date(2027, 1, 5, 0, 0, 0, 0, time.UTC), func(edi.Party) []*partners.Partner { return []*partners.Partner{r.Partner("acme")} }
	r.set("acme", noAddress, func(p *partners.Partner) {
		p.Types = append(p.Types, "850", "855")
		p.Policy.OptIn = msgtype.OptIns()
	})
	return r
}

func TestCodesDecideTheOutcome(t *testing.T) {
	t.Parallel()
	testCodesDecideTheOutcome(t, newMeaningLedger)
}

func testCodesDecideTheOutcome[R receiver](t *testing.T, start func(*testing.T) R) {
	const held = "held document-held"
	for _, c := range []struct {
		name, files string
		edits       []string
		outcome     string // of the last file
		event       string // the effect and the warnings in the last event; "*" for any
	}{
		{"factored correction", "x01", nil, held, "*"},
		{"self-billed correction", "x01", []string{">393<", ">389<", ">472<", ">471<"}, held, "*"},
		{"self-billed factored correction", "x01", []string{">393<", ">501<", ">472<", ">473<"}, held, "*"},
		{"own sale", "x06", nil, "posted", "not_payable"},
		{"two customers self-bill one number, without history", "x08", nil, held, "*"},
		{"one customer self-bills a number twice", "x08", []string{"9520009000012", "9520008000013", "DE999000555", "DE999000823"}, held, "*"},
		{"UBL group lines", "x09", nil, "posted", "debit"},
		{"negative correction", "x10", nil, held, "*"},
		{"twin without the group line", "x12", nil, "absorbed", "*"},
		{"twin with other counted lines", "x12", []string{"b:>60.00<", ">59.00<", "b:>40.00<", ">41.00<"}, held, "*"},
		{"other profile", "x13", nil, "absorbed", "*"},
		{"other profile and another text", "x13", []string{"b:Lindau", "Bregenz"}, held, "*"},
		{"third-party payment", "x14", nil, "posted", "debit"},
		{"two contracts", "x16", nil, "posted", "debit"},
		{"one contract", "x16", []string{"V-302", "V-301"}, "posted", "debit possible-duplicate"},
		{"contract stated once", "x16", []string{"V-302", "NA"}, "posted", "debit possible-duplicate"},
		{"two buyers", "x16", []string{"V-302", "V-301", "b:DE999000823", "DE999000555"}, "posted", "debit"},
		{"paid down payment", "x17", nil, "posted", "debit"},
		{"provisional invoice", "e11", nil, "posted", "not_payable not-payable"},
		{"function that says nothing about payment", "e11", []string{"+46'", "+27'"}, "posted", "unknown function-unknown"},
		{"unlisted function", "e11", []string{"+46'", "+999'"}, "posted", "unknown function-unknown"},
		{"unlisted type", "e11", []string{"380+7301+46", "999+7301+9"}, "posted", "unknown type-unknown"},
		{"two bills of lading", "e18", nil, "posted", "debit"},
		{"one bill of lading", "e18", []string{"BL-5002", "BL-5001"}, "posted", "debit possible-duplicate"},
		{"two stores", "e18", []string{"BL-5002", "BL-5001", "b:92*M1", "92*M2"}, "posted", "debit"},
		{"two releases", "e18", []string{"BL-5002", "BL-5001", "7301**PO-410", "7301**PO-410*1", "7302**PO-410", "7302**PO-410*2"}, "posted", "debit"},
		{"bills of lading in CAD", "e18", []string{"REF*BM*BL-5001~\n", "", "REF*BM*BL-5002~\n", "", "TDS*12000~", "TDS*12000~CAD*M***ABCD***BM*1~",
			"b:BM*1~", "BM*2~"}, "posted", "debit"},
		{"confirming order", "e21", nil, "absorbed", "*"},
		{"confirming order for more", "e21", []string{"b:*20*EA", "*21*EA"}, held, "*"},
		{"response", "e22", nil, "posted", ""},
		{"rejection", "e22", []string{"BAK*11", "BAK*44"}, "posted", ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			r, outcome := start(t), ""
			for _, text := range meaningFiles(t, c.files, c.edits...) {
				outcome = r.keyOutcome("acme", text)
			}
			if outcome != c.outcome {
				t.Errorf("got %q, want %q", outcome, c.outcome)
			}
			stored, hasEvents := any(r).(*rig)
			if !hasEvents {
				return
			}
			e := stored.lastDocumentEvent()
			// The cases are not written to meet every national rule of the profiles that they declare.
			warnings := slices.DeleteFunc(e.Findings, func(code string) bool { return strings.HasSuffix(code, "-rule") })
			if event := strings.Join(append([]string{e.Effect}, warnings...), " "); c.event != "*" && event != c.event {
				t.Errorf("got the event %q, want %q", event, c.event)
			}
		})
	}
}

func TestCorrectionThatArrivesFirstHoldsItsOriginal(t *testing.T) {
	t.Parallel()
	testCorrectionThatArrivesFirstHoldsItsOriginal(t, newMeaningLedger)
}

func testCorrectionThatArrivesFirstHoldsItsOriginal[R receiver](t *testing.T, start func(*testing.T) R) {
	for _, name := range []string{"x01", "x10"} {
		r, files := start(t), meaningFiles(t, name)
		if got := r.keyOutcome("acme", files[1]) + ", " + r.keyOutcome("acme", files[0]); got != "posted original-not-found, held document-held" {
			t.Errorf("%s: %s", name, got)
		}
	}
}

func TestFinalInvoiceIsNotAbsorbedByAProvisionalOne(t *testing.T) {
	t.Parallel()
	testFinalInvoiceIsNotAbsorbedByAProvisionalOne(t, newLedger(t))
}

func testFinalInvoiceIsNotAbsorbedByAProvisionalOne(t *testing.T, r receiver) {
	r.keyOutcome("acme", twin.Invoice{Number: "P-1", Function: "46"}.In("EDIFACT"))
	if got := r.keyOutcome("acme", twin.Invoice{Number: "P-1"}.In("UBL")); got != "held document-held" {
		t.Error(got)
	}
}

func TestSelfBilledInvoiceIsAddressedToItsSeller(t *testing.T) {
	t.Parallel()
	r := newMeaningRig(t)
	r.IsOurs = func(_ string, p edi.Party) bool { return p.ID == "9520007000014" }
	r.set("acme", noAddress, func(p *partners.Partner) { p.Policy.Checks = map[string]string{checks.RecipientUnknown: checks.Refuse} })
	got := r.keyOutcome("acme", meaningFiles(t, "x07")[0])
	if got != "posted" || r.count(`select count(*) from document where detail->'findings' @> '[{"code": "self-billed"}]'`) != 1 ||
		r.count(`select count(*) from outbox where body @> '{"self_billed": true}'`) != 1 {
		t.Errorf("%q, or neither the document nor its event shows a sale", got)
	}
}

func TestSelfBilledInvoiceWhosePartiesShowAPurchase(t *testing.T) {
	t.Parallel()
	const seller, buyer, stranger = "9520007000014", "9520008000013", "9520003000018"
	for _, c := range []struct{ name, ours, partnerID, partnerName, effect string }{
		{"we sell", seller, buyer, "Ostermark", "not_payable"},
		{"we sell, through a partner with our name", seller, buyer, "Halvenbrook Pumpen", "not_payable"},
		{"nobody is recognised", stranger, "HUB", "Hub", "not_payable"},
		{"we buy", buyer, "HUB", "Hub", "unknown"},
		{"the partner sells", stranger, seller, "Acme", "unknown"},
		{"the seller has the partner's name", stranger, "HUB", "Halvenbrook Pumpen", "unknown"},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			r := newMeaningRig(t)
			r.IsOurs = func(_ string, p edi.Party) bool { return p == edi.Party{ID: c.ours, Qualifier: "14"} }
			r.set("acme", edi.Party{ID: c.partnerID, Qualifier: "14"}, func(p *partners.Partner) {
				p.Name, p.Identifiers = c.partnerName, []partners.Identifier{{ID: c.partnerID, Qualifier: "14"}}
				p.Policy.Checks = map[string]string{checks.Default: checks.Off}
			})
			r.keyOutcome("acme", meaningFiles(t, "x07")[0])
			if e := r.lastDocumentEvent(); e.Effect != c.effect || slices.Contains(e.Findings, "self-billed") != (c.effect == "unknown") {
				t.Errorf("the event has the effect %s and the warnings %v, want %s", e.Effect, e.Findings, c.effect)
			}
			var id uuid.UUID
			if err := r.Pool.QueryRow(t.Context(), `select document_id from document`).Scan(&id); err != nil {
				t.Fatal(err)
			}
			for _, part := range []documents.Part{documents.Columns, documents.WithDetail} {
				if d, err := (documents.Store{Pool: r.Pool}).GetPart(t.Context(), "acme", id, part); err != nil || d.Balance != c.effect {
					t.Errorf("part %d: %+v, %v, want the effect %s", part, d, err, c.effect)
				}
			}
		})
	}
}

func TestRepeatAmongSeveralContractsIsFlagged(t *testing.T) {
	t.Parallel()
	r := newMeaningRig(t)
	for i, contract := range []string{"V-1", "V-2", "V-3", "V-2"} {
		text := meaningFiles(t, "x16", "V-301", contract, "Y-16A", "Y-"+strings.Repeat("7", i+1))[0]
		if got := r.flagged(checks.PossibleDuplicate, "acme", text); got != (i == 3) {
			t.Errorf("invoice %d for %s: flagged = %t", i, contract, got)
		}
	}
}

func TestAmountsOfExtensionsAddUp(t *testing.T) {
	t.Parallel()
	for name, lines := range map[string]int{"x09": 2, "x14": 1} {
		_, d, _ := maptest.MapXML(t, readers.Map, meaningFiles(t, name)[0])
		var out bytes.Buffer
		remarks, err := ubl.WriteWith(&out, d, ubl.Additions{})
		if err != nil || slices.ContainsFunc(remarks, func(r ubl.Remark) bool { return r.Kind == ubl.Inconsistent }) ||
			strings.Count(out.String(), "<cac:InvoiceLine>") != lines || len(d.Detail.Unmapped) > 0 {
			t.Errorf("%s: %v, %v, unmapped %v in:\n%s", name, err, remarks, d.Detail.Unmapped, &out)
		}
		if slices.ContainsFunc(d.Breakdown().Steps, func(s model.Step) bool { return s.Kind == model.StepUnexplained }) {
			t.Errorf("%s: %+v", name, d.Breakdown().Steps)
		}
	}
}

func TestCodedCashDiscountIsATerm(t *testing.T) {
	t.Parallel()
	_, d, _ := maptest.MapXML(t, readers.Map, meaningFiles(t, "x18", "#&#10;", "#&#10;#SKONTO#TAGE=30#PROZENT=1.00#BASISBETRAG=50.00#&#10;")[0])
	var got []string
	for _, term := range d.Detail.Invoice.Terms {
		got = append(got, term.Type, term.Percent.String(), term.Count+term.Period)
		for _, a := range term.Amounts {
			got = append(got, a.Amount.String())
		}
	}
	if want := "22 2.00 14D 22 1.00 30D 50.00"; strings.Join(got, " ") != want {
		t.Errorf("got %v, want %s", got, want)
	}
}
