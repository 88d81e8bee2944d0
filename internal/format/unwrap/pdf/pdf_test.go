package pdf

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/pdfcpu/pdfcpu/pkg/pdfcpu/model"
	"github.com/pdfcpu/pdfcpu/pkg/pdfcpu/types"
	"golang.org/x/text/encoding/unicode"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/testkit/pdftest"
)

const (
	cii      = `<?xml version="1.0"?><!-- <Order> --><rsm:CrossIndustryInvoice xmlns:rsm="x">1</rsm:CrossIndustryInvoice>`
	ubl      = "\uFEFF" + `<Invoice xmlns="y">2</Invoice>`
	zugferd1 = `<rsm:CrossIndustryDocument xmlns:rsm="z">a longer text than that of the other two invoices, which are preferred to it</rsm:CrossIndustryDocument>`
)

func file(name, content string) pdftest.File {
	return pdftest.File{Name: name, Content: []byte(content)}
}

func withFiles(files ...pdftest.File) pdftest.PDF { return pdftest.PDF{Files: files} }

func invoicesOf(content []byte) ([]Invoice, error) {
	c, err := Read(edi.Bytes(content), 0, int64(len(content)))
	return c.Invoices, err
}

func code(err error) string {
	if fault := edi.AsError(err); fault != nil {
		return fault.Code
	}
	return fmt.Sprint(err)
}

func TestInvoicesAreFoundByTheirRootElement(t *testing.T) {
	t.Parallel()
	wide, err := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String(cii)
	if err != nil {
		t.Fatal(err)
	}
	one := []pdftest.File{pdftest.Invoice(cii)}
	long := strings.Replace(cii, ">1<", ">"+strings.Repeat("x", 2*headSize)+"<", 1)
	for name, c := range map[string]struct {
		pdf  pdftest.PDF
		want []string
	}{
		"any name":              {withFiles(file(`C:\out\ZUGFeRD_001.bin`, cii)), []string{cii}},
		"uncompressed":          {withFiles(pdftest.File{Content: []byte(ubl), Plain: true}), []string{ubl}},
		"UTF-16":                {withFiles(pdftest.Invoice(wide)), []string{wide}},
		"long":                  {withFiles(pdftest.Invoice(long)), []string{long}},
		"only in AF":            {pdftest.PDF{Files: one, OnlyAF: true}, []string{cii}},
		"only in a tree":        {pdftest.PDF{Files: one, OnlyTree: true, Depth: 3}, []string{cii}},
		"behind other files":    {withFiles(file("factur-x.xml", "<Order/>"), file("empty", ""), file("a.csv", "1;2"), file("b", cii)), []string{cii}},
		"beside a large file":   {withFiles(file("a.csv", strings.Repeat("0", maxDecoded+1)), file("b", cii)), []string{cii}},
		"attached twice":        {withFiles(file("a", cii), file("b", cii)), []string{cii}},
		"newest syntax first":   {withFiles(file("a", zugferd1), file("b", ubl), file("c", cii)), []string{cii, ubl, zugferd1}},
		"longest version first": {withFiles(file("a", cii), file("b", long)), []string{long, cii}},
		"beside a deleted file": {pdftest.PDF{Files: one, OnlyTree: true, Catalog: "/AF [99 0 R]"}, []string{cii}},
		"in a page annotation": {pdftest.PDF{Files: one,
			Page:    " /Annots [<< /Subtype /Link >> 7 << /Subtype /FileAttachment /FS << /F (b.xml) /EF << /F 2 0 R >> >> >>]",
			Objects: []string{pdftest.Stream("/Type /EmbeddedFile", []byte(ubl))}}, []string{cii, ubl}},
		"beside a cyclic page tree": {pdftest.PDF{Files: one, Page: " /Annots 7 /Kids [2 0 R]",
			Objects: []string{"<< /Kids [2 0 R] >>"}}, []string{cii}},
		"beside a cyclic tree": {pdftest.PDF{Files: one, OnlyAF: true, Catalog: "/Names << /EmbeddedFiles 2 0 R >>",
			Objects: []string{"<< /Kids [2 0 R] >>"}}, []string{cii}},
	} {
		t.Run(name, func(t *testing.T) {
			invoices, err := invoicesOf(c.pdf.Bytes())
			var got []string
			for _, i := range invoices {
				got = append(got, string(i.XML))
			}
			if err != nil || !slices.Equal(got, c.want) {
				t.Errorf("got %.200q, %v", got, err)
			}
		})
	}
}

func TestAttachmentThatCouldBeAFurtherInvoiceIsReported(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		content string
		unread  int
	}{
		"EDIFACT":                   {"UNB+UNOC:3+A+B+261225:1200+1'", 1},
		"other XML":                 {`<Fattura xmlns="urn:it"/>`, 1},
		"archive":                   {"PK\x03\x04", 1},
		"hybrid PDF":                {string(pdftest.Hybrid(ubl)), 1},
		"long hybrid PDF":           {string(pdftest.PDF{Files: []pdftest.File{pdftest.Invoice(ubl)}, Image: 2 * headSize}.Bytes()), 1},
		"hybrid PDF at third level": {string(withFiles(file("a", string(pdftest.Hybrid(ubl)))).Bytes()), 1},
		"damaged PDF":               {"%PDF-1.7\n", 1},
		"PDF with the same invoice": {string(pdftest.Hybrid(cii)), 0},
		"plain PDF":                 {string(pdftest.PDF{}.Bytes()), 0},
		"long plain PDF":            {string(pdftest.PDF{Image: 2 * headSize}.Bytes()), 0},
		"photograph":                {"\xFF\xD8\xFF" + strings.Repeat("\x01", 2*headSize), 0},
		"text":                      {"1;2", 0},
		"empty":                     {"", 0},
		"invoice":                   {ubl, 0},
	} {
		content := withFiles(pdftest.Invoice(cii), file("further", c.content)).Bytes()
		got, err := Read(edi.Bytes(content), 0, int64(len(content)))
		if err != nil || len(got.Invoices) == 0 || len(got.Unread) != c.unread || c.unread > 0 && got.Unread[0].Name != "further" {
			t.Errorf("%s: %d invoices, unread %v, %v", name, len(got.Invoices), got.Unread, err)
		}
	}
}

// objectStreamBomb returns a PDF whose catalog is in an object stream that expands beyond the limit.
func objectStreamBomb() []byte {
	text := append([]byte("2 0 << /Type /Catalog >>"), bytes.Repeat([]byte{' '}, maxDecoded)...)
	head := "%PDF-1.7\n1 0 obj\n" + pdftest.Stream("/Type /ObjStm /N 1 /First 4 /Filter /FlateDecode", pdftest.Deflate(text)) + "\nendobj\n"
	n := len(head)
	entries := []byte{0, 0, 0, 0, 255, 1, 0, 0, 9, 0, 2, 0, 0, 1, 0, 1, byte(n >> 16), byte(n >> 8), byte(n), 0}
	return fmt.Appendf(nil, "%s3 0 obj\n%s\nendobj\nstartxref\n%d\n%%%%EOF\n", head,
		pdftest.Stream("/Type /XRef /Size 4 /W [1 3 1] /Root 2 0 R", entries), n)
}

func TestRefusalsNameTheirKind(t *testing.T) {
	t.Parallel()
	one := []pdftest.File{pdftest.Invoice(cii)}
	half := strings.Repeat(" ", maxDecoded/2)
	embedding := func(stream string) []byte {
		return pdftest.PDF{Files: one, OnlyTree: true, Catalog: "/AF [2 0 R]", Objects: []string{"<< /EF << /F 3 0 R >> >>", stream}}.Bytes()
	}
	locked := pdftest.PDF{Files: one, Objects: []string{"<< /Filter /Standard /V 1 /R 2 /P -4 " +
		"/O (0123456789abcdef0123456789abcdef) /U (0123456789abcdef0123456789abcdef) >>"}}.Bytes()
	inTrailer := func(pdf []byte, entries string) []byte {
		return bytes.Replace(pdf, []byte("/Root"), []byte(entries+" /Root"), 1)
	}
	deep := "/X " + strings.Repeat("[", 5000) + strings.Repeat("]", 5000)
	for name, c := range map[string]struct {
		pdf  []byte
		want string
	}{
		"no attachment":         {pdftest.PDF{}.Bytes(), CodeNoInvoice},
		"other attachments":     {withFiles(file("factur-x.xml", "<Order><Invoice/></Order>")).Bytes(), CodeNoInvoice},
		"no objects":            {[]byte("%PDF-1.7\n%%EOF\n"), CodeUnreadable},
		"password":              {inTrailer(locked, "/Encrypt 2 0 R /ID [(a) (a)]"), CodeUnreadable},
		"damaged attachment":    {embedding(pdftest.Stream("/Filter /FlateDecode", []byte("not zlib"))), CodeUnreadable},
		"missing attachment":    {embedding("null"), CodeUnreadable},
		"size":                  {make([]byte, maxSize+1), CodeLimit},
		"attachments":           {withFiles(slices.Repeat([]pdftest.File{{Content: []byte(cii), Plain: true}}, maxAttachments+1)...).Bytes(), CodeLimit},
		"depth of the tree":     {pdftest.PDF{Files: one, Depth: maxTreeDepth}.Bytes(), CodeLimit},
		"nested catalog":        {pdftest.PDF{Files: one, Catalog: deep}.Bytes(), CodeUnreadable},
		"nested attachment":     {pdftest.PDF{Files: one, OnlyTree: true, Catalog: "/AF [2 0 R]", Objects: []string{"<< " + deep + " >>"}}.Bytes(), CodeUnreadable},
		"bomb in the invoice":   {pdftest.Hybrid(cii + half + half), CodeLimit},
		"invoices together":     {withFiles(file("a", cii+half), file("b", ubl+half)).Bytes(), CodeLimit},
		"bomb in object stream": {objectStreamBomb(), CodeLimit},
	} {
		t.Run(name, func(t *testing.T) {
			if _, err := invoicesOf(c.pdf); code(err) != c.want {
				t.Errorf("got %v, want %s", err, c.want)
			}
		})
	}
}

// TestMain makes the test binary a worker whose parser misbehaves on request.
func TestMain(m *testing.M) {
	if len(os.Args) == 2 && os.Args[1] == workerArgument {
		os.Exit(serve(os.Stdin, os.Stdout, misbehave, time.Second))
	}
	os.Exit(m.Run())
}

func misbehave(ctx context.Context, file io.ReadSeeker) (Content, error) {
	var request [4]byte
	if _, err := io.ReadFull(file, request[:]); err != nil {
		return Content{}, err
	}
	var recurse func(depth int) int
	recurse = func(depth int) int {
		if depth < 0 {
			return 0
		}
		return recurse(depth+1) + 1
	}
	switch string(request[:]) {
	case "deep":
		recurse(0)
	case "loop":
		for ctx.Err() == nil {
		}
	case "grow":
		for kept := [][]byte{}; len(kept) < 1000; time.Sleep(time.Millisecond) {
			kept = append(kept, make([]byte, 1<<20))
		}
	case "wait":
		time.Sleep(time.Hour)
	}
	if _, err := file.Seek(0, io.SeekStart); err != nil {
		return Content{}, err
	}
	return read(ctx, file)
}

func TestWorkerFailuresAreContained(t *testing.T) {
	t.Parallel()
	p := newPool(1)
	t.Cleanup(func() {
		for len(p.idle) > 0 {
			(<-p.idle).end()
		}
	})
	ask := func(ctx context.Context, content []byte) ([]Invoice, error) {
		c, err := p.read(ctx, edi.Bytes(content), 0, int64(len(content)))
		return c.Invoices, err
	}
	works := func(after string) {
		t.Helper()
		if got, err := ask(t.Context(), pdftest.Hybrid(cii)); err != nil || len(got) != 1 || string(got[0].XML) != cii {
			t.Fatalf("after %s: got %q, %v", after, got, err)
		}
	}
	for request, want := range map[string]string{"deep": CodeUnreadable, "loop": CodeLimit, "grow": CodeLimit, string(pdftest.PDF{}.Bytes()): CodeNoInvoice} {
		if _, err := ask(t.Context(), []byte(request)); code(err) != want {
			t.Errorf("%.4s: got %v, want %s", request, err, want)
		}
		works(request[:4])
	}

	w := <-p.idle
	w.kill()
	p.idle <- w
	works("an idle worker was killed")

	// A timeout says nothing about the PDF, so the sender must be able to retry.
	ctx, cancel := context.WithTimeout(t.Context(), 50*time.Millisecond)
	defer cancel()
	if _, err := ask(ctx, []byte("wait")); !errors.Is(err, context.DeadlineExceeded) || edi.AsError(err) != nil {
		t.Errorf("a worker that gets no CPU: %v", err)
	}
	works("a timeout")
}

func TestWorkerReadsALargePDFOnDemand(t *testing.T) {
	t.Parallel()
	p := newPool(1)
	t.Cleanup(func() {
		for len(p.idle) > 0 {
			(<-p.idle).end()
		}
	})
	const before = "bytes of the payload that precede the PDF"
	ask := func(content []byte) (Content, error) {
		return p.read(t.Context(), edi.Bytes(slices.Concat([]byte(before), content)), int64(len(before)), int64(len(content)))
	}
	// The stream of the longer invoice bypasses the cache. The last, small PDF checks that no bytes are left in the pipe.
	long := strings.Replace(cii, ">1<", ">"+strings.Repeat("0123456789", blockSize)+"<", 1)
	for _, c := range []struct {
		xml   string
		image int
	}{{cii, largeSize}, {long, largeSize}, {cii, 0}} {
		invoice := pdftest.File{Name: "factur-x.xml", Content: []byte(c.xml), Plain: true}
		got, err := ask(pdftest.PDF{Files: []pdftest.File{invoice}, Image: c.image}.Bytes())
		if err != nil || len(got.Invoices) != 1 || string(got.Invoices[0].XML) != c.xml {
			t.Errorf("%d bytes of XML and an image of %d: got %d invoices, %v", len(c.xml), c.image, len(got.Invoices), err)
		}
	}
	if _, err := ask(append([]byte("deep"), make([]byte, largeSize)...)); code(err) != CodeUnreadable {
		t.Errorf("a crash: got %v, want %s", err, CodeUnreadable)
	}

	// A payload that cannot be read says nothing about the PDF.
	spool, err := os.Open(os.DevNull)
	if err != nil {
		t.Fatal(err)
	}
	truncated := edi.File(spool, largeSize+1)
	defer truncated.Close()
	if _, err := p.read(t.Context(), truncated, 0, largeSize+1); err == nil || edi.AsError(err) != nil {
		t.Errorf("a truncated spool file: got %v, want a local failure", err)
	}
}

// FuzzAttachments walks arbitrary object graphs. Each line is an object, and the first is the catalog.
func FuzzAttachments(f *testing.F) {
	f.Add("<</Names<</EmbeddedFiles 2 0 R>>/AF[3 0 R]>>\n<</Kids[2 0 R]/Names[(a) 3 0 R]>>\n<</F(a/b.xml)/EF<</F 4 0 R>>>>\n" + cii)
	f.Add("<</AF 2 0 R>>\n<</UF<FEFF0061>/EF<</UF 3 0 R/F 4 0 R>>>>\n" + ubl + "\n" + zugferd1)
	f.Add("<</Names 2 0 R/AF[null 7 (x) 9 0 R]>>\n<</EmbeddedFiles<</Names[(a)]/Kids[<</Kids[1 0 R]>>]>>>>")
	f.Fuzz(func(t *testing.T, text string) {
		table := &model.XRefTable{Table: map[int]*model.XRefTableEntry{}, Root: types.NewIndirectRef(1, 0)}
		for i, line := range strings.Split(text, "\n") {
			var object types.Object = types.StreamDict{Dict: types.Dict{}, Raw: []byte(line)}
			if strings.HasPrefix(line, "<<") || strings.HasPrefix(line, "[") {
				object, _ = model.ParseObject(t.Context(), &line, 0) // an invalid object is null
			}
			table.Table[i+1] = model.NewXRefTableEntryGen0(object)
		}
		files, err := attachments(table)
		if len(files) > maxAttachments {
			t.Fatalf("%d attachments", len(files))
		}
		if err != nil {
			return
		}
		invoices, err := invoicesAmong(files)
		if (err == nil) == (len(invoices) == 0) {
			t.Fatalf("%d invoices, error %v", len(invoices), err)
		}
		for _, i := range invoices {
			if !strings.Contains(text, string(i.XML)) || strings.ContainsAny(i.Name, `/\`) {
				t.Fatalf("invoice %q", i)
			}
		}
	})
}
