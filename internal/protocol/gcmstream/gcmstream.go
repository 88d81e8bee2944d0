// Package gcmstream provides the parts of AES-GCM that are needed for messages that do not fit in memory.
package gcmstream

import (
	"crypto/aes"
	"crypto/cipher"
	"encoding/binary"
)

// The supported sizes of nonce and tag, in bytes.
const (
	NonceSize = 12
	TagSize   = 16
)

// Hash computes the GCM tag of ciphertext that is never held as a whole: NIST SP
// 800-38D §6.4, §7. The standard library has GCM only over a whole message, which is
// a gigabyte here, but its hash is done in hardware: so that is taken over one block
// of ciphertext after another, as additional data, and the results are chained.
//
// With H the hash key, the standard library gives for a chunk of blocks A
//
//	S = (Y ⊕ L)·H, where Y is the state after A and L = [len(A)]64 || [0]64
//
// and the state after the block X that follows A is (Y ⊕ X)·H = S ⊕ (X ⊕ L)·H.
// What was the state before A is added to the first block of A.
type Hash struct {
	aead  cipher.AEAD
	h     block // the hash key
	mask  block // what aead adds to its hash under a nonce of zeros
	state block // after all chunks but what is buffered
	chunk [32<<10 + 16]byte
	n     int   // bytes in chunk
	total int64 // of ciphertext
}

// block is 128 bits, the first in the highest bit of hi: SP 800-38D §6.3.
type block struct{ hi, lo uint64 }

func toBlock(b []byte) block {
	return block{binary.BigEndian.Uint64(b), binary.BigEndian.Uint64(b[8:])}
}

func (b block) put(to []byte) {
	binary.BigEndian.PutUint64(to, b.hi)
	binary.BigEndian.PutUint64(to[8:], b.lo)
}

func (b block) xor(o block) block { return block{b.hi ^ o.hi, b.lo ^ o.lo} }

// mul multiplies in GF(2^128) by the bit, in constant time: SP 800-38D §6.3. It is
// done once for a chunk.
func (b block) mul(o block) (z block) {
	v := o
	for i := range 128 {
		word := b.hi
		if i >= 64 {
			word = b.lo
		}
		bit := -(word >> (63 - i%64) & 1)
		z.hi ^= v.hi & bit
		z.lo ^= v.lo & bit
		carry := -(v.lo & 1)
		v.lo = v.lo>>1 | v.hi<<63
		v.hi = v.hi>>1 ^ carry&0xE1<<56
	}
	return z
}

// NewHash returns an empty Hash for the key of aesBlock.
func NewHash(aesBlock cipher.Block) (*Hash, error) {
	aead, err := cipher.NewGCM(aesBlock)
	if err != nil {
		return nil, err
	}
	g := &Hash{aead: aead}
	var b [aes.BlockSize]byte
	aesBlock.Encrypt(b[:], b[:])
	g.h = toBlock(b[:])
	b = [aes.BlockSize]byte{15: 1} // the counter block of a nonce of zeros
	aesBlock.Encrypt(b[:], b[:])
	g.mask = toBlock(b[:])
	return g, nil
}

// Write hashes ciphertext. It never fails.
func (g *Hash) Write(p []byte) (int, error) {
	written := len(p)
	g.total += int64(written)
	for len(p) > 0 {
		n := copy(g.chunk[g.n:], p)
		g.n, p = g.n+n, p[n:]
		if g.n == len(g.chunk) {
			last := g.n - aes.BlockSize
			g.absorb(g.chunk[:last], toBlock(g.chunk[last:]))
			g.n = 0
		}
	}
	return written, nil
}

// Size returns the number of bytes written.
func (g *Hash) Size() int64 { return g.total }

// absorb takes whole blocks, none or more, and the one that follows them.
func (g *Hash) absorb(blocks []byte, next block) {
	if len(blocks) == 0 {
		g.state = g.state.xor(next).mul(g.h)
		return
	}
	toBlock(blocks).xor(g.state).put(blocks)
	var nonce [NonceSize]byte
	var tag [TagSize]byte
	s := toBlock(g.aead.Seal(tag[:0], nonce[:], nil, blocks)).xor(g.mask)
	length := block{hi: uint64(len(blocks)) * 8}
	g.state = s.xor(next.xor(length).mul(g.h))
}

// Sum returns the tag under the real nonce: SP 800-38D §7.1 steps 4 to 6.
func (g *Hash) Sum(aesBlock cipher.Block, nonce []byte) [TagSize]byte {
	padded := (g.n + aes.BlockSize - 1) / aes.BlockSize * aes.BlockSize
	clear(g.chunk[g.n:padded])
	g.absorb(g.chunk[:padded], block{lo: uint64(g.total) * 8})
	var counter, tag [TagSize]byte
	copy(counter[:], nonce)
	counter[15] = 1
	aesBlock.Encrypt(counter[:], counter[:])
	g.state.xor(toBlock(counter[:])).put(tag[:])
	return tag
}

// NewCTR returns the key stream that encrypts or decrypts the message with the given nonce.
func NewCTR(aesBlock cipher.Block, nonce []byte) cipher.Stream {
	var counter [aes.BlockSize]byte
	copy(counter[:], nonce)
	counter[15] = 2
	return cipher.NewCTR(aesBlock, counter[:])
}
