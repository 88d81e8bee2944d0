package receiptlog

import (
	"time"

	"github.com/google/uuid"
)

// Submission records that an outbound message was accepted, is about to be sent, or was stopped. A message with many
// documents has several records.
type Submission struct {
	At               time.Time `json:"at"`       // database time
	Database         uuid.UUID `json:"database"` // database identity; see package detection
	Partner          string    `json:"partner"`  // the recipient
	Key              string    `json:"idempotency_key"`
	Test             bool      `json:"test,omitempty"`
	SHA256           Digest    `json:"submitted_sha256"`
	ID               uuid.UUID `json:"outbound_id"`
	ControlReference string    `json:"control_reference,omitempty"`
	Task             uuid.UUID `json:"task,omitzero"`     // set if an attempt is about to start, or with Stopped
	Stopped          bool      `json:"stopped,omitempty"` // an operator has cancelled or closed the task
	Type             string    `json:"type"`
	Number           string    `json:"number"` // of the first document
	Count            int       `json:"document_count"`
	Forms            []string  `json:"number_forms"` // the classes and normalised numbers of the documents
}

// submissionLine has no time at its top level, so readers of acknowledgements skip it, in every release.
type submissionLine struct {
	Submission *Submission `json:"submission"`
}

// AppendSubmission writes a record. A failure is counted and logged, not returned.
func (l *Log) AppendSubmission(s *Submission) { l.write(submissionLine{s}, s.At, nil) }

// ReadSubmissions calls the given function for every record in dir that falls within the given interval. Truncated
// lines are skipped.
func ReadSubmissions(dir string, since, until time.Time, each func(*Submission) error) error {
	return ReadRecords(dir, "submission", since, until, each)
}
