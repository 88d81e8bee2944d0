package scan_test

import (
	"archive/tar"
	"errors"
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/testkit/mailtest"
	"github.com/edigw/edigw/internal/testkit/pdftest"
)

func (f folder) tar(t *testing.T) string {
	t.Helper()
	f.enter(t)
	var out strings.Builder
	w := tar.NewWriter(&out)
	if err := errors.Join(w.AddFS(os.DirFS(".")), w.Close()); err != nil {
		t.Fatal(err)
	}
	return out.String()
}

func mail(parts ...mailtest.Part) string {
	return string(mailtest.Mail("a@example.com", "Invoice", parts...))
}

func attach(name, content string) mailtest.Part { return mailtest.File(name, []byte(content)) }

func TestRepeatsInsideOneEmail(t *testing.T) {
	x := invoice("R-1", "100")
	first, resent, cii := x.In("EDIFACT"), x.In("EDIFACT"), x.In("CII")
	xml, pdf := attach("r.xml", cii), mailtest.File("r.pdf", pdftest.Hybrid(cii))
	forward := func(parts ...mailtest.Part) mailtest.Part { return mailtest.Forwarded([]byte(mail(parts...))) }
	const repeat = "certain 100: m > a | m > b"
	for name, c := range map[string]struct {
		email string
		want  []string
	}{
		"resent":            {mail(forward(attach("a", first)), forward(attach("b", resent))), []string{repeat}},
		"identical EDI":     {mail(forward(attach("a", first)), forward(attach("b", first))), []string{repeat}},
		"identical XML":     {mail(attach("a", cii), attach("b", cii)), []string{repeat}},
		"in a ZIP file":     {mail(attach("z", zipOf("a", first, "b", resent))), []string{"certain 100: m > z > a | m > z > b"}},
		"XML and its PDF":   {mail(xml, pdf), nil},
		"PDF and its XML":   {mail(pdf, xml), nil},
		"both forms twice":  {mail(forward(xml, pdf), forward(xml, pdf)), []string{"certain 100: m > r.xml, message 1 | m > r.xml, message 2"}},
		"XML, later a PDF":  {mail(forward(xml), forward(pdf)), []string{"certain 100: m > r.xml | m > r.pdf"}},
		"PDF, later as XML": {mail(forward(pdf), forward(xml)), []string{"m > r.xml: cannot be unpacked"}},
	} {
		t.Run(name, func(t *testing.T) { expect(t, folder{"m": c.email}.scan(t), c.want...) })
	}
}

func TestTarFilesAreReadLikeFolders(t *testing.T) {
	xml := invoice("R-1", "100").In("UBL")
	archive := folder{"a": xml, "in/b": xml, "notes": "Call the supplier."}.tar(t)
	const repeat, notes, damaged = "certain 100: t > a | t > in/b", "t > notes: unknown format", "t: cannot be unpacked"
	expect(t, folder{"t": archive}.scan(t), repeat, notes)
	expect(t, folder{"t": string(mailtest.Gzip([]byte(archive)))}.scan(t), repeat, notes)
	expect(t, folder{"t": archive + archive}.scan(t), repeat, damaged, notes)
	for _, cut := range []int{-512, -100, 3} { // before the last header, inside it, and inside its file
		expect(t, folder{"t": archive[:strings.Index(archive, "Call the")+cut]}.scan(t), repeat, damaged)
	}
}

func TestAZIPFileMayStartWithASpanningMarker(t *testing.T) {
	xml := invoice("R-1", "100").In("UBL")
	expect(t, folder{"z": "PK00" + zipOf("a", xml, "b", xml)}.scan(t), "certain 100: z > a | z > b")
}

func TestSavedEmailsAndMailboxes(t *testing.T) {
	const from = "From a@example.com Mon Nov 30 09:14:00 2026\n"
	email := mail(mailtest.Text("Hello\n\nFrom now on, we send XML.\n"), attach("r", invoice("R-1", "100").In("UBL")))
	expect(t, folder{
		"Inbox":    from + mail() + "\n" + from + email + "\nFrom \r\n" + email,
		"a.emlx":   fmt.Sprintf("%-10d\n%s<plist/>", len(email), email),
		"b.eml":    "\uFEFF" + email,
		"cut.emlx": "99999\n" + email,
	}.scan(t), "certain 300: Inbox > email 2 > r | Inbox > email 3 > r | a.emlx > r | b.eml > r",
		"Inbox > email 1: unknown format", "cut.emlx: cannot be unpacked")
}

func TestOnlyTheOriginalsOfAnArchiveExportAreRead(t *testing.T) {
	const id = "acme/2026/12/01a2c441-eb0d-7040-8313-d16b57deca23/"
	xml := invoice("R-1", "100").In("UBL")
	export := folder{id + "Acme_R-1.xml": xml, id + "decoded": xml, id + "evidence/2-part-1": xml, id + "evidence/1.mime": "MDN",
		id + "acknowledgements/1-receipt": "{}", id + "history.json": "{}", "manifest.jsonl": "{}", "SHA256SUMS": "0"}
	expect(t, folder{"export.tar": export.tar(t)}.scan(t))
	export["audit/evidence/1-copy"] = xml
	expect(t, export.scan(t), "certain 100: "+id+"Acme_R-1.xml | audit/evidence/1-copy")
}
