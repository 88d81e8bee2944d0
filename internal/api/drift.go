package api

import (
	"github.com/edigw/edigw/compare"
	"github.com/edigw/edigw/dedup"
)

// Assignment assigns a drift alert to a user.
type Assignment struct {
	Person string `json:"person"`
}

// NewDecision is a decision on a drift alert.
type NewDecision struct {
	Decision string `json:"decision"`
	SHA256   string `json:"payload_sha256,omitempty"`
	Payloads int    `json:"payloads,omitempty"`
	Reason   string `json:"reason"`
	Note     string `json:"note,omitempty"`
	DryRun   bool   `json:"dry_run,omitempty"`
	Basis    string `json:"basis,omitempty"`
}

// Withdrawal withdraws a proposed decision.
type Withdrawal struct {
	Note string `json:"note,omitempty"`
}

// AlertItem is a drift in the list: what changed stands in words.
type AlertItem struct {
	*dedup.Alert
	Original string   `json:"original_sha256,omitempty"`
	Digests  []string `json:"digests"`
	Seen     int      `json:"digests_seen"` // how many drifted; of very many the first and the last are listed
	Self     string   `json:"alert"`        // where to read more
	Message  string   `json:"message"`      // the key's own page

	Changes       []string `json:"changes,omitempty"`        // the facets that differ
	PaymentChange bool     `json:"payment_change,omitempty"` // of the account or the payee; also if that cannot be ruled out

	// Set only in lists.
	Numbers        []string `json:"document_numbers,omitempty"`
	NumbersOmitted bool     `json:"document_numbers_omitted,omitempty"`
}

// DriftDetail is a drift with the comparison of what came with what was there.
type DriftDetail struct {
	AlertItem
	Compared   string          `json:"compared_sha256"`                 // of the digests, the one compared
	With       *MessageRef     `json:"compared_with,omitempty"`         // the original; absent where it is not known
	Comparison *compare.Result `json:"comparison,omitempty"`            // absent where there is nothing to compare
	Note       string          `json:"comparison_note,omitempty"`       // why
	Incomplete bool            `json:"comparison_incomplete,omitempty"` // a decision is about more than was compared
	Withheld   bool            `json:"values_withheld,omitempty"`       // the comparison says what changed and where, not from what to what
	Copies     []JournalEntry  `json:"copies"`                          // of every digest, the latest first
	Omitted    bool            `json:"copies_omitted,omitempty"`

	Suspicions   []dedup.Suspicion  `json:"suspicions,omitempty"`
	Interchanges *DriftInterchanges `json:"interchanges,omitempty"`
	Assignees    []string           `json:"assignees,omitempty"` // who could decide it; told to those who may assign it

	Approvers []string `json:"-"`
}

// DriftInterchanges says which interchanges of two payloads are compared, where there are several.
type DriftInterchanges struct {
	Differing int        `json:"differing"`
	Same      int        `json:"same"`
	Compared  int        `json:"compared"` // of those that differ, from 1; 0 if none does
	Original  *ByteRange `json:"original,omitempty"`
	Later     *ByteRange `json:"later,omitempty"`
}

type ByteRange struct {
	Offset int64 `json:"offset"`
	Length int64 `json:"length"`
}

func (r *ByteRange) Of(text []byte) []byte { return text[r.Offset : r.Offset+r.Length] }
