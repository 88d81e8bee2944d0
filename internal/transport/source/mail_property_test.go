//go:build integration

package source_test

import (
	"bytes"
	"encoding/base64"
	"encoding/pem"
	"fmt"
	"math/rand/v2"
	"mime/quotedprintable"
	"slices"
	"strings"
	"testing"

	"golang.org/x/text/encoding/unicode"

	"github.com/edigw/edigw/bench/invoic"
	"github.com/edigw/edigw/internal/format/unwrap"
	"github.com/edigw/edigw/internal/testkit/mailtest"
	"github.com/edigw/edigw/internal/testkit/pdftest"
)

// composer builds random emails.
type composer struct {
	*rand.Rand
	invoices int // so far
}

func oneOf[T any](c *composer, choices ...T) T { return choices[c.IntN(len(choices))] }

// invoice returns a new invoice in a random format.
func (c *composer) invoice() (no string, file []byte) {
	c.invoices++
	no = number(c.invoices)
	switch c.IntN(7) {
	case 0:
		return no, invoic.Long(int64(c.invoices), 1)
	case 1:
		return no, invoic.UBL(int64(c.invoices), 1, nil)
	case 2:
		return no, hybrid(no)
	case 3:
		return no, mailtest.Envelope(no, hybrid(no))
	case 4:
		wide, _ := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().Bytes( // the text is valid
			bytes.Replace(cii(no), []byte("UTF-8"), []byte("UTF-16"), 1))
		return no, wide
	case 5:
		return no, bytes.Replace(cii(no), []byte("?>"), []byte("?><!-- <br> <html> -->"), 1)
	}
	return no, append([]byte(oneOf(c, "", "\uFEFF")), cii(no)...)
}

func (c *composer) name() string {
	return oneOf(c, "invoice", "Rechnung März", "scan 0042", "logo", "ATT00001", "../a") +
		oneOf(c, "", ".xml", ".pdf", ".PDF", ".txt", ".html", ".zip", ".dat", ".p7m", ".png", ".xlsx")
}

// extra returns a file that is not an invoice.
func (c *composer) extra() []byte {
	return oneOf(c, mailtest.PNG(120, 40), []byte("This email is confidential.\r\n"), []byte("<html><body><p>Kind regards</p></body></html>"),
		[]byte("BEGIN:VCARD\r\nFN:Accounts\r\nTEL:+49 30 1234567\r\nEND:VCARD\r\n"))
}

// pack puts files into random containers, up to depth levels deep.
func (c *composer) pack(files [][]byte, depth int) [][]byte {
	if depth == 0 {
		return files
	}
	n := 1 + c.IntN(len(files))
	inner, rest := c.pack(files[:n:n], depth-1), files[n:]
	if len(rest) > 0 {
		rest = c.pack(rest, c.IntN(depth+1))
	}
	var members []mailtest.Member
	for _, f := range inner {
		members = append(members, mailtest.Member{Name: c.name(), Content: f, Stored: c.IntN(2) == 0})
	}
	if c.IntN(3) == 0 {
		members = slices.Insert(members, c.IntN(len(members)+1), mailtest.Member{Name: c.name(), Content: c.extra()})
	}
	first := inner[0]
	switch c.IntN(7) {
	case 0, 1:
		inner = [][]byte{mailtest.ZIP(members...)}
	case 2:
		inner = [][]byte{mailtest.TNEF(members...)}
	case 3:
		inner = [][]byte{c.mail(inner, nil)}
	case 4:
		inner[0] = mailtest.Gzip(first)
	default:
		der := mailtest.P7M(first)
		inner[0] = oneOf(c, der, pem.EncodeToMemory(&pem.Block{Type: "PKCS7", Bytes: der}), base64.StdEncoding.AppendEncode(nil, der))
	}
	return slices.Concat(inner, rest)
}

// attach returns a file as a part with random labels.
func (c *composer) attach(file []byte) mailtest.Part {
	fields := []string{
		"Content-Type: " + oneOf(c, "application/octet-stream", "application/pdf", "text/xml", "text/plain", "text/html", "image/png",
			"application/zip", "application/ms-tnef", "application/pkcs7-signature", "application/vnd.ms-excel"),
		fmt.Sprintf("Content-Disposition: %s; filename=%q", oneOf(c, "attachment", "inline"), c.name()),
	}[:1+min(1, c.IntN(6))]
	header := strings.Join(fields, "\r\n") + "\r\nContent-Transfer-Encoding: "
	switch c.IntN(5) {
	case 0:
		return mailtest.Part(header + "binary\r\n\r\n" + string(file))
	case 1:
		var b strings.Builder
		w := quotedprintable.NewWriter(&b)
		w.Binary = true
		_, _ = w.Write(file) // a Builder does not fail
		_ = w.Close()
		return mailtest.Part(header + "quoted-printable\r\n\r\n" + b.String())
	}
	return mailtest.Base64(file, fields...)
}

// mail returns an email with the files, among other attachments.
func (c *composer) mail(files [][]byte, others []mailtest.Part) []byte {
	parts := slices.Clone(others)
	for _, f := range files {
		parts = append(parts, c.attach(f))
	}
	for range c.IntN(3) {
		parts = append(parts, c.attach(c.extra()))
	}
	c.Shuffle(len(parts), func(i, j int) { parts[i], parts[j] = parts[j], parts[i] })
	text := mailtest.Text("Please pay 119.00 EUR.\r\n")
	if c.IntN(2) == 0 {
		text = mailtest.Multipart("alternative", text, mailtest.Multipart("related",
			"Content-Type: text/html\r\n\r\n<html><p>Please pay 119.00 EUR.</p><img src=\"cid:banner\"></html>",
			mailtest.Base64(banner, "Content-Type: image/png", "Content-ID: <banner>")))
	}
	body := mailtest.Multipart(oneOf(c, "mixed", "mixed", "related"), append([]mailtest.Part{text}, parts...)...)
	switch c.IntN(6) {
	case 0:
		body = mailtest.OpaqueSigned(body)
	case 1:
		body = mailtest.ClearSigned(body)
	}
	return mailtest.Message("billing@acme.example", fmt.Sprint(c.Uint64()), body)
}

var banner = mailtest.PNG(900, 500)

// spoil damages a file, or hides it in a form that is not read.
func (c *composer) spoil(file []byte) []byte {
	switch c.IntN(6) {
	case 0:
		return file[:c.IntN(len(file)*9/10)+20]
	case 1:
		return slices.Concat(bytes.Repeat([]byte("Warning: no logo\n"), oneOf(c, 1, 100)), file)
	case 2:
		return base64.StdEncoding.AppendEncode(nil, file)
	case 3:
		return slices.Concat(mailtest.ZIP(mailtest.Member{Name: "a", Content: c.extra()}), file)
	case 4:
		return mailtest.ZIP(mailtest.Member{Name: "xl/workbook.xml"}, mailtest.Member{Name: "a", Content: file, Stored: c.IntN(2) == 0})
	}
	return slices.Concat(c.extra(), file)
}

func TestEachInvoiceInARandomEmailIsPostedOnceOrListed(t *testing.T) {
	t.Parallel()
	const emails, seed = 400, 1
	in, c := newInbox(t), &composer{Rand: rand.New(rand.NewPCG(seed, 0))}
	var wellFormed, unattended int
	for i := range emails {
		var numbers []string
		var files [][]byte
		var others []mailtest.Part
		for range 1 + c.IntN(3) {
			no, file := c.invoice()
			numbers, files = append(numbers, no), append(files, file)
			if c.IntN(8) == 0 { // the same invoice twice
				files = append(files, file)
			}
		}
		if c.IntN(4) == 0 {
			others = append(others, mailtest.File("Invoice "+numbers[0]+".pdf", pdftest.PDF{}.Bytes()))
		}
		depth := c.IntN(4)
		if len(others) > 0 { // a printout accompanies its invoice
			others = append(others, c.attach(files[0]))
		}
		files = c.pack(files, depth)
		spoilt := i%4 == 0
		if spoilt {
			at := c.IntN(len(files))
			files[at] = c.spoil(files[at])
		}

		parts, listed := in.receive(c.mail(files, others))
		for _, no := range numbers {
			switch posted := in.column(`select number from document where number = '` + no + `'`); {
			case len(posted) > 1, len(posted) == 0 && (listed == nil || listed.Detail == ""):
				t.Errorf("email %d: %s was posted %d times; listed: %+v; parts: %+v", i, no, len(posted), listed, parts)
			case len(posted) == 0 && !slices.ContainsFunc(parts, func(p unwrap.File) bool {
				return (p.Outcome == unwrap.Unread || p.Outcome == unwrap.Rejected) && p.Detail != ""
			}):
				t.Errorf("email %d: no part states why %s was not posted: %+v", i, no, parts)
			}
		}
		if slices.ContainsFunc(parts, func(p unwrap.File) bool { return p.Outcome == "" || p.Outcome == unwrap.Found }) {
			t.Errorf("email %d: a part has no outcome: %+v", i, parts)
		}
		if !spoilt {
			if wellFormed++; listed == nil {
				unattended++
			} else {
				t.Logf("email %d: %s", i, listed.Detail)
			}
		}
	}
	t.Logf("%d invoices in %d emails; %d of %d well-formed emails needed no operator", c.invoices, emails, unattended, wellFormed)
	if unattended*100 < wellFormed*95 {
		t.Error("fewer than 95% of the well-formed emails needed no operator")
	}
	equal(t, "alerts", []string{}, in.column(`select alert_id::text from drift_alert`))
}
