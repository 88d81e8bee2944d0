package erp

import (
	"bytes"
	"encoding/json"
	"slices"

	"github.com/klauspost/compress/s2"

	"github.com/edigw/edigw/internal/payables/erp/adapter"
)

// The content of a hand-over has one of two forms. A small invoice is packed, which saves CPU time and WAL: its JSON without
// the UBL file, a line feed and that file are compressed with S2. Any other is plain JSON, so that its stored size
// shows how much memory it needs. Release 289dfa72 knows only the second form.

// maxPacked limits the files of an invoice that is packed, in bytes.
const maxPacked = 256 << 10

// isPacked relies on the length that begins an S2 block. For 128 bytes or more, its first byte is not ASCII.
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
	//lint:ignore SA1019 the stored format is S2, which the previous release must be able to read
	return bytes.Clone(s2.Encode(nil, slices.Concat(header, []byte("\n"), file))), nil // without the spare capacity
}

func decodeContent(content []byte, invoice *adapter.Invoice) error {
	if !isPacked(content) {
		return json.Unmarshal(content, invoice)
	}
	text, err := s2.Decode(nil, content)
	if err != nil {
		return err
	}
	header, file, _ := bytes.Cut(text, []byte("\n"))
	err = json.Unmarshal(header, invoice)
	invoice.UBL = file
	return err
}
