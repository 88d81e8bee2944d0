package documents

import (
	"fmt"
	"reflect"

	"github.com/edigw/edigw/edi"
)

// A segment of four bytes can open a party, a tax or a charge of several hundred. A document may therefore take
// maxExpansion times the size of its message in memory, or freeExpansion bytes if that is more.
const (
	maxExpansion  = 21
	freeExpansion = 128 << 20

	segmentExpansion = 2 << 10 // roughly the most that one segment adds to Document.footprint
	longList         = 1 << 10 // elements
	minMeasureStep   = 4 << 10 // segments
)

// checkExpansion rejects the message if the document is too large after the segment with index at. Measuring takes a
// pass over the document, so it is repeated only when the remaining allowance may have been used up.
func (m *mapping) checkExpansion(b *edi.Body, at int) {
	text := b.Segments[len(b.Segments)-1].Location(0, 0).Offset - b.Start().Offset
	limit := max(freeExpansion, maxExpansion*text)
	left := limit - m.doc.footprint()
	if left < 0 {
		m.rejectAsTooLarge(fmt.Sprintf("the message has so many short segments that its document would take more than %d MiB "+
			"of memory; omit empty segments or split it into several documents", limit>>20))
	}
	m.measureAt = at + max(minMeasureStep, int(left/segmentExpansion))
}

// footprint estimates the memory of d in bytes, without its strings. The details count double, because their lists are
// copied as they grow and again when they are encoded.
func (d *Document) footprint() int64 {
	details := referencedBytes(reflect.ValueOf(&d.Detail).Elem())
	for i := range d.Lines {
		details += referencedBytes(reflect.ValueOf(d.Lines[i].Detail))
	}
	for i := range d.Packages {
		details += referencedBytes(reflect.ValueOf(d.Packages[i].Detail))
	}
	return int64(len(d.Lines))*int64(reflect.TypeFor[Line]().Size()) +
		int64(len(d.Packages))*int64(reflect.TypeFor[Package]().Size()) + 2*details
}

// referencedBytes returns the size of the slices and pointers that are reachable from v. Long lists count double.
func referencedBytes(v reflect.Value) (n int64) {
	switch v.Kind() {
	case reflect.Pointer:
		if !v.IsNil() {
			n = int64(v.Type().Elem().Size()) + referencedBytes(v.Elem())
		}
	case reflect.Slice:
		if n = int64(v.Len()) * int64(v.Type().Elem().Size()); v.Len() > longList {
			n *= 2 // its earlier copies are large enough to outlive a garbage collection
		}
		for i := 0; i < v.Len() && v.Type().Elem().Kind() == reflect.Struct; i++ {
			n += referencedBytes(v.Index(i))
		}
	case reflect.Struct:
		for i := range v.NumField() {
			n += referencedBytes(v.Field(i))
		}
	}
	return n
}
