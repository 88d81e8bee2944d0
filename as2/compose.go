package as2

import (
	"bytes"
	"crypto"
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"fmt"
	"io"
	"strings"

	"github.com/edigw/edigw/internal/protocol/cms"
)

// Composed is a MIME entity whose Content-* fields are kept separate from its body, as HTTP requires.
type Composed struct {
	ContentType string
	Disposition string // Content-Disposition; may be empty
	Encoding    string // Content-Transfer-Encoding; empty means binary
	Body        []byte
}

// header returns the MIME header, with the empty line that ends it.
func (c Composed) header() string {
	var b strings.Builder
	for _, f := range [][2]string{{"Content-Type", c.ContentType}, {"Content-Transfer-Encoding", c.Encoding}, {"Content-Disposition", c.Disposition}} {
		if f[1] != "" {
			b.WriteString(f[0] + ": " + f[1] + "\r\n")
		}
	}
	return b.String() + "\r\n"
}

// bytes serialises the entity with its header, for nesting in another.
func (c Composed) bytes() []byte { return append([]byte(c.header()), c.Body...) }

// streamed is a MIME entity whose body is produced while it is written. Every call of body writes the same bytes.
type streamed struct {
	fields Composed // without Body
	size   int64
	body   cms.Content
}

func (c Composed) streamed() streamed {
	return streamed{Composed{c.ContentType, c.Disposition, c.Encoding, nil}, int64(len(c.Body)), cms.InMemory(c.Body)}
}

// composed reads the entity into memory.
func (s streamed) composed() (Composed, error) {
	b := bytes.NewBuffer(make([]byte, 0, s.size))
	err := s.body(b)
	s.fields.Body = b.Bytes()
	return s.fields, err
}

// between returns the entity with text added before and after its body.
func (s streamed) between(before, after string) streamed {
	return streamed{s.fields, int64(len(before)+len(after)) + s.size, func(w io.Writer) error {
		if _, err := io.WriteString(w, before); err != nil {
			return err
		}
		if err := s.body(w); err != nil {
			return err
		}
		_, err := io.WriteString(w, after)
		return err
	}}
}

// nested returns an entity without fields whose body is s with its header.
func (s streamed) nested() streamed {
	whole := s.between(s.fields.header(), "")
	whole.fields = Composed{}
	return whole
}

// maxBuffered is the size up to which a request body is built in memory. net/http then writes it together with the
// header, so a server that responds without reading it does not break the connection first.
const maxBuffered = 256 << 10

// open returns the body of a request. The caller must close it.
func (s streamed) open() (io.ReadCloser, error) {
	if s.size <= maxBuffered {
		c, err := s.composed()
		return io.NopCloser(bytes.NewReader(c.Body)), err
	}
	r, w := io.Pipe()
	go func() { _ = w.CloseWithError(s.body(w)) }() // always returns nil
	return r, nil
}

// pkcs7 returns the application/pkcs7-mime entity for a CMS structure (RFC 8551 §3.2).
func pkcs7(s cms.Stream, filename string) streamed {
	return streamed{Composed{
		ContentType: `application/pkcs7-mime; smime-type=` + string(s.Kind) + `; name="` + filename + `"`,
		Disposition: `attachment; filename="` + filename + `"`, Encoding: "binary",
	}, s.Size, s.Write}
}

// Wrapping selects how a payload is compressed, signed and encrypted before it is sent (RFC 4130 §5.2).
type Wrapping struct {
	Compress      bool
	CompressAfter bool // compress after signing (RFC 5402 §3), as some partners require
	Signature     *cms.Signature
	Envelope      *cms.Envelope
}

// Wrap builds a message and returns the MIC that its MDN must report (RFC 4130 §7.3.1). If the message is unsigned, the
// MIC is computed with the hash function given by the asked parameter.
func (w Wrapping) Wrap(content Composed, asked crypto.Hash) (Composed, MIC, error) {
	c, mics, err := w.wrap(content, asked)
	if err != nil {
		return Composed{}, MIC{}, err
	}
	return c, mics[0], nil
}

// wrap is like Wrap but returns every acceptable MIC, the standard one first. A compressed message can have
// several, because products digest different layers of it.
func (w Wrapping) wrap(content Composed, asked crypto.Hash) (Composed, []MIC, error) {
	s, _, mics, err := w.stream(content.streamed(), asked)
	if err != nil {
		return Composed{}, nil, err
	}
	c, err := s.composed()
	return c, mics, err
}

// stream is like wrap, but does not hold the content in memory. It reads the content to compute the signature and the
// MICs, and again whenever the result is written. It also returns the compressed content, if that is what gets signed.
func (w Wrapping) stream(content streamed, asked crypto.Hash) (s, compressed streamed, mics []MIC, err error) {
	defer func() {
		if err != nil {
			err = fmt.Errorf("compose message: %w", err)
		}
	}()
	s = content
	compressLast := w.CompressAfter && w.Signature != nil
	if w.Compress && !compressLast {
		if s, err = compress(s); err != nil {
			return s, compressed, nil, err
		}
		compressed = s
	}
	var checked []streamed // what the MICs may cover, besides the signed entity
	switch {
	case w.Signature != nil:
		var mic MIC
		if s, mic, err = signStream(*w.Signature, s.nested()); err != nil {
			return s, compressed, nil, err
		}
		mics = []MIC{mic}
		if w.Compress && !compressLast {
			// QUIRK: Apache Camel and phase2 digest the uncompressed entity, and not the signed one (RFC 5402 §4.1).
			// That digest identifies the content just as well.
			checked = []streamed{content.nested()}
			asked = w.hash()
		}
	case w.Compress:
		checked = []streamed{content.nested(), content, s.nested(), s}
	case w.Envelope != nil:
		checked = []streamed{content.nested()}
	default:
		checked = []streamed{content} // the MIC of a plain message excludes the header
	}
	for _, text := range checked {
		mic, err := micOver(asked, digestName(asked), text.body)
		if err != nil {
			return s, compressed, nil, err
		}
		mics = append(mics, mic)
	}
	if w.Compress && compressLast {
		if s, err = compress(s); err != nil {
			return s, compressed, nil, err
		}
	}
	if w.Envelope == nil {
		return s, compressed, mics, nil
	}
	whole := s.nested()
	encrypted, err := w.Envelope.EncryptStream(whole.size, whole.body)
	return pkcs7(encrypted, "smime.p7m"), compressed, mics, err
}

func compress(s streamed) (streamed, error) {
	compressed, err := cms.CompressStream(s.nested().body)
	return pkcs7(compressed, "smime.p7z"), err
}

func (w Wrapping) hash() crypto.Hash { return w.Signature.HashFunc() }

// sign is like signStream, for an entity in memory.
func sign(s cms.Signature, entity []byte) (Composed, error) {
	signed, _, err := signStream(s, Composed{Body: entity}.streamed())
	if err != nil {
		return Composed{}, err
	}
	return signed.composed()
}

// signStream wraps a nested entity in multipart/signed (RFC 1847 §2.1, RFC 8551 §3.5.3), and returns its MIC. The
// signature is base64-encoded because some products require it.
func signStream(s cms.Signature, entity streamed) (streamed, MIC, error) {
	sum := sha256.New()
	mic, digests := sum, []io.Writer{sum}
	if s.HashFunc() != crypto.SHA256 && s.HashFunc().Available() { // Sign rejects an unknown algorithm
		mic = s.HashFunc().New()
		digests = append(digests, mic)
	}
	der, err := s.Sign(func(w io.Writer) error { return entity.body(io.MultiWriter(append(digests, w)...)) })
	if err != nil {
		return streamed{}, MIC{}, fmt.Errorf("sign: %w", err)
	}
	boundary := "edigw-" + hex.EncodeToString(sum.Sum(nil)[:16]) // an entity cannot contain its own digest
	signed := entity.between("--"+boundary+"\r\n", "\r\n--"+boundary+"\r\n"+
		"Content-Type: application/pkcs7-signature; name=\"smime.p7s\"\r\n"+
		"Content-Transfer-Encoding: base64\r\n"+
		"Content-Disposition: attachment; filename=\"smime.p7s\"\r\n\r\n"+
		lines(der)+"\r\n--"+boundary+"--\r\n")
	name := digestName(s.HashFunc())
	signed.fields.ContentType = fmt.Sprintf(`multipart/signed; protocol="application/pkcs7-signature"; micalg=%s; boundary="%s"`, name, boundary)
	return signed, MIC{mic.Sum(nil), name}, nil
}

// boundaryOf derives a boundary from the digest of text, so it is deterministic and does not occur in text.
func boundaryOf(text []byte) string {
	for sum := sha256.Sum256(text); ; sum = sha256.Sum256(sum[:]) {
		boundary := "edigw-" + hex.EncodeToString(sum[:16])
		if !bytes.Contains(text, []byte(boundary)) {
			return boundary
		}
	}
}

// lines encodes base64 in 76-character lines (RFC 2045 §6.8), without a final line break.
func lines(der []byte) string {
	text := base64.StdEncoding.EncodeToString(der)
	var b strings.Builder
	for len(text) > 76 {
		b.WriteString(text[:76] + "\r\n")
		text = text[76:]
	}
	b.WriteString(text)
	return b.String()
}
