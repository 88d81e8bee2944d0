// Package unparsed presents a file that edigw does not parse, such as CSV, as an interchange with one message. It also
// tells such a file from a damaged document, which must be rejected instead.
package unparsed

import (
	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/internal/format/xmldoc"
)

var messageType = &edi.MessageType{Type: msgtype.File}

// Split returns the interchange that extends from an offset to the end of p. It has a sender only if the file is XML
// with an SBDH.
func Split(p *edi.Payload, from int64) (ic *edi.Interchange, err error) {
	ic = &edi.Interchange{Syntax: msgtype.FileSyntax, Offset: from, Length: p.Size() - from}
	if ic.Sender, err = xmldoc.SenderOf(p, from); err != nil {
		return nil, err
	}
	ic.PayloadSHA256, err = p.Digest(ic.Offset, ic.Length)
	return ic, err
}

// Scan gives ic its only message, and visits that with an empty body.
func Scan(ic *edi.Interchange, visit func(int, *edi.Body) error) error {
	ic.Messages = []edi.Message{{Type: messageType, Offset: ic.Offset, Length: ic.Length, SHA256: ic.PayloadSHA256, Group: -1}}
	ic.ContentSHA256, ic.Complete = ic.PayloadSHA256, true
	return visit(0, &edi.Body{})
}
