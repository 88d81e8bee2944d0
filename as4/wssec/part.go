package wssec

import "io"

// Part is a payload part of a message.
type Part struct {
	ContentID string // without angle brackets (RFC 2392)
	MimeType  string // taken from Content-Type or, after decryption, EncryptedData/@MimeType; neither is signed

	// SignedType is the part's type according to the signed header: application/gzip if it is compressed, otherwise its
	// MimeType property, if any. SignedType prevents an attacker from changing MimeType to select a canonicalisation
	// that ignores line ends or XML comments (SwA profile 1.1 §5.4.2).
	SignedType string

	// Open returns the content with its transfer encoding removed. It is called several times and must return the same
	// bytes each time. After decryption it returns the plaintext, whose authentication tag has already been verified.
	Open func() (io.ReadCloser, error)

	Encrypted bool // the part is encrypted in transit

	// Canonical reports that Open returns the canonical form of the content rather than the bytes as received. Verify
	// makes this substitution when the signature covers only the canonical form.
	Canonical bool

	cbc bool // it was decrypted by AES-CBC
}
