package textfile_test

import (
	"errors"
	"io"
	"strings"
	"testing"
	"testing/iotest"

	"golang.org/x/text/encoding/unicode"

	"github.com/edigw/edigw/internal/platform/textfile"
)

func TestEncodingsAndLineEndsGiveTheSameText(t *testing.T) {
	const want = "id: a\n\nname: Müller\n"
	crlf := strings.ReplaceAll(want, "\n", "\r\n")
	utf16 := func(order unicode.Endianness) string {
		text, err := unicode.UTF16(order, unicode.UseBOM).NewEncoder().String(crlf)
		if err != nil {
			t.Fatal(err)
		}
		return text
	}
	for name, text := range map[string]string{
		"UTF-8":             want,
		"UTF-8 with BOM":    "\ufeff" + want,
		"CRLF":              crlf,
		"CR":                strings.ReplaceAll(want, "\n", "\r"),
		"UTF-16LE with BOM": utf16(unicode.LittleEndian),
		"UTF-16BE with BOM": utf16(unicode.BigEndian),
	} {
		if got, err := textfile.Decode([]byte(text)); err != nil || string(got) != want {
			t.Errorf("%s: Decode = %q, %v", name, got, err)
		}
		got, err := io.ReadAll(textfile.NewReader(iotest.OneByteReader(strings.NewReader(text))))
		if err != nil || string(got) != want {
			t.Errorf("%s: NewReader = %q, %v", name, got, err)
		}
	}
}

func TestInvalidUTF8PassesThrough(t *testing.T) {
	for text, want := range map[string]string{"M\xfcller": "M\xfcller", "\ufeffM\xfcller": "M\xfcller", "a": "a", "": ""} {
		if got, err := textfile.Decode([]byte(text)); err != nil || string(got) != want {
			t.Errorf("Decode(%q) = %q, %v", text, got, err)
		}
	}
}

func TestReadErrorIsReturned(t *testing.T) {
	if _, err := io.ReadAll(textfile.NewReader(iotest.ErrReader(io.ErrClosedPipe))); !errors.Is(err, io.ErrClosedPipe) {
		t.Errorf("got %v", err)
	}
}

func TestUTF16WithoutAByteOrderMarkIsRefused(t *testing.T) {
	for _, text := range []string{"a\x00:\x00", "\x00a\x00:"} {
		if got, err := textfile.Decode([]byte(text)); !errors.Is(err, textfile.ErrNUL) {
			t.Errorf("Decode(%q) = %q, %v", text, got, err)
		}
	}
}
