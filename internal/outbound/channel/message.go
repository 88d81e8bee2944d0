package channel

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"io"
	"net/url"
	"strings"
	"time"

	"github.com/edigw/edigw/internal/platform/secrecy"
	"github.com/edigw/edigw/internal/protocol/header"
	"github.com/edigw/edigw/partners"
)

// MediaType returns the media type of a syntax: edifact, x12 (both RFC 1767) or xml (RFC 7303).
func MediaType(syntax string) string {
	switch syntax {
	case "x12":
		return "application/EDI-X12"
	case "xml":
		return "application/xml"
	}
	return "application/EDIFACT"
}

// Values returns the values of the placeholders for a message to the given partner.
func (m *Message) Values(partner string) header.Values {
	return header.Values{ID: m.ID.String(), Created: m.Created, Partner: partner, Syntax: m.Syntax, Type: m.Type, Reference: m.Reference}
}

// HeaderFor returns m.Header or, for a message without one, the header of p's own connection.
func (m *Message) HeaderFor(p *partners.Partner) header.Header {
	if m.Header != nil {
		return *m.Header
	}
	return p.RouteThrough(m.traffic(), p).Header.Expand(m.Values(p.ID))
}

// traffic returns the kind of the message, as far as its header depends on it.
func (m *Message) traffic() partners.Traffic {
	if m.Acknowledgement {
		return partners.ForAcknowledgements
	}
	return partners.ForDocuments
}

// RoutedFilename returns the name from route.file_name, or "".
func (m *Message) RoutedFilename() string {
	if m.Header == nil {
		return ""
	}
	return m.Header.FileName
}

// Filename returns the name that accompanies the message in a request: that of its route, or one such as INVOIC-42.edi.
// Without a control reference it is UniqueFilename.
func (m *Message) Filename() string {
	if m.Reference == "" {
		return m.UniqueFilename()
	}
	return cmp.Or(m.RoutedFilename(), m.filename(m.Reference))
}

// UniqueFilename returns a name that no other message has: that of its route, or one such as INVOIC-42-<ID>.edi.
func (m *Message) UniqueFilename() string {
	return cmp.Or(m.RoutedFilename(), m.filename(m.Reference, m.ID.String()))
}

// filename joins the type and the parts. They may come from a submitted document, so it keeps only safe characters.
func (m *Message) filename(parts ...string) string {
	var kept []string
	for _, part := range append([]string{m.Type}, parts...) {
		if part != "" {
			kept = append(kept, header.Token(part))
		}
	}
	return strings.Join(kept, "-") + "." + header.Extension(m.Syntax)
}

// WriteContent writes the content to w. It fails if the content does not have m.Size bytes, so that a truncated message
// is never signed or published.
func (m *Message) WriteContent(w io.Writer) error {
	n, err := io.Copy(w, m.Open())
	if err == nil && n != m.Size {
		return fmt.Errorf("message %s has %d bytes instead of %d", m.ID, n, m.Size)
	}
	return err
}

// SetContent makes b the content of the message.
func (m *Message) SetContent(b []byte) {
	m.Size, m.Open = int64(len(b)), func() io.Reader { return bytes.NewReader(b) }
}

// The timeout of a request is baseTimeout plus the time that the content takes at minRate.
const (
	baseTimeout = time.Minute
	minRate     = 128 << 10 // bytes per second
)

// WithTimeout returns the context for a request that carries the message.
func (m *Message) WithTimeout(ctx context.Context) (context.Context, context.CancelFunc) {
	return context.WithTimeout(ctx, baseTimeout+time.Duration(m.Size/minRate)*time.Second)
}

// Address returns a URL without the parts that may be secret.
func Address(address string) string {
	u, err := url.Parse(address)
	if err != nil {
		return ""
	}
	u.User, u.RawQuery, u.Fragment = nil, "", ""
	return secrecy.URL(u.String())
}

// Entity returns a MIME entity with the body and the content fields of an HTTP message, and any further named fields.
func Entity(h interface{ Get(name string) string }, body []byte, fields ...string) []byte {
	var b bytes.Buffer
	for _, name := range append(fields, "Date", "Content-Type", "Content-Transfer-Encoding", "Content-Disposition") {
		if value := h.Get(name); value != "" {
			b.WriteString(name + ": " + value + "\r\n")
		}
	}
	b.WriteString("\r\n")
	b.Write(body)
	return b.Bytes()
}
