package source

import (
	"fmt"
	"time"
)

// MailProposal is an assignment of an email that waits for a second person's approval.
type MailProposal struct {
	Partner string    `json:"partner"`
	By      string    `json:"by"`
	At      time.Time `json:"at"`
}

// CheckAssignable returns an error that wraps ErrRecordState unless the record is an email that can be assigned to the
// partner. An empty partner means any.
func (r Rejected) CheckAssignable(partner string) error {
	switch {
	case r.Resolved != nil:
		return fmt.Errorf("%w: it is already %s", ErrRecordState, r.Resolution)
	case r.Mail == nil:
		return fmt.Errorf("%w: only an email can be assigned; submit other records with `edigw ingest`", ErrRecordState)
	case r.Reason == ReasonTooLarge || r.Reason == ReasonDownloadFailed:
		return fmt.Errorf("%w: only the start of the email is stored; save its attachments from the mailbox and submit them "+
			"with `edigw ingest`", ErrRecordState)
	case partner != "" && r.Partner != "" && r.Partner != partner:
		return fmt.Errorf("%w: the email belongs to partner %s", ErrRecordState, r.Partner)
	}
	return nil
}
