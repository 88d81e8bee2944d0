package source_test

import (
	"bytes"
	"encoding/base64"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/format/unwrap"
	"github.com/edigw/edigw/internal/testkit/mailtest"
	"github.com/edigw/edigw/internal/testkit/pdftest"
	"github.com/edigw/edigw/internal/transport/source"
)

func cii(number string) []byte { return []byte(mailtest.CII(number, mailtest.IBAN)) }

func hybrid(number string) []byte { return pdftest.Hybrid(string(cii(number))) }

func hybridFile(number string) mailtest.Part { return mailtest.File(number+".pdf", hybrid(number)) }

// inbox receives authenticated emails from the partner acme.
type inbox struct {
	*rig
	env  *source.Env
	last uuid.UUID // the newest record
}

func newInbox(t *testing.T) *inbox {
	r := newRig(t)
	r.applyPartners(strings.Replace(configuration, "types: [INVOIC]", "types: [INVOIC, CII-INVOICE, UBL-INVOICE]", 1))
	return &inbox{rig: r, env: r.env(source.Spec{Partner: "acme"})}
}

// receive returns the recorded outcomes of an email's parts, and its record if it is listed for an operator.
func (in *inbox) receive(message []byte) (parts []unwrap.File, listed *source.Rejected) {
	in.t.Helper()
	in.check(in.env.StoreMail(in.t.Context(), message, "acme"))
	list, err := in.store.Rejected(in.t.Context(), in.env.Spec.Name, false, uuid.Nil, 1)
	if in.check(err); len(list) > 0 && list[0].ID != in.last {
		in.last = list[0].ID
		return list[0].Parts, list[0]
	}
	in.check(in.pool.QueryRow(in.t.Context(), `
		select convert_from(body, 'UTF8')::jsonb from evidence
		where name = $1 and payload_id = (select payload_id from delivery order by delivery_id desc limit 1)`, unwrap.FilesExhibit).Scan(&parts))
	return parts, nil
}

// outline returns the outcomes after the text of the email, with a ">" for each level.
func outline(parts []unwrap.File) string {
	var list []string
	for _, p := range parts[1:] {
		list = append(list, strings.Repeat(">", p.Depth)+strings.TrimSuffix(p.Outcome+":"+p.Reason, ":"))
	}
	return strings.Join(list, " ")
}

func TestSampleEmailsLoseNoInvoice(t *testing.T) {
	t.Parallel()
	in := newInbox(t)
	for _, c := range []struct{ file, posts, outcomes, listedFor string }{
		{"markup-in-note-drops-invoice", "Y-02A Y-02B", "posted posted", ""},
		{"zip-taken-for-spreadsheet", "Y-03A Y-03B", "posted opened >posted >unread:unsupported", ".xlsx"},
		{"text-before-xml-drops-invoice", "Y-04A", "posted unread:unreadable", "Y-04B.xml"},
		{"attached-scan-ignored", "Y-05A", "posted unread:unsupported", "invoice-Y-05B.png"},
		{"printout-listed", "Y/2026/19", "posted copy:named-after-document", ""},
	} {
		message, err := os.ReadFile("testdata/" + c.file + ".eml")
		in.check(err)
		before := len(in.posted())
		parts, listed := in.receive(message)
		equal(t, c.file, c.posts, strings.Join(in.posted()[before:], " "))
		equal(t, c.file, c.outcomes, outline(parts))
		if (listed != nil) != (c.listedFor != "") || listed != nil && !strings.Contains(listed.Detail, c.listedFor) {
			t.Errorf("%s: listed as %+v", c.file, listed)
		}
	}
}

func TestEachPartHasAnOutcome(t *testing.T) {
	t.Parallel()
	in := newInbox(t)
	file := func(name, content string) mailtest.Part { return mailtest.File(name, []byte(content)) }
	html := func(text string) mailtest.Part { return mailtest.Part("Content-Type: text/html\r\n\r\n" + text) }
	zipped := func(members ...mailtest.Member) mailtest.Part {
		return mailtest.File("a.zip", mailtest.ZIP(members...))
	}
	encoded := base64.StdEncoding.EncodeToString
	page, plain, lost := mailtest.PNG(1200, 1700), pdftest.PDF{}.Bytes(), string(cii("lost"))
	shown := mailtest.Base64(page, "Content-Type: image/png", "Content-ID: <a@b>")
	const unreadable, unsupported = "unread:unreadable", "unread:unsupported"
	for i, c := range []struct {
		name     string
		part     mailtest.Part
		outcomes string
	}{
		{"logo", mailtest.File("a.png", mailtest.PNG(300, 80)), "ignored:small-image"},
		{"page in few bytes", mailtest.File("a.png", page), unsupported},
		{"displayed image", mailtest.Multipart("mixed", shown, html(`<img src="cid:a%40b">`)), "ignored:displayed-image ignored:body-text"},
		{"image that is not displayed", mailtest.Multipart("related", html(`<img src="cid:a@bc">`), shown), "ignored:body-text " + unsupported},
		{"Word's HTML", html(`<html xmlns:o="urn:o"><o:p>119,00 EUR</o:p><img src="data:image/png;base64,` + strings.Repeat("UNB+", 500) + `">`),
			"ignored:body-text"},
		{"contact", file("a.vcf", "BEGIN:VCARD\r\nEND:VCARD\r\n"), "ignored:card"},
		{"disclaimer", file("ATT00001.txt", "This email is confidential."), "ignored:text-without-amounts"},
		{"detached signature", mailtest.ClearSigned(mailtest.Text("Regards")), "ignored:body-text ignored:signature"},
		{"archive from macOS", zipped(mailtest.Member{Name: "a/"}, mailtest.Member{Name: "__MACOSX/._a", Content: []byte("\x00\x05\x16\x07\x00\x02")}),
			"opened >ignored:metadata"},
		{"folder from Windows", zipped(mailtest.Member{Name: `a\`}, mailtest.Member{Name: `a\a.xml`, Content: cii("W1")},
			mailtest.Member{Name: `a\Invoice W1.pdf`, Content: plain}), "opened >posted >copy:named-after-document"},
		{"archive from .NET", zipped(mailtest.Member{Name: "a.xml", Content: cii("W2")},
			mailtest.Member{Name: "[Content_Types].xml", Content: []byte(`<Types xmlns="urn:t"/>`)}), "opened >posted >" + unsupported},
		{"ASiC-E", zipped(mailtest.Member{Name: "mimetype", Content: []byte("application/vnd.etsi.asic-e+zip"), Stored: true},
			mailtest.Member{Name: "a.xml", Content: cii("W3")}, mailtest.Member{Name: "META-INF/manifest.xml", Content: []byte(`<manifest xmlns="urn:m"/>`)}),
			"opened >ignored:text-without-amounts >posted >" + unsupported},
		{"OpenDocument", zipped(mailtest.Member{Name: "content.xml"}, mailtest.Member{Name: "META-INF/manifest.xml"}), unsupported},
		{"invoice after the closing boundary", mailtest.Multipart("mixed", hybridFile("W4")) + "\r\n" + hybridFile("lost"), "posted " + unreadable},
		{"invoice received before", mailtest.File("a.xml", cii("N0")), "copy:duplicate"},
		{"invalid invoice", file("a.xml", lost[:900]), "rejected"},
		{"changed invoice", file("a.xml", mailtest.CII("N0", mailtest.OtherIBAN)), "held"},
		{"forwarded", mailtest.Forwarded(mailtest.Mail("a@b.example", "s", hybridFile("F"))), "opened >ignored:body-text >posted"},
		{"two PDFs in one file", mailtest.File("a.pdf", slices.Concat(hybrid("P1"), hybrid("P2"))), "posted posted"},
		{"banner before an interchange", file("a.edi", "Job 4711\r\n"+mailtest.INVOIC(1, "B", mailtest.IBAN)), "posted"},

		{"invoice as CSV", file("a.csv", "number;total\r\n7;119,00\r\n"), unsupported},
		{"invoice as HTML", file("a.html", "<html><p>Please pay the total of this invoice, which is 119 EUR</p>"), unsupported},
		{"invoice as JSON", file("a.json", `{"invoice": "a rather long description", "total": 9}`), unsupported},
		{"workbook", mailtest.File("a.xlsx", mailtest.Workbook()), unsupported},
		{"mislabelled as a signature", mailtest.Base64([]byte("Note\r\n"+lost), "Content-Type: application/pkcs7-signature"), unreadable},
		{"XML encoded twice", file("a.xml", encoded([]byte(lost))), unreadable},
		{"XML without a declaration, encoded twice", file("a.xml", encoded([]byte(lost[39:]))), unreadable},
		{"PDF after a long text", file("a.pdf", strings.Repeat("Warning\n", 200)+string(hybrid("lost"))), unsupported},
		{"archive after a logo", mailtest.File("a.png", slices.Concat(mailtest.PNG(9, 9), mailtest.Gzip([]byte(lost)))), unreadable},
		{"archive that starts like a workbook", zipped(mailtest.Member{Name: "xl/read-me", Content: []byte("Regards")}, mailtest.Member{Content: cii("Z")}),
			"opened >ignored:text-without-amounts >posted"},
		{"base64 after a card", file("a.vcf", "BEGIN:VCARD\r\nEND:VCARD\r\n"+encoded(mailtest.P7M([]byte(lost)))), unreadable},
		{"XML in the text", mailtest.Text("Our invoice:\r\n" + lost[39:]), "unread:in-text"},
		{"XML in HTML", html("<pre>" + strings.ReplaceAll(lost[39:], "<", "&lt;")), "unread:in-text"},
		{"uuencoded", mailtest.Text("Hello\r\nbegin 644 a.pdf\r\n"), "unread:in-text"},
		{"empty file", file("a.xml", ""), unreadable},
		{"unknown type", file("a.bin", "\x01\x02\x03"), unsupported},
		{"plain PDF in an archive", zipped(mailtest.Member{Name: "a.pdf", Content: plain}), "opened >" + unsupported},
		{"altered signed file", mailtest.File("a.p7m", bytes.Replace(mailtest.P7M([]byte(lost)), []byte("lost"), []byte("last"), 1)), unreadable},
		{"large archive", zipped(mailtest.Member{Name: "a", Content: make([]byte, 17<<20)}), "unread:limit-exceeded"},
	} {
		number := fmt.Sprint("N", i)
		parts, listed := in.receive(mailtest.Mail("billing@acme.example", c.name, mailtest.File("invoice.xml", cii(number)), c.part))
		equal(t, c.name, "posted "+c.outcomes, outline(parts))
		needsOperator := strings.Contains(c.outcomes, unwrap.Unread) || c.outcomes == unwrap.Rejected || strings.HasPrefix(c.name, "banner")
		if (listed != nil) != needsOperator {
			t.Errorf("%s: listed as %+v", c.name, listed)
		}
	}
}

func TestRepeatedEmailHasOutcomesOfItsOwn(t *testing.T) {
	t.Parallel()
	in := newInbox(t)
	in.Gateway.Recent = 1 << 20
	message := mailtest.Mail("billing@acme.example", "s", hybridFile("A1"), mailtest.File("a.xml", cii("A2")))
	for _, want := range []string{"posted posted", "copy:duplicate copy:duplicate", "copy:duplicate copy:duplicate"} {
		parts, _ := in.receive(message)
		equal(t, "outcomes", want, outline(parts))
	}
}
