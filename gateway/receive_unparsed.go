package gateway

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"
	"strconv"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/format/codec"
)

// An unparsed file is an interchange with one message. Its key combines its digest with the transport ID, so the
// ordinary rules apply: other bytes under a known ID are a transport drift, and known bytes under a new ID are new.

// unparsedRemedy completes the finding that rejects a file from a partner that has not opted in.
const unparsedRemedy = "; to accept this file without parsing it, the receiver adds " + msgtype.File + " to the partner's types"

// findUnparsed replaces the parts of a delivery that has no interchange with one file for each MIME part, if the partner
// has opted in and no part could be a damaged document. received is the delivery before it was unwrapped. The result
// replaces stray.
func (g *Gateway) findUnparsed(in *deliveryState, received *Delivery, stray []*edi.Error) ([]*edi.Error, error) {
	f := g.unparsedFormat()
	if f == nil || slices.ContainsFunc(in.parts, func(p *part) bool { return p.fault == nil }) {
		return stray, nil
	}
	var findings []*edi.Error
	for _, p := range in.parts {
		findings = append(findings, p.fault)
	}
	if findings = append(findings, stray...); len(findings) == 0 { // the payload is empty
		return stray, nil
	}
	files, err := splitFiles(f, received, findings)
	switch {
	case err != nil:
		return nil, fmt.Errorf("examine a file that has no interchange: %w", err)
	case files == nil:
		return stray, nil
	case received.AddAttachments != nil:
		return g.findWithAttachments(in, received)
	case !slices.Contains(in.Partner.Types, msgtype.File):
		findings[0].Text += unparsedRemedy
		return stray, nil
	}
	in.revertTo(received)
	in.parts = files
	return nil, nil
}

// findWithAttachments splits a delivery again with all parts of its message, because no document has turned up to which
// the omitted ones could be attachments.
func (g *Gateway) findWithAttachments(in *deliveryState, received *Delivery) ([]*edi.Error, error) {
	in.revertTo(received)
	received.AddAttachments()
	received.AddAttachments = nil
	stray, err := g.findParts(in)
	if err != nil {
		return nil, err
	}
	return g.findUnparsed(in, received, stray)
}

// revertTo discards the text that was unwrapped from a delivery.
func (in *deliveryState) revertTo(received *Delivery) {
	if in.decoded != nil {
		_ = in.decoded.Close() // unlinked files: there is nothing to recover
	}
	in.Delivery, in.decoded, in.textStart = received, nil, 0
}

// splitFiles returns the MIME parts of d as files of format f, or nil unless f accepts them all.
func splitFiles(f *codec.Format, d *Delivery, findings []*edi.Error) (files []*part, err error) {
	var from int64
	for i, end := range append(slices.Clip(d.Parts), d.Payload.Size()) {
		if end == from {
			continue
		}
		file := d.Payload.Until(end)
		if accepted, err := f.Accepts(file, from, findings); !accepted || err != nil {
			return nil, err
		}
		ic, err := f.Split(file, from, codec.Reading{})
		if err != nil {
			return nil, err
		}
		ic.ControlReference = fileReference(d.TransportID, i)
		files = append(files, &part{payload: d.Payload, format: f, owner: d.Partner, ic: ic, filename: d.partName(i)})
		from = end
	}
	return files, nil
}

// fileReference returns what distinguishes the key of a file from that of equal bytes in another transmission, or in
// another part of the same one.
func fileReference(transportID string, index int) (reference string) {
	if transportID != "" {
		reference = hexOf(sha256.Sum256([]byte(transportID)))[:32]
	}
	if index > 0 {
		reference += "-" + strconv.Itoa(index+1)
	}
	return reference
}

// partName returns the file name of part i.
func (d *Delivery) partName(i int) string {
	if i < len(d.PartNames) {
		return d.PartNames[i]
	}
	return d.Filename
}

// unparsedFormat returns the format of unparsed files, or nil if the gateway has none.
func (g *Gateway) unparsedFormat() *codec.Format {
	for i := range g.Formats {
		if g.Formats[i].Accepts != nil {
			return &g.Formats[i]
		}
	}
	return nil
}

// storedFormat returns the format of the interchange that is stored under a key. Only the key identifies an unparsed file.
func (g *Gateway) storedFormat(key string, payload *edi.Payload) (*codec.Format, error) {
	if !dedup.IsFileKey(key) {
		return formatAt(payload, g.Formats, 0)
	}
	if f := g.unparsedFormat(); f != nil {
		return f, nil
	}
	return nil, errors.New("the gateway has no format for unparsed files")
}

func (p *part) isUnparsed() bool { return p.ic.Syntax == msgtype.FileSyntax }

// unparsedDocument returns the document of a file. Its content digest is that of the key, because the document check would
// otherwise absorb the same bytes under a new transport ID.
func (p *part) unparsedDocument() *model.Document {
	d := &model.Document{Class: model.ClassGeneric, TypeCode: msgtype.File, MessageType: msgtype.File}
	identity := sha256.Sum256([]byte(p.key.ID))
	model.SetDigests(d, identity, identity)
	return d
}
