// Package cms parses and creates the Cryptographic Message Syntax structures that AS2 uses: SignedData, EnvelopedData,
// AuthEnvelopedData and CompressedData (RFC 5652, 5083, 5084 and 3274; RFC 4130 and 5402).
//
// It accepts the BER that partners send, including indefinite lengths, heavily fragmented OCTET STRINGs and trailing
// padding. Parsing, hashing and decryption work in place within [Limits], so the memory needed is about the size of the
// message.
//
// The package has its own [Certificate] type, because crypto/x509 rejects some certificates that are used in practice.
// It does not build certificate chains or check validity periods; the caller decides which certificates to trust.
//
// Every decryption failure returns [ErrDecrypt] through the same code path, to resist padding oracle attacks (RFC
// 3218; Vaudenay's attack on CBC). No input causes a panic.
//
// The algorithms DES, RC2, RC4, Camellia and DSA are not supported. Password-based and symmetric-key recipients, CRLs,
// countersignatures and timestamps are also unsupported.
package cms

import (
	"bytes"
	"cmp"
	"errors"
)

// Kind is the content type of a CMS message.
type Kind string

// The content types used in AS2 (RFC 5652 §4 to §6, RFC 5083, RFC 3274).
const (
	Data              Kind = "data"
	SignedData        Kind = "signed-data"
	EnvelopedData     Kind = "enveloped-data"
	AuthEnvelopedData Kind = "auth-enveloped-data" // also parsed by ParseEnveloped
	CompressedData    Kind = "compressed-data"
)

// Errors for use with errors.Is. The wrapping error gives the details and position.
var (
	// ErrMalformed reports input that is not CMS or is truncated.
	ErrMalformed = errors.New("not well-formed CMS")
	// ErrLimit reports input that exceeds Limits or a limit set by the caller.
	ErrLimit = errors.New("limit exceeded")
	// ErrUnsupported reports an unsupported algorithm or structure.
	ErrUnsupported = errors.New("not supported")
	// ErrForbidden reports an algorithm or key that the Policy does not allow.
	ErrForbidden = errors.New("not allowed")
	// ErrUnknownSigner reports that the signer's certificate is not among the candidates passed to Verify.
	ErrUnknownSigner = errors.New("unknown signer")
	// ErrDigest reports content that differs from the signed content.
	ErrDigest = errors.New("the content does not match the signed digest")
	// ErrSignature reports a signature that does not verify with the signer's key.
	ErrSignature = errors.New("invalid signature")
	// ErrDecrypt is the only error reported for a failed decryption. Detail returns the cause, for internal logs only.
	ErrDecrypt = errors.New("cannot be decrypted")
	// ErrDecompress reports corrupt compressed content.
	ErrDecompress = errors.New("cannot be decompressed")
)

// Limits holds the limits that apply when a message is parsed. Zero values select the defaults.
type Limits struct {
	Depth        int // nesting depth; default 32
	Certificates int // in a SignedData; default 64
	Signers      int // in a SignedData; default 8
	Recipients   int // maximum number of recipients in an EnvelopedData; default 64
}

func (l Limits) depth() int        { return cmp.Or(l.Depth, 32) }
func (l Limits) certificates() int { return cmp.Or(l.Certificates, 64) }
func (l Limits) signers() int      { return cmp.Or(l.Signers, 8) }
func (l Limits) recipients() int   { return cmp.Or(l.Recipients, 64) }

// KindOf returns the CMS content type of a message, or "" if the type is unknown. This type takes precedence over the
// message's MIME type.
func KindOf(der []byte) Kind {
	r := newReader(begun(der), 1)
	if r.enter(tagSequence) != nil {
		return ""
	}
	id, err := r.primitive(tagOID)
	if err != nil {
		return ""
	}
	return kindOf(id)
}

func kindOf(id []byte) Kind {
	for _, k := range []struct {
		id   []byte
		kind Kind
	}{{oidData, Data}, {oidSigned, SignedData}, {oidEnveloped, EnvelopedData}, {oidAuthEnveloped, AuthEnvelopedData}, {oidCompressed, CompressedData}} {
		if bytes.Equal(k.id, id) {
			return k.kind
		}
	}
	return ""
}
