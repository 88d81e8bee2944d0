package cms

import (
	"bufio"
	"bytes"
	"compress/zlib"
	"crypto/cipher"
	"crypto/rand"
	"fmt"
	"io"
	"slices"

	"github.com/edigw/edigw/internal/protocol/gcmstream"
)

// Stream is a CMS structure in DER that is produced while it is written, so that its content need not fit in memory.
type Stream struct {
	Kind Kind
	Size int64
	// Write writes the structure. It reads the content again on each call, and writes the same bytes.
	Write Content
}

// streamBuffer is the size of the blocks in which a stream is written. It is a multiple of every cipher's block size.
const streamBuffer = 32 << 10

// maxKept is the size up to which CompressStream keeps the compressed content instead of compressing it again.
const maxKept = 1 << 20

// CompressStream creates a CompressedData. It reads the content once to measure the result.
func CompressStream(content Content) (Stream, error) {
	compress := func(w io.Writer) error {
		buffered := bufio.NewWriterSize(w, streamBuffer) // zlib writes a few hundred bytes at a time
		z := zlib.NewWriter(buffered)
		if err := content(z); err != nil {
			return err
		}
		if err := z.Close(); err != nil {
			return err
		}
		return buffered.Flush()
	}
	var packed prefixBuffer
	if err := compress(&packed); err != nil {
		return Stream{}, fmt.Errorf("compress: %w", err)
	}
	if packed.size <= maxKept {
		compress = InMemory(packed.kept)
	}
	octets := appendHeader(nil, byte(tagOctetString), packed.size)
	inner := appendHeader(nil, byte(contextSpecific)|constructed, len(octets)+packed.size)
	kind := element(byte(tagOID), oidData)
	head := appendHeader(nil, byte(tagSequence)|constructed, len(kind)+len(inner)+len(octets)+packed.size)
	fields := slices.Concat(integer(0), sequence(element(byte(tagOID), oidZlib)), head, kind, inner, octets)
	return newStream(oidCompressed, fields, packed.size, compress), nil
}

// prefixBuffer counts what is written, and keeps it while it does not exceed maxKept.
type prefixBuffer struct {
	size int
	kept []byte
}

func (s *prefixBuffer) Write(p []byte) (int, error) {
	if s.size += len(p); s.size <= maxKept {
		s.kept = append(s.kept, p...)
	}
	return len(p), nil
}

// newStream returns a ContentInfo whose content consists of fields and the size bytes that rest writes.
func newStream(id, fields []byte, size int, rest Content) Stream {
	head := append(contentHeader(id, len(fields)+size), fields...)
	return Stream{Kind: kindOf(id), Size: int64(len(head) + size), Write: func(w io.Writer) error {
		if _, err := w.Write(head); err != nil {
			return err
		}
		return rest(w)
	}}
}

// EncryptStream creates an EnvelopedData or AuthEnvelopedData for content of the given size. It returns an error if the
// Envelope is invalid. The content must be the same on every read, because the key and nonce are. CCM is the exception to
// streaming: it encrypts in memory.
func (e Envelope) EncryptStream(size int64, content Content) (Stream, error) {
	k, err := e.newKey()
	if err != nil {
		return Stream{}, fmt.Errorf("encrypt: %w", err)
	}
	if k.cipher.mode == ccm {
		var whole bytes.Buffer
		if err := content(&whole); err != nil {
			return Stream{}, err
		}
		der, err := sealAuthenticated(k.key, k.cipher, k.recipients, whole.Bytes())
		return Stream{KindOf(der), int64(len(der)), InMemory(der)}, err
	}
	block, err := k.cipher.new(k.key)
	if err != nil {
		return Stream{}, fmt.Errorf("encrypt: %w", err)
	}
	if k.cipher.mode.authenticates() {
		return streamGCM(block, k, int(size), content), nil
	}
	return streamCBC(block, k, int(size), content), nil
}

// streamCBC writes an EnvelopedData: RFC 5652 §6.1, with the padding of §6.3.
func streamCBC(block cipher.Block, k contentKey, size int, content Content) Stream {
	iv := make([]byte, block.BlockSize())
	rand.Read(iv) // never fails
	n := block.BlockSize() - size%block.BlockSize()
	padding := bytes.Repeat([]byte{byte(n)}, n)
	fields := slices.Concat(integer(k.version), k.recipients, encryptedHead(k.cipher, element(byte(tagOctetString), iv), size+n))
	return newStream(oidEnveloped, fields, size+n, func(w io.Writer) error {
		mode := cipher.NewCBCEncrypter(block, iv)
		return encryptBlocks(w, size, content, padding, func(b []byte) { mode.CryptBlocks(b, b) })
	})
}

// streamGCM is the streaming form of sealAuthenticated.
func streamGCM(block cipher.Block, k contentKey, size int, content Content) Stream {
	nonce := make([]byte, gcmstream.NonceSize)
	rand.Read(nonce) // never fails
	parameters := sequence(element(byte(tagOctetString), nonce), integer(gcmstream.TagSize))
	fields := slices.Concat(integer(0), k.recipients, encryptedHead(k.cipher, parameters, size))
	return newStream(oidAuthEnveloped, fields, size+2+gcmstream.TagSize, func(w io.Writer) error {
		hash, err := gcmstream.NewHash(block)
		if err != nil {
			return err
		}
		counter := gcmstream.NewCTR(block, nonce)
		if err := encryptBlocks(io.MultiWriter(hash, w), size, content, nil, func(b []byte) { counter.XORKeyStream(b, b) }); err != nil {
			return err
		}
		tag := hash.Sum(block, nonce)
		_, err = w.Write(element(byte(tagOctetString), tag[:]))
		return err
	})
}

// encryptBlocks encrypts the content and the padding in place, a buffer at a time, and writes the result to w.
func encryptBlocks(w io.Writer, size int, content Content, padding []byte, encrypt func([]byte)) error {
	b := &blockWriter{to: w, encrypt: encrypt, buffer: make([]byte, 0, min(size+len(padding)+1, streamBuffer))}
	if err := content(b); err != nil {
		return err
	}
	if b.written != size {
		return fmt.Errorf("encrypt: the content has %d bytes instead of %d", b.written, size)
	}
	if _, err := b.Write(padding); err != nil {
		return err
	}
	return b.flush()
}

type blockWriter struct {
	to      io.Writer
	encrypt func([]byte)
	buffer  []byte
	written int
}

func (b *blockWriter) Write(p []byte) (int, error) {
	b.written += len(p)
	for rest := p; len(rest) > 0; {
		n := min(len(rest), streamBuffer-len(b.buffer))
		b.buffer, rest = append(b.buffer, rest[:n]...), rest[n:]
		if len(b.buffer) == streamBuffer {
			if err := b.flush(); err != nil {
				return 0, err
			}
		}
	}
	return len(p), nil
}

func (b *blockWriter) flush() error {
	b.encrypt(b.buffer)
	_, err := b.to.Write(b.buffer)
	b.buffer = b.buffer[:0]
	return err
}
