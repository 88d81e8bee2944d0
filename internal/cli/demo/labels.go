package demo

import (
	"fmt"
	"hash/crc32"
	"regexp"

	"github.com/edigw/edigw/internal/doc/model"
)

var sampleSSCC = regexp.MustCompile(`\b00952\d{13}\b`)

// relabel gives a sample's pallets SSCCs that depend on its reference. Otherwise a second despatch advice would repeat
// the shipment of the first, and be held.
func relabel(text []byte, reference string) []byte {
	return sampleSSCC.ReplaceAllFunc(text, func(sscc []byte) []byte {
		digits := fmt.Sprintf("%s%010d", sscc[:7], crc32.ChecksumIEEE(append([]byte(reference), sscc...)))
		return fmt.Appendf(nil, "%s%d", digits, model.CheckDigit(digits))
	})
}
