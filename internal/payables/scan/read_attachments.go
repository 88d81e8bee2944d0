package scan

import (
	"path"
	"slices"
	"strings"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/format/codec"
	"github.com/edigw/edigw/internal/format/unwrap"
)

// readWrapped reads an email, a PDF or another container. An invoice that one email has both as XML and inside a PDF counts
// once. Any other copy is a repeat, as it would be in a folder.
func (d *delivery) readWrapped() (err error) {
	if d.text, err = gateway.Unwrap(d.file.Payload, d.formats, codec.Reading{}); err != nil {
		return err
	}
	defer d.text.Close()
	files := attachments(d.text.Files())
	origins := map[*item]int{}
	read := map[int]bool{}
	err = d.text.Walk(func(format *codec.Format, ic *edi.Interchange, fault *edi.Error) error {
		if fault != nil {
			return d.skip(fault)
		}
		for _, i := range files.withCopies(d.text.FileOf(ic)) {
			read[i] = true
			before, unread := len(d.items), *ic
			if err := d.readMessages(format, &unread, d.text.Payload, d.file.source.within(files.path(i))); err != nil {
				return err
			}
			for _, x := range d.items[before:] {
				origins[x] = i
			}
		}
		return nil
	})
	d.mergeForms(files, origins)
	d.countEmbedded(files, read)
	return err
}

// mergeForms drops the second form of an invoice that one email has both as XML and inside a PDF.
func (d *delivery) mergeForms(files attachments, origins map[*item]int) {
	type form struct {
		content [32]byte
		email   int
		pdf     bool
	}
	unpaired := map[form]int{}
	d.items = slices.DeleteFunc(d.items, func(x *item) bool {
		own := form{x.content, files.email(origins[x]), files.isPDF(origins[x])}
		other := form{own.content, own.email, !own.pdf}
		if unpaired[other] == 0 {
			unpaired[own]++
			return false
		}
		unpaired[other]--
		d.others++
		return true
	})
}

// countEmbedded accounts for the XML files that unwrap has omitted because an earlier PDF embeds them.
func (d *delivery) countEmbedded(files attachments, read map[int]bool) {
	pdfs := map[int]int{} // by email
	for i := range read {
		if files.isPDF(i) {
			pdfs[files.email(i)]++
		}
	}
	for i, f := range files {
		switch {
		case f.Reason != unwrap.ReasonDuplicate || read[i]:
		case pdfs[files.email(i)] > 0:
			pdfs[files.email(i)]--
			d.others++
		default:
			d.addFault(d.file.source.within(files.path(i)), BadContainer,
				"it repeats a document in another attachment; save the attachments and scan the folder")
		}
	}
}

// attachments lists the files of a container. Index -1 is the container itself.
type attachments []unwrap.File

// withCopies returns i and the identical files, which unwrap omits.
func (a attachments) withCopies(i int) []int {
	list := []int{i}
	for n := i + 1; i >= 0 && n < len(a); n++ {
		if a[n].Reason == unwrap.ReasonDuplicate && a[n].SHA256 == a[i].SHA256 {
			list = append(list, n)
		}
	}
	return list
}

func (a attachments) parent(i int) int {
	n := i - 1
	for n >= 0 && a[n].Depth >= a[i].Depth {
		n--
	}
	return n
}

// path returns the name of file i after those of its containers.
func (a attachments) path(i int) string {
	if i < 0 {
		return ""
	}
	return Source{Inside: a.path(a.parent(i))}.within(a[i].Name).Inside
}

// email returns the innermost email around file i.
func (a attachments) email(i int) int {
	for i >= 0 && !a.is(i, "message/", ".eml") {
		i = a.parent(i)
	}
	return i
}

func (a attachments) isPDF(i int) bool { return i >= 0 && a.is(i, "application/pdf", ".pdf") }

func (a attachments) is(i int, mediaType, extension string) bool {
	return strings.HasPrefix(a[i].MediaType, mediaType) || strings.EqualFold(path.Ext(a[i].Name), extension)
}
