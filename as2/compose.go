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

	"github.com/edigw/edigw/cms"
)

// Composed is a MIME entity whose Content-* fields are kept separate from its body, as HTTP requires.
type Composed struct {
	ContentType string
	Disposition string // Content-Disposition; may be empty
	Encoding    string // Content-Transfer-Encoding; empty means binary
	Body        []byte
}

// bytes serialises the entity with its header, for nesting in another.
func (c Composed) bytes() []byte {
	var b bytes.Buffer
	b.Grow(len(c.Body) + 256)
	for _, f := range [][2]string{{"Content-Type", c.ContentType}, {"Content-Transfer-Encoding", c.Encoding}, {"Content-Disposition", c.Disposition}} {
		if f[1] != "" {
			b.WriteString(f[0] + ": " + f[1] + "\r\n")
		}
	}
	b.WriteString("\r\n")
	b.Write(c.Body)
	return b.Bytes()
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

// wrap is like Wrap but returns every acceptable MIC, the standard one first. An unsigned compressed message has
// several (AS2CompressedMICs).
func (w Wrapping) wrap(content Composed, asked crypto.Hash) (Composed, []MIC, error) {
	c := content
	var also [][]byte
	checked := content.Body // the MIC of a plain message excludes the header
	var err error
	compress := func() {
		if err != nil {
			return
		}
		checked = c.bytes()
		var der []byte
		if der, err = cms.Compress(checked); err == nil {
			c = Composed{`application/pkcs7-mime; smime-type=compressed-data; name="smime.p7z"`, `attachment; filename="smime.p7z"`, "binary", der}
		}
		if w.Signature == nil {
			also = [][]byte{content.Body, c.bytes(), der}
		}
	}
	if w.Compress && !w.CompressAfter {
		compress()
	}
	hash := asked
	if w.Signature != nil && err == nil {
		signed := c.bytes()
		hash = w.hash()
		c, err = sign(*w.Signature, signed)
		if w.Compress && w.CompressAfter {
			compress()
		}
		checked = signed
	} else if w.Compress && w.CompressAfter {
		compress()
	}
	if w.Envelope != nil && err == nil {
		whole := c.bytes()
		if w.Signature == nil && !w.Compress {
			checked = whole
		}
		var der []byte
		if der, err = w.Envelope.Encrypt(whole); err == nil {
			kind := cms.KindOf(der)
			c = Composed{`application/pkcs7-mime; smime-type=` + string(kind) + `; name="smime.p7m"`, `attachment; filename="smime.p7m"`, "binary", der}
		}
	}
	if err != nil {
		return Composed{}, nil, fmt.Errorf("compose message: %w", err)
	}
	var mics []MIC
	for _, text := range append([][]byte{checked}, also...) {
		mic, err := micOver(hash, digestName(hash), func(to io.Writer) error { _, err := to.Write(text); return err })
		if err != nil {
			return Composed{}, nil, fmt.Errorf("compose message: %w", err)
		}
		mics = append(mics, mic)
	}
	return c, mics, nil
}

func (w Wrapping) hash() crypto.Hash { return w.Signature.HashFunc() }

// sign wraps an entity in multipart/signed (RFC 1847 §2.1, RFC 8551 §3.5.3). The signature is base64-encoded because
// some products require it.
func sign(s cms.Signature, entity []byte) (Composed, error) {
	der, err := s.Sign(cms.InMemory(entity))
	if err != nil {
		return Composed{}, fmt.Errorf("sign: %w", err)
	}
	boundary := boundaryOf(entity)
	var b bytes.Buffer
	b.Grow(len(entity) + len(der)*3/2 + 512)
	b.WriteString("--" + boundary + "\r\n")
	b.Write(entity)
	b.WriteString("\r\n--" + boundary + "\r\n" +
		"Content-Type: application/pkcs7-signature; name=\"smime.p7s\"\r\n" +
		"Content-Transfer-Encoding: base64\r\n" +
		"Content-Disposition: attachment; filename=\"smime.p7s\"\r\n\r\n")
	b.WriteString(lines(der))
	b.WriteString("\r\n--" + boundary + "--\r\n")
	return Composed{ContentType: fmt.Sprintf(`multipart/signed; protocol="application/pkcs7-signature"; micalg=%s; boundary="%s"`, digestName(s.HashFunc()), boundary), Body: b.Bytes()}, nil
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
