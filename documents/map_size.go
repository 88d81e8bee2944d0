package documents

import (
	"fmt"
	"reflect"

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

// maxXMLEntries bounds the estimated memory, in bytes, of the entries that an XML document's elements become. Unlike
// maxExpansion it does not grow with the message, because twenty bytes of markup can open an entry of several hundred.
const maxXMLEntries = 160 << 20

// Estimated bytes of an entry. A line or package has a detail only if its element has children.
var (
	lineBytes          = int64(reflect.TypeFor[Line]().Size())
	lineDetailBytes    = int64(reflect.TypeFor[LineDetail]().Size())
	packageBytes       = int64(reflect.TypeFor[Package]().Size())
	packageDetailBytes = int64(reflect.TypeFor[PackageDetail]().Size())
	chargeBytes        = 2 * int64(reflect.TypeFor[AllowanceCharge]().Size()) // with spare capacity in its list
)

const (
	// repeatedBytes is the estimate for any other element that is repeated within its parent.
	repeatedBytes = 512
	// An element with more than longParent descendants may hold a long list. Such a list is copied to five times its
	// size as it grows, and is encoded as one value, so each entry counts as longListBytes.
	longParent, longListBytes = 10_000, 3 << 10
	// maxTrackedNames bounds the names that measureTree remembers. Further names count as repeated.
	maxTrackedNames = 1000
)

// treeFits reports whether an XML document stays within the limits on lines, packages and memory. If not, it rejects
// the message before anything is mapped.
func (m *xmlMapping) treeFits() bool {
	if m.root.Size()*longListBytes <= maxXMLEntries {
		return true
	}
	lines, packages, bytes := measureTree(m.root)
	if m.fits(lines, packages) && bytes > maxXMLEntries {
		m.rejectAsTooLarge(fmt.Sprintf("the document has so many lines, charges or repeated elements that it would take "+
			"more than %d MiB of memory; omit empty elements or split it into several documents", maxXMLEntries>>20))
	}
	return m.reserve(lines, packages)
}

// measureTree counts the lines and packages at any depth, and estimates the memory of the mapped document.
func measureTree(root edi.Element) (lines, packages int, bytes int64) {
	lastParent := map[string]int{}
	entry := func(e edi.Element, size int64) int64 {
		if e.Parent().Size() > longParent {
			return longListBytes
		}
		return size
	}
	for e := range root.Descendants() {
		switch name := e.Name(); name {
		case "InvoiceLine", "SubInvoiceLine", "CreditNoteLine", "SubCreditNoteLine", "DespatchLine", "OrderLine",
			"IncludedSupplyChainTradeLineItem":
			if lines, bytes = lines+1, bytes+lineBytes; e.Size() > 1 {
				bytes += lineDetailBytes
			}
		case "TransportHandlingUnit", "Package", "ActualPackage", "ContainedPackage":
			if packages, bytes = packages+1, bytes+packageBytes; e.Size() > 2 {
				bytes += packageDetailBytes
			}
		case "AllowanceCharge", "SpecifiedTradeAllowanceCharge", "AppliedTradeAllowanceCharge":
			bytes += entry(e, chargeBytes)
		default:
			if name[0] == '{' { // elements of other namespaces are not mapped
				continue
			}
			parent, known := lastParent[name]
			if known && parent == e.Parent().Index() || !known && len(lastParent) >= maxTrackedNames {
				bytes += entry(e, repeatedBytes)
			} else {
				lastParent[name] = e.Parent().Index()
			}
		}
	}
	return lines, packages, bytes
}
