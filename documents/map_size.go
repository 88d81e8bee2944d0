package documents

import (
	"fmt"

	"github.com/edigw/edigw/edi"
)

// A line or package takes several hundred bytes in memory even if its segment is empty, so the limits on a message's
// size do not bound a document's. A document with both may use a proportion of each limit.
const (
	maxLines    = 325_000
	maxPackages = 450_000
)

// fits reports whether a document may have that many lines and packages. If not, it rejects the message, and the
// mapper must stop.
func (m *mapping) fits(lines, packages int) bool {
	if !m.tooLarge && int64(lines)*maxPackages+int64(packages)*maxLines > maxLines*maxPackages {
		m.rejectAsTooLarge(fmt.Sprintf("the document has at least %d lines and %d packages; the limit is %d lines or %d "+
			"packages, or a proportion of each; split it into several documents", lines, packages, maxLines, maxPackages))
	}
	return !m.tooLarge
}

func (m *mapping) rejectAsTooLarge(text string) {
	m.tooLarge = true
	m.refused = min(m.refused, maxFindings-1) // this finding is always listed
	m.report(edi.SeverityError, "document-too-large", "18", m.at, text)
}

// reserve allocates the lines and packages that were counted in advance. It reports whether they fit.
func (m *mapping) reserve(lines, packages int) bool {
	if !m.fits(lines, packages) {
		return false
	}
	if lines > 0 {
		m.doc.Lines = make([]Line, 0, lines)
	}
	if packages > 0 {
		m.doc.Packages = make([]Package, 0, packages)
	}
	return true
}

// appendUpTo is append for lines or packages that were not counted in advance. A list that has reached half its limit
// is copied only once more, because each copy briefly doubles its memory.
func appendUpTo[T any](list []T, item T, limit int) []T {
	if n := len(list); n == cap(list) && n >= limit/2 && n <= limit {
		list = append(make([]T, 0, limit+1), list...)
	}
	return append(list, item)
}

// reserveLevels is reserve for an 856. Every level that is not an item counts as a package.
func (m *x856) reserveLevels(b *edi.Body) bool {
	items, packages, others := 0, 0, 0
	for i := range b.Segments {
		if s := &b.Segments[i]; s.Is("HL") {
			switch string(s.RawValue(3, 1, 1)) {
			case "I":
				items++
			case "T", "P":
				packages++
			default:
				others++
			}
		}
	}
	return m.fits(items, packages+others) && m.reserve(items, packages)
}

// treeFits is fits for the lines and packages of an XML document, at any depth.
func (m *xmlMapping) treeFits() bool {
	if m.root.Size() <= min(maxLines, maxPackages) {
		return true
	}
	lines, packages := 0, 0
	for e := range m.root.Descendants() {
		switch e.Name() {
		case "InvoiceLine", "SubInvoiceLine", "CreditNoteLine", "SubCreditNoteLine", "DespatchLine",
			"IncludedSupplyChainTradeLineItem":
			lines++
		case "TransportHandlingUnit", "Package", "ActualPackage", "ContainedPackage":
			packages++
		}
	}
	return m.fits(lines, packages)
}
