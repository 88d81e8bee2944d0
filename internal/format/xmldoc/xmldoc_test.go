package xmldoc_test

import (
	"bytes"
	"encoding/base64"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"unicode/utf16"

	"github.com/google/go-cmp/cmp"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/edifact"
	"github.com/edigw/edigw/internal/doc/compare"
	"github.com/edigw/edigw/internal/doc/difference"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/format/readers"
	"github.com/edigw/edigw/internal/format/xmldoc"
)

// sample returns a file of testdata. Each pair of changes replaces the first occurrence of a text.
func sample(t testing.TB, name string, changes ...string) string {
	t.Helper()
	b, err := os.ReadFile("testdata/" + name + ".xml")
	if err != nil {
		t.Fatal(err)
	}
	text := string(b)
	for pair := range slices.Chunk(changes, 2) {
		if !strings.Contains(text, pair[0]) {
			t.Fatalf("%s does not contain %q", name, pair[0])
		}
		text = strings.Replace(text, pair[0], pair[1], 1)
	}
	return text
}

func enveloped(text, instance string) string {
	_, body, _ := strings.Cut(text, "?>")
	return `<s:StandardBusinessDocument xmlns:s="http://www.unece.org/cefact/namespaces/StandardBusinessDocumentHeader">
<s:StandardBusinessDocumentHeader>
<s:Sender><s:Identifier Authority="iso6523-actorid-upis">0088:9520001000010</s:Identifier></s:Sender>
<s:Receiver><s:Identifier Authority="GS1">9520002000019</s:Identifier></s:Receiver>
<s:DocumentIdentification><s:InstanceIdentifier>` + instance + `</s:InstanceIdentifier>
<s:CreationDateAndTime>2026-11-28T09:15:00+01:00</s:CreationDateAndTime></s:DocumentIdentification>
</s:StandardBusinessDocumentHeader>` + body + `</s:StandardBusinessDocument>`
}

// reading is the result of splitting, scanning and mapping a payload.
type reading struct {
	ic       *edi.Interchange
	doc      *model.Document
	findings []*edi.Error
	side     *compare.Interchange
}

func read(t testing.TB, text string) (r reading) {
	t.Helper()
	p := edi.Bytes([]byte(text))
	var err error
	r.ic, err = xmldoc.Split(p, 0, func() (*edi.Interchange, error) { return edifact.Reader{}.Split(p, 0) })
	if fault := edi.AsError(err); fault != nil {
		r.findings = []*edi.Error{fault}
		return r
	}
	if err != nil {
		t.Fatal(err)
	}
	side := compare.Builder{Envelope: r.ic, Payload: p}
	err = xmldoc.Scan(p, r.ic, func(i int, b *edi.Body) error {
		for _, h := range readers.Handlers() {
			if h.Type == r.ic.Messages[i].Type.Type {
				r.doc, r.findings = h.Map(r.ic, i, b, nil)
			}
		}
		return side.Visit(i, b)
	})
	if err != nil {
		t.Fatal(err)
	}
	r.findings, r.side = append(r.findings, r.ic.Errors...), side.Interchange()
	return r
}

// clean reads a document that must have no findings.
func clean(t testing.TB, text string) reading {
	t.Helper()
	r := read(t, text)
	if r.doc == nil || len(r.findings) > 0 {
		t.Fatalf("findings: %v", r.findings)
	}
	return r
}

func asJSON(t testing.TB, v any) string {
	t.Helper()
	b, err := json.MarshalIndent(v, "", " ")
	if err != nil {
		t.Fatal(err)
	}
	return string(b)
}

func TestUBLInvoiceIsMapped(t *testing.T) {
	t.Parallel()
	d := clean(t, sample(t, "invoice")).doc
	v, supplier := d.Detail.Invoice, d.Detail.Parties[0]
	got := []string{
		fmt.Sprintln(d.MessageType, d.TypeCode, d.Number, d.IssueDate, d.DueDate, d.Currency, d.OrderReference, d.Issuer.Value),
		fmt.Sprintln(d.Supplier.Name, supplier.TaxID, supplier.City, supplier.Accounts[0].Account, d.Buyer.Name),
		fmt.Sprintln(d.Totals.Lines, d.Totals.Charges, d.Totals.TaxExclusive, d.Totals.Tax, d.Totals.TaxInclusive, d.Totals.Payable),
		fmt.Sprintln(v.Taxes[0].Category, v.Taxes[0].Rate, v.Taxes[0].Basis, v.Taxes[0].Amount, v.AllowanceCharges[0].Charge),
		fmt.Sprintln(v.Supporting[0].Attachment, v.Supporting[0].File, v.Supporting[0].Size, len(d.Detail.Other)),
	}
	for _, l := range d.Lines {
		got = append(got, fmt.Sprintln(l.No, l.GTIN, l.Description, l.Quantity, l.Unit, l.Price, l.PriceBasis, l.NetAmount, l.TaxRate))
	}
	want := []string{
		"UBL-INVOICE 380 RE-2001 2026-11-27 2026-12-27 EUR PO-55 9520001000010\n",
		"Brennholm Feinkost GmbH DE999999999 Lübeck DE02120300000000202051 Nordhafen Handel KG\n",
		"90.00 10.00 100.00 7.00 107.00 107.00\n",
		"S 7 100.00 7.00 true\n",
		"1 weights.csv 14 0\n",
		"1 9520001001017 Räucherlachs 6 H87 10.00  60.00 7\n",
		"2  Salz & Eis 200 KGM 15.00 100 30.00 7\n",
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}
}

func TestCIIGivesTheSameDocumentAsUBL(t *testing.T) {
	t.Parallel()
	ubl, cii := clean(t, sample(t, "invoice")).doc, clean(t, sample(t, "cii")).doc
	if cii.MessageType != edi.CIIInvoice || cii.GuardKey() != ubl.GuardKey() {
		t.Errorf("type %s, or the document keys differ", cii.MessageType)
	}
	cii.MessageType, cii.Detail.Dates = ubl.MessageType, ubl.Detail.Dates // dates keep their notation
	cii.Detail.Validation.Applied[0] = ubl.Detail.Validation.Applied[0]   // the schema
	if diff := cmp.Diff(asJSON(t, ubl), asJSON(t, cii)); diff != "" {
		t.Error(diff)
	}
}

func TestCreditNoteIsNeverStoredAsAnInvoice(t *testing.T) {
	t.Parallel()
	text := strings.NewReplacer("InvoicedQuantity", "CreditedQuantity", "Invoice", "CreditNote",
		"<cbc:DueDate>2026-12-27</cbc:DueDate>", "").Replace(sample(t, "invoice"))
	d := clean(t, strings.Replace(text, ">380<", ">381<", 1)).doc
	if !d.IsCredit() || d.MessageType != edi.UBLCreditNote || d.Lines[1].Quantity.String() != "200" {
		t.Errorf("got %s", asJSON(t, d))
	}
	if r := read(t, text); !r.doc.IsCredit() || r.findings[0].Code != "type-unknown" {
		t.Errorf("with type 380: type %s, findings %v", r.doc.TypeCode, r.findings)
	}
}

func TestDespatchAdviceIsMapped(t *testing.T) {
	t.Parallel()
	d := clean(t, sample(t, "despatch")).doc
	x, l := d.Detail.Despatch, d.Lines[0]
	got := fmt.Sprintln(d.Class, d.Number, d.Supplier.ID, d.Buyer.Name, x.DespatchDate, x.EstimatedDelivery, x.GrossWeight,
		d.PackageCount, d.Packages[0].SSCCValid, len(d.Units()), l.Quantity, l.OrderLine, l.Batch, l.BestBefore, l.Package, d.Lines[1].Package)
	const want = "despatch LS-9 9520001000010 Nordhafen Handel KG 2026-11-25 2026-11-26 212.5 1 true 1 6 10 L47 2026-12-20 1 1\n"
	if got != want {
		t.Errorf("got  %swant %s", got, want)
	}
}

func TestKeyComesFromTheSBDHOrTheDigest(t *testing.T) {
	t.Parallel()
	text := sample(t, "invoice")
	bare, wrapped := clean(t, text), clean(t, enveloped(text, "a:1"))
	if key := dedup.InterchangeKey(wrapped.ic, dedup.Shape{}); key != `sbdh:9520001000010:0088:9520002000019:0088:a\:1` {
		t.Errorf("key %s", key)
	}
	if wrapped.ic.Date+wrapped.ic.Time != "20261128091500" || wrapped.doc.GuardContent() != bare.doc.GuardContent() {
		t.Errorf("time %s %s, or the envelope changed the content", wrapped.ic.Date, wrapped.ic.Time)
	}
	for _, ic := range []*edi.Interchange{bare.ic, clean(t, enveloped(text, "")).ic} {
		if key := dedup.InterchangeKey(ic, dedup.Shape{}); key != dedup.DigestKey(ic.PayloadSHA256) {
			t.Errorf("key %s without an instance identifier", key)
		}
	}
}

func inUTF16(text string, order binary.AppendByteOrder) string {
	var b []byte
	for _, unit := range utf16.Encode([]rune(text)) {
		b = order.AppendUint16(b, unit)
	}
	return string(b)
}

func inLatin1(text string) string {
	var b []byte
	for _, r := range strings.Replace(text, "UTF-8", "ISO-8859-1", 1) {
		b = append(b, byte(r))
	}
	return string(b)
}

func TestFormattingDoesNotChangeTheDocument(t *testing.T) {
	t.Parallel()
	text := sample(t, "invoice")
	want, as16 := clean(t, text), strings.Replace(text, "UTF-8", "UTF-16", 1)
	for name, variant := range map[string]string{
		"byte order mark":        "\uFEFF" + text,
		"leading blank lines":    "\n\n" + text,
		"CRLF":                   strings.ReplaceAll(text, "\n", "\r\n"),
		"one line":               regexp.MustCompile(`>\s+<`).ReplaceAllString(text, "><"),
		"padded values":          regexp.MustCompile(`>([^<\s][^<]*)</`).ReplaceAllString(text, ">\n  $1\n</"),
		"wrapped name":           sample(t, "invoice", "Handel KG", "Handel\n    KG"),
		"no-break spaces":        sample(t, "invoice", "Handel KG", "Handel\u00A0KG\u00A0"),
		"decomposed accents":     strings.ReplaceAll(text, "ü", "u\u0308"),
		"other prefixes":         strings.NewReplacer("cbc:", "n1:", "xmlns:cbc", "xmlns:n1").Replace(text),
		"attribute order":        sample(t, "invoice", `mimeCode="text/csv" filename="weights.csv"`, `filename='weights.csv' mimeCode='text/csv'`),
		"comment and CDATA":      sample(t, "invoice", ">RE-2001<", ">RE<!-- x -->-<![CDATA[20]]>&#48;1<"),
		"schema location":        sample(t, "invoice", "<Invoice ", `<Invoice xmlns:x="http://www.w3.org/2001/XMLSchema-instance" x:schemaLocation="a b" `),
		"wrapped base64":         sample(t, "invoice", "Ym94LGtnCjEsMTIuNQo=", "Ym94LG\r\n tnCjEsMTIuNQo"),
		"ISO-8859-1":             inLatin1(text),
		"UTF-16LE":               inUTF16("\uFEFF"+as16, binary.LittleEndian),
		"UTF-16BE without mark":  inUTF16(as16, binary.BigEndian),
		"UTF-16 declared as 8":   inUTF16("\uFEFF"+text, binary.BigEndian),
		"UTF-8 declared as 16":   as16,
		"end-of-file mark":       text + "\x1A",
		"text after the root":    text + "-- \nSent by our gateway\n",
		"stylesheet instruction": sample(t, "invoice", "<Invoice ", `<?xml-stylesheet href="a.xsl"?><Invoice `),
	} {
		t.Run(name, func(t *testing.T) {
			got := clean(t, variant)
			if diff := cmp.Diff(asJSON(t, want.doc), asJSON(t, got.doc)); diff != "" || !xmldoc.Leads([]byte(variant)) {
				t.Errorf("not recognised, or different: %s", diff)
			}
			if got.doc.GuardContent() != want.doc.GuardContent() || got.ic.ContentSHA256 != want.ic.ContentSHA256 {
				t.Error("the content digest differs")
			}
			if r := compare.Diff(want.side, got.side, compare.Names{}); r.Class != compare.Formatting && !r.Identical {
				t.Errorf("class %s: %s", r.Class, r.Headline)
			}
		})
	}
}

func TestChangesAreClassified(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		file, from, to string
		severity       compare.Severity
		facet          compare.Facet
	}{
		{"invoice", ">107.00</cbc:Payable", ">170.00</cbc:Payable", compare.Critical, compare.Due},
		{"invoice", "DE02120300000000202051", "DE02500105170137075030", compare.Critical, compare.Account},
		{"invoice", `"KGM">200`, `"TNE">200`, compare.Critical, compare.Quantity},
		{"invoice", `"EUR">15.00`, `"USD">15.00`, compare.Critical, compare.Currency},
		{"invoice", ">true<", ">false<", compare.Critical, compare.Allowance},
		{"invoice", "2026-12-27", "2026-12-28", compare.High, compare.Date},
		{"invoice", "Ym94LGtn", "Ym94LGtt", compare.High, compare.Reference},
		{"cii", ">107.00</Grand", ">170.00</Grand", compare.Critical, compare.Total},
		{"cii", "DE02120300000000202051", "DE02500105170137075030", compare.Critical, compare.Account},
		{"cii", ">15.00<", ">16.00<", compare.Critical, compare.Price},
		{"despatch", ">200<", ">100<", compare.High, compare.Quantity},
	} {
		a, b := read(t, sample(t, c.file)), read(t, sample(t, c.file, c.from, c.to))
		r := compare.Diff(a.side, b.side, compare.Names{})
		if r.Class != compare.Business || r.Severity != c.severity || len(r.Messages[0].Changes) != 1 ||
			r.Messages[0].Changes[0].Facet != c.facet || a.doc.GuardContent() == b.doc.GuardContent() {
			t.Errorf("%s, %s: %s", c.file, c.to, asJSON(t, r))
		}
	}
	text := enveloped(sample(t, "invoice"), "1")
	a, b := read(t, text), read(t, strings.Replace(text, "T09:15", "T10:15", 1))
	if r := compare.Diff(a.side, b.side, compare.Names{}); r.Class != compare.Envelope || a.ic.ContentSHA256 != b.ic.ContentSHA256 {
		t.Errorf("a new creation time: %s", asJSON(t, r))
	}
}

func TestAChangedCreditNoteCountsAsOne(t *testing.T) {
	t.Parallel()
	for _, file := range []string{"invoice", "cii"} {
		for typeCode, want := range map[string]int{">380<": 0, ">381<": 1} {
			a := read(t, sample(t, file, ">380<", typeCode))
			b := read(t, sample(t, file, ">380<", typeCode, "DE02120300000000202051", "DE02500105170137075030"))
			if got := difference.OfSegments(compare.Diff(a.side, b.side, compare.Names{})).Credits; got != want {
				t.Errorf("%s %s: %d credit notes, want %d", file, typeCode, got, want)
			}
		}
	}
}

func TestPaymentFindingNamesTheDifference(t *testing.T) {
	t.Parallel()
	const iban, other = "DE02120300000000202051", "0137075030"
	for _, c := range []struct{ file, from, to, want string }{
		{"invoice", iban, other, "account"},
		{"invoice", iban + "</cbc:ID>", iban + "</cbc:ID><cbc:Name>Other Ltd</cbc:Name>", "holder"},
		{"invoice", "</cbc:PaymentMeansCode>", "0</cbc:PaymentMeansCode>", "means"},
		{"cii", iban, other, "account"},
	} {
		a, b := read(t, sample(t, c.file)), read(t, sample(t, c.file, c.from, c.to))
		if got := compare.Diff(a.side, b.side, compare.Names{}).Messages[0].PaymentFinding(); got != c.want {
			t.Errorf("%+v: %q", c, got)
		}
	}
}

func TestFaultsAreLocated(t *testing.T) {
	t.Parallel()
	invoice := func(changes ...string) string { return sample(t, "invoice", changes...) }
	nested := strings.Repeat("<cac:X>", 70) + strings.Repeat("</cac:X>", 70)
	for _, c := range []struct {
		name, text, code, place string
		posted                  bool
	}{
		{"mismatched tag", invoice("lagern</cbc:Note>", "lagern</cbc:Nota>"), xmldoc.CodeMalformed, "line 10, column 39", false},
		{"the same in Latin-1", inLatin1(invoice("lagern</cbc:Note>", "lagern</cbc:Nota>")), xmldoc.CodeMalformed, "line 10, column 39", false},
		{"DTD", invoice("<Invoice ", "<!DOCTYPE Invoice [<!ENTITY a 'b'>]><Invoice "), xmldoc.CodeMalformed, "line 2, column 1", false},
		{"truncated", strings.SplitAfter(invoice(), "RE-2001</cbc:ID>\n")[0], xmldoc.CodeMalformed, "line 7, column 1", false},
		{"too deep", invoice("<cbc:ID>", nested+"<cbc:ID>"), xmldoc.CodeMalformed, "line 6, column 444", false},
		{"two documents", invoice() + invoice(), xmldoc.CodeMalformed, "line 100, column 6", false},
		{"a quotation", strings.ReplaceAll(invoice(), "Invoice", "Quotation"), edi.CodeFormat, "line 2, column 1", false},
		{"a quotation in an SBDH", enveloped(strings.ReplaceAll(invoice(), "Invoice", "Quotation"), "1"), edi.CodeFormat, "line 8, column 1", false},
		{"no namespace", "<Invoice><ID>1</ID></Invoice>", edi.CodeFormat, "line 1, column 1", false},
		{"number in another namespace", invoice("<cbc:ID>RE-2001</cbc:ID>", `<ID xmlns="urn:x">RE-2001</ID>`), "document-number-missing", "line 2, column 1, /Invoice", false},
		{"decimal comma", invoice(">30.00<", ">30,00<"), "invalid-number", "line 89, column 5, /Invoice/InvoiceLine[2]/LineExtensionAmount", false},
		{"impossible date", invoice("2026-11-27", "2026-11-31"), "invalid-date", "line 7, column 3, /Invoice/IssueDate", false},
		{"unknown indicator", invoice(">true<", ">yes<"), "invalid-indicator", "line 48, column 5, /Invoice/AllowanceCharge/ChargeIndicator", false},
		{"second number", invoice("<cbc:IssueDate>", "<cbc:ID>2</cbc:ID><cbc:IssueDate>"), "element-repeated", "line 7, column 3, /Invoice/ID[2]", true},
		{"total in dollars", invoice(`"EUR">107.00</cbc:Payable`, `"USD">107.00</cbc:Payable`), "currency-mismatch", "line 66, column 5, /Invoice/LegalMonetaryTotal/PayableAmount", true},
		{"damaged attachment", invoice("Ym94", "Y*94"), "attachment-invalid", "line 17, column 7, /Invoice/AdditionalDocumentReference/Attachment/EmbeddedDocumentBinaryObject", true},
		{"wrong price", invoice(">15.00<", ">16.00<"), "line-amount", "line 89, column 5, /Invoice/InvoiceLine[2]/LineExtensionAmount", true},
	} {
		r := read(t, c.text)
		found := slices.ContainsFunc(r.findings, func(e *edi.Error) bool { return e.Code == c.code && e.InXML() == c.place })
		if !found || (r.doc != nil) != c.posted {
			t.Errorf("%s: posted %t, findings %v; want %s at %s", c.name, r.doc != nil, r.findings, c.code, c.place)
		}
	}
}

func TestUnmappedElementsAreKept(t *testing.T) {
	t.Parallel()
	d := read(t, sample(t, "invoice", "<cbc:Name>Salz", `<cbc:PackQuantity unitCode="EA">4</cbc:PackQuantity><cbc:Name>Salz`)).doc
	if got := fmt.Sprintf("%s", d.Lines[1].Detail.Other); got != `[["Item/PackQuantity","4","unitCode=EA"]]` {
		t.Errorf("got %s", got)
	}
}

func TestAttachmentIsExtracted(t *testing.T) {
	t.Parallel()
	large := bytes.Repeat([]byte("0123456789\x00\xFF\n"), 5000)
	wrapped := regexp.MustCompile(`.{76}`).ReplaceAllString(base64.StdEncoding.EncodeToString(large), "$0\r\n")
	text := enveloped(sample(t, "cii", "</AdditionalReferencedDocument>",
		"<AttachmentBinaryObject>"+wrapped+"</AttachmentBinaryObject></AdditionalReferencedDocument>"), "1")
	list := read(t, text).doc.Supporting()
	for i, want := range [][]byte{[]byte("box,kg\n1,12.5\n"), large} {
		var got bytes.Buffer
		err := xmldoc.Extract(&got, strings.NewReader(text), list[i].Attachment)
		if err != nil || !bytes.Equal(got.Bytes(), want) || list[i].Size != int64(len(want)) {
			t.Errorf("attachment %d: %d bytes, listed with %d, error %v", i+1, got.Len(), list[i].Size, err)
		}
	}
	if err := xmldoc.Extract(&bytes.Buffer{}, strings.NewReader(text), 3); !errors.Is(err, xmldoc.ErrNoAttachment) {
		t.Errorf("attachment 3: %v", err)
	}
}

// FuzzReadAndMap checks that no input panics, that an input is either mapped or has an error, and that a mapped
// document can be stored, compared and have its attachments extracted.
func FuzzReadAndMap(f *testing.F) {
	for _, name := range []string{"invoice", "cii", "despatch"} {
		f.Add(sample(f, name))
		f.Add(enveloped(sample(f, name), "1"))
	}
	f.Add(inUTF16("\uFEFF"+sample(f, "despatch"), binary.LittleEndian))
	f.Add(inLatin1(sample(f, "despatch")))
	base := read(f, sample(f, "invoice"))
	f.Fuzz(func(t *testing.T, text string) {
		if !xmldoc.Leads([]byte(text)) {
			return
		}
		r := read(t, text)
		if r.ic.Length <= 0 || r.ic.Offset+r.ic.Length > int64(len(text)) {
			t.Fatalf("range %d+%d of %d bytes", r.ic.Offset, r.ic.Length, len(text))
		}
		if r.doc == nil {
			if edi.Worst(r.findings) < edi.SeverityError {
				t.Fatalf("rejected without an error: %v", r.findings)
			}
			return
		}
		asJSON(t, r.doc)
		for _, s := range r.doc.Supporting() {
			var file bytes.Buffer
			if err := xmldoc.Extract(&file, strings.NewReader(text), s.Attachment); s.Attachment > 0 && (err != nil || int64(file.Len()) != s.Size) {
				t.Fatalf("attachment %d: %d bytes, listed with %d, error %v", s.Attachment, file.Len(), s.Size, err)
			}
		}
		if class := compare.Diff(base.side, r.side, compare.Names{}).Class; class == compare.Formatting && r.doc.GuardContent() != base.doc.GuardContent() {
			t.Fatal("different content was classified as formatting")
		}
	})
}

// FuzzValues replaces one value or removes one line of a document. Unlike random bytes, that nearly always reaches the
// mappers and the checks.
func FuzzValues(f *testing.F) {
	samples := []string{sample(f, "invoice"), sample(f, "cii"), sample(f, "despatch")}
	values := regexp.MustCompile(`>[^<>\n]+<|"[^"\n]*"`)
	for i, value := range []string{"", "0", "-1.5", "2026-02-30", "99999999999999999999.999", "20261127"} {
		f.Add(uint8(i), uint16(7*i), value, uint16(11*i))
	}
	f.Fuzz(func(t *testing.T, file uint8, n uint16, value string, removed uint16) {
		text := samples[int(file)%len(samples)]
		all := values.FindAllStringIndex(text, -1)
		at := all[int(n)%len(all)]
		lines := strings.SplitAfter(text[:at[0]+1]+value+text[at[1]-1:], "\n")
		if i := int(removed) % (2 * len(lines)); i > 3 && i < len(lines) {
			lines = slices.Delete(lines, i, i+1)
		}
		if r := read(t, strings.Join(lines, "")); r.doc != nil {
			asJSON(t, r.doc)
		} else if edi.Worst(r.findings) < edi.SeverityError {
			t.Fatalf("rejected without an error: %v", r.findings)
		}
	})
}

func TestUnmappedElementsAreBounded(t *testing.T) {
	t.Parallel()
	r := read(t, sample(t, "invoice", "<cbc:Name>Salz", strings.Repeat("<cbc:Keyword>salt</cbc:Keyword>", 50_001)+"<cbc:Name>Salz"))
	noted := slices.ContainsFunc(r.findings, func(e *edi.Error) bool { return e.Code == "elements-omitted" })
	if r.doc == nil || !noted || len(r.doc.Lines[1].Detail.Other) != 1000 || len(r.doc.Lines[1].Detail.Unmapped) != 50_000 {
		t.Errorf("posted %t with findings %v; want bounded lists and elements-omitted", r.doc != nil, r.findings)
	}
}
