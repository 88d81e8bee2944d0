package wssec_test

import (
	"bytes"
	"flag"
	"io"
	"mime/multipart"
	"strings"
	"testing"

	"github.com/edigw/edigw/as4/wssec"
)

// message splits a sample into its SOAP part and its other parts. It may begin with
// the headers of HTTP, with a byte order mark, or with the first boundary.
func message(t *testing.T, text []byte) (soap []byte, parts []wssec.Part) {
	t.Helper()
	text = bytes.TrimLeft(text, "\ufeff\r\n ")
	if line, _, _ := bytes.Cut(text, []byte("\n")); !bytes.HasPrefix(line, []byte("--")) && !bytes.HasPrefix(line, []byte("<")) {
		_, text, _ = bytes.Cut(bytes.ReplaceAll(text, []byte("\r\n"), []byte("\n")), []byte("\n\n"))
		text = bytes.TrimLeft(text, "\n")
	}
	if bytes.HasPrefix(text, []byte("<")) {
		return text, nil
	}
	boundary, _, _ := strings.Cut(string(text[2:]), "\n")
	r := multipart.NewReader(bytes.NewReader(text), strings.TrimSpace(boundary))
	for {
		p, err := r.NextRawPart()
		if err == io.EOF {
			return soap, parts
		}
		if err != nil {
			t.Fatalf("boundary %q: %v", boundary, err)
		}
		body, err := io.ReadAll(p)
		if err != nil {
			t.Fatal(err)
		}
		if soap == nil {
			soap = bytes.TrimSpace(body)
			continue
		}
		parts = append(parts, part(strings.Trim(p.Header.Get("Content-ID"), "<>"), p.Header.Get("Content-Type"), body))
	}
}

func part(id, mimeType string, body []byte) wssec.Part {
	return wssec.Part{ContentID: id, MimeType: mimeType, Open: func() (io.ReadCloser, error) {
		return io.NopCloser(bytes.NewReader(body)), nil
	}}
}

func content(t testing.TB, p wssec.Part) []byte {
	t.Helper()
	in, err := p.Open()
	if err != nil {
		t.Fatal(err)
	}
	b, err := io.ReadAll(in)
	if err != nil {
		t.Fatal(err)
	}
	if err := in.Close(); err != nil {
		t.Fatal(err)
	}
	return b
}

var update = flag.Bool("update", false, "write what becomes of the samples to testdata/samples.txt")
