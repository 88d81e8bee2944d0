package gateway_test

import (
	"bytes"
	"encoding/base64"
	"encoding/pem"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/format/codec"
	"github.com/edigw/edigw/internal/format/formats"
	"github.com/edigw/edigw/internal/format/unwrap"
	"github.com/edigw/edigw/internal/testkit/mailtest"
)

func members(files ...string) (list []mailtest.Member) {
	for i, content := range files {
		list = append(list, mailtest.Member{Name: fmt.Sprint("file-", i), Content: []byte(content), Stored: i%2 == 1})
	}
	return list
}

func asZIP(files ...string) string  { return string(mailtest.ZIP(members(files...)...)) }
func asTNEF(files ...string) string { return string(mailtest.TNEF(members(files...)...)) }
func asP7M(file string) string      { return string(mailtest.P7M([]byte(file))) }

// asBER returns asP7M with indefinite lengths and fragmented content, as streaming signers write it.
func asBER(file string) string {
	var rewrite func(der []byte) []byte
	rewrite = func(der []byte) (ber []byte) {
		for len(der) > 0 {
			head, length := 2, int(der[1])
			if length > 0x80 {
				head, length = 2+length&0x7F, 0
				for _, b := range der[2:head] {
					length = length<<8 | int(b)
				}
			}
			switch content := der[head : head+length]; {
			case string(content) == file:
				ber = append(ber, 0x24, 0x80)
				for piece := range slices.Chunk(content, 100) {
					ber = append(append(ber, 0x04, byte(len(piece))), piece...)
				}
				ber = append(ber, 0, 0)
			case bytes.Contains(content, []byte(file)):
				ber = slices.Concat(ber, []byte{der[0], 0x80}, rewrite(content), []byte{0, 0})
			default:
				ber = append(ber, der[:head+length]...)
			}
			der = der[head+length:]
		}
		return ber
	}
	return string(rewrite(mailtest.P7M([]byte(file))))
}

func TestInvoiceInAnyContainerIsPostedOnce(t *testing.T) {
	t.Parallel()
	r := newFormatsRig(t)
	armoured := func(s string) string {
		return string(pem.EncodeToMemory(&pem.Block{Type: "PKCS7", Bytes: []byte(asP7M(s))}))
	}
	encoded := func(s string) string { return base64.StdEncoding.EncodeToString([]byte(asBER(s))) }
	for i, wrap := range []func(string) string{
		asP7M, asBER, armoured, encoded,
		func(s string) string { return "\uFEFF" + wrapAt(encoded(s), 64, "\r\n") + "\r\n" },
		func(s string) string { return asBER(asP7M(armoured(s))) + "\r\n" },
		func(s string) string { return asP7M(string(mailtest.File("a.xml", []byte(s)))) },
		func(s string) string { return asP7M(hybrid("", s)) },
		func(s string) string { return asZIP(s) + "\r\n" },
		func(s string) string { return asZIP("Read me", hybrid("", s)) },
		func(s string) string { return asGzip(asZIP(asP7M(s), asGzip(s))) },
		func(s string) string { return asTNEF(asZIP(s)) },
		func(s string) string { return string(mailtest.Envelope("", []byte(hybrid("", s)))) },
	} {
		number := fmt.Sprint("C-", i)
		xml := ciiInvoice(number)
		for _, payload := range []string{wrap(xml), wrap(xml), xml} {
			if receipt := r.receive("", payload); receipt.Answer != gateway.ToldAccepted || r.live(number) != 1 || r.posted() != i+1 {
				t.Fatalf("container %d: %s", i, receipt.Rendered.Body)
			}
		}
	}
}

func TestFilesThatAreNotReadAreReported(t *testing.T) {
	t.Parallel()
	r := newFormatsRig(t)
	lost, plain := ciiInvoice("lost"), hybrid("terms")
	// withField changes a field of the last directory entry.
	withField := func(archive string, offset int, value byte) string {
		b := []byte(archive)
		b[bytes.LastIndex(b, []byte("PK\x01\x02"))+offset] |= value
		return string(b)
	}
	for name, c := range map[string]struct{ payload, outcome, code string }{
		"plain PDF beside an invoice": {asZIP(ciiInvoice("1"), plain), "accepted", unwrap.CodeFileUnread},
		"password":                    {withField(asZIP(ciiInvoice("2"), lost), 8, 1), "partly", unwrap.CodeFileUnread},
		"unknown compression":         {withField(asZIP(ciiInvoice("3"), lost), 10, 9), "partly", unwrap.CodeFileUnread},
		"wrong checksum":              {strings.Replace(asZIP(ciiInvoice("4"), lost), "lost", "last", 1), "partly", unwrap.CodeFileUnread},
		"text before XML":             {asZIP(ciiInvoice("5"), "Warning\n"+lost), "partly", unwrap.CodeFileUnread},
		"only a plain PDF":            {asZIP(plain), "rejected", unwrap.CodeNoDocument},
		"empty archive":               {asZIP(), "rejected", unwrap.CodeNoDocument},
		"truncated archive":           {asZIP(lost)[:300], "rejected", unwrap.CodeUnreadable},
		"two archives":                {asZIP(lost) + asZIP(ciiInvoice("last")), "rejected", unwrap.CodeUnreadable},
		"two archives of one size":    {asZIP("", lost) + asZIP("", ciiInvoice("last")), "rejected", unwrap.CodeUnreadable},
		"invoice after an archive":    {asZIP(ciiInvoice("last")) + lost, "rejected", unwrap.CodeUnreadable},
		"truncated winmail.dat":       {asTNEF(lost)[:300], "rejected", unwrap.CodeUnreadable},
		"altered signed file":         {strings.Replace(asP7M(lost), "lost", "last", 1), "rejected", unwrap.CodeUnreadable},
		"truncated signed file":       {asBER(lost)[:len(lost)+200], "rejected", unwrap.CodeUnreadable},
		"two signed files":            {asP7M(lost) + asP7M(ciiInvoice("last")), "rejected", unwrap.CodeUnreadable},
		"plain PDF in an envelope":    {string(mailtest.Envelope("1", []byte(plain))), "rejected", unwrap.CodeNoDocument},
		"text before an envelope":     {"Warning\n" + string(mailtest.Envelope("3", []byte(hybrid("", lost)))), "rejected", edi.CodeText},
		"two envelopes":               {strings.Repeat(string(mailtest.Envelope("2", []byte(hybrid("", lost)))), 2), "rejected", unwrap.CodeUnreadable},
	} {
		receipt := r.receive("", c.payload)
		if receipt.Outcome() != c.outcome || !slices.ContainsFunc(receiptItems(t, receipt), func(item gateway.InterchangeReceipt) bool {
			return slices.ContainsFunc(item.Findings, func(f gateway.Finding) bool { return f.Code == c.code })
		}) {
			t.Errorf("%s: %s: %s", name, receipt.Outcome(), receipt.Rendered.Body)
		}
	}
	if n := r.posted(); n != 5 {
		t.Errorf("%d documents were posted, want 5", n)
	}
}

func TestFacturXInAPeppolEnvelopeKeepsItsHeaderAndPDF(t *testing.T) {
	t.Parallel()
	r := newFormatsRig(t)
	payload, err := os.ReadFile("testdata/factur-x-in-envelope.xml")
	if err != nil {
		t.Fatal(err)
	}
	for range 2 {
		receipt := r.receive("", string(payload))
		if receipt.Answer != gateway.ToldAccepted || !strings.Contains(receipt.MessageID, "y-15") || !strings.Contains(receipt.MessageID, "999000417") {
			t.Fatalf("%s: %s", receipt.MessageID, receipt.Rendered.Body)
		}
	}
	if n := r.count(`select count(*) from document where number = 'Y-15' and tax_inclusive = 120.00 and currency = 'EUR'`); n != 1 || r.posted() != 1 {
		t.Errorf("%d invoices for 120.00 EUR", n)
	}
	if r.count(`select count(*) from evidence where media_type = 'application/pdf' and position('%PDF-'::bytea in body) = 1`) == 0 {
		t.Error("the PDF is not stored")
	}

	// The second invoice of a PDF does not drift from the first, and an invoice keeps its encoding.
	latin1 := strings.NewReplacer("UTF-8", "ISO-8859-1", "ü", "\xFC").Replace(mailtest.CII("E-2", mailtest.IBAN))
	receipt := r.receive("", string(mailtest.Envelope("für", []byte(hybrid("", ciiInvoice("E-1"), latin1)))))
	if receipt.Posted != 2 || r.count(`select count(*) from document d where d::text like '%Müster%'`) != 1 {
		t.Errorf("two invoices: %s", receipt.Rendered.Body)
	}
}

// FuzzContainers checks that no container causes a local failure, and that each of its files has an outcome.
func FuzzContainers(f *testing.F) {
	good := interchange("REF1", message{number: "R-1"})
	for _, seed := range []string{asZIP(good, good), asTNEF(good), asP7M(good), asBER(good), asZIP(asGzip(good), string(mailtest.PNG(1, 1))),
		string(pem.EncodeToMemory(&pem.Block{Type: "CMS", Bytes: []byte(asP7M(good))})), string(mailtest.Envelope("1", []byte(hybrid("", "<Invoice/>")))),
		string(mailtest.Mail("a@b.example", "s", mailtest.Text("Hello\n"+good), mailtest.Forwarded([]byte(good))))} {
		f.Add([]byte(seed))
	}
	all := formats.All(nil)
	f.Fuzz(func(t *testing.T, data []byte) {
		if _, _, err := unwrap.IsCompleteContainer(edi.Bytes(data)); err != nil {
			t.Fatal(err)
		}
		text, err := gateway.Unwrap(edi.Bytes(data), all, codec.Reading{})
		if edi.AsError(err) != nil {
			return
		} else if err != nil {
			t.Fatal(err)
		}
		defer func() { _ = text.Close() }()
		for _, file := range text.Files() {
			if file.Outcome == "" || file.Outcome != unwrap.Opened && file.Outcome != unwrap.Found && (file.Reason == "" || file.Detail == "") {
				t.Errorf("%+v has no outcome or no reason", file)
			}
		}
	})
}
