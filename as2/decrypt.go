package as2

import (
	"bytes"
	"errors"
	"slices"

	"github.com/edigw/edigw/internal/protocol/cms"
	"github.com/edigw/edigw/internal/protocol/mimeentity"
	"github.com/edigw/edigw/partners"
)

// enveloped decrypts an entity and decodes its content (RFC 4130 §5.2). Until a signature is verified, every error
// inside is reported as a decryption failure, to avoid a CBC padding oracle (RFC 3218).
func (o *opening) enveloped(der []byte) error {
	switch {
	case o.malleable(): // must be indistinguishable from other errors inside CBC
		return malformed(nil, "The message is encrypted more than once.")
	case o.m.Encrypted:
		return fault(unexpected, nil, "The message is encrypted more than once.")
	}
	o.m.Encrypted = true
	if o.m.Signed {
		if err := o.reserve(len(der)); err != nil {
			return err
		}
		der = bytes.Clone(der) // decryption is in place, and the signed bytes are kept as evidence
	}
	e, err := cms.ParseEnveloped(der, cms.Limits{})
	if err != nil {
		return cannotDecrypt(err)
	}
	if e.Encryption == cms.TripleDES {
		if !o.allows("3des") {
			return fault(insufficientSecurity, nil, "3DES encryption is not permitted for this partner. Use AES.")
		}
		o.note("encrypted with 3DES")
	}
	if o.Partner.AS2.CBCRefused && !e.Encryption.Authenticates() {
		// Check before using a private key, which also stops a downgrade from GCM to CBC.
		return fault(insufficientSecurity, nil, "%s encryption is not permitted for this partner. Use AES-GCM.", e.Encryption)
	}
	var keys []cms.Key
	if o.Keys != nil {
		if keys, err = o.Keys(); err != nil {
			return err // internal error
		}
	}
	o.sealed, o.envelope, o.keys = e.Encryption.Authenticates(), e, keys
	d, err := e.Decrypt(keys)
	if d == nil {
		return cannotDecrypt(err)
	}
	if !o.m.Signed {
		o.m.checked = d.Content
	}
	inside := o.inner(d.Content)
	switch {
	case err != nil:
		// Invalid padding must take as long as valid padding around garbage, and nothing about the content is
		// reported.
		return cannotDecrypt(err)
	case !o.m.Signed:
		return behindEncryption(inside)
	}
	return inside
}

// compressed decompresses an entity and decodes its content (RFC 5402).
func (o *opening) compressed(der []byte) error {
	if o.m.Compressed { // RFC 5402 §3
		return fault(decompressionFailed, nil, "The message is compressed more than once.")
	}
	o.m.Compressed = true
	c, err := cms.ParseCompressed(der, cms.Limits{})
	if err != nil {
		return o.cannotDecompress(err, "The compressed part is malformed.")
	}
	most := min(o.left, max(freeRatio, ratio*int64(c.Size)))
	content, err := o.inflate(c, most)
	switch {
	case isMemoryError(err):
		return err
	case errors.Is(err, cms.ErrLimit):
		return fault(decompressionFailed, err, "The decompressed message is larger than %d bytes or more than %d times its "+
			"compressed size. Send it uncompressed or split it into several messages.", o.left, ratio)
	case err != nil:
		return o.cannotDecompress(err, "The compressed data is corrupt.")
	}
	o.left -= int64(len(content))
	if !o.m.Signed {
		o.m.checked = o.checkedOf(der, content)
	}
	if err := o.inner(content); err != nil {
		if f := faultOf(err); f != nil && f.structural && f.Reason == unexpected {
			f.Reason = decompressionFailed
		}
		return err
	}
	return nil
}

// checkedOf returns the bytes that the MIC of an unsigned compressed message covers.
//
// QUIRK: RFC 5402 §4.2 specifies the decompressed entity with its header. phase2 uses the compressed part, and
// OpenAS2 omits the header if the message is unencrypted. as2.compressed_mic selects the form.
func (o *opening) checkedOf(compressed, content []byte) []byte {
	switch o.Partner.AS2.CompressedMIC {
	case partners.AS2MICOfCompressed:
		if o.m.checked != nil { // the decrypted entity, with its header
			return o.m.checked
		}
		return compressed
	case partners.AS2MICOfBody:
		if e, err := mimeentity.Parse(content); err == nil && mimeentity.HasHeader(content) {
			return e.Body
		}
	}
	return content
}

// typicalRatio is an upper estimate of a typical compression ratio.
const typicalRatio = 16

// inflate decompresses into reserved memory. It measures a large message first, because reserving for the maximum
// ratio would take far too much.
func (o *opening) inflate(c *cms.Compressed, most int64) ([]byte, error) {
	if small := min(most, smallMessage); typicalRatio*int64(c.Size) <= small || small == most {
		content, err := c.Decompress(small)
		if err == nil {
			err = o.reserve(len(content))
		}
		if !errors.Is(err, cms.ErrLimit) || small == most {
			return content, err
		}
	}
	size, err := c.Measure(most)
	if err != nil {
		return nil, err
	}
	if err := o.reserve(int(size)); err != nil {
		return nil, err
	}
	return c.Decompress(size)
}

func (o *opening) cannotDecompress(err error, detail string) *Fault {
	f := fault(decompressionFailed, err, "%s", detail)
	f.structural = true
	return f
}

// allows reports whether the partner may use a legacy algorithm.
func (o *opening) allows(algorithm string) bool {
	return slices.Contains(o.Partner.AS2.OldAlgorithms, algorithm)
}

// note records a tolerated irregularity.
func (o *opening) note(text string) {
	if !slices.Contains(o.m.Notes, text) {
		o.m.Notes = append(o.m.Notes, text)
	}
}
