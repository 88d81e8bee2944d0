package wssec

import (
	"crypto/cipher"
	"crypto/subtle"
	"errors"
	"io"

	"github.com/edigw/edigw/internal/protocol/gcmstream"
)

// The layout of encrypted octets: XML Encryption 1.1 §5.2.4.
const (
	gcmNonce = gcmstream.NonceSize
	gcmTag   = gcmstream.TagSize
	gcmMax   = 1<<36 - 32 // bytes of plaintext: NIST SP 800-38D §5.2.1.1
)

var errTag = errors.New("GCM tag mismatch")

// verifyGCM reads the nonce, ciphertext and tag, verifies the tag, and returns the nonce and the ciphertext's length.
// errTag and errShort mean that the message is invalid; any other error is internal, such as a failure to read in.
func verifyGCM(aesBlock cipher.Block, in io.Reader) (nonce [gcmNonce]byte, length int64, err error) {
	if _, err := io.ReadFull(in, nonce[:]); err != nil {
		return nonce, 0, short(err)
	}
	g, err := gcmstream.NewHash(aesBlock)
	if err != nil {
		return nonce, 0, err
	}
	tail := &holdBack{to: g}
	n, err := io.Copy(tail, in)
	if err != nil {
		return nonce, 0, err
	}
	if n < gcmTag || n-gcmTag > gcmMax {
		return nonce, 0, errShort
	}
	tag := g.Sum(aesBlock, nonce[:])
	if subtle.ConstantTimeCompare(tag[:], tail.held[:]) != 1 {
		return nonce, 0, errTag
	}
	return nonce, n - gcmTag, nil
}

var errShort = errors.New("invalid ciphertext length")

// short maps a premature EOF to errShort, and returns other read errors unchanged.
func short(err error) error {
	if err == io.EOF || err == io.ErrUnexpectedEOF {
		return errShort
	}
	return err
}

// holdBack writes all but the last 16 bytes.
type holdBack struct {
	to   io.Writer
	held [gcmTag]byte
	n    int
}

func (h *holdBack) Write(p []byte) (int, error) {
	written := len(p)
	if out := h.n + len(p) - gcmTag; out > 0 {
		first := min(out, h.n)
		if _, err := h.to.Write(h.held[:first]); err != nil {
			return 0, err
		}
		h.n = copy(h.held[:], h.held[first:h.n])
		if _, err := h.to.Write(p[:out-first]); err != nil {
			return 0, err
		}
		p = p[out-first:]
	}
	h.n += copy(h.held[h.n:], p)
	return written, nil
}

// sealing is a reader that encrypts plain. It yields the nonce, the ciphertext and the tag.
type sealing struct {
	plain  io.ReadCloser
	block  cipher.Block
	stream cipher.Stream
	hash   *gcmstream.Hash
	nonce  []byte
	ready  []byte // pending output: the nonce or the tag
	ended  bool
}

// seal returns a reader that encrypts plain with AES-GCM. Reusing the key and nonce is safe only because Part.Open
// returns the same plaintext each time.
func seal(aesBlock cipher.Block, nonce []byte, plain io.ReadCloser) (io.ReadCloser, error) {
	hash, err := gcmstream.NewHash(aesBlock)
	if err != nil {
		return nil, err
	}
	return &sealing{plain: plain, block: aesBlock, stream: gcmstream.NewCTR(aesBlock, nonce), hash: hash, nonce: nonce, ready: nonce}, nil
}

func (s *sealing) Read(p []byte) (int, error) {
	if len(s.ready) > 0 {
		n := copy(p, s.ready)
		s.ready = s.ready[n:]
		return n, nil
	}
	if s.ended || len(p) == 0 {
		if s.ended {
			return 0, io.EOF
		}
		return 0, nil
	}
	n, err := s.plain.Read(p)
	s.stream.XORKeyStream(p[:n], p[:n])
	_, _ = s.hash.Write(p[:n]) // it never fails
	if s.hash.Size() > gcmMax {
		return 0, errors.New("the part exceeds the size limit of AES-GCM")
	}
	if err == io.EOF {
		tag := s.hash.Sum(s.block, s.nonce)
		s.ready, s.ended, err = tag[:], true, nil
	}
	return n, err
}

func (s *sealing) Close() error { return s.plain.Close() }
