package keys

import (
	"crypto/aes"
	"crypto/cipher"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"errors"
	"fmt"
	"slices"
	"strings"
)

// Master encrypts private keys at rest. New keys are sealed (encrypted) with the current master key. Former master
// keys are used only to open (decrypt) keys that were sealed earlier.
type Master struct {
	keys []masterKey
}

type masterKey struct {
	id   [8]byte
	aead cipher.AEAD
}

// ErrNoMaster indicates that a key cannot be encrypted or decrypted because its master key is not configured.
var ErrNoMaster = errors.New("the master key is missing")

// ParseMaster parses the current and former master keys, each 32 bytes in base64 or hex. If current is empty, the
// Master can neither seal nor open keys.
func ParseMaster(current string, former ...string) (*Master, error) {
	m := &Master{}
	if strings.TrimSpace(current) == "" {
		if len(former) > 0 {
			return nil, errors.New("previous master keys are set, but the current master key is not")
		}
		return m, nil
	}
	for i, text := range append([]string{current}, former...) {
		k, err := parseMasterKey(strings.TrimSpace(text))
		if err != nil {
			if i > 0 {
				return nil, fmt.Errorf("former master key %d %w", i, err)
			}
			return nil, fmt.Errorf("the master key %w", err)
		}
		if slices.ContainsFunc(m.keys, func(o masterKey) bool { return o.id == k.id }) {
			return nil, errors.New("the same master key is given twice")
		}
		m.keys = append(m.keys, k)
	}
	return m, nil
}

// parseMasterKey parses a master key in hex or base64. Its errors never include the input, which is secret.
func parseMasterKey(text string) (masterKey, error) {
	key, err := hex.DecodeString(text)
	if err != nil || len(key) != 32 {
		key, err = base64.StdEncoding.DecodeString(text)
	}
	if err != nil || len(key) != 32 {
		return masterKey{}, errors.New("must be 32 bytes, encoded in base64 or as 64 hex digits: create a key with `openssl rand -base64 32`")
	}
	block, err := aes.NewCipher(key)
	if err != nil {
		return masterKey{}, err
	}
	aead, err := cipher.NewGCM(block)
	if err != nil {
		return masterKey{}, err
	}
	sum := sha256.Sum256(append([]byte("edigw master key id\x00"), key...))
	return masterKey{id: [8]byte(sum[:8]), aead: aead}, nil
}

// seal encrypts plain with the current master key, and returns the ciphertext and that key's ID. bound is the
// additional authenticated data, which prevents ciphertexts from being swapped between rows.
func (m *Master) seal(plain, bound []byte) (sealed, under []byte, err error) {
	if len(m.keys) == 0 {
		return nil, nil, fmt.Errorf("%w: set --master-key, EDIGW_MASTER_KEY or EDIGW_MASTER_KEY_FILE; create one "+
			"with `openssl rand -base64 32`", ErrNoMaster)
	}
	k := m.keys[0]
	nonce := make([]byte, k.aead.NonceSize())
	if _, err := rand.Read(nonce); err != nil {
		return nil, nil, fmt.Errorf("seal: %w", err)
	}
	return k.aead.Seal(nonce, nonce, plain, bound), k.id[:], nil
}

// open decrypts the output of seal. under is the ID of the master key that encrypted it.
func (m *Master) open(sealed, under, bound []byte) ([]byte, error) {
	i := slices.IndexFunc(m.keys, func(k masterKey) bool { return string(k.id[:]) == string(under) })
	if i < 0 {
		return nil, fmt.Errorf("%w: the private key is encrypted with master key %x; configured master keys: %s", ErrNoMaster, under, m.ids())
	}
	k := m.keys[i]
	if len(sealed) < k.aead.NonceSize() {
		return nil, errors.New("the encrypted key is truncated")
	}
	plain, err := k.aead.Open(nil, sealed[:k.aead.NonceSize()], sealed[k.aead.NonceSize():], bound)
	if err != nil {
		return nil, errors.New("cannot decrypt the stored key: it was modified, or copied from another key's database record")
	}
	return plain, nil
}

// has reports whether m contains the master key with the given ID.
func (m *Master) has(under []byte) bool {
	return slices.ContainsFunc(m.keys, func(k masterKey) bool { return string(k.id[:]) == string(under) })
}

// present reports whether the given ID is that of the current master key.
func (m *Master) present(under []byte) bool {
	return len(m.keys) > 0 && string(m.keys[0].id[:]) == string(under)
}

func (m *Master) ids() string {
	if len(m.keys) == 0 {
		return "none"
	}
	var ids []string
	for _, k := range m.keys {
		ids = append(ids, hex.EncodeToString(k.id[:]))
	}
	return strings.Join(ids, ", ")
}
