package xmlmap

import (
	"fmt"
	"reflect"
	"slices"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/internal/doc/model"
)

// maxXMLEntries bounds the estimated memory, in bytes, of the entries that an XML document's elements become. Unlike
// maxExpansion it does not grow with the message, because twenty bytes of markup can open an entry of several hundred.
const maxXMLEntries = 160 << 20

// Estimated bytes of an entry. A line or package has a detail only if its element has children.
var (
	lineBytes          = int64(reflect.TypeFor[model.Line]().Size())
	lineDetailBytes    = int64(reflect.TypeFor[model.LineDetail]().Size())
	packageBytes       = int64(reflect.TypeFor[model.Package]().Size())
	packageDetailBytes = int64(reflect.TypeFor[model.PackageDetail]().Size())
	chargeBytes        = 2 * int64(reflect.TypeFor[model.AllowanceCharge]().Size()) // with spare capacity in its list
)

const (
	// repeatedBytes is the estimate for any other element that is repeated within its parent.
	repeatedBytes = 512
	// An element with more than longParent descendants may hold a long list. Such a list is copied to five times its
	// size as it grows, and is encoded as one value, so each entry counts as longListBytes.
	longParent, longListBytes = 10_000, 3 << 10
	// maxTrackedNames bounds the names that MeasureTree remembers. Further names count as repeated.
	maxTrackedNames = 1000
)

// TreeFits reports whether an XML document stays within the limits on lines, packages and memory. If not, it rejects
// the message before anything is mapped.
func (m *State) TreeFits() bool {
	if m.Root.Size()*longListBytes <= maxXMLEntries {
		return true
	}
	lines, packages, bytes := MeasureTree(m.Root)
	if m.Fits(lines, packages) && bytes > maxXMLEntries {
		m.RejectAsTooLarge(fmt.Sprintf("the document has so many lines, charges or repeated elements that it would take "+
			"more than %d MiB of memory; omit empty elements or split it into several documents", maxXMLEntries>>20))
	}
	return m.Reserve(lines, packages)
}

// MeasureTree counts the lines and packages at any depth, and estimates the memory of the mapped document.
func MeasureTree(root edi.Element) (lines, packages int, bytes int64) {
	x, lastParent := layoutOf(root), map[string]int{}
	entry := func(e edi.Element, size int64) int64 {
		if e.Parent().Size() > longParent {
			return longListBytes
		}
		return size
	}
	for e := range root.Descendants() {
		switch name := e.Name(); {
		case name == x.Line || slices.Contains(x.SubLines, name):
			if lines, bytes = lines+1, bytes+lineBytes; e.Size() > 1 {
				bytes += lineDetailBytes
			}
		case slices.Contains(x.Packages, name):
			if packages, bytes = packages+1, bytes+packageBytes; e.Size() > 2 {
				bytes += packageDetailBytes
			}
		case slices.Contains(x.Charges, name):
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

// layoutOf returns the description of the message type that has the root element. It is empty if there is none.
func layoutOf(root edi.Element) *msgtype.XML {
	if t := msgtype.OfRoot(root.Name()); t != nil {
		return t.XML
	}
	return &msgtype.XML{Vocabulary: &msgtype.Vocabulary{}}
}
