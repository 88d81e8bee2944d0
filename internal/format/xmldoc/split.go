package xmldoc

import (
	"bytes"
	"fmt"
	"strings"
	"time"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/edi/msgtype"
)

const headerName = "StandardBusinessDocumentHeader"

// Split reads the envelope of the document at offset from, and determines its length and digest. The document extends
// to the last tag of the payload. An *edi.Error means that the envelope is unreadable; the returned interchange then
// identifies the bytes to skip.
//
// Other XML files are passed to skip, which must describe and skip bytes that belong to no interchange. They may be
// harmless attachments, or they may conceal an interchange.
func Split(p *edi.Payload, from int64, skip func() (*edi.Interchange, error)) (*edi.Interchange, error) {
	h, err := readHead(p, from)
	fault := edi.AsError(err)
	if err != nil && fault == nil {
		return nil, err
	}
	if fault == nil && h.typ == nil || fault != nil && !mentionsSupportedRoot(p, from) {
		return skipOther(p, from, h, fault, skip)
	}
	ic := &edi.Interchange{Syntax: edi.SyntaxXML, Offset: from, Length: p.Size() - from}
	if fault == nil {
		fault = readEnvelope(ic, h.header)
	}
	if fault == nil && ic.Length > maxBytes {
		fault = &edi.Error{Code: CodeMalformed, Severity: edi.SeverityError, Location: h.at,
			Text: fmt.Sprintf("the document is longer than %d bytes", maxBytes)}
	}
	if fault == nil {
		if ic.Length, err = length(p, from, ic.ControlReference == ""); err != nil {
			return nil, err
		}
	}
	if ic.PayloadSHA256, err = p.Digest(ic.Offset, ic.Length); err != nil {
		return nil, err
	}
	if fault != nil {
		return ic, fault
	}
	return ic, nil
}

// SenderOf returns the sender in the SBDH of the XML at offset from, whatever its business document. The result is zero
// for any other data.
func SenderOf(p *edi.Payload, from int64) (edi.Party, error) {
	h, err := readHead(p, from)
	switch {
	case err == nil:
		return partyOf(h.header.Child("Sender", "Identifier")), nil
	case edi.AsError(err) != nil:
		return edi.Party{}, nil
	}
	return edi.Party{}, err
}

// skipOther skips an XML file that is not a supported document, and names it in the finding.
func skipOther(p *edi.Payload, from int64, h head, malformed *edi.Error, skip func() (*edi.Interchange, error)) (*edi.Interchange, error) {
	ic, err := skip()
	fault := edi.AsError(err)
	if fault == nil || !fault.Outside() {
		return ic, err
	}
	if alone := from == 0 && ic.Offset+ic.Length == p.Size(); fault.Code == edi.CodeText && !alone {
		return ic, err // such as a banner in angle brackets
	}
	fault.Code, fault.Value, fault.Text, fault.Location = edi.CodeFormat, edi.FormatXML, unsupportedText(h), h.at
	if malformed != nil {
		fault.Text, fault.Location = malformed.Text, malformed.Location
	}
	return ic, fault
}

// unsupportedText names an unsupported root element.
func unsupportedText(h head) string {
	what := fmt.Sprintf("an XML document with the root element %s in the namespace %.200q", h.name.Local, h.name.Space)
	switch {
	case h.name.Space == "":
		what = "an XML document with the root element " + h.name.Local + " and no namespace"
	case h.name.Space == msgtype.UBLSpace+h.name.Local+"-2":
		what = "a UBL " + h.name.Local
	}
	var supported []string
	for _, t := range msgtype.Types {
		if t.XML != nil {
			if supported = append(supported, t.Format+" "+t.XML.Root); t.XML.Root == h.name.Local {
				supported[len(supported)-1] += " with the namespace " + t.XML.Namespace
			}
		}
	}
	return "the data is " + what + "; the supported XML documents are " + strings.Join(supported, ", ")
}

// length returns the length of the document at offset from, without trailing padding. The document is parsed only if
// something other than markup ends the payload. If the key is the digest, trailing white space is included, so that
// the key is the digest of the partner's file.
func length(p *edi.Payload, from int64, keyedByDigest bool) (int64, error) {
	size := p.Size() - from
	first, err := p.Slice(from, min(size, 2))
	if err != nil || wide(first) {
		return size, err
	}
	tail, err := p.Slice(p.Size()-min(size, 512), min(size, 512))
	if err != nil {
		return 0, err
	}
	if last := bytes.TrimRight(tail, " \t\r\n\x00\x1A"); bytes.HasSuffix(last, []byte(">")) {
		if keyedByDigest && !bytes.ContainsAny(tail[len(last):], "\x00\x1A") {
			return size, nil
		}
		return size - int64(len(tail)-len(last)), nil
	}
	parser := newParser(p, from, size)
	defer parser.close()
	switch _, err := parser.document(); {
	case err == nil:
		return parser.r.Here().Offset, nil
	case edi.AsError(err) == nil:
		return 0, err
	}
	return size, nil // Scan reports the error
}

// readEnvelope copies the parties, the instance identifier and the creation time from the SBDH, which may be absent.
func readEnvelope(ic *edi.Interchange, header edi.Element) *edi.Error {
	sender, receiver := header.Child("Sender", "Identifier"), header.Child("Receiver", "Identifier")
	instance := header.Child("DocumentIdentification", "InstanceIdentifier")
	for _, e := range [...]edi.Element{sender, receiver, instance} {
		if len(e.Text()) > maxEnvelope {
			at := e.Location()
			at.Path = e.Path()
			return &edi.Error{Code: CodeEnvelope, Severity: edi.SeverityError, Location: at,
				Text: fmt.Sprintf("%s has %d bytes; the limit is %d", e.Name(), len(e.Text()), maxEnvelope)}
		}
	}
	ic.Sender, ic.Recipient, ic.ControlReference = partyOf(sender), partyOf(receiver), instance.Token()
	date, clock, _ := strings.Cut(header.Child("DocumentIdentification", "CreationDateAndTime").Text(), "T")
	setTime(ic, date, clock)
	return nil
}

// partyOf reads an SBDH identifier. Peppol prefixes it with the ISO 6523 scheme, as in 0088:5412345000013, and GS1
// names itself as the authority of a GLN.
func partyOf(id edi.Element) edi.Party {
	text := id.Token()
	if scheme, value, ok := strings.Cut(text, ":"); ok && len(scheme) == 4 && strings.Trim(scheme, "0123456789") == "" {
		return edi.Party{ID: value, Qualifier: scheme}
	}
	switch strings.ToUpper(id.Attr("Authority")) {
	case "GS1", "GLN", "EAN.UCC":
		return edi.Party{ID: text, Qualifier: "0088"}
	}
	return edi.Party{ID: text}
}

// setTime sets the date and time of ic from an xsd:date and an xsd:time, if they are valid.
func setTime(ic *edi.Interchange, date, clock string) {
	if date == "" {
		return
	}
	if day, err := time.Parse(time.DateOnly, date[:min(len(date), len(time.DateOnly))]); err == nil {
		ic.Date = day.Format("20060102")
	}
	if t, err := time.Parse(time.TimeOnly, clock[:min(len(clock), len(time.TimeOnly))]); err == nil {
		ic.Time = t.Format("150405")
	}
}
