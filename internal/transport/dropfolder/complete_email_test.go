package dropfolder

import (
	"testing"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/format/formats"
	"github.com/edigw/edigw/internal/testkit/mailtest"
)

func TestEmailIsCompleteWithItsClosingBoundary(t *testing.T) {
	t.Parallel()
	const interchange = "UNB+UNOA:1+A+B+261130:0900+1'UNZ+0+1'"
	mail := mailtest.Mail("billing@acme.example", "s", mailtest.File("a.edi", []byte(interchange)), mailtest.File("a.zip", []byte("PK\x03\x04")))
	for end := 1; end <= len(mail); end++ {
		state, err := Inspect(edi.Bytes(mail[:end]), formats.All(nil))
		if err != nil || state == Complete && end < len(mail)-len("\r\n") || state != Complete && end == len(mail) {
			t.Fatalf("%d of %d bytes: state %d, %v", end, len(mail), state, err)
		}
	}
}
