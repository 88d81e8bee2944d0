package gateway_test

import (
	"bytes"
	"crypto/sha256"
	"io"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/format/codec"
	"github.com/edigw/edigw/internal/format/formats"
	"github.com/edigw/edigw/internal/store/journal"
	"github.com/edigw/edigw/internal/testkit"
	"github.com/edigw/edigw/internal/testkit/mailtest"
	"github.com/edigw/edigw/internal/testkit/pdftest"
	"github.com/edigw/edigw/internal/testkit/twin"
)

// hybrid returns a PDF with the given text on its page that embeds the invoices.
func hybrid(page string, invoices ...string) string {
	p := pdftest.PDF{Text: page, Image: 500}
	for _, xml := range invoices {
		p.Files = append(p.Files, pdftest.Invoice(xml))
	}
	return string(p.Bytes())
}

func ciiInvoice(number string) string { return twin.Invoice{Number: number}.In("CII") }

// storedPDFs returns the PDFs that are stored for an XML invoice, oldest first.
func (r *rig) storedPDFs(xml string) (list []string) {
	r.t.Helper()
	rows, err := journal.Reader{Pool: r.Pool}.List(r.t.Context(), journal.Filter{Partners: []string{"acme"}, Limit: 100})
	if err != nil {
		r.t.Fatal(err)
	}
	seen := map[uuid.UUID]bool{}
	for _, row := range slices.Backward(rows) {
		if row.Payload == nil || seen[*row.Payload] {
			continue
		}
		seen[*row.Payload] = true
		exhibits, err := journal.ReadEvidence(r.t.Context(), r.Pool, "acme", *row.Payload, *row.PayloadIn)
		if err != nil {
			r.t.Fatal(err)
		}
		for _, x := range exhibits {
			if digest, ok := gateway.PDFOf(x.Name, sha(xml)); ok {
				content, err := io.ReadAll(x)
				if err != nil || sha256.Sum256(content) != [32]byte(digest) {
					r.t.Fatalf("exhibit %s has another digest, %v", x.Name, err)
				}
				list = append(list, string(content))
			}
		}
	}
	return list
}

func TestHybridPDFIsPostedOnceAndEachPDFIsStored(t *testing.T) {
	t.Parallel()
	r := newFormatsRig(t)
	xml := ciiInvoice("P-1")
	first, second, third := hybrid("first", xml), hybrid("second", xml), hybrid("third", xml)
	r.expectXML("acme", "a", first, gateway.ToldAccepted, 1)
	for _, c := range [][2]string{{"a", first}, {"b", second}, {"b", second}, {"", xml}, {"", asGzip(third)}} {
		if got := r.expectXML("acme", c[0], c[1], gateway.ToldAccepted, 1); got.Verdict != gateway.Duplicate {
			t.Errorf("transport ID %q: %s", c[0], got.Verdict)
		}
	}
	if got := r.storedPDFs(xml); !slices.Equal(got, []string{first, second, third}) {
		t.Errorf("%d PDFs are stored, or they differ", len(got))
	}

	xml = ciiInvoice("P-2")
	r.expectXML("acme", "", xml, gateway.ToldAccepted, 2)
	r.expectXML("acme", "", hybrid("late", xml), gateway.ToldAccepted, 2)
	if got := r.storedPDFs(xml); len(got) != 1 {
		t.Errorf("%d PDFs are stored for an invoice that first came as XML", len(got))
	}
}

func TestSeveralInvoicesAndPDFsInOnePayload(t *testing.T) {
	t.Parallel()
	text, err := os.ReadFile(testkit.Root(t, "internal/format/xmldoc/testdata/zugferd1.xml"))
	if err != nil {
		t.Fatal(err)
	}
	old := string(text)
	current := strings.NewReplacer("urn:ferd:CrossIndustryDocument:invoice:1p0:comfort", "urn:cen.eu:en16931:2017",
		"urn:ferd:CrossIndustryDocument:invoice:1p0", "urn:un:unece:uncefact:data:standard:CrossIndustryInvoice:100",
		"CrossIndustryDocument", "CrossIndustryInvoice", "Entity:12", "Entity:100", "DataType:15", "DataType:100",
		"SpecifiedExchangedDocumentContext", "ExchangedDocumentContext", "HeaderExchangedDocument", "ExchangedDocument",
		"SpecifiedSupplyChainTradeTransaction", "SupplyChainTradeTransaction", "ApplicableSupplyChain", "ApplicableHeader",
		"SpecifiedSupplyChain", "SpecifiedLine", "ApplicablePercent", "RateApplicablePercent",
		"SpecifiedTradeSettlementMonetarySummation><L", "SpecifiedTradeSettlementLineMonetarySummation><L",
		"t></SpecifiedTradeSettlementMonetarySummation", "t></SpecifiedTradeSettlementLineMonetarySummation",
		"SpecifiedTradeSettlementMonetarySummation", "SpecifiedTradeSettlementHeaderMonetarySummation",
		"<ID>PO-7</ID>", "<IssuerAssignedID>PO-7</IssuerAssignedID>").Replace(old)
	numbered := func(xml, number string) string { return strings.Replace(xml, "Z-1", number, 1) }
	edifact := func(number string) string { return twin.Invoice{Number: number}.In("EDIFACT") }
	packaged := func(first, content, invoice string) string {
		return string(mailtest.ZIP(mailtest.Member{Name: first, Content: []byte(content), Stored: true},
			mailtest.Member{Name: "a.xml", Content: []byte(invoice)}))
	}
	plain, damaged, same := hybrid("terms"), "%PDF-1.7\n%%EOF\n", ciiInvoice("S")

	r := newFormatsRig(t)
	for _, c := range []struct {
		name  string
		parts []string
		want  string // the outcome, then each document's state and each error's code
	}{
		{"two versions", []string{hybrid("", old, current)}, "accepted posted absorbed"},
		{"versions with two accounts", []string{hybrid("", numbered(current, "A"), strings.Replace(numbered(old, "A"), "202051", "202052", 1))}, "accepted posted held"},
		{"CII and UBL", []string{hybrid("", twin.Invoice{Number: "B"}.In("UBL"), ciiInvoice("B"))}, "accepted posted absorbed"},
		{"two invoices", []string{hybrid("", ciiInvoice("C"), ciiInvoice("D"))}, "accepted posted posted"},
		{"concatenated PDFs", []string{hybrid("", ciiInvoice("E")) + hybrid("", ciiInvoice("F"))}, "accepted posted posted"},
		{"interchange and PDF", []string{edifact("G") + "\n" + hybrid("", ciiInvoice("H"))}, "accepted posted posted"},
		{"INVOIC and its PDF", []string{edifact("I"), hybrid("", ciiInvoice("I"))}, "accepted posted absorbed"},
		{"XML and its PDF", []string{same, hybrid("", same)}, "accepted posted"},
		{"plain PDF beside a hybrid one", []string{plain, hybrid("", ciiInvoice("J"))}, "accepted posted"},
		{"damaged PDF beside an interchange", []string{damaged, edifact("K")}, "accepted posted"},
		{"damaged PDF beside a hybrid one", []string{damaged, hybrid("", ciiInvoice("L"))}, "partly posted pdf-unreadable"},
		{"ASiC-E beside an interchange", []string{edifact("O"), packaged("mimetype", "application/vnd.etsi.asic-e+zip", ciiInvoice("P"))},
			"accepted posted posted"},
		{".NET archive beside an interchange", []string{edifact("Q"), packaged("[Content_Types].xml", `<Types xmlns="urn:t"/>`, ciiInvoice("R"))},
			"accepted posted posted"},
		{"workbook beside an interchange", []string{edifact("T"), string(mailtest.Workbook())}, "accepted posted"},
		{"workbook before an interchange", []string{string(mailtest.Workbook()) + edifact("U")}, "accepted posted"},
		{"plain PDF", []string{plain}, "rejected pdf-without-invoice"},
		{"plain and damaged PDF", []string{plain, damaged}, "rejected pdf-without-invoice pdf-unreadable"},
		{"truncated PDF", []string{hybrid("", ciiInvoice("M"))[:1500]}, "rejected pdf-unreadable"},
		{"other XML", []string{hybrid("", "<Invoice/>")}, "rejected unsupported-format"},
		{"too many PDFs", []string{strings.Repeat(plain, 100), hybrid("", ciiInvoice("N"))},
			"rejected " + strings.Repeat("pdf-without-invoice ", 100) + "pdf-limit-exceeded"},
	} {
		payload := strings.Join(c.parts, "")
		d := &gateway.Delivery{Transport: "as4", Partner: r.Partner("acme"), Payload: edi.Bytes([]byte(payload)), SHA256: sha(payload),
			Received: time.Now(), Render: render}
		if len(c.parts) > 1 {
			d.Parts = []int64{int64(len(c.parts[0])), int64(len(payload))}
		}
		const stored = `select count(*) from payload where position($1::bytea in body) = 1`
		before := r.count(stored, []byte(payload))
		receipt, err := r.Receive(t.Context(), d)
		if err != nil {
			t.Fatalf("%s: %v", c.name, err)
		}
		got := []string{receipt.Outcome()}
		for _, item := range receiptItems(t, receipt) {
			for _, d := range item.Documents {
				got = append(got, d.State)
			}
			for _, f := range item.Findings {
				if f.Refuses() {
					got = append(got, f.Code)
				}
			}
		}
		if strings.Join(got, " ") != c.want {
			t.Errorf("%s: got %v, want %s\n%s", c.name, got, c.want, receipt.Rendered.Body)
		}
		if r.count(stored, []byte(payload)) != before+1 {
			t.Errorf("%s: the received bytes are not stored once", c.name)
		}
	}
	if n := r.count(`select count(*) from document where number = 'S'`); n != 1 {
		t.Errorf("XML and its PDF: %d documents", n)
	}
}

func TestStoredPDFIsProcessedLater(t *testing.T) {
	t.Parallel()
	r := newFormatsRig(t)
	if got := r.formatOutcome(twin.Invoice{Number: "P-1"}.In("EDIFACT")); got != "posted" {
		t.Fatal(got)
	}
	if got := r.formatOutcome(hybrid("", twin.Invoice{Number: "P-1", Account: "DE89370400440532013000"}.In("CII"))); got != heldCritical {
		t.Fatalf("a PDF with another account: %s", got)
	}
	r.decide(gateway.KeepOriginal)

	// A reused transport ID quarantines the received bytes, which the decision unwraps again.
	r.expectXML("acme", "a", hybrid("", ciiInvoice("P-2")), gateway.ToldAccepted, 2)
	xml := ciiInvoice("P-3")
	r.expectXML("acme", "a", hybrid("", xml), gateway.ToldDrift, 2)
	r.decide(gateway.ProcessPayload)
	if r.live("P-3") != 1 || !slices.Contains(r.storedPDFs(xml), hybrid("", xml)) {
		t.Error("the decision did not post the invoice with its PDF")
	}

	r.deferring()
	r.expectXML("acme", "", hybrid("", ciiInvoice("P-4")), gateway.ToldDeferred, 3)
	if r.works(1); r.live("P-4") != 1 {
		t.Error("the deferred invoice is not live")
	}
}

func TestPDFThatWasRejectedAsUnreadableCanBeSentAgain(t *testing.T) {
	t.Parallel()
	r := newFormatsRig(t)
	r.Formats = []codec.Format{formats.EDIFACT(nil)} // test/compat uses a released binary instead
	payloads := map[string]string{"": hybrid("", ciiInvoice("P-1")), "a": hybrid("", ciiInvoice("P-2"))}
	r.expectXML("acme", "", payloads[""], gateway.ToldUnreadable, 0)
	stored := r.expectXML("acme", "a", payloads["a"], gateway.ToldUnreadable, 0).Rendered.Body
	r.Formats = formats.All(nil)
	if got := r.expectXML("acme", "a", payloads["a"], gateway.ToldUnreadable, 0).Rendered.Body; !bytes.Equal(got, stored) {
		t.Errorf("the retry got %s, want %s", got, stored)
	}
	r.expectXML("acme", "b", payloads["a"], gateway.ToldAccepted, 1)
	r.expectXML("acme", "", payloads[""], gateway.ToldAccepted, 2)
}
