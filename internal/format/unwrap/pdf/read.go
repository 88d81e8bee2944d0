package pdf

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"regexp"
	"slices"
	"strings"

	"github.com/pdfcpu/pdfcpu/pkg/filter"
	"github.com/pdfcpu/pdfcpu/pkg/pdfcpu"
	"github.com/pdfcpu/pdfcpu/pkg/pdfcpu/model"
	"github.com/pdfcpu/pdfcpu/pkg/pdfcpu/types"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/edi/msgtype"
)

// read is Read in this process.
func read(ctx context.Context, file io.ReadSeeker) (content Content, err error) {
	defer func() {
		if cause := recover(); cause != nil {
			content, err = Content{}, damaged(cause)
		}
	}()
	files, err := parse(ctx, file)
	if err != nil {
		return Content{}, classify(err)
	}
	content.Invoices, err = invoicesAmong(files)
	if fault := edi.AsError(err); err == nil || fault != nil && fault.Code == CodeNoInvoice {
		content.Unread = unreadAmong(ctx, files, content.Invoices)
		return content, err
	}
	return Content{}, classify(err)
}

// parse returns the attachments of a PDF.
func parse(ctx context.Context, file io.ReadSeeker) ([]attachment, error) {
	conf := model.NewStatelessConfiguration() // the default one writes a configuration directory
	conf.Limits.MaxDecodeBytes, conf.Limits.MaxStreamBytes = maxDecoded, maxSize
	conf.Limits.MaxObjectCount, conf.Limits.MaxXRefEntries, conf.Limits.MaxObjectStreamCount = maxObjects, maxObjects, maxObjects
	conf.Limits.MaxRecursionDepth = maxNesting
	// Read does not validate. Validation refuses many hybrid invoices for declaring too old a PDF version.
	doc, err := pdfcpu.Read(ctx, file, conf)
	if err != nil {
		return nil, err
	}
	return attachments(doc.XRefTable)
}

// classify turns an error of pdfcpu into a finding, unless it is a local failure.
func classify(err error) error {
	_, disk := errors.AsType[*fs.PathError](err)
	switch {
	case disk || edi.AsError(err) != nil:
		return err
	case errors.Is(err, context.DeadlineExceeded):
		return exceeds("reading the PDF takes too long")
	case errors.Is(err, filter.ErrDecodeLimitExceeded):
		return exceeds("a stream in the PDF expands to more than %d bytes", maxDecoded)
	case errors.Is(err, pdfcpu.ErrWrongPassword), errors.Is(err, pdfcpu.ErrEncrypted),
		errors.Is(err, pdfcpu.ErrOwnerPasswordRequired), errors.Is(err, pdfcpu.ErrUnsupportedEncryptionFeature):
		return Refusal(CodeUnreadable, "the PDF is protected by a password or certificate; send it without that protection")
	}
	return damaged(err)
}

// invoiceRoots returns the local names of the root elements of invoices, in order of preference. The XML reader checks
// the namespace, and names the format if it is not supported.
func invoiceRoots() []string {
	// The order decides which of two forms of an invoice is posted, so a new format ranks behind these.
	roots := []string{"CrossIndustryInvoice", "Invoice", "CreditNote", "StandardBusinessDocument", "CrossIndustryDocument"}
	for i := range msgtype.Types {
		if t := &msgtype.Types[i]; t.XML != nil && t.Class == msgtype.Invoice && !slices.Contains(roots, t.XML.Root) {
			roots = append(roots, t.XML.Root)
		}
	}
	return roots
}

// invoicesAmong decodes the files that are invoices. Their names and declared media types are unreliable.
func invoicesAmong(files []attachment) ([]Invoice, error) {
	var invoices []Invoice
	size := 0
	for _, f := range files {
		content, err := invoiceIn(f.stream)
		if err != nil {
			return nil, fmt.Errorf("attachment %s: %w", f.name, err)
		}
		if content == nil || slices.ContainsFunc(invoices, func(i Invoice) bool { return bytes.Equal(i.XML, content) }) {
			continue
		}
		if size += len(content); size > maxDecoded {
			return nil, exceeds("the invoices in the PDF have more than %d bytes", maxDecoded)
		}
		invoices = append(invoices, Invoice{Name: f.name, XML: content})
	}
	if len(invoices) == 0 {
		return nil, noInvoice(files)
	}
	// Of two versions of one invoice, the first is posted and the second is its duplicate.
	rank := func(i Invoice) int { return slices.Index(invoiceRoots(), rootName(i.XML)) }
	slices.SortStableFunc(invoices, func(a, b Invoice) int {
		return cmp.Or(cmp.Compare(rank(a), rank(b)), cmp.Compare(len(b.XML), len(a.XML)))
	})
	return invoices, nil
}

// headSize is the number of bytes within which the root element must begin.
const headSize = 256 << 10

// invoiceIn returns the content of a stream if it is an invoice, and otherwise nil. Of other files it decompresses only
// the beginning, so their size does not matter.
func invoiceIn(stream *types.StreamDict) ([]byte, error) {
	head, err := headOf(stream)
	if err != nil || !isInvoice(head) {
		return nil, err
	}
	err = stream.DecodeWithLimit(maxDecoded)
	return stream.Content, err
}

// headOf decompresses the beginning of a stream.
func headOf(stream *types.StreamDict) ([]byte, error) {
	head, err := stream.DecodeLengthWithLimit(headSize, maxDecoded)
	if err != nil { // it is shorter, or the error recurs
		err = stream.DecodeWithLimit(maxDecoded)
		head = stream.Content
	}
	return head, err
}

func isInvoice(head []byte) bool { return slices.Contains(invoiceRoots(), rootName(head)) }

// rootElement matches an XML prolog and the name of the root element.
var rootElement = regexp.MustCompile(`(?s)^(?:\s|<\?.*?\?>|<!--.*?-->)*<(?:!DOCTYPE\s+)?(?:[\w.-]+:)?([\w.-]+)`)

// rootName returns the local name of the root element of an XML document in UTF-8 or UTF-16, or "".
func rootName(text []byte) string {
	text = edi.SkipLead(text[:min(len(text), headSize)])
	if bytes.IndexByte(text[:min(len(text), 4)], 0) >= 0 {
		text = bytes.TrimLeft(bytes.ReplaceAll(text, []byte{0}, nil), "\xFE\xFF")
	}
	if m := rootElement.FindSubmatch(text); m != nil {
		return string(m[1])
	}
	return ""
}

func noInvoice(files []attachment) *edi.Error {
	const listed = 5
	reason := "it has no attachments"
	if len(files) > 0 {
		var names []string
		for _, f := range files[:min(len(files), listed)] {
			names = append(names, fmt.Sprintf("%q", f.name))
		}
		if len(files) > listed {
			names = append(names, "…")
		}
		reason = "none of its attachments (" + strings.Join(names, ", ") + ") is a CII or UBL invoice"
	}
	return Refusal(CodeNoInvoice, "the PDF contains no structured invoice: "+reason+
		", and its pages are not read; send a Factur-X or ZUGFeRD PDF, or an XML invoice")
}
