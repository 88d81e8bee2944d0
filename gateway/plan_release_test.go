package gateway_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/partners"
)

func (r *rig) changeControlReference(to string) {
	r.policy(func(p *partners.Policy) {
		p.Previous = &partners.KeySettings{ControlReference: p.ControlReference, Until: r.now.AddDate(1, 0, 0), Before: p.Previous}
		p.ControlReference = to
	})
}

// wantReevaluable returns the n payloads that `messages re-evaluate --all` selects.
func (r *rig) wantReevaluable(n int) (letters []gateway.Letter) {
	r.t.Helper()
	keys, err := dedup.Inbox{Pool: r.Pool}.Reevaluable(r.t.Context(), dedup.LetterFilter{Limit: 100})
	if err != nil {
		r.t.Fatal(err)
	}
	for _, k := range keys {
		for _, v := range k.Variants {
			if _, again := r.Judged(k, v); again {
				letters = append(letters, gateway.Letter{Partner: k.Partner, MessageID: k.ID, Digest: v.SHA256[:]})
			}
		}
	}
	if len(letters) != n {
		r.t.Fatalf("%d payloads can be re-evaluated, want %d: %v", len(letters), n, letters)
	}
	return letters
}

func (r *rig) reevaluate(l gateway.Letter, dry bool) *gateway.Replayed {
	r.t.Helper()
	got, err := r.Replay(r.t.Context(), l, gateway.Person{Name: "anna", Role: "operator"}, dry)
	if err != nil {
		r.t.Fatal(err)
	}
	return got
}

func TestUnreliableControlReferenceReleasesAHeldDespatchAdvice(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.set("acme", noAddress, func(p *partners.Partner) { p.Types = []string{"810", "856"} })
	envelope := func(group, set string) string {
		return fmt.Sprintf("ISA*00*          *00*          *14*9520001000010  *14*9520002000019  *261129*0900*U*00401*000000300*0*P*>~"+
			"GS*%s*MILL*BUYER*20261129*0900*300*X*004010~%sGE*1*300~IEA*1*000000300~", group, set)
	}
	invoice := envelope("IN", "ST*810*0001~BIG*20261129*M-300~CUR*SE*USD~N1*SE*Mill~IT1*1*1*EA*62**VN*A62~TDS*6200~SE*7*0001~")
	despatch := envelope("SH", "ST*856*0001~BSN*00*SH-300*20261129*0830~HL*1**S~HL*2*1*I~LIN*1*VN*A3380~SN1*1*3380*EA~SE*7*0001~")
	r.must("a", invoice, gateway.First, gateway.ToldAccepted, "T1 I1b")
	r.must("b", despatch, gateway.Drift, gateway.ToldDrift, "T1 I13")
	r.changeControlReference("unreliable")
	r.must("b", despatch, gateway.Reevaluation, gateway.ToldAccepted, "T3 I7b")
	r.must("c", despatch, gateway.Duplicate, gateway.ToldAccepted, "T1 I2")
	r.must("d", invoice, gateway.Duplicate, gateway.ToldAccepted, "T1 I2")
	r.wantPostedAndOpen(2, 0)
}

func TestReevaluationReleasesOnlyDriftsWhoseCauseIsGone(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.must("", invoiceDated("261127", "1", "R-1"), gateway.First, gateway.ToldAccepted, "I1b")
	r.must("", invoiceDated("261127", "9", "R-0"), gateway.First, gateway.ToldAccepted, "I1b")
	for _, text := range []string{
		invoiceDated("261127", "1", "R-2"),
		invoiceDated("261128", "1", "R-3"),
		interchange("1", message{number: "R-4", amount: "400.00", bad: "count"}),
		interchange("1", message{number: "R-0", amount: "200.00"}),
	} {
		r.must("", text, gateway.Drift, gateway.ToldDrift, "I13")
	}
	r.wantReevaluable(0)
	outcomes := func(n int) string {
		var list []string
		for _, l := range r.wantReevaluable(n) {
			got := r.reevaluate(l, false)
			list = append(list, fmt.Sprintf("%s %d/%d", got.State, got.Posted, got.Held))
		}
		r.wantReevaluable(0)
		return strings.Join(list, ", ")
	}
	r.changeControlReference("unique_per_day")
	if got, want := outcomes(4), "quarantined 0/0, accepted 1/0, quarantined 0/0, accepted 0/1"; got != want {
		t.Errorf("state and posted/held under unique_per_day: %s, want %s", got, want)
	}
	r.changeControlReference("unreliable")
	if got, want := outcomes(2), "accepted 1/0, quarantined 0/0"; got != want {
		t.Errorf("state and posted/held under unreliable: %s, want %s", got, want)
	}
	r.wantPostedAndOpen(4, 2) // the invalid interchange, and the changed R-0
}

func TestReleasedDriftDoesNotBecomeTheOriginalOfOthers(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.policy(func(p *partners.Policy) { p.FourEyes = "off" })
	changed := func(date, number string) string {
		return interchangeFrom("9520001000010:14", date+":0900", "1", message{number: number, amount: "200.0" + number[2:]})
	}
	changedMonday := changed("261123", "R-0")
	r.must("", invoiceDated("261123", "1", "R-1"), gateway.First, gateway.ToldAccepted, "I1b")
	r.must("", invoiceDated("261123", "9", "R-0"), gateway.First, gateway.ToldAccepted, "I1b")
	alert := r.must("", invoiceDated("261124", "1", "R-2"), gateway.Drift, gateway.ToldDrift, "I13").AlertID
	for _, text := range []string{changedMonday, invoiceDated("261125", "1", "R-3"), changed("261124", "R-4")} {
		r.must("", text, gateway.Drift, gateway.ToldDrift, "I13")
	}
	r.changeControlReference("unique_per_day")
	var states []string
	for _, l := range r.wantReevaluable(4) {
		states = append(states, r.reevaluate(l, false).State)
	}
	if got, want := strings.Join(states, " "), "accepted quarantined accepted quarantined"; got != want {
		t.Fatalf("states: %s, want %s", got, want)
	}

	digest := sha(changedMonday)
	for _, choice := range []gateway.Choice{gateway.Replace, gateway.CompleteWith} {
		r.refused(gateway.Decision{Alert: alert, Digest: digest[:], Choice: choice}, gateway.NotApplicable)
	}
	r.wantPostedAndOpen(4, 1)

	// Under a new reference, the document check finds the right original.
	decide := func(d gateway.Decision) {
		t.Helper()
		d.Reason, d.By = "corrected", anna
		if _, err := r.Decide(t.Context(), d); err != nil {
			t.Fatal(err)
		}
	}
	decide(gateway.Decision{Alert: alert, Digest: digest[:], Choice: gateway.KeepOriginal})
	r.must("", strings.NewReplacer(":0900+1'", ":0900+2'", "UNZ+1+1'", "UNZ+1+2'").Replace(changedMonday), gateway.First, gateway.ToldAccepted, "I1b")
	replacement := gateway.Decision{Choice: gateway.Replace}
	if err := r.Pool.QueryRow(t.Context(), `select alert_id from drift_alert where kind = 'document'`).Scan(&replacement.Alert); err != nil {
		t.Fatal(err)
	}
	decide(replacement)
	const void = `select count(*) from document where (superseded_by is not null or cancelled_by is not null)`
	if all, first := r.count(void), r.count(void+` and number = 'R-0'`); all != 1 || first != 1 {
		t.Errorf("%d documents are void, %d of them R-0; want only R-0", all, first)
	}
}

func TestDriftIsNotReleasedWithoutAComparison(t *testing.T) {
	t.Parallel()
	original, sameDay := invoiceDated("261123", "1", "R-1"), invoiceDated("261123", "1", "R-2")
	postedThen := func(sql string) func(*rig) {
		return func(r *rig) {
			r.must("", original, gateway.First, gateway.ToldAccepted, "I1b")
			r.exec(sql)
		}
	}
	for name, arrange := range map[string]func(*rig){
		"the original is purged":              postedThen(`delete from payload`),
		"the original was imported as a file": func(r *rig) { r.importFrom("acme", original) },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := newRig(t)
			arrange(r)
			posted := r.posted()
			r.must("", sameDay, gateway.Drift, gateway.ToldDrift, "I13")
			r.changeControlReference("unique_per_day")
			r.must("", sameDay, gateway.Drift, gateway.ToldDrift, "I7")
			r.reevaluate(r.wantReevaluable(1)[0], false)
			r.wantPostedAndOpen(posted, 1)
			r.changeControlReference("unreliable") // the digests are the keys, and they differ
			r.must("", sameDay, gateway.Reevaluation, gateway.ToldAccepted, "I7b")
			r.wantPostedAndOpen(posted+1, 0)
		})
	}
}

func TestRenumberedResendOfAnImportedFileStaysHeld(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.importFrom("acme", invoiceDated("261127", "1", "R-1")) // the day of its invoice
	again := invoiceDated("261129", "1", "RE-1")
	r.must("", again, gateway.Drift, gateway.ToldDrift, "I13")
	r.changeControlReference("unreliable")
	r.must("", again, gateway.Drift, gateway.ToldDrift, "I7")
}

func TestDriftThatMayBeAnImportedOriginalStaysHeld(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.importRows(r.referenceRow("1", "2026-11-23", hexDigest(invoiceDated("261123", "1", "R-1"))))
	sameDay := invoiceDated("261123", "1", "R-2")
	r.must("", sameDay, gateway.Drift, gateway.ToldDrift, "I13")
	for _, setting := range []string{"unique_per_day", "unreliable"} {
		r.changeControlReference(setting)
		r.must("", sameDay, gateway.Drift, gateway.ToldDrift, "I7")
	}
	r.wantPostedAndOpen(0, 1)
}

func TestUniquePerDayReleasesALaterDriftWithoutTheOriginal(t *testing.T) {
	t.Parallel()
	original, nextDay := invoiceDated("261123", "1", "R-1"), invoiceDated("261124", "1", "R-2")
	for name, arrange := range map[string]func(*rig){
		"imported as a file":        func(r *rig) { r.importFrom("acme", original) },
		"imported with a digest":    func(r *rig) { r.importRows(r.referenceRow("1", "2026-11-01", hexDigest(original))) },
		"imported without a digest": func(r *rig) { r.importRows(r.referenceRow("1", "2026-11-01", "")) },
		"purged": func(r *rig) {
			r.must("", invoiceDated("261101", "1", "R-1"), gateway.First, gateway.ToldAccepted, "I1b")
			r.exec(`delete from payload`)
			r.exec(`update inbox set first_at = '2026-11-01 12:00Z'`)
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := newRig(t)
			arrange(r)
			posted := r.posted()
			r.must("", nextDay, gateway.Drift, gateway.ToldDrift, "I13")
			r.changeControlReference("unique_per_day")
			r.reevaluate(r.wantReevaluable(1)[0], false)
			r.must("", nextDay, gateway.Duplicate, gateway.ToldAccepted, "I2")
			r.wantPostedAndOpen(posted+1, 0)
		})
	}
}

func TestWiderKeyReleasesNoWithdrawal(t *testing.T) {
	t.Parallel()
	paidTo := func(iban, date, number string) string {
		return "UNB+UNOC:3+9520001000010:14+9520002000019:14+" + date + ":0900+1'UNH+1+INVOIC:D:96A:UN'BGM+380+" + number +
			"+9'DTM+137:20" + date + ":102'NAD+SU+9520001000010::9'FII+RB+" + iban + "'NAD+BY+9520002000019::9'CUX+2:EUR:4'" +
			"LIN+1++9520000001018:EN'QTY+47:1'MOA+203:5'PRI+AAA:5'UNS+S'MOA+79:5'MOA+77:5'UNT+15+1'UNZ+1+1'"
	}
	const known, other = "DE89370400440532013000", "GB29NWBK60161331926819"
	both := interchangeFrom("9520001000010:14", "261123:0900", "1", message{number: "R-1"}, message{number: "R-2"})
	for name, c := range map[string]struct {
		original, later string
		released        bool
	}{
		"a withdrawn invoice": {both, invoiceDated("261124", "1", "R-2"), false},
		"fewer, new invoices": {both, invoiceDated("261124", "1", "R-3"), true},
		"another account":     {paidTo(known, "261123", "R-1"), paidTo(other, "261124", "R-2"), true},
		"the same account":    {paidTo(known, "261123", "R-1"), paidTo(known, "261124", "R-2"), true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := newRig(t)
			r.must("", c.original, gateway.First, gateway.ToldAccepted, "I1b")
			posted := r.posted()
			r.must("", c.later, gateway.Drift, gateway.ToldDrift, "I13")
			r.changeControlReference("unique_per_day")
			if c.released {
				r.must("", c.later, gateway.Reevaluation, gateway.ToldAccepted, "I7b")
				return
			}
			r.must("", c.later, gateway.Drift, gateway.ToldDrift, "I7")
			r.reevaluate(r.wantReevaluable(1)[0], false)
			r.wantPostedAndOpen(posted, 1)
		})
	}
}

func TestRetryReleasesNoChangeOfKnownDocuments(t *testing.T) {
	t.Parallel()
	dated := func(date string, messages ...message) string {
		return interchangeFrom("9520001000010:14", date+":0900", "1", messages...)
	}
	first, second := message{number: "R-1"}, message{number: "R-2"}
	original := dated("261123", first, second)
	post := func(r *rig) { r.must("", original, gateway.First, gateway.ToldAccepted, "I1b") }
	for state, arrange := range map[string]func(*rig){
		"stored":    post,
		"purged":    func(r *rig) { post(r); r.exec(`delete from payload`) },
		"too large": func(r *rig) { post(r); r.exec(`update inbox set payload_length = 9 << 20`) },
		"imported":  func(r *rig) { r.importFrom("acme", original) },
	} {
		for change, texts := range map[string][]string{
			"withdrawn from a sibling":  {dated("261125", distinct("R-3"), distinct("R-4")), dated("261126", distinct("R-3"))},
			"changed in a sibling":      {dated("261125", distinct("R-3")), dated("261126", message{number: "R-3", amount: "200.00"})},
			"withdrawn and added":       {dated("261126", first, distinct("R-3"))},
			"withdrawn after a sibling": {invoiceDated("261125", "1", "R-3"), dated("261126", first)},
			"changed before a sibling":  {dated("261126", message{number: "R-1", amount: "200.00"}), invoiceDated("261127", "1", "R-3")},
		} {
			t.Run(state+", "+change, func(t *testing.T) {
				t.Parallel()
				r := newRig(t)
				arrange(r)
				posted := r.posted()
				for _, text := range texts {
					r.must("", text, gateway.Drift, gateway.ToldDrift, "I13")
				}
				r.changeControlReference("unreliable")
				for _, text := range texts {
					r.must("", text, gateway.Drift, gateway.ToldDrift, "I7")
				}
				r.wantPostedAndOpen(posted, 1)
			})
		}
	}
}

func TestEveryPayloadOfALongDriftCounts(t *testing.T) {
	t.Parallel()
	file := func(date string, n int) string { return invoiceDated(date, "1", fmt.Sprint("R-", n)) }
	for name, c := range map[string]struct {
		sixtieth           string
		imported, released bool
	}{
		"a resend in a new envelope":  {sixtieth: file("261126", 55), released: true},
		"a new invoice, after import": {sixtieth: file("261126", 999), imported: true, released: true},
		"a changed sibling":           {sixtieth: interchange("1", message{number: "R-55", amount: "200.00"})},
		"a harmless business change":  {sixtieth: strings.Replace(file("261126", 0), "R-0+9", "R-0+5", 1)},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := newRig(t)
			if c.imported {
				r.importFrom("acme", file("261123", 0))
			} else {
				r.must("", file("261123", 0), gateway.First, gateway.ToldAccepted, "I1b")
			}
			for n := 1; n <= 112; n++ {
				text := file("261125", n)
				if n == 60 {
					text = c.sixtieth
				}
				r.must("", text, gateway.Drift, gateway.ToldDrift, "I13")
			}
			r.changeControlReference("unreliable")
			if c.released {
				r.must("", file("261125", 1), gateway.Reevaluation, gateway.ToldAccepted, "I7b")
			} else {
				r.must("", file("261125", 1), gateway.Drift, gateway.ToldDrift, "I7")
			}
		})
	}
}

func TestDriftWithAProposalIsNotReleased(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.must("", interchange("1", message{number: "R-1"}), gateway.First, gateway.ToldAccepted, "I1b")
	other := interchange("1", distinct("R-2"))
	alert := r.must("", other, gateway.Drift, gateway.ToldDrift, "I13").AlertID
	anna := gateway.Person{Name: "anna", Role: "operator"}
	if _, err := r.Decide(t.Context(), gateway.Decision{Alert: alert, Choice: gateway.Replace, Reason: "corrected", By: anna}); err != nil {
		t.Fatal(err)
	}
	r.changeControlReference("unreliable")
	r.must("", other, gateway.Drift, gateway.ToldDrift, "I7")
	_, err := r.Replay(t.Context(), r.wantReevaluable(1)[0], anna, false)
	if refusal, ok := errors.AsType[*gateway.Refusal](err); !ok || refusal.Code != gateway.AwaitsApproval {
		t.Errorf("got %v, want the refusal %s", err, gateway.AwaitsApproval)
	}
}

func TestAbsorbEnvelopeCoversReferencesAndOrder(t *testing.T) {
	t.Parallel()
	first, second := message{number: "R-1"}, message{number: "R-2"}
	original := interchange("REF1", first, second)
	for _, syntax := range []string{"EDIFACT", "X12"} {
		t.Run(syntax, func(t *testing.T) {
			r := newRig(t)
			if syntax == "X12" {
				r.inX12()
			}
			r.policy(func(p *partners.Policy) { p.Absorb = []string{"envelope"} })
			r.must("", original, gateway.First, gateway.ToldAccepted, "I1b")
			r.must("", interchange("REF1", message{ref: "7", number: "R-1"}, second), gateway.Drift, gateway.ToldAccepted, "I11")
			r.must("", interchange("REF1", second, first), gateway.Drift, gateway.ToldAccepted, "I11")
			if r.x12 {
				text := r.text(original)
				group := strings.Split(text[strings.Index(text, "GS*"):], "*")[6]
				r.x12 = false // the text is already X12
				r.must("", strings.NewReplacer("*"+group+"*X*", "*987*X*", "GE*2*"+group+"~", "GE*2*987~").Replace(text),
					gateway.Drift, gateway.ToldAccepted, "I11")
				r.x12 = true
			}
			r.wantPostedAndOpen(2, 0)
			r.must("", interchange("REF1", second, message{number: "R-1", amount: "200.00"}), gateway.Drift, gateway.ToldDrift, "I13")
			r.must("", interchange("REF1", second, message{number: "R-1", bad: "count"}), gateway.Drift, gateway.ToldDrift, "I13")
			r.must("", interchange("REF1", second), gateway.Drift, gateway.ToldDrift, "I13")
		})
	}
}
