// Package pdftest writes hybrid PDFs for tests and benchmarks. It does not use the library that reads them.
package pdftest

import (
	"bytes"
	"compress/zlib"
	"fmt"
	"math/rand/v2"
	"strings"
)

// File is an attachment.
type File struct {
	Name    string
	Content []byte
	Plain   bool // store it without compression
}

// PDF describes a one-page document.
type PDF struct {
	Files []File
	Text  string // on the page; it must not contain parentheses
	Image int    // bytes of an incompressible image

	OnlyAF   bool // omit the EmbeddedFiles name tree
	OnlyTree bool // omit the AF entry
	Depth    int  // levels of Kids above the leaf of the name tree

	Page    string   // further entries of the page
	Catalog string   // further entries of the catalog
	Objects []string // further objects, numbered from FirstObject
}

// FirstObject is the number of PDF.Objects[0].
const FirstObject = 2

// Hybrid returns a PDF that embeds xml as factur-x.xml.
func Hybrid(xml string) []byte { return PDF{Files: []File{Invoice(xml)}}.Bytes() }

// Invoice returns xml as the attachment factur-x.xml.
func Invoice(xml string) File { return File{Name: "factur-x.xml", Content: []byte(xml)} }

// Deflate compresses content for the FlateDecode filter.
func Deflate(content []byte) []byte {
	var b bytes.Buffer
	z, _ := zlib.NewWriterLevel(&b, zlib.BestSpeed) // the level is valid
	_, _ = z.Write(content)                         // a buffer accepts everything
	_ = z.Close()                                   // it writes to memory, which cannot fail
	return b.Bytes()
}

// Stream returns a stream object with the given dictionary entries.
func Stream(entries string, content []byte) string {
	return fmt.Sprintf("<< %s /Length %d >>\nstream\n%s\nendstream", entries, len(content), content)
}

// Bytes writes the document.
func (p PDF) Bytes() []byte {
	objects := append([]string{""}, p.Objects...) // the catalog comes first
	add := func(format string, args ...any) string {
		objects = append(objects, fmt.Sprintf(format, args...))
		return fmt.Sprintf("%d 0 R", len(objects))
	}
	resources := "/Font << /F1 " + add("<< /Type /Font /Subtype /Type1 /BaseFont /Helvetica >>") + " >>"
	if p.Image > 0 {
		pixels := make([]byte, p.Image)
		_, _ = rand.NewChaCha8([32]byte{}).Read(pixels) // never fails
		entries := fmt.Sprintf("/Subtype /Image /Width %d /Height 1 /ColorSpace /DeviceGray /BitsPerComponent 8", p.Image)
		resources += " /XObject << /Logo " + add("%s", Stream(entries, pixels)) + " >>"
	}
	content := add("%s", Stream("", fmt.Appendf(nil, "BT /F1 12 Tf 72 770 Td (%s) Tj ET", p.Text)))
	page := add("<< /Type /Page /Parent %d 0 R /MediaBox [0 0 595 842] /Resources << %s >> /Contents %s%s >>", len(objects)+2, resources, content,
		p.Page)
	catalog := "/Type /Catalog /Pages " + add("<< /Type /Pages /Kids [%s] /Count 1 >>", page) + " " + p.Catalog

	var specs, names []string
	for i, f := range p.Files {
		stream := Stream("/Type /EmbeddedFile", f.Content)
		if !f.Plain {
			stream = Stream("/Type /EmbeddedFile /Filter /FlateDecode", Deflate(f.Content))
		}
		ref := add("%s", stream)
		spec := add("<< /Type /Filespec /F <%x> /AFRelationship /Alternative /EF << /F %s /UF %[2]s >> >>", f.Name, ref)
		specs, names = append(specs, spec), append(names, fmt.Sprintf("(%04d) %s", i, spec))
	}
	if len(specs) > 0 && !p.OnlyTree {
		catalog += " /AF [" + strings.Join(specs, " ") + "]"
	}
	if len(specs) > 0 && !p.OnlyAF {
		node := add("<< /Names [%s] >>", strings.Join(names, " "))
		for range p.Depth {
			node = add("<< /Kids [%s] >>", node)
		}
		catalog += " /Names << /EmbeddedFiles " + node + " >>"
	}
	objects[0] = "<< " + catalog + " >>"

	file := []byte("%PDF-1.7\n%\xE2\xE3\xCF\xD3\n")
	table := fmt.Appendf(nil, "xref\n0 %d\n0000000000 65535 f \n", len(objects)+1)
	for i, o := range objects {
		table = fmt.Appendf(table, "%010d 00000 n \n", len(file))
		file = append(append(fmt.Appendf(file, "%d 0 obj\n", i+1), o...), "\nendobj\n"...)
	}
	return fmt.Appendf(file, "%strailer\n<< /Size %d /Root 1 0 R >>\nstartxref\n%d\n%%%%EOF\n", table, len(objects)+1, len(file))
}
