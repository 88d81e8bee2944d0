package dropfolder

import (
	"bytes"
	"testing"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/format/formats"
	"github.com/edigw/edigw/internal/testkit/mailtest"
	"github.com/edigw/edigw/internal/testkit/pdftest"
)

func TestContainerIsCompleteOnlyWithItsEnd(t *testing.T) {
	t.Parallel()
	file := mailtest.Member{Name: "a.edi", Content: []byte("UNB+UNOA:1+A+B+261130:0900+1'UNZ+0+1'"), Stored: true}
	for name, content := range map[string][]byte{
		"ZIP": mailtest.ZIP(file, file), "p7m": mailtest.P7M(file.Content), "TNEF": mailtest.TNEF(file, file),
		"envelope": bytes.TrimSpace(mailtest.Envelope("1", pdftest.PDF{}.Bytes())),
	} {
		for end := 1; end <= len(content); end++ {
			state, err := Inspect(edi.Bytes(content[:end]), formats.All(nil))
			if want := end == len(content) && name != "TNEF"; err != nil || (state == Complete) != want { // TNEF has no trailer
				t.Fatalf("%s, %d of %d bytes: %v, %v", name, end, len(content), state, err)
			}
		}
	}
}
