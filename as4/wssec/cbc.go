package wssec

import (
	"crypto/aes"
	"crypto/cipher"
	"errors"
	"io"
)

// openCBC returns a reader that decrypts AES-CBC (XML Encryption 1.1 §5.2.3). Valid padding is removed. Invalid padding
// is left in place without an error, so that a padding oracle attack (Jager and Somorovsky 2011) sees only the generic
// decryption failure.
func openCBC(p Part, block cipher.Block) (io.ReadCloser, error) {
	in, err := p.Open()
	if err != nil {
		return nil, err
	}
	var iv [aes.BlockSize]byte
	if _, err := io.ReadFull(in, iv[:]); err != nil {
		return nil, errors.Join(err, in.Close())
	}
	return &reader{&cbcReader{in: in, mode: cipher.NewCBCDecrypter(block, iv[:])}, in}, nil
}

type cbcReader struct {
	in     io.Reader
	mode   cipher.BlockMode
	buf    [4<<10 + aes.BlockSize]byte
	from   int // start of the unread plaintext in buf
	to     int // its end; the last block is withheld until EOF, because it may hold padding
	failed error
}

func (r *cbcReader) Read(p []byte) (int, error) {
	for {
		give := r.to - r.from
		if r.failed == nil {
			give -= aes.BlockSize
		}
		if give > 0 {
			n := copy(p, r.buf[r.from:r.from+give])
			r.from += n
			return n, nil
		}
		if r.failed != nil {
			return 0, r.failed
		}
		r.fill()
	}
}

// fill decrypts more input, and removes the padding at EOF.
func (r *cbcReader) fill() {
	r.to = copy(r.buf[:], r.buf[r.from:r.to])
	r.from = 0
	n, err := io.ReadFull(r.in, r.buf[r.to:(len(r.buf)-r.to)/aes.BlockSize*aes.BlockSize+r.to])
	whole := n / aes.BlockSize * aes.BlockSize
	r.mode.CryptBlocks(r.buf[r.to:r.to+whole], r.buf[r.to:r.to+whole])
	r.to += whole
	switch err {
	case nil:
		return
	case io.EOF, io.ErrUnexpectedEOF:
		r.failed = io.EOF
	default:
		r.failed = err
		return
	}
	if pad := int(r.buf[max(r.to-1, 0)]); r.to > 0 && pad >= 1 && pad <= aes.BlockSize && pad <= r.to {
		r.to -= pad
	}
}
