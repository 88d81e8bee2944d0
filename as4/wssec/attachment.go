package wssec

import (
	"bytes"
	"crypto"
	"errors"
	"fmt"
	"hash"
	"io"
	"strings"

	"github.com/edigw/edigw/as4/c14n"
	"github.com/edigw/edigw/as4/infoset"
)

// form is the canonical form in which a part is digested (SwA profile 1.1 §5.4.2 and §5.4.3, as WSS4J interprets them).
type form int

const (
	rawForm  form = iota // the bytes unchanged
	textForm             // with CRLF as line ends
	xmlForm              // exclusive canonical XML without comments
)

func formOf(mimeType string) form {
	name, _, _ := strings.Cut(strings.ToLower(mimeType), ";")
	name = strings.Trim(name, " \t\r\n")
	kind, sub, typed := strings.Cut(name, "/")
	switch {
	case !typed:
		return rawForm
	case name == "text/xml", name == "application/xml",
		(kind == "application" || kind == "image") && strings.HasSuffix(sub, "+xml"):
		return xmlForm
	case kind == "text":
		return textForm
	}
	return rawForm
}

// form returns the canonical form for the part's MimeType, or rawForm if the signed header implies a different form.
//
// XML that was encrypted with AES-CBC is always digested raw. Canonicalisation drops comments and unused namespaces, so
// an attacker could splice blocks of another message into them. Acceptance would then reveal that those blocks decrypt
// to well-formed text (Jager and Somorovsky 2011), and timing would reveal how much of it is well-formed.
func (p *Part) form() form {
	f := formOf(p.MimeType)
	if p.cbc && f == xmlForm {
		return rawForm
	}
	if p.SignedType != "" && formOf(p.SignedType) != f {
		return rawForm
	}
	return f
}

// digest returns the acceptable digests of a part: that of its canonical form, if it has one, and then that of its raw
// bytes.
//
// QUIRK: AS4.NET, and other senders that pass an unparsed part to XML Signature, digest the raw bytes of XML and text
// parts. Accepting this is safe, because the raw digest is stricter than the canonical one.
func (p *Part) digest(h crypto.Hash) (sums [][]byte, err error) {
	in, err := p.Open()
	if err != nil {
		return nil, fmt.Errorf("part %s: %w", p.ContentID, err)
	}
	defer in.Close() // only read errors matter
	raw := h.New()
	tee := io.TeeReader(in, raw)
	if sum, err := canonicalDigest(p.form(), tee, h.New()); err != nil {
		return nil, fmt.Errorf("part %s: %w", p.ContentID, err)
	} else if sum != nil {
		sums = append(sums, sum)
	}
	if _, err := io.Copy(io.Discard, tee); err != nil { // hash any bytes that canonicalisation did not read
		return nil, fmt.Errorf("part %s: %w", p.ContentID, err)
	}
	return append(sums, raw.Sum(nil)), nil
}

// canonicalDigest returns the digest of the canonical form of in. It returns nil for rawForm, which the caller digests
// itself, and for XML that cannot be canonicalised.
func canonicalDigest(f form, in io.Reader, h hash.Hash) ([]byte, error) {
	if f == rawForm {
		return nil, nil
	}
	source := &reading{in: in}
	if err := canonicalise(f, source, h); err != nil {
		return nil, source.err // nil unless reading failed: invalid XML is not an error here
	}
	return h.Sum(nil), nil
}

// canonicalise writes the canonical form of XML or text.
func canonicalise(f form, in io.Reader, to io.Writer) error {
	if f == textForm {
		_, err := io.Copy(&crlfWriter{to: to}, in)
		return err
	}
	m, err := c14n.New(c14n.Exclusive, "")
	if err != nil {
		return err
	}
	return m.Stream(to, infoset.NewReader(in, infoset.Payload))
}

// asDigested makes p.Open return the canonical form that the signature covers. If the signed header gives no type, the
// unsigned Content-Type selects the form (SwA profile 1.1 §5.4.2). An attacker who alters it in transit could also
// alter line endings or comments undetected; returning the canonical form discards such changes.
func (p *Part) asDigested() {
	plain, f := p.Open, p.form()
	p.Canonical, p.Open = true, func() (io.ReadCloser, error) {
		in, err := plain()
		if err != nil {
			return nil, err
		}
		r, w := io.Pipe()
		go func() {
			err := canonicalise(f, in, w)
			_ = w.CloseWithError(errors.Join(err, in.Close())) // always returns nil
		}()
		return r, nil
	}
}

// reading records the errors of the underlying reader, to distinguish them from parse errors.
type reading struct {
	in  io.Reader
	err error
}

func (r *reading) Read(p []byte) (int, error) {
	n, err := r.in.Read(p)
	if err != nil && !errors.Is(err, io.EOF) {
		r.err = err
	}
	return n, err
}

// crlfWriter writes CR, LF and CRLF as CRLF.
type crlfWriter struct {
	to     io.Writer
	afterC bool
	line   bytes.Buffer
}

func (w *crlfWriter) Write(p []byte) (int, error) {
	w.line.Reset()
	for _, b := range p {
		switch {
		case b == '\n' && w.afterC:
		case b == '\n' || b == '\r':
			w.line.WriteString("\r\n")
		default:
			w.line.WriteByte(b)
		}
		w.afterC = b == '\r'
	}
	_, err := w.to.Write(w.line.Bytes())
	return len(p), err
}
