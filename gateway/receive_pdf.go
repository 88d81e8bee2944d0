package gateway

import (
	"encoding/hex"
	"fmt"
	"slices"
	"strings"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/store/journal"
)

// pdfExhibitPrefix returns how the name of a PDF's exhibit begins, given the digest of the invoice that it embeds. The
// digest of the PDF follows.
func pdfExhibitPrefix(invoice [32]byte) string { return "invoice-" + hexOf(invoice)[:32] + "-" }

// PDFOf reports whether the exhibit with the given name is a PDF that embeds the interchange with the given digest. If
// so, it returns the digest of the PDF.
func PDFOf(exhibit string, invoice [32]byte) (digest []byte, ok bool) {
	name, ok := strings.CutPrefix(exhibit, pdfExhibitPrefix(invoice))
	digest, err := hex.DecodeString(strings.TrimSuffix(name, ".pdf"))
	return digest, ok && err == nil
}

// attachPDFs adds the PDF of each embedded invoice to the evidence of the delivery, so that it can be downloaded without
// being parsed again. The exhibit only refers to the received bytes, unless the PDF was itself wrapped.
func (in *deliveryState) attachPDFs(received *edi.Payload) error {
	in.Evidence = slices.Clip(in.Evidence) // the transport owns the array
	for _, p := range in.parts {
		source := in.decoded.sourceOf(p.ic)
		if source == nil || p.fault != nil {
			continue
		}
		p.notes = append(p.notes, &edi.Error{Code: codeDecoded, Severity: edi.SeverityNote,
			Text: fmt.Sprintf("the invoice is the attachment %q of a PDF; locations and the interchange digest refer to that XML", source.File)})
		x := journal.Exhibit{Name: pdfExhibitPrefix(p.ic.PayloadSHA256) + hexOf(source.SHA256) + ".pdf", MediaType: "application/pdf",
			Body: edi.Bytes(nil)}
		switch {
		case slices.ContainsFunc(in.Evidence, func(other journal.Exhibit) bool { return other.Name == x.Name }):
			continue
		case source.Payload == received:
			x.Stretches = []journal.Stretch{{Offset: source.Offset, Length: source.Length}}
		default:
			var err error
			if x.Body, err = in.decoded.take(source.Payload.Reader(source.Offset, source.Length), source.Length); err != nil {
				return fmt.Errorf("spool a PDF: %w", err)
			}
		}
		in.Evidence = append(in.Evidence, x)
	}
	return nil
}

// hasPDF reports whether an invoice of the delivery was embedded in a PDF.
func (in *deliveryState) hasPDF() bool {
	return in.decoded != nil && slices.ContainsFunc(in.parts, func(p *part) bool { return p.fault == nil && in.decoded.sourceOf(p.ic) != nil })
}

// hasFiles reports whether the delivery is a container such as an email, whose other files only the stored original has.
func (in *deliveryState) hasFiles() bool { return len(in.decoded.Files()) > 0 }

// bringsOriginal reports whether the delivery must be stored even if its invoices are duplicates: the pages of its PDF may
// differ from those of the original, the original may have been bare XML, or it has an unread file. A retry under a transport ID brings nothing.
func (in *deliveryState) bringsOriginal() bool {
	if !in.hasPDF() && !in.hasFiles() && len(in.unread) == 0 {
		return false
	}
	v := in.variant(in.key, in.SHA256)
	return v == nil || v.DeliveryID == in.id
}
