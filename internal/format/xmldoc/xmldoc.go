// Package xmldoc reads the XML documents that package msgtype lists, bare or inside a Standard Business Document Header
// (SBDH), and presents each file as an interchange. Package infoset parses the XML; the readers map the resulting trees.
package xmldoc

import (
	"bytes"

	"github.com/edigw/edigw/as4/infoset"
	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/edi/msgtype"
)

// Limits of one document. Embedded files are streamed, so they count only towards maxBytes.
const (
	maxBytes    = 256 << 20
	maxItems    = 1_500_000 // elements, attributes and comments
	maxDepth    = 64
	maxText     = 32 << 20 // element text and attribute values
	maxFiles    = 1_000
	maxBodies   = 10_000  // messages of one file
	maxHeader   = 1 << 20 // bytes before the business document
	maxEnvelope = 256     // bytes of an identifier in the SBDH

	maxAttributes = 128      // of one element
	maxValues     = 64 << 10 // bytes of its attribute values
	maxName       = 256
	maxComment    = 1 << 20
)

// maxSharedNames bounds the table of names in other namespaces. Further names are stored once per occurrence.
const maxSharedNames = 10_000

var limits = infoset.Limits{
	Bytes: maxBytes, Depth: maxDepth, Items: maxItems,
	Attributes: maxAttributes, Names: maxName, Values: maxValues, Notes: maxComment,
	Instructions: true, Encodings: true, Lenient: true, Positions: true,
}

// Codes of findings.
const (
	CodeMalformed = "malformed-xml" // not well-formed, has a DTD, or exceeds a limit
	CodeEnvelope  = "invalid-sbdh"
)

const (
	sbdhSpace = "http://www.unece.org/cefact/namespaces/StandardBusinessDocumentHeader"
	xsiSpace  = "http://www.w3.org/2001/XMLSchema-instance"
)

// Leads reports whether head looks like the start of an XML document of any kind, in any supported encoding.
func Leads(head []byte) bool {
	head = edi.SkipLead(head)
	if wide(head) {
		head = bytes.ReplaceAll(head[:min(len(head), 256)], []byte{0}, nil)
		head = edi.SkipLead(bytes.TrimLeft(head, "\xFE\xFF"))
	}
	if len(head) < 2 || head[0] != '<' {
		return false
	}
	c := head[1]
	return c == '?' || c == '!' || c == '_' || c|0x20 >= 'a' && c|0x20 <= 'z'
}

// wide reports whether text begins like XML in UTF-16.
func wide(text []byte) bool {
	switch string(text[:min(len(text), 2)]) {
	case "\xFF\xFE", "\xFE\xFF", "<\x00", "\x00<":
		return true
	}
	return false
}

// Supported reports whether text is a supported document, or a damaged one, rather than some other XML file.
func Supported(text []byte) bool {
	p := edi.Bytes(text)
	h, err := readHead(p, 0)
	return h.typ != nil || err != nil && mentionsSupportedRoot(p, 0)
}

// mentionsSupportedRoot reports whether the text at offset from names the namespace of a supported root element.
func mentionsSupportedRoot(p *edi.Payload, from int64) bool {
	text, err := p.Slice(from, min(64<<10, p.Size()-from))
	if err != nil {
		return false // the error recurs when the bytes are skipped
	}
	text = bytes.ReplaceAll(text, []byte{0}, nil)
	for i := range msgtype.Types {
		if x := msgtype.Types[i].XML; x != nil && bytes.Contains(text, []byte(x.Namespace)) {
			return true
		}
	}
	return bytes.Contains(text, []byte(sbdhSpace))
}
