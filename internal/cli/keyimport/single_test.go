package keyimport

import (
	"strings"
	"testing"

	"github.com/edigw/edigw/edi"
)

func TestSinglePayloadIsNotReadAsCSV(t *testing.T) {
	for text, want := range map[string]bool{
		"UNB+UNOC:3+A+B+261127:0900+1'":       true,
		"ISA*00*          *00*          *ZZ*": true,
		"\x1F\x8B\x08":                        true,
		strings.Repeat("\x00", 257) + "ustar": true,
		"partner,kind,number\n":               false,
		"":                                    false,
	} {
		if IsPayload(edi.Bytes([]byte(text))) != want {
			t.Errorf("%.40q: got %t", text, !want)
		}
	}
}
