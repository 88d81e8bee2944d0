package gateway_test

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/partners"
)

// importRows imports rows, by default for acme, at the rig's time.
func (r *rig) importRows(rows ...gateway.ImportRow) dedup.ImportCounts {
	r.t.Helper()
	for i := range rows {
		rows[i].Partner = cmp.Or(rows[i].Partner, "acme")
	}
	var counts dedup.ImportCounts
	err := pgx.BeginFunc(r.t.Context(), r.Pool, func(tx pgx.Tx) error {
		id := r.NewID()
		im, _, err := dedup.BeginImportTx(r.t.Context(), tx, dedup.Import{ID: id, FileSHA256: sha(id.String()), Started: r.now}, false)
		if err != nil {
			return err
		}
		im, faults, err := gateway.Importer{Partner: r.Partner, Now: r.Now}.ImportTx(r.t.Context(), tx, im.ID, gateway.ImportRows{First: 1, Rows: rows, Last: true})
		if counts = im.Counts; len(faults) > 0 {
			return fmt.Errorf("faults: %+v", faults)
		}
		return err
	})
	if err != nil {
		r.t.Fatal(err)
	}
	return counts
}

func (r *rig) referenceRow(ref, receivedAt, digest string) gateway.ImportRow {
	return gateway.ImportRow{Kind: "interchange", MessageID: r.key(ref), ReceivedAt: receivedAt, PayloadSHA256: digest}
}

func transportRow(id, receivedAt, digest string) gateway.ImportRow {
	return gateway.ImportRow{Kind: "transport", Transport: "http", ID: id, ReceivedAt: receivedAt, PayloadSHA256: digest}
}

func invoiceRow(number string) gateway.ImportRow {
	return gateway.ImportRow{Kind: "document", Class: "invoice", Type: "380", Number: number, Date: "2026"}
}

// invoiceDated returns an interchange of the given day (YYMMDD) with one invoice.
func invoiceDated(date, ref, number string) string {
	return interchangeFrom("9520001000010:14", date+":0900", ref, distinct(number))
}

// distinct returns an invoice whose amount depends on its number, so that it is no renumbered copy of another.
func distinct(number string) message {
	amount := 100
	if serial, err := strconv.Atoi(strings.TrimPrefix(number, "R-")); err == nil && serial != 1 {
		amount = 1000 + serial
	}
	return message{number: number, amount: fmt.Sprint(amount, ".00")}
}

func hexDigest(text string) string { return fmt.Sprintf("%x", sha(text)) }

func (r *rig) wantPostedAndOpen(posted, open int) {
	r.t.Helper()
	if p, o := r.posted(), r.count(`select count(*) from drift_alert where state = 'open'`); p != posted || o != open {
		r.t.Fatalf("%d documents and %d open alerts, want %d and %d", p, o, posted, open)
	}
}

func TestImportedKeyWithoutDigestNeedsEvidence(t *testing.T) {
	t.Parallel()
	despatchRow := func(number string) gateway.ImportRow {
		return gateway.ImportRow{Kind: "document", Class: "despatch", Type: "351", Number: number, Date: "2026"}
	}
	invoice := func(date string, more ...message) string {
		return interchangeFrom("9520001000010:14", date+":0900", "REF", append([]message{{number: "R-1"}}, more...)...)
	}
	despatch := "UNB+UNOC:3+9520001000010:14+9520002000019:14+260603:0900+REF'UNH+1+DESADV:D:96A:UN'BGM+351+LS-1+9'DTM+137:20260603:102'" +
		"NAD+SU+9520001000010::9'NAD+BY+9520002000019::9'CPS+1'LIN+1++Z:SA'QTY+12:3'UNT+9+1'UNZ+1+REF'"
	const june, held, duplicate = "2026-06-03", false, true
	var none gateway.ImportRow
	for _, c := range []struct {
		name, receivedAt string
		number           gateway.ImportRow
		text             string
		duplicate        bool
	}{
		{"dated months later", june, none, invoice("261129"), held},
		{"dated two days later", june, invoiceRow("R-1"), invoice("260605"), held},
		{"dated a day later in another time zone", june, invoiceRow("R-1"), invoice("260604"), duplicate},
		{"dated on the day of reception with a later invoice", june, none, invoice("260603"), held},
		{"dated ten months before reception", "2026-11-01", none, invoice("260105"), held},
		{"dated before the import", "", none, invoice("261120"), held},
		{"dated on the day of the import", "", none, invoice("261129"), held},
		{"dated on the day of the import with an imported number", "", invoiceRow("R-1"), invoice("261129"), duplicate},
		{"its number is missing from the imported ones", june, invoiceRow("R-0"), invoice("260603"), held},
		{"its number only resembles an imported one", june, invoiceRow("r 1"), invoice("260603"), held},
		{"one of two numbers was imported", june, invoiceRow("R-1"), invoice("260603", message{number: "R-2"}), held},
		{"a second invoice is invalid", june, invoiceRow("R-1"), invoice("260603", message{number: "R-2", bad: "count"}), held},
		{"it cancels an imported invoice", june, invoiceRow("R-1"), strings.Replace(invoice("260603"), "R-1+9", "R-1+1", 1), held},
		{"it replaces an imported invoice", june, invoiceRow("R-1"), strings.Replace(invoice("260603"), "R-1+9", "R-1+5", 1), held},
		{"its despatch number was imported", "", despatchRow("LS-1"), despatch, duplicate},
		{"its despatch number is missing from the imported ones", "", despatchRow("LS-0"), despatch, held},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			r := newRig(t)
			r.policy(func(p *partners.Policy) { p.Acceptance = "message" })
			r.importRows(r.referenceRow("7", c.receivedAt, ""), transportRow("id-8", c.receivedAt, ""))
			if c.number.Number != "" {
				r.importRows(c.number)
			}
			under := func(ref string) string { return strings.ReplaceAll(c.text, "+REF'", "+"+ref+"'") }
			if c.duplicate {
				r.must("", under("7"), gateway.Duplicate, gateway.ToldAccepted, "I8b")
				r.must("id-8", under("8"), gateway.Duplicate, gateway.ToldAccepted, "T3b I8b")
				r.wantPostedAndOpen(0, 0)
				return
			}
			r.must("", under("7"), gateway.Drift, gateway.ToldDrift, "I13")
			r.must("id-8", under("8"), gateway.Drift, gateway.ToldDrift, "T6")
			r.wantPostedAndOpen(0, 2)
		})
	}
}

func TestCounterResetAfterAMigration(t *testing.T) {
	t.Parallel()
	original, fresh := invoiceDated("260603", "7", "RE-1007"), invoiceDated("261129", "7", "RE-2207")
	migrated := func(t *testing.T) *rig {
		r := newRig(t)
		r.importRows(r.referenceRow("7", "2026-06-03", ""), transportRow("id-1", "2026-06-03", ""), invoiceRow("RE-1007"))
		return r
	}
	t.Run("reuse_after posts the new invoice and still recognises the original", func(t *testing.T) {
		r := migrated(t)
		r.policy(func(p *partners.Policy) { p.ReuseAfter = 30 * 24 * time.Hour })
		r.must("", fresh, gateway.Reuse, gateway.ToldAccepted, "I12")
		r.must("", original, gateway.Duplicate, gateway.ToldAccepted, "I8b")
		r.wantPostedAndOpen(1, 0)
	})
	t.Run("an operator posts the held invoice", func(t *testing.T) {
		r := migrated(t)
		r.policy(func(p *partners.Policy) { p.FourEyes = "off" })
		r.must("", fresh, gateway.Drift, gateway.ToldDrift, "I13")
		r.decide(gateway.ProcessAsNew)
		r.must("", fresh, gateway.Duplicate, gateway.ToldAccepted, "I2")
		r.wantPostedAndOpen(1, 0)
	})
	t.Run("setting reuse_after releases the held invoice", func(t *testing.T) {
		r := migrated(t)
		r.must("", fresh, gateway.Drift, gateway.ToldDrift, "I13")
		r.policy(func(p *partners.Policy) { p.ReuseAfter = 300 * 24 * time.Hour })
		r.must("", fresh, gateway.Drift, gateway.ToldDrift, "I7")
		r.policy(func(p *partners.Policy) { p.ReuseAfter = 30 * 24 * time.Hour })
		r.must("", fresh, gateway.Reevaluation, gateway.ToldAccepted, "I7b")
		r.wantPostedAndOpen(1, 0)
	})
	t.Run("no setting posts a possible original", func(t *testing.T) {
		r := migrated(t)
		r.policy(func(p *partners.Policy) { p.ReuseAfter, p.TransportID = 30*24*time.Hour, "unreliable" })
		unclear := invoiceDated("260603", "7", "RE-9")
		r.must("", unclear, gateway.Drift, gateway.ToldDrift, "I13")
		r.must("id-1", invoiceDated("260603", "8", "RE-10"), gateway.Drift, gateway.ToldDrift, "T6")
		r.changeControlReference("unreliable")
		r.must("", unclear, gateway.Drift, gateway.ToldDrift, "I7")
		r.wantPostedAndOpen(0, 2)
	})
}

func TestImportedDigestOfAFileMatchesItsResend(t *testing.T) {
	t.Parallel()
	text, other := invoiceDated("261101", "52", "RE-2152"), invoiceDated("261101", "53", "RE-2153")
	for name, c := range map[string]struct{ archived, resent string }{
		"a final line feed":          {text + "\n", text + "\n"},
		"a line break that is lost":  {text + "\r\n", text},
		"a byte order mark":          {"\ufeff" + text, "\ufeff" + text},
		"two interchanges in a file": {text + "\n" + other, text + "\n" + other},
	} {
		for _, setting := range []string{"unique", "unreliable"} {
			t.Run(name+", control_reference "+setting, func(t *testing.T) {
				t.Parallel()
				r := newRig(t)
				r.policy(func(p *partners.Policy) { p.ControlReference = setting })
				var rows []gateway.ImportRow
				for _, ref := range []string{"52", "53"} {
					rows = append(rows, gateway.ImportRow{Kind: "interchange", Syntax: "edifact", Sender: "9520001000010", SenderQualifier: "14",
						Recipient: "9520002000019", RecipientQualifier: "14", Reference: ref, ReceivedAt: "2026-11-01", PayloadSHA256: hexDigest(c.archived)})
				}
				r.importRows(rows...)
				for _, rule := range []string{"I8b", "I2"} {
					rules := rule + strings.Repeat(","+rule, strings.Count(c.resent, "UNB")-1)
					r.must("", c.resent, gateway.Duplicate, gateway.ToldAccepted, rules)
				}
				r.wantPostedAndOpen(0, 0)
				if counts := r.importRows(rows...); counts.Known != 2 {
					t.Errorf("importing the rows again gives %+v, want 2 known", counts)
				}
				if setting == "unique" {
					r.must("", invoiceDated("261101", "52", "RE-9"), gateway.Drift, gateway.ToldDrift, "I13")
				}
			})
		}
	}
}

func TestImportedPayloadDigestMatchesAnAS4Resend(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	text := invoiceDated("261101", "52", "RE-2152") + "\n"
	r.importRows(gateway.ImportRow{Kind: "transport", Transport: "as4", To: "urn:buyer", ID: "m@mill", PayloadSHA256: hexDigest(text)})
	for _, c := range []struct {
		text, rule string
		answer     gateway.Answer
	}{
		{invoiceDated("261101", "53", "RE-9"), "T6", gateway.ToldDrift},
		{text, "T3b I8b", gateway.ToldAccepted},
		{text, "T3 I2", gateway.ToldAccepted},
	} {
		got, err := r.Receive(t.Context(), &gateway.Delivery{Transport: "as4", Partner: r.Partner("acme"), Render: render,
			TransportID: dedup.TransportKey("as4", "urn:buyer", "m@mill"), Payload: edi.Bytes([]byte(c.text)),
			SHA256: dedup.PartsDigest([][32]byte{sha256.Sum256([]byte(c.text))}, "service", "action", "urn:mill", "urn:buyer")})
		if err != nil {
			t.Fatal(err)
		}
		if got.Rules[0] != c.rule || got.Answer != c.answer {
			t.Errorf("rule %s and answer %d, want %s and %d", got.Rules[0], got.Answer, c.rule, c.answer)
		}
	}
	r.wantPostedAndOpen(0, 1)
}

func TestInterchangesThatAnEarlierReleaseAbsorbedCanBePosted(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	texts := map[string]string{
		"1": invoiceDated("260603", "1", "RE-1001"), // the original
		"2": invoiceDated("261120", "2", "RE-2202"), // new
		"3": invoiceDated("260603", "3", "RE-9"),    // unclear
		"4": invoiceDated("261120", "4", "RE-2204"), // new, under an imported transport ID
	}
	// The rules adopt all four while their numbers are imported. An earlier release needed none, and stored no content digest.
	r.importRows(invoiceRow("RE-1001"), invoiceRow("RE-2202"), invoiceRow("RE-9"), invoiceRow("RE-2204"))
	r.importRows(r.referenceRow("1", "", ""), r.referenceRow("2", "", ""), r.referenceRow("3", "", ""), transportRow("id-4", "", ""))
	for _, ref := range []string{"1", "2", "3"} {
		r.must("", texts[ref], gateway.Duplicate, gateway.ToldAccepted, "I8b")
	}
	r.must("id-4", texts["4"], gateway.Duplicate, gateway.ToldAccepted, "T3b I8b")
	r.wantReevaluable(0)
	r.exec(`update inbox set content_sha256 = null, content_version = 0,
		first_at = case when message_id = $1 then $2::timestamptz else '2026-06-03Z' end`, r.key("4"), r.now)
	r.exec(`delete from document_key`)
	r.importRows(invoiceRow("RE-1001"))

	if err := r.CheckAdoptions(t.Context()); err != nil {
		t.Fatal(err)
	}
	r.wantPostedAndOpen(0, 0)
	letters := r.wantReevaluable(3)
	if got := r.reevaluate(letters[0], true); got.Posted != 1 {
		t.Errorf("dry run: %+v, want 1 posted", got)
	}
	for i, state := range []string{"accepted", "quarantined", "accepted"} {
		if got := r.reevaluate(letters[i], false); got.State != state {
			t.Errorf("%s is %s, want %s", got.MessageID, got.State, state)
		}
	}
	r.wantReevaluable(0)
	r.wantPostedAndOpen(2, 1)

	r.must("", texts["2"], gateway.Duplicate, gateway.ToldAccepted, "I2")
	r.must("id-4", texts["4"], gateway.Duplicate, gateway.ToldAccepted, "T3 I2")
	r.must("", invoiceDated("260603", "2", "RE-1001"), gateway.Duplicate, gateway.ToldAccepted, "I8b")
	r.policy(func(p *partners.Policy) { p.FourEyes = "off" })
	r.decide(gateway.ProcessAsNew)
	r.wantPostedAndOpen(3, 0)
}
