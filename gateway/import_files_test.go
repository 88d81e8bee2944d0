package gateway_test

import (
	"bytes"
	"compress/gzip"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/format/formats"
	"github.com/edigw/edigw/partners"
)

func (r *rig) beginFileImport(dryRun bool) gateway.FileImportOptions {
	r.t.Helper()
	id := r.NewID()
	err := pgx.BeginFunc(r.t.Context(), r.Pool, func(tx pgx.Tx) error {
		_, _, err := dedup.BeginImportTx(r.t.Context(), tx, dedup.Import{ID: id, FileSHA256: sha(id.String()), Started: r.now, DryRun: dryRun}, false)
		return err
	})
	if err != nil {
		r.t.Fatal(err)
	}
	return gateway.FileImportOptions{Import: id, First: 1, Partners: []*partners.Partner{r.Partner("acme")}}
}

// importBatch imports files, and returns the counts so far with the code and address of each note.
func (r *rig) importBatch(o gateway.FileImportOptions, files ...string) (dedup.ImportCounts, []string) {
	r.t.Helper()
	batch, err := r.NewFileImport(r.t.Context(), o)
	for i := 0; err == nil && i < len(files); i++ {
		err = batch.Add(r.t.Context(), edi.Bytes([]byte(files[i])))
	}
	var im dedup.Import
	var notes []gateway.ImportNote
	if err == nil {
		err = pgx.BeginFunc(r.t.Context(), r.Pool, func(tx pgx.Tx) (err error) {
			im, notes, err = batch.ImportTx(r.t.Context(), tx, false)
			return err
		})
	}
	if err != nil {
		r.t.Fatal(err)
	}
	var codes []string
	for _, n := range notes {
		codes = append(codes, strings.TrimSpace(n.Code+" "+n.Address))
	}
	return im.Counts, codes
}

func (r *rig) mustImportFiles(want dedup.ImportCounts, files ...string) {
	r.t.Helper()
	if got, notes := r.importBatch(r.beginFileImport(false), files...); got != want {
		r.t.Fatalf("imported %+v with notes %q, want %+v", got, notes, want)
	}
}

// effectOf delivers a payload under a new transport ID, and returns "posted", "held", "duplicate" or "rejected".
func (r *rig) effectOf(payload string) string {
	r.t.Helper()
	const held = `select coalesce(sum(cardinality(digests)), 0) from drift_alert`
	before := r.count(held)
	receipt, err := r.deliver("acme", uuid.NewString(), payload)
	switch {
	case err != nil:
		r.t.Fatal(err)
	case receipt.Posted > 0:
		return "posted"
	case r.count(held) > before:
		return "held"
	case receipt.Answer == gateway.ToldAccepted:
		return "duplicate"
	}
	return "rejected"
}

// edited applies replacements, each of which must change the text.
func edited(text string, oldNew ...string) string {
	for pair := range slices.Chunk(oldNew, 2) {
		if !strings.Contains(text, pair[0]) {
			panic("the text lacks " + pair[0])
		}
		text = strings.ReplaceAll(text, pair[0], pair[1])
	}
	return text
}

func TestDeliveriesAfterAFileImport(t *testing.T) {
	t.Parallel()
	dated := func(date, ref string, ms ...message) string {
		return interchangeFrom("9520001000010:14", date+":0900", ref, ms...)
	}
	file := func(ref string, ms ...message) string { return dated("260603", ref, ms...) }
	r1, r2, changed := message{number: "R-1"}, message{number: "R-2"}, message{number: "R-1", amount: "90.00"}
	asTest := func(text string) string { return edited(text, "'UNH", "++++++1'UNH") }
	cancelling := func(text string) string { return edited(text, "R-1+9", "R-1+1") }
	unnumbered := func(ref, text string) string {
		return "UNB+UNOC:3+9520001000010:14+9520002000019:14+260603:0900+" + ref + "'UNH+1+GENRAL:D:96A:UN'FTX+AAI+++" + text + "'UNT+3+1'UNZ+1+" + ref + "'"
	}
	var zipped bytes.Buffer
	w := gzip.NewWriter(&zipped)
	if _, err := w.Write([]byte(file("1", r1))); errors.Join(err, w.Close()) != nil {
		t.Fatal(err)
	}
	type delivery struct{ text, want string }
	for name, c := range map[string]struct {
		change func(*partners.Partner)
		files  []string
		counts dedup.ImportCounts
		then   []delivery
	}{
		"one invoice": {nil, []string{file("1", r1) + "\r\n"}, dedup.ImportCounts{Added: 1}, []delivery{
			{file("1", r1), "duplicate"},
			{dated("261129", "2", r1), "duplicate"},
			{edited(file("3", r1), "R-1+9", "R-1+31"), "duplicate"},
			{file("1", changed), "held"},
			{file("4", changed), "held"},
			{file("5", message{number: "r 001"}), "held"},
			{cancelling(file("6", r1)), "held"},
			{edited(file("7", r1), "137:20261127", "137:20270104"), "held"},
			{edited(file("8", r1), "137:20261127", "137:20271127"), "posted"},
			{dated("261129", "1", r2), "held"},
			{dated("261129", "9", r2), "posted"},
		}},
		"reuse_after counts from the interchange date": {func(p *partners.Partner) { p.Policy.ReuseAfter = 30 * 24 * time.Hour },
			[]string{file("1", r1), dated("261120", "2", message{number: "R-3"}), file("3", message{number: "R-5"})}, dedup.ImportCounts{Added: 3}, []delivery{
				{dated("261129", "1", r2), "posted"},
				{file("1", r1), "duplicate"},
				{dated("261129", "2", message{number: "R-4"}), "held"},
				{dated("261129", "3", message{number: "R-5", amount: "90.00"}), "held"},
			}},
		"the latest use of a reference counts": {func(p *partners.Partner) { p.Policy.ReuseAfter = 30 * 24 * time.Hour },
			[]string{file("1", r1), dated("261120", "1", r2), file("1", r1)}, dedup.ImportCounts{Added: 1, Differs: 1, Known: 1}, []delivery{
				{dated("261129", "1", message{number: "R-3"}), "held"},
				{file("1", r1), "duplicate"},
				{dated("261120", "1", r2), "duplicate"},
			}},
		"unreliable references": {func(p *partners.Partner) { p.Policy.ControlReference = "unreliable" },
			[]string{file("1", r1)}, dedup.ImportCounts{Added: 1}, []delivery{
				{file("1", r1), "duplicate"}, {file("1", changed), "held"}, {file("1", r2), "posted"},
			}},
		"a rejected file and its correction": {nil, []string{file("1", message{number: "R-1", bad: "count"}), file("1", r1)},
			dedup.ImportCounts{Faulty: 1, Added: 1}, []delivery{{file("1", r1), "duplicate"}, {file("2", r1), "duplicate"}}},
		"a rejected file whose correction is still due": {nil, []string{file("1", r1, message{number: "R-2", bad: "count"})},
			dedup.ImportCounts{Faulty: 1}, []delivery{{file("1", r1, r2), "held"}, {file("2", r1), "held"}, {file("3", r2), "held"}}},
		"an invoice that cannot be mapped": {nil, []string{file("1", message{number: "R-1", amount: "many"})},
			dedup.ImportCounts{Faulty: 1}, []delivery{{file("2", r1), "held"}}},
		"a truncated file": {nil, []string{strings.Split(file("1", r1), "UNS")[0]}, dedup.ImportCounts{Faulty: 1},
			[]delivery{{file("1", r1), "held"}}},
		"a cancelled invoice may be issued again": {nil, []string{file("1", r1), cancelling(file("2", r1))}, dedup.ImportCounts{Added: 2}, []delivery{
			{file("1", r1), "duplicate"}, {cancelling(file("2", r1)), "duplicate"}, {dated("261129", "3", r1), "held"},
		}},
		"a test interchange": {nil, []string{asTest(file("1", r1))}, dedup.ImportCounts{Added: 1}, []delivery{
			{asTest(file("2", r1)), "duplicate"}, {file("1", r1), "posted"},
		}},
		"a file from before the window": {nil, []string{dated("220603", "1", r1), dated("220603", "2", r2)}, dedup.ImportCounts{Expired: 2}, []delivery{
			{dated("220603", "1", r1), "duplicate"}, {dated("261129", "3", changed), "held"}, {dated("261129", "2", message{number: "R-3"}), "posted"},
		}},
		"two interchanges in a file": {nil, []string{file("1", r1) + "\n" + file("2", r2)}, dedup.ImportCounts{Added: 1}, []delivery{
			{file("2", r2), "duplicate"}, {file("1", r1), "duplicate"},
		}},
		"a compressed file": {nil, []string{zipped.String()}, dedup.ImportCounts{Added: 1}, []delivery{{file("1", r1), "duplicate"}}},
		"a message without a number": {func(p *partners.Partner) { p.Types = []string{"GENRAL"} },
			[]string{unnumbered("1", "closed")}, dedup.ImportCounts{Added: 1}, []delivery{
				{unnumbered("1", "closed"), "duplicate"}, {unnumbered("2", "closed"), "held"}, {unnumbered("3", "open"), "posted"},
			}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := newRig(t)
			r.set("acme", noAddress, c.change)
			if got, _ := r.importBatch(r.beginFileImport(true), c.files...); got != c.counts {
				t.Errorf("a dry run counts %+v, want %+v", got, c.counts)
			}
			if n := r.count(`select (select count(*) from inbox) + (select count(*) from document_key)`); n != 0 {
				t.Errorf("a dry run stored %d keys", n)
			}
			r.mustImportFiles(c.counts, c.files...)
			if n := r.count(`select (select count(*) from document) + (select count(*) from outbox) + (select count(*) from acknowledgement) +
				(select count(*) from payload) + (select count(*) from delivery)`); n != 0 {
				t.Errorf("the import stored %d documents, events, acknowledgements, payloads or deliveries", n)
			}
			for i, d := range c.then {
				if got := r.effectOf(d.text); got != d.want {
					t.Errorf("delivery %d is %s, want %s", i+1, got, d.want)
				}
			}
		})
	}
}

func TestFileImportIgnoresStageStateAndAcceptedTypes(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.set("acme", noAddress, func(p *partners.Partner) { p.Testing, p.Active, p.Types = true, false, []string{"DESADV"} })
	r.mustImportFiles(dedup.ImportCounts{Added: 1}, invoiceDated("260603", "1", "R-1"))
	r.set("acme", noAddress, func(p *partners.Partner) { p.Testing, p.Active, p.Types = false, true, []string{"INVOIC"} })
	r.must("", invoiceDated("260603", "1", "R-1"), gateway.Duplicate, gateway.ToldAccepted, "I2")
	if got := r.effectOf(invoiceDated("261129", "2", "R-1")); got != "duplicate" {
		t.Errorf("the invoice is %s under a new reference", got)
	}
}

func TestFileImportBesideReceivedInterchanges(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.policy(func(p *partners.Policy) { p.FourEyes = "off" })
	old, received := invoiceDated("260603", "1", "R-1"), invoiceDated("261129", "1", "R-2")
	first := r.must("", received, gateway.First, gateway.ToldAccepted, "I1b")
	r.mustImportFiles(dedup.ImportCounts{Differs: 1, Known: 1}, old, received)
	r.mustImportFiles(dedup.ImportCounts{Known: 1}, old)
	r.must("", old, gateway.Duplicate, gateway.ToldAccepted, "I2")
	if again := r.must("", received, gateway.Duplicate, gateway.ToldAccepted, "I2"); !bytes.Equal(again.Rendered.Body, first.Rendered.Body) {
		t.Errorf("the stored response has changed to %s", again.Rendered.Body)
	}
	if got := r.effectOf(interchange("2", message{number: "R-1", amount: "90.00"})); got != "held" {
		t.Fatalf("a changed copy is %s", got)
	}
	r.decide(gateway.ProcessAsNew)
	r.wantPostedAndOpen(2, 0)
}

func TestFileImportLetsAnOperatorReleaseTheCorrectionOfARejectedFile(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.policy(func(p *partners.Policy) { p.FourEyes = "off" })
	rejected := interchange("1", message{number: "R-1", bad: "count"})
	r.mustImportFiles(dedup.ImportCounts{Faulty: 1}, rejected)
	if resent, corrected := r.effectOf(rejected), r.effectOf(interchange("1", message{number: "R-1"})); resent != "rejected" || corrected != "held" {
		t.Fatalf("the resend is %s, and the correction is %s", resent, corrected)
	}
	r.decide(gateway.ProcessAsNew)
	r.wantPostedAndOpen(1, 0)
}

func TestFileImportOfXML(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.Formats = formats.All(nil)
	r.acceptUBL()
	stranger := strings.ReplaceAll(envelopedUBL(3), "9520001000010", "9520009000012")
	counts, notes := r.importBatch(r.beginFileImport(false), envelopedUBL(1), bareUBL(2), stranger)
	if want := []string{"no-sender", "unknown-sender 0088:9520009000012"}; counts != (dedup.ImportCounts{Added: 1, Faulty: 2}) || !slices.Equal(notes, want) {
		t.Errorf("without a carrier: %+v, %q", counts, notes)
	}
	o := r.beginFileImport(false)
	o.Carrier = r.Partner("acme")
	if counts, notes := r.importBatch(o, bareUBL(2), stranger); counts != (dedup.ImportCounts{Added: 2}) {
		t.Errorf("with a carrier: %+v, %q", counts, notes)
	}
	r.must("", edited(envelopedUBL(1), "\n", "\n "), gateway.Duplicate, gateway.ToldAccepted, "I8c")
	for i, d := range []struct{ text, want string }{
		{envelopedUBL(1), "duplicate"}, {bareUBL(1), "duplicate"}, {bareUBL(2), "duplicate"}, {envelopedUBL(2), "duplicate"},
		{stranger, "duplicate"}, {edited(bareUBL(1), ">9.59<", ">9.95<"), "held"}, {bareUBL(4), "posted"},
	} {
		if got := r.effectOf(d.text); got != d.want {
			t.Errorf("delivery %d is %s, want %s", i+1, got, d.want)
		}
	}
}

func TestFileImportExplainsEveryOtherFile(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.Formats = formats.All(nil)
	invoice := invoiceDated("260603", "1", "R-1")
	const header = "as2-from: ACME\r\nas2-to: NORTH\r\nmessage-id: <1@acme>\r\ncontent-type: application/pkcs7-mime;\r\n name=smime.p7m\r\n"
	for name, c := range map[string]struct {
		text, note string
		faulty     int64
	}{
		"empty":                        {"", "empty", 0},
		"blank":                        {" \r\n", "empty", 0},
		"sent to a partner":            {edited(invoice, "+9520001000010:14+9520002000019:14+", "+9520002000019:14+9520001000010:14+"), "outbound", 0},
		"sent to a former partner":     {edited(invoice, "+9520001000010:14+9520002000019:14+", "+9520002000019:14+GONE:ZZ+"), "outbound", 0},
		"MDN":                          {"Final-Recipient: rfc822; NORTH\r\nDisposition: automatic-action/MDN-sent-automatically; processed\r\n", "receipt", 0},
		"AS4 receipt":                  {`<?xml version="1.0"?><S:Envelope xmlns:S="s"><S:Header><Messaging><SignalMessage><Receipt/></SignalMessage></Messaging></S:Header></S:Envelope>`, "receipt", 0},
		"AS2 header with attributes":   {"Headers:\n" + header + "\nAttributes:\nsource_ip: /127.0.0.1\n", "metadata", 0},
		"AS2 header as properties":     {"#Wed Jun 03\nas2-from = ACME\nsubject = EDI\n", "metadata", 0},
		"phase2's AS2 header":          {"Message Headers:\n" + header + "\nAttributes:\nsource_ip: 127.0.0.1\n", "metadata", 0},
		"ebMS metadata":                {`<?xml version="1.0"?>` + "\n" + `<MessageMetaData xmlns="urn:example"><PayloadInfo/></MessageMetaData>`, "metadata", 0},
		"AS2 header with a body":       {header + "\r\nMIAGCSqGSIb3DQEHA6CAMIACAQAx/ggFW\r\n", "unreadable", 1},
		"XML with an encoded payload":  {`<ebmsMessage><Messaging/><Payloads><Payload>VU5CK1VOT0M6Mw==</Payload></Payloads></ebmsMessage>`, "unreadable", 1},
		"CSV":                          {"number;amount\nR-1;100.00\n", "unreadable", 1},
		"damaged gzip":                 {"\x1f\x8b\x08\x00\x00\x00\x00\x00\x00\x03\xff\xff", "unreadable", 1},
		"truncated":                    {invoice[:len(invoice)/2], "invalid", 1},
		"unknown sender, repeatedly":   {strings.Repeat(edited(invoice, "+9520001000010:14+", "+NEW:ZZ+"), 3), "unknown-sender ZZ:NEW", 1},
		"addressed to another company": {edited(invoice, "+9520002000019:14+", "+OTHER:ZZ+"), "unknown-recipient ZZ:OTHER", 1},
	} {
		counts, notes := r.importBatch(r.beginFileImport(true), c.text)
		if counts != (dedup.ImportCounts{Faulty: c.faulty}) || !slices.Equal(notes, []string{c.note}) {
			t.Errorf("%s: %+v and notes %q, want %d faulty and %q", name, counts, notes, c.faulty, c.note)
		}
	}
}

func TestFileImportBoundsTheVariantsOfAKey(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	var files []string
	for n := range 101 {
		files = append(files, invoiceDated("260603", "1", fmt.Sprint("R-", n)))
	}
	counts, notes := r.importBatch(r.beginFileImport(false), files...)
	if counts != (dedup.ImportCounts{Added: 1, Differs: 99, Faulty: 1}) || !slices.Equal(notes, []string{"repeated-reference acme"}) {
		t.Errorf("%+v, %q", counts, notes)
	}
	if got := r.effectOf(files[100]); got != "held" {
		t.Errorf("the interchange beyond the limit is %s", got)
	}
}
