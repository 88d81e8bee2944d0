package cms

import (
	"bytes"
	"cmp"
	"crypto"
	"crypto/ecdsa"
	"crypto/rand"
	"crypto/rsa"
	"errors"
	"fmt"
	"math/bits"
)

// Envelope holds the recipients and algorithms for encryption.
type Envelope struct {
	Recipients []*Certificate // RSA, or EC on P-256, P-384 or P-521
	Encryption Encryption     // defaults to AES128CBC, the most widely supported; GCM and CCM produce an AuthEnvelopedData
	OAEP       crypto.Hash    // for RSA keys, the hash function for RSA-OAEP; 0 means PKCS #1 v1.5
	KDF        crypto.Hash    // for EC keys, the key derivation hash, SHA1 to SHA512; 0 means SHA256

	KeyIdentifier bool // identify recipients by key identifier instead of issuer and serial number
}

// contentKey is a content encryption key with its RecipientInfos.
type contentKey struct {
	cipher     cipherOf
	key        []byte
	recipients []byte
	version    byte // of an EnvelopedData
}

// newKey generates a key and encrypts it for each recipient.
func (e Envelope) newKey() (contentKey, error) {
	if len(e.Recipients) == 0 {
		return contentKey{}, errors.New("there is no recipient")
	}
	var c cipherOf
	for _, known := range ciphers {
		if known.name == cmp.Or(e.Encryption, AES128CBC) {
			c = known
		}
	}
	if c.id == nil {
		return contentKey{}, fmt.Errorf("%w: the content encryption %q", ErrUnsupported, e.Encryption)
	}
	key := make([]byte, c.key)
	rand.Read(key) // never fails
	version := byte(0)
	var infos [][]byte
	for _, to := range e.Recipients {
		info, plain, err := e.recipient(to, key, c)
		if err != nil {
			return contentKey{}, fmt.Errorf("to %s: %w", to, err)
		}
		if infos = append(infos, info); !plain {
			version = 2 // RFC 5652 §6.1
		}
	}
	return contentKey{c, key, setOf(infos...), version}, nil
}

// recipient writes a RecipientInfo. plain is one of version 0.
func (e Envelope) recipient(to *Certificate, key []byte, c cipherOf) (info []byte, plain bool, err error) {
	switch public := to.PublicKey.(type) {
	case *rsa.PublicKey:
		algorithm, encrypted := sequence(element(byte(tagOID), oidRSA), null), []byte(nil)
		if e.OAEP == 0 {
			//lint:ignore SA1019 most AS2 products have nothing else: RFC 8551 §2.3
			encrypted, err = rsa.EncryptPKCS1v15(rand.Reader, public, key)
		} else if algorithm, err = oaepIdentifier(e.OAEP); err == nil {
			encrypted, err = rsa.EncryptOAEP(e.OAEP.New(), rand.Reader, public, key, nil)
		}
		if err != nil {
			return nil, false, err
		}
		version, id := byte(0), sequence(to.Issuer, element(byte(tagInteger), to.Serial))
		if e.KeyIdentifier {
			version, id = 2, element(byte(contextSpecific), to.keyIdentifier())
		}
		return sequence(integer(version), id, algorithm, element(byte(tagOctetString), encrypted)), !e.KeyIdentifier, nil
	case *ecdsa.PublicKey:
		info, err := e.agreed(to, public, key, c)
		return info, false, err
	}
	return nil, false, cmp.Or(to.KeyError, fmt.Errorf("%w: cannot encrypt to a key of type %T", ErrUnsupported, to.PublicKey))
}

// oaepIdentifier gives RSA-OAEP with a hash: RFC 4055 §4.1. What is the default is
// left out.
func oaepIdentifier(h crypto.Hash) ([]byte, error) {
	if hashIdentifier(h) == nil {
		return nil, fmt.Errorf("%w: RSA-OAEP with %s", ErrUnsupported, h)
	}
	var parameters []byte
	if h != crypto.SHA1 {
		parameters = bytes.Join([][]byte{explicit(0, sequence(hashIdentifier(h), null)), explicit(1, maskIdentifier(h))}, nil)
	}
	return sequence(element(byte(tagOID), oidOAEP), sequence(parameters)), nil
}

// agreed writes a KeyAgreeRecipientInfo with an ephemeral key: RFC 5753 §3.1.
func (e Envelope) agreed(to *Certificate, theirs *ecdsa.PublicKey, key []byte, c cipherOf) ([]byte, error) {
	public, err := theirs.ECDH()
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrUnsupported, err)
	}
	hash := cmp.Or(e.KDF, crypto.SHA256)
	var agreement []byte
	for _, d := range derivations {
		if d.hash == hash && agreement == nil {
			agreement = element(byte(tagOID), d.id)
		}
	}
	if agreement == nil {
		return nil, fmt.Errorf("%w: a key derivation with %s", ErrUnsupported, hash)
	}
	ephemeral, err := public.Curve().GenerateKey(rand.Reader)
	if err != nil {
		return nil, err
	}
	secret, err := ephemeral.ECDH(public)
	if err != nil {
		return nil, err
	}
	wrapper := wrapAES
	var wrap []byte
	for _, w := range wraps {
		if w.key == c.key && wrap == nil {
			wrap = sequence(element(byte(tagOID), w.id))
		}
	}
	if c.name == TripleDES { // who has no AES has its own wrap: RFC 5753 §7.1.5
		wrapper, wrap = wrap3DES, sequence(element(byte(tagOID), oidWrap3DES), null)
	}
	wrapped, err := wrapper(derive(hash, secret, sharedInfo(wrap, nil, c.key), c.key), key)
	if err != nil {
		return nil, err
	}
	id := sequence(to.Issuer, element(byte(tagInteger), to.Serial))
	if e.KeyIdentifier {
		id = explicit(0, element(byte(tagOctetString), to.keyIdentifier()))
	}
	originator := explicit(0, explicit(1,
		sequence(element(byte(tagOID), oidECPublicKey)),
		element(byte(tagBitString), []byte{0}, ephemeral.PublicKey().Bytes())))
	return explicit(1, integer(3), originator, sequence(agreement, wrap),
		sequence(sequence(id, element(byte(tagOctetString), wrapped)))), nil
}

// sealAuthenticated writes an AuthEnvelopedData with a tag of 16 bytes: RFC 5083
// §2.1, RFC 5084 §3. The nonce has 12 bytes, but for CCM of a content whose length
// needs more than the three that it leaves.
func sealAuthenticated(key []byte, c cipherOf, infos, content []byte) ([]byte, error) {
	const size = 16
	nonce := make([]byte, 12)
	if c.mode == ccm {
		nonce = nonce[:15-max(3, (bits.Len(uint(len(content)))+7)/8)]
	}
	rand.Read(nonce) // never fails
	aead, err := c.aead(key, len(nonce), size)
	if err != nil {
		return nil, err
	}
	version, head := integer(0), encryptedHead(c, sequence(element(byte(tagOctetString), nonce), integer(size)), len(content))
	out := startContent(oidAuthEnveloped, len(version)+len(infos)+len(head)+len(content)+2+size)
	out = append(append(append(out, version...), infos...), head...)
	out = aead.Seal(out, nonce, content, nil)
	// The header of the tag stands between it and the content.
	tag := bytes.Clone(out[len(out)-size:])
	return append(out[:len(out)-size], element(byte(tagOctetString), tag)...), nil
}

// encryptedHead writes an EncryptedContentInfo up to where size bytes of encrypted
// content follow.
func encryptedHead(c cipherOf, parameters []byte, size int) []byte {
	kind := element(byte(tagOID), oidData)
	algorithm := sequence(element(byte(tagOID), c.id), parameters)
	out := appendHeader(nil, byte(tagSequence)|constructed, len(kind)+len(algorithm)+headerSize(size)+size)
	out = append(append(out, kind...), algorithm...)
	return appendHeader(out, byte(contextSpecific), size)
}
