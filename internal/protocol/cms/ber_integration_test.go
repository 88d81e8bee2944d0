//go:build integration

package cms

import (
	"bytes"
	"testing"
)

func TestFlippedBits(t *testing.T) {
	for _, f := range forms(t) {
		for _, s := range berStyles[:2] {
			t.Run(f.name+" in "+s.name, func(t *testing.T) {
				ber := s.write(t, f.der)
				for i := range ber {
					changed := bytes.Clone(ber)
					changed[i] ^= 1 << (i % 8)
					got, err := f.open(changed)
					switch {
					case err != nil && !known(err):
						t.Fatalf("byte %d: %v", i, err)
					case err == nil && f.protected && !bytes.Equal(got, f.content):
						t.Fatalf("byte %d: %q", i, got)
					}
				}
			})
		}
	}
}
