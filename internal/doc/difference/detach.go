package difference

import (
	"slices"
	"strings"
	"unsafe"
)

// Detach returns a copy of one document's difference that does not keep the text of the document in memory, and its
// estimated size in bytes.
func (d Difference) Detach() (_ Difference, size int) {
	clone := func(texts ...*string) {
		for _, text := range texts {
			*text = strings.Clone(*text)
			size += len(*text)
		}
	}
	cloneField := func(f *Field) { clone(&f.Segment, &f.Group, &f.Line, &f.Before, &f.After) }
	clone(&d.Words, &d.Digest, &d.Shape)
	d.Fields = slices.Clone(d.Fields)
	for i := range d.Fields {
		cloneField(&d.Fields[i])
	}
	d.changes = slices.Clone(d.changes)
	for i := range d.changes {
		c := &d.changes[i]
		cloneField(&c.field)
		clone(&c.id, &c.value.Line, &c.value.Package, &c.value.Before, &c.value.After)
	}
	return d, size + len(d.Fields)*int(unsafe.Sizeof(Field{})) + len(d.changes)*int(unsafe.Sizeof(change{}))
}
