package gateway_test

import (
	"bytes"
	"compress/gzip"
	"encoding/base64"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"unicode/utf16"

	"golang.org/x/text/encoding/charmap"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/format/codec"
	"github.com/edigw/edigw/internal/format/formats"
	"github.com/edigw/edigw/internal/store/journal"
	"github.com/edigw/edigw/partners"
)

func asUTF16(text string, order binary.AppendByteOrder) string {
	var b []byte
	for _, unit := range utf16.Encode([]rune(text)) {
		b = order.AppendUint16(b, unit)
	}
	return string(b)
}

func asGzip(text string) string {
	var b bytes.Buffer
	w := gzip.NewWriter(&b)
	_, _ = w.Write([]byte(text)) // a Buffer does not fail
	_ = w.Close()
	return b.String()
}

func asEBCDIC(text string) string {
	out, _ := charmap.CodePage037.NewEncoder().String(text) // ASCII always converts
	return out
}

func wrapAt(text string, width int, lineEnd string) string {
	var b strings.Builder
	for line := range slices.Chunk([]byte(text), width) {
		b.WriteString(string(line) + lineEnd)
	}
	return b.String()
}

func readingFile(t testing.TB, name string) string {
	t.Helper()
	b, err := os.ReadFile(filepath.Join("testdata", "reading", name))
	if err != nil {
		t.Fatal(err)
	}
	return string(b)
}

// openRig returns a rig in which acme owns every sender address and may send both syntaxes.
func openRig(t *testing.T) *rig {
	r := newRig(t)
	r.set("acme", noAddress, func(p *partners.Partner) { p.Types = []string{"INVOIC", "810"} })
	r.Senders = func(edi.Party) []*partners.Partner { return []*partners.Partner{r.Partner("acme")} }
	r.IsOurs = func(string, edi.Party) bool { return true }
	return r
}

// receive delivers a payload of acme and expects a receipt.
func (r *rig) receive(transportID, payload string) *gateway.Receipt {
	r.t.Helper()
	receipt, err := r.deliver("acme", transportID, payload)
	if err != nil {
		r.t.Fatal(err)
	}
	return receipt
}

func receiptItems(t *testing.T, receipt *gateway.Receipt) (items []gateway.InterchangeReceipt) {
	t.Helper()
	items = make([]gateway.InterchangeReceipt, len(receipt.Items))
	for i, it := range receipt.Items {
		if err := json.Unmarshal(it.JSON, &items[i]); err != nil {
			t.Fatal(err)
		}
	}
	return items
}

func TestPayloadsAreReadWhole(t *testing.T) {
	t.Parallel()
	for file, want := range map[string]struct{ numbers, values []string }{
		"01-second-isa-lost.x12":     {numbers: []string{"F0101", "F0102"}},
		"02-appended-utf16-lost.edi": {numbers: []string{"F0201", "F0202"}},
		"19-separator-in-value.x12":  {[]string{"26>118"}, []string{"Hose > 5 m"}},
		"26a-utf16.edi":              {numbers: []string{"F26A01"}},
		"26c-gzip.gz":                {numbers: []string{"F26C01"}},
		"50-wrapped.edi":             {[]string{"F5000000000000000000000000"}, []string{"V1000000000000000000000001"}},
		"51-colon.edi":               {[]string{"26:118"}, []string{"Port: North"}},
		"52-caret.x12":               {[]string{"26^118"}, []string{"V^10", "Mat 5 m^2"}},
		"53-asterisk.edi":            {[]string{"26*118"}, []string{"Plank 5*3 m"}},
	} {
		r, text := openRig(t), readingFile(t, file) // several files spell one number in different ways
		receipt := r.receive("", text)
		var numbers []string
		for _, item := range receiptItems(t, receipt) {
			for _, d := range item.Documents {
				numbers = append(numbers, d.Number)
			}
		}
		if receipt.Outcome() != "accepted" || receipt.Posted != len(want.numbers) || !slices.Equal(numbers, want.numbers) {
			t.Errorf("%s: %s", file, receipt.Rendered.Body)
		}
		var mapped []byte
		if err := r.Carries("acme", []byte(text), func(c gateway.Carried) { mapped = fmt.Appendf(mapped, "%s", plainJSON(t, c.Document)) }); err != nil {
			t.Fatal(err)
		}
		for _, value := range want.values {
			if !bytes.Contains(mapped, fmt.Appendf(nil, ":%q", value)) {
				t.Errorf("%s: no field holds %q: %s", file, value, mapped)
			}
		}
	}
}

// plainJSON marshals v without escaping < and >.
func plainJSON(t *testing.T, v any) string {
	b, err := json.Marshal(v)
	if err != nil {
		t.Fatal(err)
	}
	return strings.ReplaceAll(string(b), `\u003e`, ">")
}

func TestOtherFormatsAreRefusedByName(t *testing.T) {
	t.Parallel()
	r := openRig(t)
	good := interchange("REF1", message{number: "R-1"})
	zipped := asGzip(good)
	for _, c := range []struct{ payload, code, names string }{
		{readingFile(t, "26b-ebcdic.edi"), edi.CodeFormat, "EBCDIC"},
		{asEBCDIC(good), edi.CodeFormat, "EBCDIC"},
		{good + "\n" + readingFile(t, "26d-zip.zip"), edi.CodeFormat, "zip"},
		{readingFile(t, "26e-ubl.xml"), edi.CodeFormat, "XML"},
		{asUTF16("\uFEFF"+readingFile(t, "26e-ubl.xml"), binary.LittleEndian), edi.CodeFormat, "XML"},
		{`<?xml version="1.0"?><data>UNA:+.? '` + good + `</data>`, edi.CodeFormat, "XML"},
		{"STX=ANA:1+9520310000016+9520320000013+261210+41++INVFIL'MHD=1+INVFIL:9'MTR=2'END=1'", edi.CodeFormat, "TRADACOMS"},
		{"%PDF-1.7\n%\xE2\xE3\xCF\xD3\n", "pdf-unreadable", "PDF"},
		{base64.StdEncoding.EncodeToString([]byte(good)), edi.CodeFormat, "base64"},
		{zipped[:len(zipped)-12], edi.CodeFormat, "gzip"},
		{asGzip(good + strings.Repeat(" ", 17<<20)), edi.CodeFormat, "gzip"},
		{asGzip(asGzip(asGzip(zipped))), edi.CodeFormat, "gzip"},
		{asUTF16(strings.Replace(good, "R-1", "Ł-1", 1), binary.LittleEndian), "character-invalid", "U+0141"},
		{good + "\n" + asEBCDIC(good), edi.CodeFormat, "EBCDIC"},
		{good + "\n" + strings.ToLower(good), edi.CodeUnreadable, "segments"},
		{good + "\nnext file\n" + `<Invoice xmlns="urn:oasis:names:specification:ubl:schema:xsd:Invoice-2"/>`, edi.CodeUnreadable, "XML"},
	} {
		receipt := r.receive("", c.payload)
		items := receiptItems(t, receipt)
		findings := items[len(items)-1].Findings
		if receipt.Answer != gateway.ToldUnreadable || receipt.Outcome() != "rejected" || len(findings) != 1 ||
			findings[0].Code != c.code || !findings[0].Refuses() || !strings.Contains(findings[0].Message, c.names) {
			t.Errorf("%s: %s", c.names, receipt.Rendered.Body)
		}
	}
	if n := r.posted(); n != 0 {
		t.Errorf("%d documents were posted", n)
	}
}

func TestResponseAgreesWithEffect(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	invoice := func(n string) string { return interchange("REF"+n, message{number: n}) }
	faulty := func(n string) string { return interchange("REF"+n, message{number: n, bad: "count"}) }
	check := func(name, id, payload, outcome string, status, posted int) *gateway.Receipt {
		t.Helper()
		before := r.posted()
		receipt := r.receive(id, payload)
		if got := r.posted() - before; receipt.Outcome() != outcome || receipt.Rendered.Status != status || got != posted || receipt.Partial() != (outcome == "partly") {
			t.Errorf("%s: %s, status %d, %d posted; want %s, %d, %d", name, receipt.Outcome(), receipt.Rendered.Status, got, outcome, status, posted)
		}
		return receipt
	}
	refuseText := func(on bool) { r.policy(func(p *partners.Policy) { p.Reading.RefuseSurroundedText = on }) }

	refuseText(true)
	receipt := check("refused text before", "T", "Job 4711\n"+invoice("1"), "rejected", 422, 0)
	if signal, _ := receipt.Signal(); signal != gateway.SignalNegative || receipt.Positive() {
		t.Errorf("refused text: signal %d", signal)
	}
	check("refused text behind", "", invoice("1")+"\nbye", "rejected", 422, 0)
	refuseText(false)
	check("the same delivery once text is allowed", "T", "Job 4711\n"+invoice("1"), "accepted", 201, 1)

	check("a faulty interchange beside a valid one", "", faulty("2")+invoice("3"), "partly", 422, 1)
	check("an unreadable header beside a valid one", "", "UNB+UNOC:3'UNZ+0'"+invoice("4"), "partly", 422, 1)
	check("a foreign sender beside a valid one", "", interchangeFrom("X:14", "261129:1015", "F", message{number: "F"})+invoice("5"), "partly", 403, 1)
	check("drift beside a valid one", "", interchange("REF5", message{number: "5", amount: "7.00"})+invoice("6"), "partly", 422, 1)
	r.policy(func(p *partners.Policy) { p.Acceptance = "message" })
	mixed := func(n, bad string) string {
		return interchange("REF"+n, message{number: n}, message{number: n + "b", bad: bad})
	}
	check("a partly accepted interchange behind an accepted one", "", invoice("7")+mixed("8", "count"), "partly", 201, 2)
	r.policy(func(p *partners.Policy) { p.OnDead, p.Attempts = "refuse", 1 })
	r.fail = func(number string) bool { return number == "9b" }
	check("a failed message beside a posted one", "", mixed("9", ""), "partly", 422, 1)

	// The first MIME part is an attachment, which used to be an error although the second was posted.
	pdf := "%PDF-1.7\n" + asGzip(invoice("11")) + "\n%%EOF\n"
	payload := pdf + invoice("10")
	receipt, err := r.Receive(t.Context(), &gateway.Delivery{Transport: "as4", Partner: r.Partner("acme"), Payload: edi.Bytes([]byte(payload)),
		Parts: []int64{int64(len(pdf))}, SHA256: sha(payload), Render: render})
	if err != nil || receipt.Outcome() != "accepted" || receipt.Posted != 1 {
		t.Errorf("an attachment before the interchange: %+v, %v", receipt, err)
	}
}

// An earlier release recorded fewer interchanges under a transport ID than its payload holds.
func TestRetryPostsAnInterchangeThatWasSkipped(t *testing.T) {
	t.Parallel()
	r := openRig(t)
	text := readingFile(t, "01-second-isa-lost.x12")
	first, _, _ := strings.Cut(text, "\f")
	d := gateway.Delivery{Transport: "http", Partner: r.Partner("acme"), TransportID: "http:nordhafen:T", SHA256: sha(text), Render: render}
	for _, payload := range []string{first, text} {
		d.Payload = edi.Bytes([]byte(payload))
		if receipt, err := r.Receive(t.Context(), &d); err != nil || receipt.Outcome() != "accepted" || receipt.Posted != 1 {
			t.Fatalf("%+v, %v", receipt, err)
		}
	}
}

func TestInterchangeUnderATruncatedKeyIsADuplicate(t *testing.T) {
	t.Parallel()
	r := openRig(t)
	text := readingFile(t, "51-colon.edi")
	r.policy(func(p *partners.Policy) { p.Reading.SplitSimpleElements = true })
	first := r.receive("", text)
	r.policy(func(p *partners.Policy) { p.Reading.SplitSimpleElements = false })
	if again := r.receive("", text); again.Verdict != gateway.Duplicate || !bytes.Equal(again.Rendered.Body, first.Rendered.Body) || r.posted() != 1 {
		t.Errorf("first %s\nagain %s", first.Rendered.Body, again.Rendered.Body)
	}
}

func TestEncodedPayloadsAreStoredAndReadAgain(t *testing.T) {
	t.Parallel()
	for name, encode := range map[string]func(string) string{
		"gzip":    asGzip,
		"UTF-16":  func(s string) string { return asUTF16(s, binary.BigEndian) },
		"wrapped": func(s string) string { return wrapAt(s, 40, "\r\n") },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := newRig(t)
			r.policy(alone)
			r.Spool = &gateway.Spool{Dir: t.TempDir(), Threshold: 256 << 10}
			one, two := interchange("REF1", message{number: "R-1"}), interchange("REF2", message{number: "R-2"})
			sent := encode(one + two)

			r.deferring()
			receipt := r.receive("T", sent)
			r.works(2)
			if r.posted() != 2 {
				t.Fatalf("deferred work posted %d documents", r.posted())
			}
			var d journal.Delivery
			if err := r.Pool.QueryRow(t.Context(), `select payload_id, payload_month, bytes from delivery where delivery_id = $1`,
				receipt.Delivery).Scan(&d.Payload, &d.PayloadIn, &d.Bytes); err != nil {
				t.Fatal(err)
			}
			if stored, err := journal.ReadPayload(t.Context(), r.Pool, "acme", *d.Payload, *d.PayloadIn, 0, d.Bytes); err != nil || string(stored) != sent {
				t.Errorf("stored %q, %v; want the bytes received", stored, err)
			}

			r.policy(func(p *partners.Policy) { p.Processing = nil })
			if again := r.receive("T", sent); again.Verdict != gateway.Duplicate {
				t.Errorf("a retry is %s", again.Verdict)
			}
			if drift := r.receive("", encode(interchange("REF2", message{number: "R-2", amount: "200.00"}))); drift.Verdict != gateway.Drift {
				t.Fatalf("changed content is %s", drift.Verdict)
			}
			if n := r.count(`select count(*) from drift_alert where state = 'open' and headline like '%100%200%'`); n != 1 {
				t.Error("the alert does not compare the amounts")
			}
			if ruling := r.decide(gateway.Replace); ruling.Posted != 1 {
				t.Errorf("replace: %+v", ruling)
			}
			if drift := r.receive("T", encode(interchange("REF3", message{number: "R-3"}))); drift.Verdict != gateway.Drift {
				t.Fatalf("a reused transport ID is %s", drift.Verdict)
			}
			if ruling := r.decide(gateway.ProcessPayload); ruling.Posted != 1 || r.posted() != 3 {
				t.Errorf("process: %+v", ruling)
			}
		})
	}
}

func TestInterchangesOfALargePayloadKeepTheirOwnIdentities(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.Retained = 1 // every payload counts as large
	r.receive("", interchange("REF0", message{number: "R-2"}))
	receipt := r.receive("", interchange("REF1", message{number: "R-1"}, message{number: "R-2"})+
		interchange("REF2", message{number: "R-1", amount: "7.00"}, message{number: "R-3"})+interchange("REF3", message{number: "R-3"}))
	var states []string
	for _, item := range receiptItems(t, receipt) {
		for _, d := range item.Documents {
			states = append(states, d.State)
		}
	}
	if want := []string{"posted", "absorbed", "held", "posted", "absorbed"}; !slices.Equal(states, want) {
		t.Errorf("got %v, want %v", states, want)
	}
}

// FuzzDecode checks that decoding and splitting terminate and account for every byte.
func FuzzDecode(f *testing.F) {
	good := interchange("REF1", message{number: "R-1"})
	for _, seed := range []string{good, asGzip(good), asUTF16("\uFEFF"+good, binary.BigEndian) + good, wrapAt("UNA:+.? '"+good+good, 7, "\r\n"),
		readingFile(f, "02-appended-utf16-lost.edi"), wrapAt(readingFile(f, "01-second-isa-lost.x12"), 33, "\n"), readingFile(f, "52-caret.x12")} {
		f.Add([]byte(seed))
	}
	all := formats.All(nil)
	f.Fuzz(func(t *testing.T, data []byte) {
		edi.MayHoldInterchange(data)
		p := edi.Bytes(data)
		decoded, err := gateway.Decode(p, all, codec.Reading{})
		if err != nil && edi.AsError(err) == nil {
			t.Fatal(err)
		}
		if decoded != nil {
			defer func() { _ = decoded.Close() }()
			p = decoded.Payload
		}
		end := int64(0)
		err = gateway.Walk(p, all, codec.Reading{}, func(f *codec.Format, ic *edi.Interchange, fault *edi.Error) error {
			if gap, err := p.Slice(end, ic.Offset-end); err != nil || len(edi.SkipLead(gap)) > 0 {
				t.Fatalf("bytes %d to %d were skipped: %q, %v", end, ic.Offset, gap, err)
			}
			if end = ic.Offset + ic.Length; fault != nil {
				return nil
			}
			if err := f.Scan(p, ic, codec.Reading{}, func(int, *edi.Body) error { return nil }); err != nil || edi.Worst(ic.Errors) == edi.SeverityError {
				return err
			}
			// A stored interchange is read again from its own bytes alone.
			own, err := p.Slice(ic.Offset, ic.Length)
			if err != nil {
				return err
			}
			again, err := f.Split(edi.Bytes(own), 0, codec.Reading{})
			if err != nil || again.PayloadSHA256 != ic.PayloadSHA256 || again.Wrap != ic.Wrap {
				t.Fatalf("%q is read differently on its own: %+v, %v", own, again, err)
			}
			return nil
		})
		if err != nil && err != gateway.ErrTooMany {
			t.Fatal(err)
		}
	})
}
