package status_test

import (
	"testing"

	"github.com/edigw/edigw/internal/api/status"
	"github.com/edigw/edigw/internal/store/journal"
)

func TestDiagnosisIsOneReadableLine(t *testing.T) {
	t.Parallel()
	for detail, want := range map[string]string{
		// An AS4 message that is encrypted to another certificate has one error for each key and part.
		"decryption keys available: 1\ndecryption error\npart 1: bad padding": "decryption keys available: 1; decryption error; part 1: bad padding",
		"the peer sent \x16\x03\x01\x02\xfc":                                  "the peer sent [binary data]",
	} {
		stored := journal.Diagnosis{Cause: "undecryptable", Detail: detail}.Bounded()
		if got := status.DiagnosisOf(&stored).Detail; got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
