package approval

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
)

// ConfirmedAction is the audit action that records a Confirmation. Its subject is the ID of an invoice that the decision
// posted, and its detail is a Review. The audit entry is the only record.
const ConfirmedAction = "payment.confirmed"

// Confirmation states that the payment details of a held invoice were confirmed with the supplier.
type Confirmation struct {
	Text   string `json:"confirmation,omitempty"`   // how they were confirmed
	Digest string `json:"details_sha256,omitempty"` // of each set of details that was shown, separated by spaces
}

// Review is a Confirmation whose decision has taken effect.
type Review struct {
	Confirmation
	By         string `json:"by"`
	ApprovedBy string `json:"approved_by"`
	Note       string `json:"note"`
}

// maxConfirmed bounds a confirmation, which is recorded with each invoice. Further details are left to the payment checks.
const maxConfirmed = 100

// Confirm returns the confirmation of one or more sets of payment details.
func Confirm(details []string, text string) Confirmation {
	var digests []string
	for _, d := range details[:min(len(details), maxConfirmed)] {
		digests = append(digests, digestOf(d))
	}
	return Confirmation{Text: text, Digest: strings.Join(digests, " ")}
}

// Covers reports whether exactly these payment details are among those that c confirms.
func (c Confirmation) Covers(details string) bool {
	return c.Text != "" && slices.Contains(strings.Fields(c.Digest), digestOf(details))
}

func digestOf(details string) string { return fmt.Sprintf("%x", sha256.Sum256([]byte(details))) }

// ConfirmationIn returns the confirmation among the stored facts of a proposed drift decision, or the zero value.
func ConfirmationIn(facts json.RawMessage) (c Confirmation) {
	if json.Unmarshal(facts, &c) != nil {
		return Confirmation{}
	}
	return c
}
