package as2

import (
	"encoding/pem"
	"io"
	"slices"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/store/journal"
)

// without returns header and entity with the payload cut out, and the position of the cut, so that the payload is not
// stored twice. Nothing is cut unless the entity contains the payload verbatim.
func without(header, entity []byte, payload *edi.Payload) (*edi.Payload, []journal.Stretch) {
	inner, ok := payload.InMemory()
	// If nothing was decoded, both are slices of one array. Searching instead could match at the wrong offset.
	at := cap(entity) - cap(inner)
	if !ok || len(inner) == 0 || at < 0 || at+len(inner) > len(entity) || &entity[at] != &inner[0] {
		return edi.Bytes(append(slices.Clip(header), entity...)), nil
	}
	rest := make([]byte, 0, len(header)+len(entity)-len(inner))
	rest = append(append(append(rest, header...), entity[:at]...), entity[at+len(inner):]...)
	return edi.Bytes(rest), []journal.Stretch{{At: int64(len(header) + at), Offset: 0, Length: int64(len(inner))}}
}

// certificatePEM returns the partner's certificate as PEM, plus the signer's if it is a different certificate for the
// same key.
func certificatePEM(m *Opened) []byte {
	var text []byte
	if m.Signer != nil && m.Signer.X509 != nil {
		text = pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: m.Signer.X509.Raw})
	}
	if m.Shown != nil {
		text = append(text, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: m.Shown})...)
	}
	return text
}

// contentOf returns a function that writes a payload to a hash.
func contentOf(p *edi.Payload) func(io.Writer) error {
	return func(w io.Writer) error {
		_, err := io.Copy(w, p.Reader(0, p.Size()))
		return err
	}
}
