//go:build integration

package retention_test

import (
	"archive/zip"
	"bytes"
	"compress/gzip"
	"compress/zlib"
	"encoding/base64"
	"encoding/hex"
	"io"
	"strings"
	"testing"

	"github.com/klauspost/compress/s2"

	"github.com/edigw/edigw/internal/testkit/mailtest"
	"github.com/edigw/edigw/internal/testkit/pdftest"
)

// maxNesting is the number of encodings through which a marker is found.
const maxNesting = 6

// decodeAll calls visit for data, and for the result of every decoder that accepts it or a part of it. A decoder that fails
// midway contributes its output so far.
func decodeAll(data []byte, depth int, visit func([]byte)) {
	if len(data) < minMarker {
		return
	}
	visit(data)
	if depth == 0 {
		return
	}
	for _, decode := range []func([]byte, func([]byte)){decodeHex, decodeBase64, decodeZIP, decodeGzip, decodePDF, decodeS2} {
		decode(data, func(decoded []byte) { decodeAll(decoded, depth-1, visit) })
	}
}

// decodeHex decodes a bytea value.
func decodeHex(data []byte, yield func([]byte)) {
	if digits, ok := bytes.CutPrefix(data, []byte(`\x`)); ok {
		decoded, _ := hex.AppendDecode(nil, digits)
		yield(decoded)
	}
}

// decodeBase64 decodes each run of the base64 alphabet. A run continues after a line of at least 64 characters.
func decodeBase64(data []byte, yield func([]byte)) {
	if bytes.HasPrefix(data, []byte(`\x`)) {
		return
	}
	start, lineStart := 0, 0
	for i := 0; i <= len(data); i++ {
		if i < len(data) {
			switch c := data[i]; {
			case 'a' <= c && c <= 'z', 'A' <= c && c <= 'Z', '0' <= c && c <= '9', c == '+', c == '/':
				continue
			case c == '\r' && i-lineStart >= 64:
				continue
			case c == '\n' && i-lineStart >= 64:
				lineStart = i + 1
				continue
			}
		}
		if i-start > minMarker*4/3 {
			decoded, _ := base64.RawStdEncoding.AppendDecode(nil, data[start:i])
			yield(decoded)
		}
		start, lineStart = i+1, i+1
	}
}

func decodeZIP(data []byte, yield func([]byte)) {
	if !bytes.HasPrefix(data, []byte("PK\x03\x04")) {
		return
	}
	archive, err := zip.NewReader(bytes.NewReader(data), int64(len(data)))
	if err != nil {
		return
	}
	for _, member := range archive.File {
		if r, err := member.Open(); err == nil {
			yield(readAvailable(r))
		}
	}
}

func decodeGzip(data []byte, yield func([]byte)) {
	if _, rest, ok := bytes.Cut(data, []byte("\x1f\x8b\x08")); ok {
		if r, err := gzip.NewReader(bytes.NewReader(data[len(data)-len(rest)-3:])); err == nil {
			yield(readAvailable(r))
		}
	}
}

// decodePDF inflates the streams of a PDF file.
func decodePDF(data []byte, yield func([]byte)) {
	for _, stream := range bytes.Split(data, []byte("stream"))[1:] {
		if r, err := zlib.NewReader(bytes.NewReader(bytes.TrimLeft(stream, "\r\n"))); err == nil {
			yield(readAvailable(r))
		}
	}
}

func decodeS2(data []byte, yield func([]byte)) {
	if size, err := s2.DecodedLen(data); err != nil || size < 128 || size > 100*len(data) {
		return
	}
	if decoded, err := s2.Decode(nil, data); err == nil {
		yield(decoded)
	}
}

func readAvailable(r io.Reader) []byte {
	data, _ := io.ReadAll(r)
	return data
}

func TestSearchFindsEncodedMarkers(t *testing.T) {
	var m markers
	text := []byte("<ID>" + m.text("acme", "number") + "</ID>" + strings.Repeat("<Line/>", 40))
	mail := mailtest.Mail("billing@acme.example", "Invoice", mailtest.File("invoice.pdf", pdftest.Hybrid(string(text))))
	for name, data := range map[string][]byte{
		"lower case":     bytes.ToLower(text),
		"grouped":        bytes.Replace(text, []byte("ZQXW"), []byte("ZQXW "), 1),
		"base64 in JSON": []byte(`{"content":"` + base64.StdEncoding.EncodeToString(text) + `"}`),
		"gzip":           mailtest.Gzip(text),
		//lint:ignore SA1019 the gateway stores S2
		"S2 in bytea":           []byte(`\x` + hex.EncodeToString(s2.Encode(nil, []byte(base64.StdEncoding.EncodeToString(text))))),
		"PDF in email in a ZIP": mailtest.ZIP(mailtest.Member{Name: "original", Content: mail}),
	} {
		found := false
		m.find(data, func(*marker) { found = true })
		if !found {
			t.Errorf("%s: the marker is not found", name)
		}
	}
}
