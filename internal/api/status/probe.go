package status

import (
	"bytes"
	"crypto/sha256"

	"github.com/edigw/edigw/internal/store/journal"
)

// ProbeText is the content of a connection test. No product can take it for a business document.
const ProbeText = "This is a connection test. It contains no business document, and needs no action.\r\n"

var probeDigest = sha256.Sum256([]byte(ProbeText))

// IsProbe reports whether a delivery is the connection test of another edigw and has passed verification. Its content is
// rejected like any other that is not EDI, but nothing has failed.
func IsProbe(d *journal.Delivery) bool {
	return d.Verdict != "refused" && bytes.Equal(d.SHA256, probeDigest[:])
}
