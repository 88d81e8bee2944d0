package cms

import (
	"crypto/aes"
	"crypto/cipher"
	"crypto/des"
	"crypto/subtle"
	"errors"
	"fmt"
	"slices"
	"strings"
)

// Decrypted is the result of decrypting an Enveloped.
type Decrypted struct {
	Content     []byte // shares the memory of the message
	Encryption  Encryption
	Key         KeyEncryption
	Certificate *Certificate // the recipient certificate whose key was used
}

// decryptError is ErrDecrypt, with what failed for our own log. However it is
// printed, it says no more than ErrDecrypt.
type decryptError struct{ detail string }

func (e *decryptError) Error() string    { return ErrDecrypt.Error() }
func (e *decryptError) GoString() string { return ErrDecrypt.Error() }
func (e *decryptError) Unwrap() error    { return ErrDecrypt }

// Detail returns the cause of a decryption failure, or "" for other errors. Never reveal the cause to the sender, who
// could use it as a decryption oracle.
func Detail(err error) string {
	if e, ok := errors.AsType[*decryptError](err); ok {
		return e.detail
	}
	return ""
}

// pair is a recipient of the message, and a key of ours that may be meant.
type pair struct {
	*recipient
	Key
	how KeyEncryption
}

// mostPairs bounds how often a private key works for one message.
const mostPairs = 4

// Decrypt decrypts the content in place. It overwrites the input bytes even if decryption fails. A second call always
// fails. Every failure is reported as ErrDecrypt; use Detail to obtain the cause.
//
// If CBC decryption fails, Decrypt returns the garbled plaintext along with the error. The caller should process that
// plaintext as usual and then discard the result, so that the response time does not reveal whether the padding was
// valid (RFC 3218 §2.3).
//
// If the content key cannot be unwrapped, Decrypt substitutes a random key and still decrypts the whole content. A
// failure therefore takes the same time whether its cause is invalid key padding, a wrong key, invalid content padding
// or a wrong authentication tag. Decrypt returns early only for errors that anyone could detect in the message without
// a key.
func (e *Enveloped) Decrypt(keys []Key) (*Decrypted, error) {
	if e.spent {
		return nil, &decryptError{"the message was already decrypted"}
	}
	e.spent = true
	if e.cipher.mode == cbc && (e.Size == 0 || e.Size%e.cipher.block() != 0) {
		return nil, &decryptError{fmt.Sprintf("the length of the encrypted content, %d bytes, is not a positive multiple of the block size", e.Size)}
	}
	pairs := e.pairs(keys)
	if len(pairs) == 0 {
		return nil, &decryptError{"no gateway key matches a recipient of the message; recipients: " + strings.Join(e.Recipients(), "; ")}
	}
	candidates, whys := make([][]byte, len(pairs)), make([]error, len(pairs))
	for i, p := range pairs {
		candidates[i], whys[i] = p.unwrap(p.Key, p.how, e.cipher.key)
	}
	content, chosen, err := e.decrypt(candidates)
	p := pairs[chosen]
	d := &Decrypted{Content: content, Encryption: e.Encryption, Key: p.how, Certificate: p.Certificate}
	if err == nil && whys[chosen] == nil {
		return d, nil
	}
	var details []string
	for i, p := range pairs {
		if whys[i] != nil {
			details = append(details, fmt.Sprintf("%s, using %s: %v", p.Certificate, p.how, whys[i]))
		}
	}
	if err != nil {
		details = append(details, err.Error())
	}
	if e.cipher.mode != cbc {
		d = nil // nothing came out
	}
	return d, &decryptError{strings.Join(details, "; ")}
}

// pairs finds whom of us the message names. Where it names none, the sender may
// have a certificate of ours that was renewed: then any key may be meant.
func (e *Enveloped) pairs(keys []Key) (list []pair) {
	for _, byName := range []bool{true, false} {
		for _, one := range e.recipients {
			for _, k := range keys {
				how, serves := k.serves(one)
				if !serves || byName && !k.Certificate.named(one.issuer, one.serial, one.keyID) {
					continue
				}
				twice := slices.ContainsFunc(list, func(p pair) bool { return p.recipient == one && p.Certificate.sameKey(k.Certificate) })
				if !twice && len(list) < mostPairs {
					list = append(list, pair{one, k, how})
				}
			}
		}
		if len(list) > 0 {
			break
		}
	}
	return list
}

// decrypt decrypts the content with the one of the keys that fits, and says which
// it was.
func (e *Enveloped) decrypt(keys [][]byte) (content []byte, chosen int, err error) {
	if e.cipher.mode.authenticates() {
		return e.decryptAuthenticated(keys)
	}
	text := e.content.gather()
	blocks := make([]cipher.Block, len(keys))
	for i, key := range keys {
		if blocks[i], err = e.cipher.new(key); err != nil {
			return nil, 0, err
		}
	}
	chosen = e.fitting(blocks, text)
	cipher.NewCBCDecrypter(blocks[chosen], e.iv).CryptBlocks(text, text)
	padding, good := paddingOf(text, e.cipher.block())
	if good != 1 {
		return text, chosen, errors.New("invalid content padding: the key is wrong or the content was modified")
	}
	return text[:len(text)-padding], chosen, nil
}

func (c cipherOf) new(key []byte) (cipher.Block, error) {
	if c.name == TripleDES {
		return des.NewTripleDESCipher(key)
	}
	return aes.NewCipher(key)
}

// fitting finds the first key by which the last block is padded well, the last one
// where there is none. It takes the same time whichever it is.
func (e *Enveloped) fitting(blocks []cipher.Block, text []byte) int {
	size := e.cipher.block()
	iv, last := e.iv, text[len(text)-size:]
	if len(text) > size {
		iv = text[len(text)-2*size : len(text)-size]
	}
	chosen := len(blocks) - 1
	for i := len(blocks) - 2; i >= 0; i-- {
		plain := make([]byte, size)
		cipher.NewCBCDecrypter(blocks[i], iv).CryptBlocks(plain, last)
		_, good := paddingOf(plain, size)
		chosen = subtle.ConstantTimeSelect(good, i, chosen)
	}
	return chosen
}

// paddingOf gives the length of the padding, RFC 5652 §6.3, and 1 if it is good,
// else 0. It takes the same time whatever the last block holds.
func paddingOf(text []byte, block int) (length, good int) {
	last := text[len(text)-block:]
	n := int(last[block-1])
	good = subtle.ConstantTimeLessOrEq(1, n) & subtle.ConstantTimeLessOrEq(n, block)
	for i := range block {
		counts := subtle.ConstantTimeLessOrEq(block-i, n)
		equal := subtle.ConstantTimeByteEq(last[i], byte(n))
		good &= subtle.ConstantTimeSelect(counts, equal, 1)
	}
	return n, good
}

// decryptAuthenticated checks the tag, and decrypts: RFC 5084 §3. Only the last key
// works in place, since a wrong one spoils the content.
func (e *Enveloped) decryptAuthenticated(keys [][]byte) (content []byte, chosen int, err error) {
	text := e.content.gather()
	if e.Kind == AuthEnvelopedData {
		// The tag stands behind the content in the message: there is room for it.
		text = append(text, e.tag...)
	}
	var apart []byte // for keys but the last one, which may be another's
	for i, key := range keys {
		aead, err := e.cipher.aead(key, len(e.iv), len(text)-e.Size)
		if err != nil {
			return nil, 0, err
		}
		into := text[:0]
		if i < len(keys)-1 {
			if apart == nil {
				apart = make([]byte, 0, len(text))
			}
			into = apart
		}
		if content, err = aead.Open(into, e.iv, text, e.attributes); err == nil {
			return content, i, nil
		}
	}
	return nil, 0, errors.New("authentication tag mismatch: the key is wrong or the content was modified")
}

// aead gives the mode with a key, for nonces and tags of these lengths in bytes.
func (c cipherOf) aead(key []byte, nonce, tag int) (cipher.AEAD, error) {
	block, err := aes.NewCipher(key)
	switch {
	case err != nil:
		return nil, err
	case c.mode == ccm:
		return newCCM(block, nonce, tag), nil
	case tag == 16:
		return cipher.NewGCMWithNonceSize(block, nonce)
	}
	return cipher.NewGCMWithTagSize(block, tag)
}
