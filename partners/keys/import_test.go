package keys_test

import (
	"encoding/pem"
	"errors"
	"testing"

	"github.com/edigw/edigw/partners/keys"
)

func FuzzRead(f *testing.F) {
	for _, block := range []string{"PRIVATE KEY", "RSA PRIVATE KEY", "EC PRIVATE KEY", "ENCRYPTED PRIVATE KEY", "CERTIFICATE"} {
		f.Add(pem.EncodeToMemory(&pem.Block{Type: block, Bytes: []byte{0x30, 0}}), "")
	}
	f.Add([]byte{0x30, 0x82, 0, 0}, "x")
	f.Fuzz(func(t *testing.T, text []byte, password string) {
		key, chain, err := keys.Read(text, password)
		if err != nil && !errors.Is(err, keys.ErrUnfit) || err == nil && key == nil {
			t.Fatalf("%v, %v, %v", key, chain, err)
		}
	})
}
