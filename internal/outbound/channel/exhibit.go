package channel

import (
	"regexp"

	"github.com/google/uuid"
)

// Exhibit is a file that a third party needs, besides the content, to verify a receipt: bytes that the receipt's digests
// cover, or the certificate of its signer.
type Exhibit struct {
	Name string
	Body []byte
}

// MaxExhibit is the size in bytes above which an exhibit is not kept, because it is held in memory.
const MaxExhibit = 4 << 20

// CertificateName is the name of the exhibit with the certificate of a receipt's signer.
const CertificateName = "certificate.pem"

// MessageIDSuffix follows the ID of a message in its AS2 Message-ID and its AS4 MessageId.
const MessageIDSuffix = "@edigw"

var quotedID = regexp.MustCompile(`(?i)[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}`)

// QuotedID returns the ID of a message from text that a partner quotes, such as a Message-ID, an Idempotency-Key or a file
// name.
func QuotedID(text string) (id uuid.UUID, found bool) {
	id, err := uuid.Parse(quotedID.FindString(text))
	return id, err == nil
}
