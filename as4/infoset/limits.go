package infoset

import "math"

// Limits bounds the size of a document. A field that is zero defaults to the corresponding field of [Header].
type Limits struct {
	Bytes      int64 // size of the document in bytes
	Depth      int   // nesting depth
	Items      int64 // total elements, attributes, comments, instructions and CDATA sections
	Attributes int   // number of attributes per element, including namespace declarations
	Names      int   // length of a name in bytes
	Values     int   // total length of an element's attribute values in bytes
	Notes      int   // length of a comment or processing instruction in bytes

	// Instructions allows processing instructions, which SOAP forbids (SOAP 1.2 part 1 §5).
	Instructions bool
	// Encodings allows UTF-16 and declared single-byte encodings in addition to UTF-8 (XML 1.0 §4.3.3).
	Encodings bool
	// Lenient allows white space before the XML declaration, and lets the first bytes override a declared encoding
	// that contradicts them. Both faults are common in files that were edited or written through a string.
	Lenient bool
	// Positions enables [Reader.Position].
	Positions bool
}

// maxBindings bounds the namespace declarations in scope, because they are searched linearly for every name.
const maxBindings = 256

// Header holds the limits for the SOAP part of a message, which contains no payloads. A parsed tree can need 30 times
// as much memory as the XML text; the limit of 50,000 items keeps the tree to about 12 MB. The depth limit also bounds
// namespace lookups.
var Header = Limits{
	Bytes: 2 << 20, Depth: 32, Items: 50_000, Attributes: 64,
	Names: 256, Values: 64 << 10, Notes: 16 << 10,
}

// Payload holds the limits for a signed XML part. Such a part is streamed, so only the currently open elements are held
// in memory.
var Payload = Limits{
	Bytes: math.MaxInt64, Depth: 512, Items: math.MaxInt64, Attributes: 1_024,
	Names: 1_024, Values: 1 << 20, Notes: 1 << 20, Instructions: true, Encodings: true,
}

func (l Limits) orHeader() Limits {
	for _, f := range []struct {
		value *int
		or    int
	}{
		{&l.Depth, Header.Depth},
		{&l.Attributes, Header.Attributes},
		{&l.Names, Header.Names},
		{&l.Values, Header.Values},
		{&l.Notes, Header.Notes},
	} {
		if *f.value == 0 {
			*f.value = f.or
		}
	}
	if l.Bytes == 0 {
		l.Bytes = Header.Bytes
	}
	if l.Items == 0 {
		l.Items = Header.Items
	}
	return l
}
