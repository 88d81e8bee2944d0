package as4

import (
	"errors"
	"fmt"
	"io"
	"net/url"
	"strings"

	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/protocol/mimeentity"
	"github.com/edigw/edigw/partners"
)

// soapType is the media type of SOAP 1.2 (RFC 3902).
const soapType = "application/soap+xml"

// attachment is a MIME part other than the SOAP part, spooled as received.
type attachment struct {
	id      string // Content-ID without its brackets
	name    string // media type, without parameters
	signed  string // media type in transit according to eb:PartInfo; may be empty
	file    string // file name from the MIME header; may be empty
	spooled *gateway.Spooled
}

// envelopeReader reads a request in two steps: up to the SOAP part, and the remaining attachments once the sender is
// known.
type envelopeReader struct {
	from   io.Reader
	limits Limits
	spool  *gateway.Spool
	parts  *mimeentity.Reader // nil if the body is a bare SOAP envelope
	start  string             // Content-ID of the SOAP part; "" is the first part
	entry  *gateway.Entry     // nil until the delivery is admitted

	soap   []byte
	root   string        // Content-ID of the SOAP part; "" if it has none
	before []*attachment // attachments that preceded the SOAP part
	taken  []*attachment // all attachments, in order of arrival
}

// Limits on MIME framing.
const (
	maxParts    = 100      // excluding the SOAP part
	maxEpilogue = 64 << 10 // bytes after the closing boundary
)

func misframed(format string, args ...any) error {
	return &mimeentity.Misframed{Text: fmt.Sprintf(format, args...)}
}

// earlyBytes bounds the attachments before the SOAP part, whose sender is still unknown.
const earlyBytes = 16 << 20

// contentOf validates the Content-Type of a request and returns its multipart parameters.
func contentOf(value string) (boundary, start string, multi bool, err error) {
	m, fault := mediaType(value)
	if fault != nil {
		return "", "", false, &notSOAP{code: "Sender", text: fmt.Sprintf("invalid Content-Type %.80q: %v", value, fault)}
	}
	kind := strings.ToLower(m.Get("type"))
	switch {
	case m.Word == soapType:
		return "", "", false, nil
	case m.Word == "text/xml" || m.Word == "multipart/related" && kind == "text/xml":
		return "", "", false, &notSOAP{code: "VersionMismatch", text: "SOAP 1.1 is not supported; AS4 requires SOAP 1.2 (application/soap+xml)"}
	case m.Word == "multipart/related" && (kind == "" || kind == soapType):
		return m.Get("boundary"), m.Get("start"), true, nil
	case m.Word == "multipart/related":
		return "", "", false, &notSOAP{code: "Sender", text: fmt.Sprintf("the type parameter of multipart/related is %.40q; expected %s", kind, soapType)}
	}
	return "", "", false, &notSOAP{code: "Sender", text: fmt.Sprintf("unsupported Content-Type %.60q; expected multipart/related or %s", m.Word, soapType)}
}

// readEnvelope reads the request up to the end of the SOAP part.
func readEnvelope(contentType string, from io.Reader, l Limits, spool *gateway.Spool) (*envelopeReader, error) {
	boundary, start, multi, err := contentOf(contentType)
	if err != nil {
		return nil, err
	}
	e := &envelopeReader{from: from, limits: l, spool: spool, start: contentID(start)}
	if !multi {
		e.soap, err = soapPart(from)
		return e, err
	}
	if e.parts, err = mimeentity.NewReader(from, boundary); err != nil {
		return e, err
	}
	early := int64(0)
	for e.soap == nil {
		p, err := e.parts.Next()
		if err == io.EOF {
			return e, misframed("no part matches the start parameter %.60q", start)
		}
		if err != nil {
			return e, err
		}
		from, err := p.Decoded()
		if err != nil {
			return e, err
		}
		if e.start != "" && contentID(p.Get("Content-ID")) != e.start {
			a, err := e.take(p, from, nil, earlyBytes-early)
			if errors.Is(err, gateway.ErrTooLarge) {
				return e, misframed("more than %d bytes of attachments precede the SOAP part; send the SOAP part first", earlyBytes)
			}
			if err != nil {
				return e, err
			}
			early += a.spooled.Payload.Size()
			e.before = append(e.before, a)
			continue
		}
		if t := p.Get("Content-Type"); t != "" {
			if m, err := mediaType(t); err != nil || m.Word != soapType {
				return e, misframed("the root part has Content-Type %.60q; expected %s", t, soapType)
			}
		}
		e.root = contentID(p.Get("Content-ID"))
		if e.soap, err = soapPart(from); err != nil {
			return e, err
		}
	}
	return e, nil
}

// maxSOAP bounds the SOAP part, in bytes. Describing 100 signed and encrypted attachments takes half of it.
const maxSOAP = 512 << 10

// soapPart reads the SOAP part into memory.
func soapPart(from io.Reader) ([]byte, error) {
	b, err := io.ReadAll(io.LimitReader(from, maxSOAP+1))
	if err != nil {
		return nil, err
	}
	if len(b) > maxSOAP {
		return nil, &notSOAP{code: "Sender", text: fmt.Sprintf("the SOAP part exceeds %d bytes; send payloads as attachments", maxSOAP)}
	}
	return b, nil
}

// rest spools the remaining attachments, charged to p, and reads the request to its end.
func (e *envelopeReader) rest(p *partners.Partner) error {
	e.taken = append(e.taken, e.before...)
	e.before = nil
	for e.parts != nil {
		part, err := e.parts.Next()
		if err == io.EOF {
			break
		}
		if err != nil {
			return err
		}
		from, err := part.Decoded()
		if err != nil {
			return err
		}
		a, err := e.take(part, from, p, e.limits.MaxBody)
		if err != nil {
			return err
		}
		e.taken = append(e.taken, a)
	}
	// The epilogue is ignored (RFC 2046 §5.1.1).
	n, err := io.Copy(io.Discard, io.LimitReader(e.from, maxEpilogue+1))
	if err == nil && n > maxEpilogue {
		return misframed("more than %d bytes follow the closing boundary", maxEpilogue)
	}
	return err
}

func (e *envelopeReader) take(p *mimeentity.Part, from io.Reader, of *partners.Partner, limit int64) (*attachment, error) {
	if len(e.before)+len(e.taken) >= maxParts {
		return nil, misframed("the message has more than %d attachments", maxParts)
	}
	a := &attachment{id: contentID(p.Get("Content-ID")), name: "application/octet-stream"}
	if a.id == "" {
		return nil, misframed("attachment %d has no Content-ID, so eb:PartInfo cannot refer to it", len(e.before)+len(e.taken)+1)
	}
	if a.id == e.root { // a Content-ID identifies one part (RFC 2392 §2)
		return nil, misframed("an attachment has the same Content-ID as the SOAP part, %.80q", a.id)
	}
	for _, list := range [][]*attachment{e.before, e.taken} {
		for _, other := range list {
			if other.id == a.id {
				return nil, misframed("duplicate Content-ID %.80q", a.id)
			}
		}
	}
	if t := p.Get("Content-Type"); t != "" {
		m, err := mediaType(t)
		if err != nil {
			return nil, misframed("attachment %.80q has invalid Content-Type %.60q: %v", a.id, t, err)
		}
		a.name = m.Word
	}
	a.file = mimeentity.Filename(p.Get("Content-Disposition"), p.Get("Content-Type"))
	var err error
	a.spooled, err = e.entry.TakeUnhashed(e.spool, of, from, -1, limit, spooledOf(e.taken)...)
	return a, err
}

// close releases the attachments.
func (e *envelopeReader) close() {
	for _, list := range [][]*attachment{e.before, e.taken} {
		for _, a := range list {
			_ = a.spooled.Close() // the payload is discarded either way
		}
	}
	e.before, e.taken = nil, nil
}

// contentID removes the angle brackets (RFC 2045 §7). QUIRK: some senders omit them.
func contentID(field string) string {
	id := strings.Trim(field, linearSpace)
	if strings.HasPrefix(id, "<") && strings.HasSuffix(id, ">") {
		id = id[1 : len(id)-1]
	}
	return id
}

// referred finds the attachment that a cid: URL names. The ID in it is percent-encoded (RFC 2392 §2).
func referred(parts []*attachment, href string) *attachment {
	text := href[len("cid:"):]
	decoded, err := url.PathUnescape(text) // unlike QueryUnescape, it preserves +
	for _, a := range parts {
		if err == nil && a.id == decoded {
			return a
		}
	}
	return nil
}

// match returns the attachments in PartInfo order. Each must be referenced exactly once (core §5.2.2.12 and §5.1.5).
func match(infos []PartInfo, parts []*attachment) ([]*attachment, error) {
	var list []*attachment
	for _, info := range infos {
		a := referred(parts, info.Href)
		if a == nil {
			return nil, faulty(ExternalPayloadError, "href %.80q does not match the Content-ID of any attachment", info.Href)
		}
		for i, other := range list {
			if other == a {
				return nil, faulty(ValueInconsistent, "hrefs %.80q and %.80q refer to the same attachment", infos[i].Href, info.Href)
			}
		}
		a.signed = info.MimeType
		if info.CompressionType != "" {
			a.signed = info.CompressionType
		}
		list = append(list, a)
	}
	for _, a := range parts {
		named := false
		for _, b := range list {
			named = named || a == b
		}
		if !named {
			return nil, faulty(ExternalPayloadError, "no eb:PartInfo refers to the attachment with Content-ID %.80q", a.id)
		}
	}
	return list, nil
}
