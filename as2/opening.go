package as2

import (
	"bytes"
	"crypto"
	"errors"
	"io"
	"strings"
	"time"

	"github.com/edigw/edigw/internal/protocol/cms"
	"github.com/edigw/edigw/internal/protocol/mimeentity"
	"github.com/edigw/edigw/partners"
)

// Limits of a decoded message.
const (
	maxLayers       = 8
	maxAttachments  = 100
	maxEntities     = 1000
	ratio           = 200     // largest compression ratio
	freeRatio       = 1 << 20 // output that is exempt from the ratio
	defaultMaxBytes = 256 << 20
)

// Opener decodes messages from one partner and enforces the security policy configured for that partner.
type Opener struct {
	Partner *partners.Partner
	Keys    func() ([]cms.Key, error) // returns the decryption keys; may be nil
	Leads   func([]byte) bool         // reports whether text starts with an interchange; if nil, all text is accepted
	Now     time.Time
	Max     int64 // decompressed size limit in bytes; default 256 MiB
	// Room reserves n more bytes of memory for as long as the decoded message is in use. If it returns an error
	// (ErrNoRoom or ErrTooMuch), decoding is aborted. If Room is nil, memory use is not limited.
	Room func(n int64) error
}

// Opened is a decoded message. If decoding fails, it holds whatever was decoded up to that point.
type Opened struct {
	Parts  []Part             // in order
	Report *mimeentity.Entity // set if the message is an MDN (RFC 4130 §7.4)
	MIC    MIC                // the MIC to report in the MDN; zero if it could not be computed

	Encrypted  bool
	Compressed bool
	Signed     bool
	Signer     *partners.Certificate // the partner's certificate that verified the signature
	Shown      []byte                // the certificate in the signature (DER), if it differs from Signer but has the same key
	Hash       crypto.Hash           // digest algorithm of the signature
	Header     []byte                // MIME header of the signed entity (RFC 8551 §3.5), if it arrived as HTTP headers
	Entity     []byte                // the part of the signed entity that follows Header
	Opaque     bool                  // Entity is a SignedData with embedded content, in DER or BER
	Detached   []byte                // a detached SignedData over Entity, in DER or BER
	Notes      []string              // irregularities that were tolerated and should be logged

	checked []byte // the bytes that the MIC covers; nil means the body
	digest  []byte // of checked, using Hash, if the message is signed
	micalg  string // the signed entity's name for Hash

	received []byte // an MDN as it arrived; see mdnEntity
}

// Part is one attachment of a message.
type Part struct {
	Type     string // media type
	Filename string // a label, never a path
	Body     []byte // decoded
	EDI      bool   // the part starts with an interchange, or Opener.Leads is nil

	charset string // the parameter of its Content-Type
}

// size returns the total bytes of all parts.
func (m *Opened) size() (n int64) {
	for _, p := range m.Parts {
		n += int64(len(p.Body))
	}
	return n
}

// Open decodes a message. The message may be encrypted, compressed and signed, at most once each and in any order (RFC
// 4130 §5.2, RFC 5402 §3). Any error is either a *Fault or an error returned by Keys or Room. The message is decrypted
// in place, so Open may overwrite the body.
func (o *Opener) Open(outer *mimeentity.Entity, wanted Wanted) (*Opened, error) {
	op := &opening{Opener: o, m: &Opened{}, left: o.Max}
	if op.left == 0 {
		op.left = defaultMaxBytes
	}
	err := op.layer(outer)
	if err == nil {
		err = op.required()
	}
	if micErr := op.check(outer, wanted); micErr != nil && err == nil {
		err = micErr
	}
	if f := faultOf(err); f != nil {
		f.diagnosis = op.diagnose(f)
		if f.Reason == decryptionFailed {
			op.m = &Opened{Encrypted: true} // reveal nothing, not even the MIC
		}
	}
	return op.m, err
}

// opening is the state of decoding one message.
type opening struct {
	*Opener
	m      *Opened
	depth  int
	count  int   // entities seen, including empty ones
	left   int64 // bytes that may still be decompressed
	sealed bool  // the encryption is authenticated (GCM, CCM)
	proved bool  // the signature was made with a partner's key, whatever else is wrong
	among  bool  // inside one of several attachments, where no security layer may start

	// For the diagnosis of a fault.
	envelope  *cms.Enveloped
	keys      []cms.Key
	signature *cms.Signed
}

// layer decodes an entity recursively.
func (o *opening) layer(e *mimeentity.Entity) error {
	if o.depth++; o.depth > maxLayers {
		return malformed(nil, "The message has more than %d nested MIME layers.", maxLayers)
	}
	if o.count++; o.count > maxEntities {
		return malformed(nil, "The message has more than %d MIME entities.", maxEntities)
	}
	t := e.ContentType()
	switch {
	case o.among && (isCMS(t) || t.Word == "multipart/signed"):
		return malformed(nil, "An individual attachment is encrypted, compressed or signed. Encrypt, compress or sign the whole message instead.")
	case isCMS(t):
		return o.cms(e)
	case t.Word == "multipart/signed":
		return o.signed(e)
	case t.Word == "multipart/report" && !o.among:
		o.m.Report = e
		return nil
	case strings.HasPrefix(t.Word, "multipart/"):
		return o.attachments(e)
	}
	return o.part(e)
}

// isCMS reports whether an entity is a CMS message (RFC 8551 §3.2).
//
// QUIRK: some senders indicate this only by the file name.
func isCMS(t mimeentity.Value) bool {
	switch t.Word {
	case "application/pkcs7-mime", "application/x-pkcs7-mime":
		return true
	case "application/octet-stream":
		name := strings.ToLower(t.Get("name"))
		return strings.HasSuffix(name, ".p7m") || strings.HasSuffix(name, ".p7z")
	}
	return false
}

// cms decodes a CMS message by its content type OID. smime-type is ignored because it is often wrong or missing.
func (o *opening) cms(e *mimeentity.Entity) error {
	if o.malleable() && garbled(e) {
		return malformed(nil, "The header of the signed or compressed part is malformed.")
	}
	der, err := o.cmsBytes(e)
	if isMemoryError(err) {
		return err
	}
	if err != nil {
		return malformed(err, "The encrypted or compressed part has an invalid transfer encoding.")
	}
	switch cms.KindOf(der) {
	case cms.EnvelopedData, cms.AuthEnvelopedData:
		return o.enveloped(der)
	case cms.CompressedData:
		return o.compressed(der)
	case cms.SignedData:
		return o.opaque(e, der)
	}
	switch e.ContentType().Get("smime-type") {
	case "signed-data":
		return o.unreadable(nil)
	case "compressed-data":
		return o.cannotDecompress(nil, "The compressed part is malformed.")
	}
	return cannotDecrypt(nil)
}

// malleable reports whether the current bytes are inside CBC encryption and not yet covered by a verified signature.
// An attacker could then have modified them block by block.
func (o *opening) malleable() bool { return o.m.Encrypted && !o.sealed && !o.m.Signed }

// garbled reports whether a header contains characters that no valid header has. Unsigned headers are parsed
// leniently, and an injected CBC block decrypts to random bytes; without this check the outcome would reveal whether
// those include a line break or a quote.
func garbled(e *mimeentity.Entity) bool {
	for _, c := range e.Header() {
		if (c < ' ' || c > '~') && c != '\t' && c != '\r' && c != '\n' {
			return true
		}
	}
	return false
}

// cmsBytes returns the binary CMS message in a body.
//
// QUIRK: proxies and libraries decode base64 but keep Content-Transfer-Encoding, or the reverse. DER and BER start
// with 0x30, and their base64 with M.
func (o *opening) cmsBytes(e *mimeentity.Entity) ([]byte, error) {
	if len(e.Body) > 0 && e.Body[0] == 0x30 && !mimeentity.IsBase64(e.Body) {
		return e.Body, nil
	}
	encoding := e.Get("Content-Transfer-Encoding")
	if word := mimeentity.ParseValue(encoding).Word; word != "base64" && word != "quoted-printable" && mimeentity.IsBase64(e.Body) {
		encoding = "base64"
	}
	return o.decode(encoding, e.Body)
}

// decode reverses a transfer encoding in reserved memory. The result is never longer than the body.
func (o *opening) decode(encoding string, body []byte) ([]byte, error) {
	if word := mimeentity.ParseValue(encoding).Word; word == "base64" || word == "quoted-printable" {
		if err := o.reserve(len(body)); err != nil {
			return nil, err
		}
	}
	return mimeentity.Decode(encoding, body)
}

// reserve reserves n more bytes. It returns ErrNoRoom, or a fault if the message could never have that much.
func (o *opening) reserve(n int) error {
	if o.Room == nil {
		return nil
	}
	err := o.Room(int64(n))
	if errors.Is(err, ErrTooMuch) {
		return tooMuch(err)
	}
	return err
}

// tooMuch returns the fault for a message that exceeds the memory limit while it is decoded.
func tooMuch(err error) *Fault {
	return malformed(err, "Decoding the message would exceed the memory limit. Use binary transfer encoding, or "+
		"split the interchanges across several messages.")
}

// isMemoryError reports whether err is a memory error rather than a content error.
func isMemoryError(err error) bool { return errors.Is(err, ErrNoRoom) || errors.Is(err, ErrTooMuch) }

// inner decodes decrypted or decompressed content.
//
// QUIRK: some senders encrypt the bare interchange, without the MIME entity that RFC 4130 §5.2 requires.
func (o *opening) inner(content []byte) error {
	if mimeentity.HasHeader(content) {
		e, err := mimeentity.Parse(content)
		if err != nil {
			return mimeFault(err, "A MIME header in the message is malformed.")
		}
		return o.layer(e)
	}
	if !o.leads(content) {
		return malformed(nil, "The encrypted or compressed content is neither a MIME entity nor an interchange.")
	}
	return o.layer(&mimeentity.Entity{Raw: content, Body: content, Fields: []mimeentity.Field{{Name: "Content-Type", Value: "application/octet-stream"}}})
}

// mimeFault describes an error from package mimeentity. It names the limit that was exceeded, if any, and otherwise uses
// text.
func mimeFault(err error, text string) error {
	switch {
	case errors.Is(err, mimeentity.ErrHeader):
		return malformed(err, "A MIME header in the message has more than %d fields or %d bytes. Send fewer or shorter "+
			"header fields.", mimeentity.MaxFields, mimeentity.MaxHeader)
	case errors.Is(err, mimeentity.ErrParts):
		return malformed(err, "A multipart body has more than %d parts. Split the message.", mimeentity.MaxParts)
	}
	return malformed(err, "%s", text)
}

func (o *opening) leads(text []byte) bool { return o.Leads == nil || o.Leads(text) }

// attachments decodes the parts of a multipart body in order (RFC 6362).
func (o *opening) attachments(e *mimeentity.Entity) error {
	m, err := e.Multipart()
	switch {
	case err != nil:
		return mimeFault(err, "The boundary of a multipart body is missing or does not match the one in the Content-Type header.")
	case !m.Closed:
		return malformed(nil, "A multipart body has no closing boundary. The message may be truncated.")
	}
	o.among = true
	depth := o.depth
	for _, p := range m.Parts {
		o.depth = depth
		if err := o.layer(p); err != nil {
			return err
		}
	}
	return nil
}

// part adds one attachment.
func (o *opening) part(e *mimeentity.Entity) error {
	if len(o.m.Parts) == maxAttachments {
		return malformed(nil, "The message has more than %d parts.", maxAttachments)
	}
	body, err := o.decode(e.Get("Content-Transfer-Encoding"), e.Body)
	if isMemoryError(err) {
		return err
	}
	if err != nil {
		return malformed(err, "A part has an invalid transfer encoding.")
	}
	o.m.Parts = append(o.m.Parts, Part{Type: e.ContentType().Word, Filename: e.Filename(), Body: body, EDI: o.leads(body),
		charset: e.ContentType().Parameters["charset"]})
	return nil
}

// required enforces the partner's signing and encryption policy.
func (o *opening) required() error {
	if o.m.Report != nil {
		return nil // the sender of the original message verifies its MDN
	}
	switch rules := o.Partner.AS2; {
	case rules.EncryptionNeeded && !o.m.Encrypted:
		return fault(insufficientSecurity, nil, "The message must be encrypted.")
	case rules.SignatureRequired && !o.m.Signed:
		f := fault(insufficientSecurity, nil, "The message must be signed.")
		if o.m.Encrypted && !o.sealed {
			// CBC is unauthenticated. A recorded message altered to start like a bare interchange would otherwise
			// reveal here that its padding is valid.
			return cannotDecrypt(f)
		}
		return f
	}
	return nil
}

// check computes the MIC (RFC 4130 §7.3.1, RFC 5402 §4). For a signed message it covers the signed entity and uses
// the signature's algorithm (§7.4.3). Otherwise it uses the first requested algorithm and covers the decrypted or
// decompressed entity with its header, or a plain body without one.
func (o *opening) check(outer *mimeentity.Entity, wanted Wanted) error {
	switch {
	case o.m.Signed && o.Partner.AS2.MICRequested && len(wanted.MICs) > 0:
	case o.m.Signed:
		o.m.MIC = MIC{o.m.digest, wanted.spelling(o.m.Hash, o.m.micalg)}
		return nil
	case o.m.checked == nil && (o.m.Encrypted || isCMS(outer.ContentType()) || outer.ContentType().Word == "multipart/signed"):
		return nil // decoding failed
	}
	content := o.m.checked
	if content == nil {
		content = outer.Body
	}
	hash, name := wanted.mic()
	if signatureHasDigest := o.m.Signed && o.m.checked != nil && hash == o.m.Hash; signatureHasDigest {
		o.m.MIC = MIC{o.m.digest, name}
		return nil
	}
	mic, err := micOver(hash, name, func(w io.Writer) error { _, err := w.Write(content); return err })
	if err != nil {
		return err
	}
	o.m.MIC = mic
	return nil
}

// withoutLoneLF converts all line endings to CRLF, the canonical form of RFC 8551 §3.1.1, and reports whether
// anything changed.
func withoutLoneLF(text []byte) ([]byte, bool) {
	lone := 0
	for i, c := range text {
		if c == '\n' && (i == 0 || text[i-1] != '\r') {
			lone++
		}
	}
	if lone == 0 {
		return text, false
	}
	var b bytes.Buffer
	b.Grow(len(text) + lone)
	for i, c := range text {
		if c == '\n' && (i == 0 || text[i-1] != '\r') {
			b.WriteByte('\r')
		}
		b.WriteByte(c)
	}
	return b.Bytes(), true
}

// faultOf returns the *Fault in err, or nil.
func faultOf(err error) *Fault {
	var f *Fault
	if errors.As(err, &f) {
		return f
	}
	return nil
}
