package channel

import (
	"bufio"
	"bytes"
	"fmt"
	"io"
	"net/http"
	"net/textproto"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/partners"
)

// ExpectedName is the name of the exhibit with the digests that a receipt must return. A channel adds it to an attempt whose
// receipt has a signature that cannot be verified.
const ExpectedName = "expected-digests.json"

// StoredReceipt is the response to an earlier attempt.
type StoredReceipt struct {
	MessageID uuid.UUID
	Arrived   time.Time
	Evidence  []byte // see Receipt
	Expected  []byte // see ExpectedName
}

// Verifier checks a stored receipt with the partner's present certificates, as of its arrival. The error has the meaning that it
// has for Channel.Send. The result counts only if it is Signed.
type Verifier func(p *partners.Partner, r StoredReceipt) (Receipt, error)

// ReadEntity splits a stored MIME entity, such as the result of Entity, into its header and body.
func ReadEntity(entity []byte) (http.Header, []byte, error) {
	r := bufio.NewReader(bytes.NewReader(entity))
	h, err := textproto.NewReader(r).ReadMIMEHeader()
	if err != nil {
		return nil, nil, fmt.Errorf("read the stored header: %w", err)
	}
	body, err := io.ReadAll(r)
	return http.Header(h), body, err
}
