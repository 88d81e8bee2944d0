package scenarios_test

import (
	"bytes"
	"compress/gzip"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"unicode/utf16"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/api/inspect"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/outbound"
	"github.com/edigw/edigw/internal/transport/submit"
)

// valid requires that text has the given number of messages and no error.
func (r *rig) valid(text string, messages int) {
	r.t.Helper()
	v, err := inspect.Validate("sent", edi.Bytes([]byte(text)), inspect.Options{})
	r.check(err)
	if v.Refused || v.Messages != messages {
		r.t.Fatalf("%d messages with the findings %+v in\n%.2000s", v.Messages, v.Findings, text)
	}
}

func TestBareMessagesGetAnEnvelope(t *testing.T) {
	body := strings.Replace(invoic("1", "RE-1"), "Coffee", "Rösti 2*3", 1)
	for name, c := range map[string]struct{ settings, text, want string }{
		"EDIFACT is converted to UNOC": {"", body + invoic("2", "RE-2"),
			`^UNA:\+\.\? 'UNB\+UNOC:3\+9520002000019:14\+9520001000010:14\+\d{6}:\d{4}\+1'UNH\+1.*R.sti 2\*3.*UNT\+15\+2'UNZ\+2\+1'$`},
		"UNOW keeps UTF-8 and escapes the repetition separator": {"charset: UNOW, test: true, expect_acknowledgement: always", body + invoic("2", "RE-2"),
			`^UNA:\+\.\?\*'UNB\+UNOW:4\+.*\+\d{8}:\d{4}\+1\+\+\+\+1\+\+1'UNH.*Rösti 2\?\*3.*UNZ\+2\+1'$`},
		"UNA is kept": {"first_control_number: 81000", "UNA:+.? ~\r\n" + strings.ReplaceAll(invoic("1", "RE-1")+invoic("2", "RE-2"), "'", "~\r\n"),
			`(?s)^UNA:\+\.\? ~UNB.*\+81000~\r\nUNH.*UNZ\+2\+81000~\r\n$`},
		"X12": {"format: x12-005010, application_recipient: ACMEPO, first_control_number: 77", x850("0001", "PO-1") + x850("0002", "PO-2"),
			`(?s)^ISA\*00\* {10}\*00\* {10}\*ZZ\*NORTH {10}\*ZZ\*ACME {11}\*\d{6}\*\d{4}\*\^\*00501\*000000077\*0\*P\*>~\n` +
				`GS\*PO\*NORTH\*ACMEPO\*\d{8}\*\d{4}\*77\*X\*005010~\nST.*GE\*2\*77~\nIEA\*1\*000000077~\n$`},
		"X12 with line breaks as terminators": {"", strings.ReplaceAll(x850("0001", "PO-1")+x850("0002", "PO-2"), "~", ""),
			`(?s)\*P\*>\nGS.*\nGE\*2\*1\nIEA\*1\*000000001\n$`},
	} {
		t.Run(name, func(t *testing.T) {
			r := newRig(t, c.settings)
			m := r.submit("k", c.text, outbound.Queued)
			sent := r.content(m)
			if r.valid(sent, 2); !regexp.MustCompile(c.want).MatchString(sent) || m.DocumentCount != 2 || m.Size != int64(len(sent)) {
				t.Errorf("%d documents, %d bytes:\n%s", m.DocumentCount, m.Size, sent)
			}
			r.check(r.Read(t.Context(), m, func(i int, d *model.Document) error {
				if strings.Contains(c.text, "Rösti") && i == 0 && d.Lines[0].Description != "Rösti 2*3" {
					t.Errorf("the description reads back as %q", d.Lines[0].Description)
				}
				return nil
			}))
		})
	}
}

func TestFinishedDocumentsAreSentUnchanged(t *testing.T) {
	r := newRig(t, "")
	xml, err := os.ReadFile("../../../../docs/examples/invoice.xml")
	r.check(err)
	for i, text := range []string{unb("A7", invoic("1", "RE-1")) + "\r\n", isa(9, 40, x850("0001", "PO-1"), x850("0001", "PO-2")), string(xml)} {
		partner := ""
		if i == 2 {
			partner = "acme"
		}
		result, err := r.try(partner, strconv.Itoa(i), text)
		r.check(err)
		r.drain()
		if m := result.Message; m.Partner != "acme" || r.channel.sent[i].Content != text {
			t.Errorf("sent to %s:\n%s", m.Partner, r.channel.sent[i].Content)
		}
	}
}

func TestRenumberReplacesOnlyTheControlNumbers(t *testing.T) {
	r := newRig(t, "renumber: true, first_control_number: 99")
	for i, c := range [][2]string{
		{isa(1, 1, x850("0001", "PO-1"), x850("0001", "PO-2")), isa(99, 99, x850("0001", "PO-1"), x850("0001", "PO-2"))},
		{isa(1, 1, x850("0001", "PO-3")), isa(100, 101, x850("0001", "PO-3"))},
		{"UNA:+.? '\n" + unb("LONGREFERENCE", invoic("1", "RE-1")), "UNA:+.? '\n" + unb("99", invoic("1", "RE-1"))},
	} {
		if got := r.content(r.submit(strconv.Itoa(i), c[0], outbound.Queued)); got != c[1] {
			t.Errorf("got\n%s\nwant\n%s", got, c[1])
		}
	}
}

func TestInvalidSubmissionsAreRefusedWithTheirLocation(t *testing.T) {
	r := newRig(t, "")
	umlauts := strings.Replace(invoic("1", "RE-1"), "Coffee", "Röstbrühe", 1)
	for name, c := range map[string]struct{ text, code, at string }{
		"wrong count":                 {strings.Replace(umlauts, "UNT+15", "UNT+14", 1), "unt-count-mismatch", "14+1'"},
		"outside the character set":   {strings.Replace(umlauts, "brühe", "€", 1), "character-not-in-charset", "€"},
		"truncated":                   {strings.TrimSuffix(invoic("1", "RE-1"), "'"), "terminator-missing", ""},
		"a separator in X12 text":     {strings.Replace(x850("0001", "PO-1"), "North", "A>B", 1), "separator-in-text", ">B"},
		"two interchanges":            {unb("1", invoic("1", "RE-1")) + unb("2", invoic("1", "RE-2")), "several-interchanges", "UNB+UNOC:3+9520002000019:14+9520001000010:14+261128:0914+2"},
		"text after the interchange":  {unb("1", invoic("1", "RE-1")) + "\nSee the attachment.", edi.CodeText, "See"},
		"an error in a later message": {x850("0001", "PO-1") + strings.Replace(x850("0002", "PO-2"), "SE*6", "SE*7", 1), "se-count-mismatch", "7*0002"},
	} {
		_, err := r.try("acme", name, c.text)
		if f := r.refused(err, outbound.CodeInvalid).Findings[0]; f.Code != c.code || !strings.HasPrefix(c.text[f.Offset:], c.at) {
			t.Errorf("%s: %v, which is at %.20q", name, f, c.text[f.Offset:])
		}
	}
	for _, c := range []struct{ partner, text, code string }{
		{"acme", " \n", outbound.CodeInvalid},
		{"acme", "%PDF-1.7\n%%EOF\n", outbound.CodeInvalid},
		{"bolt", unb("1", invoic("1", "RE-1")), outbound.CodeInvalid},
		{"acme", strings.Replace(unb("1", invoic("1", "RE-1")), "9520002000019:14", "OTHER:14", 1), outbound.CodeInvalid},
		{"acme", strings.Replace(unb("1", invoic("1", "RE-1")), "9520001000010:14", "OTHER:14", 1), outbound.CodeInvalid},
		{"", invoic("1", "RE-1"), outbound.CodeNotConfigured},
		{"nobody", invoic("1", "RE-1"), outbound.CodeNotConfigured},
	} {
		_, err := r.try(c.partner, "k", c.text)
		r.refused(err, c.code)
	}
	if m := r.submit("k", invoic("1", "RE-1"), outbound.Queued); m.ControlReference != "1" {
		t.Errorf("the refusals used up control numbers: the first is %s", m.ControlReference)
	}
}

func TestOrdinaryVariationsRepeatASubmission(t *testing.T) {
	r := newRig(t, "")
	bare := strings.Replace(invoic("1", "RE-1"), "Coffee", "Rösti", 1)
	first := r.submit("k", bare, outbound.Queued)
	var zipped bytes.Buffer
	w := gzip.NewWriter(&zipped)
	_, err := w.Write([]byte(bare))
	r.check(err)
	r.check(w.Close())
	wide := []byte{0xff, 0xfe}
	for _, u := range utf16.Encode([]rune(bare)) {
		wide = append(wide, byte(u), byte(u>>8))
	}
	for name, text := range map[string]string{
		"identical": bare, "CRLF": strings.ReplaceAll(bare, "'", "'\r\n"), "byte order mark": "\ufeff" + bare + "\n\n",
		"Latin-1": strings.Replace(bare, "ö", "\xf6", 1), "end-of-file mark": bare + "\r\n\x1a", "gzip": zipped.String(), "UTF-16": string(wide),
	} {
		if result, err := r.try("acme", "k", text); err != nil || !result.Repeated || result.Message.ID != first.ID {
			t.Errorf("%s: %+v, %v", name, result, err)
		}
	}
	_, err = r.try("acme", "k", strings.Replace(bare, "QTY+47:10", "QTY+47:11", 1))
	r.refused(err, outbound.CodeKeyReused)
}

func TestKnownDocumentUnderANewKey(t *testing.T) {
	original := invoic("1", "RE-0815")
	for name, c := range map[string]struct {
		text string
		want outbound.Status
	}{
		"the same":       {original, outbound.Held},
		"respelled":      {invoic("7", "re 815"), outbound.Held},
		"changed":        {strings.ReplaceAll(original, "100.00", "120.00"), outbound.Held},
		"finished":       {unb("X1", original), outbound.Held},
		"among new ones": {invoic("1", "RE-2") + invoic("2", "RE-0815"), outbound.Held},
		"twice in one":   {invoic("1", "RE-2") + invoic("2", "RE-2"), outbound.Held},
		"another number": {invoic("1", "RE-0816"), outbound.Queued},
		"a credit note":  {strings.Replace(original, "BGM+380", "BGM+381", 1), outbound.Queued},
		"a cancellation": {strings.Replace(original, "RE-0815+9", "RE-0815+1", 1), outbound.Queued},
	} {
		t.Run(name, func(t *testing.T) {
			r := newRig(t, "")
			r.submit("first", original, outbound.Queued)
			r.submit("second", c.text, c.want)
			r.submit("third", c.text, outbound.Held)
		})
	}
}

func TestHeldMessageIsNumberedWhenReleased(t *testing.T) {
	r := newRig(t, "")
	first := r.submit("a", invoic("1", "RE-1"), outbound.Queued)
	held, cancelled := r.submit("b", invoic("1", "RE-1"), outbound.Held), r.submit("c", invoic("1", "RE-1"), outbound.Held)
	r.submit("d", invoic("1", "RE-2"), outbound.Queued)
	if r.drain(); len(r.channel.sent) != 2 || held.Hold.Earlier != first.ID || held.ControlReference != "" || !held.NeedsAttention {
		t.Fatalf("%d sent, held: %+v", len(r.channel.sent), held)
	}
	r.must(cancelled, outbound.Cancel)
	r.must(held, outbound.Release)
	_, err := r.act(held, outbound.Release)
	r.refused(err, outbound.CodeWrongStatus)
	if r.drain(); len(r.channel.sent) != 3 || !strings.HasSuffix(r.channel.sent[2].Content, "UNZ+1+3'") {
		t.Errorf("sent %+v", r.channel.sent)
	}
	r.events(held, outbound.Held, outbound.Queued, outbound.Delivered)
	r.events(cancelled, outbound.Held, outbound.Cancelled)
}

func TestConcurrentSubmissionsAreNumberedAndSentInOrder(t *testing.T) {
	r := newRig(t, "")
	other := *r.Service // a second process
	other.Store = &outbound.Store{Pool: r.pool, Numbers: r.Store.Numbers, Partner: r.Store.Partner, Now: r.Store.Now, NewID: r.Store.NewID}
	var running sync.WaitGroup
	for i := range 60 { // each key twice, once in each process
		running.Go(func() {
			key := strconv.Itoa(i / 2)
			_, err := []*submit.Service{r.Service, &other}[i%2].Submit(t.Context(),
				submit.Request{Partner: "acme", Key: key, Body: strings.NewReader(invoic("1", "RE-1"+key)), Size: -1})
			if err != nil {
				t.Error(err)
			}
		})
	}
	running.Wait()
	if r.drain(); len(r.channel.sent) != 30 {
		t.Fatalf("%d messages were sent, want 30", len(r.channel.sent))
	}
	for i, sent := range r.channel.sent {
		if !strings.HasSuffix(sent.Content, fmt.Sprintf("UNZ+1+%d'", i+1)) {
			t.Errorf("message %d ends with %s", i+1, sent.Content[len(sent.Content)-12:])
		}
	}
}

func TestLargeSubmissionIsStreamed(t *testing.T) {
	r := newRig(t, "first_control_number: 999")
	const n = 5000 // more than one chunk of content and one batch of documents
	var text strings.Builder
	for i := range n {
		text.WriteString(invoic(strconv.Itoa(i+1), fmt.Sprint("RE-", i+1)))
	}
	m := r.submit("k", text.String(), outbound.Queued)
	r.channel.script = []error{errRejected}
	r.drain()
	again := r.must(m, outbound.Reissue)
	r.drain()
	r.valid(r.channel.sent[1].Content, n)
	if want := strings.ReplaceAll(r.channel.sent[0].Content, "+999'UNH+1+", "+1000'UNH+1+"); r.channel.sent[1].Content != strings.TrimSuffix(want, "999'")+"1000'" {
		t.Error("the reissue differs in more than its control number")
	}
	last, err := r.Store.Documents(t.Context(), again, n-1, 10)
	if r.check(err); len(last) != 1 || last[0].Header.Number != "RE-5000" {
		t.Errorf("the last documents are %+v", last)
	}
	r.submit("later", invoic("1", "RE-1234"), outbound.Held)
}

func TestDryRunStoresNothing(t *testing.T) {
	r := newRig(t, "")
	var preview bytes.Buffer
	_, err := r.Submit(t.Context(), submit.Request{Partner: "acme", Key: "k", Body: strings.NewReader(x850("0001", "PO-1")), Size: -1, Preview: &preview})
	r.check(err)
	r.valid(preview.String(), 1)
	if m := r.submit("k", x850("0001", "PO-1"), outbound.Queued); m.ControlReference != "000000001" {
		t.Errorf("the control number is %s", m.ControlReference)
	}
}

func TestListFindsMessages(t *testing.T) {
	r := newRig(t, "")
	r.submit("a", invoic("1", "RE-1")+invoic("2", "RE-0815"), outbound.Queued)
	r.submit("b", x850("0001", "PO-1"), outbound.Queued)
	held := r.submit("c", invoic("1", "RE-1"), outbound.Held)
	for _, c := range []struct {
		filter outbound.Filter
		want   []string
	}{
		{outbound.Filter{}, []string{"c", "b", "a"}},
		{outbound.Filter{Partner: "bolt"}, nil},
		{outbound.Filter{Before: held.ID, Status: outbound.Queued}, []string{"b", "a"}},
		{outbound.Filter{NeedsAttention: true}, []string{"c"}},
		{outbound.Filter{Number: "re815"}, []string{"a"}},
		{outbound.Filter{Partner: "acme", ControlReference: "0001"}, []string{"b", "a"}},
	} {
		c.filter.Limit = 10
		list, err := r.Store.List(t.Context(), c.filter)
		r.check(err)
		var keys []string
		for _, m := range list {
			keys = append(keys, m.Key)
		}
		if !slices.Equal(keys, c.want) {
			t.Errorf("%+v selects %v, want %v", c.filter, keys, c.want)
		}
	}
}
