package email_test

import (
	"bytes"
	"errors"
	"io"
	"slices"
	"strings"
	"testing"
	"testing/iotest"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/format/unwrap/email"
	"github.com/edigw/edigw/internal/testkit/mailtest"
)

const (
	from = "billing@acme.example"
	pdf  = "%PDF-1.7\n\xE2\xE3\n%%EOF\n"
)

func parts(message []byte) ([]email.Part, error) {
	return email.Parts(bytes.NewReader(message), int64(len(message)), func(r io.Reader, _ int64) (*edi.Payload, error) {
		content, err := io.ReadAll(r)
		return edi.Bytes(content), err
	})
}

func contentOf(p email.Part) string {
	if p.Content == nil {
		return ""
	}
	content, _ := p.Content.InMemory()
	return string(content)
}

func TestLargePartIsSpooled(t *testing.T) {
	t.Parallel()
	large := strings.Repeat("x", 2<<20)
	message := mailtest.Mail(from, "s", mailtest.File("a.pdf", []byte(large)), mailtest.File("damaged.pdf", []byte(large))+"*")
	got, err := parts(message)
	if err != nil || len(got) != 3 || contentOf(got[1]) != large || got[2].State != email.Damaged {
		t.Fatalf("%d parts, %v", len(got), err)
	}
	full := errors.New("full")
	_, err = email.Parts(bytes.NewReader(message), int64(len(message)), func(io.Reader, int64) (*edi.Payload, error) { return nil, full })
	if !errors.Is(err, full) {
		t.Errorf("a full spool: %v", err)
	}
}

func TestPartsKeepTheirBytesAndLabels(t *testing.T) {
	t.Parallel()
	const binary = "application/octet-stream"
	file := func(name, content string) mailtest.Part { return mailtest.File(name, []byte(content)) }
	latin1 := "<?xml version='1.0' encoding='ISO-8859-1'?><a>\xFC</a>"
	for name, c := range map[string]struct {
		part    mailtest.Part
		want    email.Part
		content string
	}{
		"no conversion":    {mailtest.Base64([]byte(latin1), "Content-Type: text/xml; charset=iso-8859-1"), email.Part{MediaType: "text/xml"}, latin1},
		"quoted-printable": {"Content-Transfer-Encoding: Quoted-Printable\r\n\r\nUNB+UNOC:3+=\r\n=FC'", email.Part{Body: true}, "UNB+UNOC:3+\xFC'"},
		"encoded word":     {file("=?windows-1252?Q?f=FCr.pdf?=", pdf), email.Part{Name: "für.pdf", MediaType: binary}, pdf},
		"unquoted name":    {mailtest.Base64([]byte(pdf), "Content-Type: application/pdf; name=RE 1.pdf"), email.Part{Name: "RE 1.pdf", MediaType: "application/pdf"}, pdf},
		"Cyrillic name":    {file("=?koi8-r?B?896j1A==?=.pdf", pdf), email.Part{Name: "Счёт.pdf", MediaType: binary}, pdf},
		"attached text":    {mailtest.Base64([]byte("a"), "Content-Disposition: attachment", "Content-ID: <a@b>"), email.Part{ContentID: "a@b"}, "a"},
		"forwarded as a file": {
			mailtest.File("a.eml", mailtest.Message(from, "s", file("a.pdf", pdf))), email.Part{Name: "a.pdf", MediaType: binary, Message: 1, Level: 1}, pdf,
		},
		"PGP/MIME":         {mailtest.Multipart("encrypted", mailtest.Text("Version: 1")), email.Part{State: email.Encrypted, MediaType: "multipart/encrypted"}, ""},
		"bad base64":       {"Content-Transfer-Encoding: base64\r\n\r\nJVBE*Ri0x", email.Part{State: email.Damaged, Body: true}, ""},
		"unknown encoding": {"Content-Transfer-Encoding: x-uuencode\r\n\r\nM", email.Part{State: email.Damaged, Body: true}, ""},
		"no boundary":      {"Content-Type: multipart/mixed\r\n\r\ntext", email.Part{State: email.Damaged}, ""},
	} {
		list, err := parts(mailtest.Mail(from, "s", c.part))
		if err != nil || len(list) != 2+c.want.Level {
			t.Errorf("%s: %d parts, %v", name, len(list), err)
			continue
		}
		got := list[len(list)-1]
		content := contentOf(got)
		if got.Content = nil; got != c.want || content != c.content {
			t.Errorf("%s: %+v with %q", name, got, content)
		}
	}
}

func TestTruncatedMessageEndsWithADamagedPart(t *testing.T) {
	t.Parallel()
	whole := mailtest.Mail(from, "s", mailtest.File("a.pdf", []byte(pdf)), mailtest.File("b.pdf", []byte(pdf)))
	for end := bytes.Index(whole, []byte("Please")); end < len(whole)-len("--\r\n"); end++ {
		if got, err := parts(whole[:end]); err != nil || len(got) == 0 || got[len(got)-1].State != email.Damaged {
			t.Fatalf("%d of %d bytes: %+v, %v", end, len(whole), got, err)
		}
	}
}

func TestLimits(t *testing.T) {
	t.Parallel()
	nested := mailtest.Text("text")
	for range email.MaxDepth {
		nested = mailtest.Forwarded(mailtest.Message(from, "s", nested))
	}
	for name, message := range map[string][]byte{
		"parts":  mailtest.Mail(from, "s", slices.Repeat([]mailtest.Part{mailtest.Text("a")}, email.MaxParts)...),
		"depth":  mailtest.Mail(from, "s", nested),
		"header": mailtest.Mail(from, strings.Repeat("s", email.MaxHeaderBytes)),
	} {
		_, err := parts(message)
		if refusal, ok := errors.AsType[*email.Error](err); !ok || !refusal.TooLarge {
			t.Errorf("%s: %v", name, err)
		}
	}
	_, err := email.Parts(strings.NewReader(""), email.MaxBytes+1, nil)
	if refusal, ok := errors.AsType[*email.Error](err); !ok || !refusal.TooLarge {
		t.Errorf("size: %v", err)
	}
}

func TestReadFailureIsNotDamage(t *testing.T) {
	t.Parallel()
	message, failure := mailtest.Mail(from, "s", mailtest.File("a.pdf", []byte(pdf))), errors.New("disk failure")
	r := io.MultiReader(bytes.NewReader(message[:len(message)-30]), iotest.ErrReader(failure))
	if _, err := email.Parts(r, int64(len(message)), nil); !errors.Is(err, failure) {
		t.Errorf("error %v", err)
	}
}

func TestFromIsOneAddress(t *testing.T) {
	t.Parallel()
	for header, want := range map[string]string{
		"From: Acme <billing@acme.example>":                    from,
		"From: M\xFCller <billing@acme.example>":               from,
		"From: =?iso-8859-15?Q?M=FC?= <billing@acme.example>":  from,
		`From: "billing@acme.example" <x@other.example>`:       "x@other.example",
		"From x Mon Nov 30\r\nFrom: billing@acme.example":      from,
		"From: billing@acme.example, x@other.example":          "",
		"From: billing@acme.example\r\nFROM: x@other.example":  "",
		"From : x@other.example\r\nFrom: billing@acme.example": "",
		"From: billing@acme.example\r\nnot a field":            "",
		"Subject: none": "",
	} {
		if h, _ := email.ReadHeader([]byte(header + "\r\n\r\n")); h.From != want {
			t.Errorf("%q: %q, want %q", header, h.From, want)
		}
	}
}

func TestLeads(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]bool{
		string(mailtest.Mail(from, "s")):                                true,
		"Received: by a\n\tfor b\nFrom: a@b.example\n\nUNB+":            true,
		"From: a@b.example\nSubject: banner\n\nUNB+UNOA:1":              false,
		"From: a@b.example\nContent-Type: text/plain\nUNB+UNOA:1+A'\n":  false,
		"UNA:+.? '\nFrom: a@b.example\nContent-Type: text/plain\n\nUNB": false,
		"": false,
	} {
		if got := email.MayLead([]byte(text)) && email.Leads([]byte(text)); got != want {
			t.Errorf("%q: %t", text, got)
		}
	}
}

func FuzzAttachments(f *testing.F) {
	f.Add(mailtest.Mail(from, "s", mailtest.File("a.pdf", []byte(pdf)), mailtest.Forwarded(mailtest.Mail(from, "t"))))
	f.Add([]byte("From: a@b.example\nContent-Type: multipart/mixed; boundary=a=b\n\n--a=b\n\n<a:BinaryObject>JVBE</a:ID>\n--a=b--"))
	f.Fuzz(func(t *testing.T, message []byte) {
		list, err := parts(message)
		if _, refused := errors.AsType[*email.Error](err); err != nil && !refused {
			t.Fatalf("error %v", err)
		}
		if email.Leads(message) && !email.MayLead(message) {
			t.Error("MayLead misses a message")
		}
		if h, err := email.ReadHeader(message); err != nil && h.From != "" {
			t.Error("a damaged header has a sender")
		}
		size := 0
		for _, a := range list {
			size += len(contentOf(a))
		}
		if size > len(message) || len(list) > 2*email.MaxParts {
			t.Errorf("%d attachments with %d bytes from %d", len(list), size, len(message))
		}
	})
}

func TestFileOutsideTheBoundariesIsReported(t *testing.T) {
	t.Parallel()
	file := string(mailtest.File("b.pdf", []byte(pdf))) + "\r\n"
	for name, c := range map[string]struct {
		preamble, epilogue string
		want               bool
	}{
		"notice":                      {"This is a multi-part message in MIME format.\r\n", "", false},
		"misplaced field":             {"Content-Transfer-Encoding: 7bit\r\n", "", false},
		"footer":                      {"", "\r\nScanned for viruses on 01.12.2026\r\n.\r\n\x00", false},
		"closed twice":                {"", "--b--\r\n", false},
		"closed after the first file": {"", "--b\r\n" + file + "--b--\r\n", true},
		"table after the end":         {"", "--b\r\nContent-Type: text/csv\r\n\r\n7;119,00\r\n--b--\r\n", true},
		"interchange after the end":   {"", mailtest.INVOIC(1, "B", mailtest.IBAN), true},
		"file after a long footer":    {"", strings.Repeat("Regards\r\n", 10_000) + file, true},
		"first boundary missing":      {file, "", true},
		"first boundary misspelt":     {"--b;\r\n" + file, "", true},
		"file after a long notice":    {strings.Repeat("Notice\r\n", 10_000) + file, "", true},
	} {
		part := mailtest.Part("Content-Type: multipart/mixed; boundary=b\r\n\r\n" + c.preamble + "--b \r\n" + file + "--b--\r\n" + c.epilogue)
		alone := mailtest.Message(from, "s", part)
		for _, message := range [][]byte{alone, bytes.ReplaceAll(alone, []byte("\r"), nil), mailtest.Mail(from, "s", part)} {
			list, err := parts(message)
			reported := slices.ContainsFunc(list, func(p email.Part) bool { return p.State != email.Decoded })
			if err != nil || reported != c.want || !slices.ContainsFunc(list, func(p email.Part) bool { return contentOf(p) == pdf }) {
				t.Errorf("%s: reported %t, %v", name, reported, err)
			}
		}
	}
}

func TestFileNameInAnyCharacterSet(t *testing.T) {
	t.Parallel()
	for parameters, want := range map[string]string{
		`name*=utf-8''f%C3%BCr.txt`:                             "für.txt",
		`name*=ISO-8859-1'de'f%FCr.txt`:                         "für.txt",
		`name*=''a.txt`:                                         "a.txt",
		`name*0*=windows-1252''Maut%20f%FCr%20; name*1="7.txt"`: "Maut für 7.txt",
		`name*=utf-8''f%C3%BCr%20(1).txt`:                       "für (1).txt",
		`charset=a; charset=b; name*0="a "; name*1=7.txt`:       "a 7.txt",
		`name="a.txt"; name*=iso-8859-15''%E4.txt`:              "ä.txt",
		`name="a; name*=b.txt"`:                                 "a; name*=b.txt",
	} {
		list, err := parts(mailtest.Message(from, "s", mailtest.Base64([]byte("7;119,00"), "Content-Type: text/plain; "+parameters)))
		if err != nil || len(list) != 1 || list[0].Name != want || list[0].Body {
			t.Errorf("%s: %+v, %v", parameters, list, err)
		}
	}
}
