package erp

import (
	"bytes"
	"encoding/json"
	"slices"
	"sync"

	"github.com/klauspost/compress/zstd"

	"github.com/edigw/edigw/internal/payables/erp/adapter"
)

// The content of a hand-over has one of two forms. A small invoice is packed, which saves most of its WAL: its JSON without
// the UBL file, a line feed and that file are compressed with Zstandard. Any other is plain JSON, so that its stored size
// shows how much memory it needs. Release 289dfa72 knows only the second form.

// maxPacked limits the files of an invoice that is packed, in bytes.
const maxPacked = 256 << 10

var (
	packer = sync.OnceValues(func() (*zstd.Encoder, error) {
		return zstd.NewWriter(nil, zstd.WithEncoderLevel(zstd.SpeedFastest), zstd.WithEncoderConcurrency(1), zstd.WithWindowSize(maxPacked))
	})
	unpacker = sync.OnceValues(func() (*zstd.Decoder, error) { return zstd.NewReader(nil) })
)

func isPacked(content []byte) bool { return len(content) > 0 && content[0] != '{' }

func encodeContent(invoice adapter.Invoice) ([]byte, error) {
	file := invoice.UBL
	if len(file)+len(invoice.Original.Content) > maxPacked {
		return json.Marshal(invoice)
	}
	invoice.UBL = nil
	header, err := json.Marshal(invoice)
	if err != nil {
		return nil, err
	}
	z, err := packer()
	if err != nil {
		return nil, err
	}
	return z.EncodeAll(slices.Concat(header, []byte("\n"), file), make([]byte, 0, len(file)/4)), nil
}

func decodeContent(content []byte, invoice *adapter.Invoice) error {
	if !isPacked(content) {
		return json.Unmarshal(content, invoice)
	}
	z, err := unpacker()
	if err != nil {
		return err
	}
	text, err := z.DecodeAll(content, nil)
	if err != nil {
		return err
	}
	header, file, _ := bytes.Cut(text, []byte("\n"))
	err = json.Unmarshal(header, invoice)
	invoice.UBL = file
	return err
}
