package missing

import (
	"crypto/sha256"
	"fmt"

	"github.com/google/uuid"

	"github.com/edigw/edigw/edi/msgtype"
)

// AnswerTypes are the message types that answer a document. They repeat its test indicator, so they are never missing.
var AnswerTypes = []string{"824", "997", "999", "APERAK", "CONTRL", msgtype.UBLApplicationResponse}

// Tests is the entry for the documents of an interchange that were acknowledged, and stored as test data.
type Tests struct {
	Key       string     `json:"message_id"`
	SHA256    []byte     `json:"sha256"`
	InTesting string     `json:"in_testing,omitempty"` // the sender or hub whose testing stage is the cause
	Documents []Document `json:"documents"`
	Omitted   int        `json:"omitted,omitempty"` // the number of further documents
	Mixed     bool       `json:"mixed,omitempty"`   // the interchange also has messages that need no record
}

// IDOf returns the ID of the record for the test documents of an interchange, of which the first has the given index.
func IDOf(key string, digest []byte, first int) string {
	sum := sha256.Sum256(fmt.Appendln(nil, key, digest, first))
	return fmt.Sprintf("%x", sum[:16])
}

// Document names a document. Its number is empty if it has none, or if that is not known.
type Document struct {
	Type   string `json:"type"`
	Class  string `json:"class"`
	Number string `json:"number"`

	Nature msgtype.Nature `json:"nature,omitzero"`
}

// maxDocuments limits Tests.Documents.
const maxDocuments = 1000

// Add adds a document.
func (t *Tests) Add(d Document) {
	if len(t.Documents) < maxDocuments {
		t.Documents = append(t.Documents, d)
	} else {
		t.Omitted++
	}
}

// File is the entry for a file beside a document that was not read, although it could be a further document.
type File struct {
	Delivery uuid.UUID `json:"delivery_id"` // the first that had it
	Seq      int32     `json:"seq"`
	SHA256   []byte    `json:"sha256"`
	Detail   string    `json:"detail"` // the warning, which may quote the file's name
}

// Submission is the entry for a document to send that a source or drop folder has taken, and that was refused.
type Submission struct {
	Source    string `json:"source,omitempty"` // empty for a drop folder
	Recipient string `json:"recipient"`        // as requested, so it may be no partner's ID
	Key       string `json:"key,omitempty"`    // the idempotency key, if it has one
	SHA256    []byte `json:"sha256,omitempty"`
	Detail    string `json:"detail"` // the refusal, which may quote the content
}
