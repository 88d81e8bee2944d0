package erp

import (
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/doc/ledger"
	"github.com/edigw/edigw/internal/payables/erp/adapter"
	"github.com/edigw/edigw/internal/store/approval"
)

// State says where an invoice is on its way to the ERP.
type State string

// The states.
const (
	Pending     State = "pending"     // the next step has not been planned yet
	Incomplete  State = "incomplete"  // a required value is missing
	Waiting     State = "waiting"     // an earlier version has to leave the ERP first
	Queued      State = "queued"      // a task is asking the ERP or delivering
	Delivered   State = "delivered"   // it was sent; see Handover.Confirmation
	Failed      State = "failed"      // the ERP has refused it and has no entry
	Unknown     State = "unknown"     // the ERP may have it
	Manual      State = "manual"      // it was booked by other means
	Withdrawing State = "withdrawing" // a task is removing or restoring its entry, or setting or lifting a payment block
	Withdrawn   State = "withdrawn"
	NotSent     State = "not_sent" // it is not released, and the ERP does not have it
)

// StateNames lists the states.
func StateNames() (names []string) {
	for _, s := range []State{Pending, Incomplete, Waiting, Queued, Delivered, Failed, Unknown, Manual, Withdrawing, Withdrawn, NotSent} {
		names = append(names, string(s))
	}
	return names
}

// Problem is the reason why a hand-over is in the work queue. docs/erp/reference/erp.md describes the problems.
type Problem string

// The problems.
const (
	MissingValue   Problem = "missing-value"
	UnknownResult  Problem = "unknown-result"
	OtherEntry     Problem = "other-entry"
	DuplicateEntry Problem = "duplicate-entry"
	Refused        Problem = "refused"
	Failing        Problem = "failing"
	TotalDiffers   Problem = "total-differs"
	EntryDiffers   Problem = "entry-differs"
	EntryRevived   Problem = "entry-revived"
	EntryMissing   Problem = "entry-missing"
	StopPayment    Problem = "stop-payment"
	RemoveEntry    Problem = "remove-entry"
	ResumePayment  Problem = "resume-payment"
	Unreadable     Problem = "unreadable-entry"
	PaidUnreleased Problem = "paid-unreleased"
	StillPayable   Problem = "still-payable"
)

// Problems lists the problems.
var Problems = []Problem{MissingValue, UnknownResult, OtherEntry, Refused, Failing, TotalDiffers, EntryMissing, StopPayment, RemoveEntry,
	ResumePayment, EntryDiffers, EntryRevived, Unreadable, PaidUnreleased, StillPayable, DuplicateEntry}

// Critical reports whether the ERP can pay, or has paid, an invoice that is not released.
func (p Problem) Critical() bool {
	return p == StopPayment || p == RemoveEntry || p == StillPayable || p == PaidUnreleased || p == EntryRevived
}

// Handover is the progress of one invoice, credit note or despatch advice towards one destination.
type Handover struct {
	Partner     string
	Document    uuid.UUID
	Key         uuid.UUID
	Destination string
	State       State
	Problem     Problem
	Since       time.Time // of the state or problem
	OwnBlock    bool      // the gateway may have set a payment block, which it has to lift
	Progress

	dueAt, pollAt *time.Time
	inputs        string
	hasContent    bool
	job           job
	fetchAt       *time.Time // see Store.PlanArchived
}

// Progress is the part of a hand-over that is stored as JSON.
type Progress struct {
	Ref     adapter.Ref   `json:"ref,omitzero"`
	Entry   adapter.Entry `json:"entry,omitzero"`
	Detail  string        `json:"detail,omitempty"` // the problem or the last failure, in one line
	History []Step        `json:"history,omitempty"`

	// Doubt is not zero if an attempt up to that time may have arrived. Only the ERP or an operator can remove it.
	Doubt time.Time `json:"doubt,omitzero"`
	// Unmanaged is set if the invoice or its predecessor may have reached the ERP before the destination existed.
	Unmanaged bool `json:"unmanaged,omitempty"`
	// GapConfirmed is set once a release after 289dfa72 has found the invoice incomplete.
	GapConfirmed bool `json:"gap_confirmed,omitempty"`
	// GapDespiteRelease is set once a release after 67662624 has, which honours an accepted total or type, and
	// adapter.PaymentMeansField.
	GapDespiteRelease bool `json:"gap_despite_release,omitempty"`
	// Restore is the last restore that Doubt takes into account.
	Restore time.Time `json:"restore,omitzero"`

	Task      uuid.UUID   `json:"task,omitzero"` // the event of the current task; any other task is obsolete
	Run       uuid.UUID   `json:"run,omitzero"`  // the lease that may record a result
	InFlight  bool        `json:"in_flight,omitempty"`
	Attempted time.Time   `json:"attempted,omitzero"` // the last attempt under Ref.ID
	Place     string      `json:"place,omitempty"`    // of that attempt; see adapter.Kind.Place
	Notes     []string    `json:"notes,omitempty"`
	Digest    string      `json:"digest,omitempty"`  // of the content, and of the settings under which it was queued
	Retired   []uuid.UUID `json:"retired,omitempty"` // earlier values of Ref.ID

	// Assignments are those of the last attempt. Without Assigned, the entry's links are unknown: an earlier release has
	// made them, or a database restore has removed the record.
	Assignments []ledger.Assignment `json:"assignments,omitempty"`
	Assigned    bool                `json:"assigned,omitempty"`

	Former  []formerEntry `json:"former,omitempty"`
	Revived string        `json:"revived,omitempty"` // the number of a former entry that is no longer cancelled

	Absent    bool      `json:"absent,omitempty"`    // the ERP no longer has the delivered invoice
	Seen      time.Time `json:"seen,omitzero"`       // when a lookup by release 289dfa72 last found the entry
	Stopped   bool      `json:"stopped,omitempty"`   // the entry may have been stopped or reversed at the gateway's request
	Accepted  []Problem `json:"accepted,omitempty"`  // by an operator
	Rival     string    `json:"rival,omitempty"`     // identifies another entry for the same supplier and number
	Overruled []string  `json:"overruled,omitempty"` // the rivals that an operator has declared to be other invoices
	Copies    []Copy    `json:"copies,omitempty"`    // see Store.Reconcile

	// Proposer has declared Rival to be another invoice, and awaits a second person.
	Proposer *approval.Person `json:"proposer,omitempty"`

	Vouched   bool   `json:"vouched,omitempty"`   // an operator has found the invoice in the ERP
	Misplaced bool   `json:"misplaced,omitempty"` // see adapter.Misplaced
	Enforced  string `json:"enforced,omitempty"`  // the situation in which the gateway has done what it can in the ERP
	Obstacle  string `json:"obstacle,omitempty"`  // why that was not enough

	// Reversible is set if it was withdrawn as blocked or rejected, which a release can undo.
	Reversible bool `json:"reversible,omitempty"`
	// Restoring is set while a job brings the withdrawn entry back.
	Restoring bool `json:"restoring,omitempty"`
}

// Step is an entry in the history of a hand-over.
type Step struct {
	At   time.Time `json:"at"`
	What string    `json:"what"` // a State, a Problem, a status of the ERP or an Action
	Text string    `json:"text,omitempty"`
	By   string    `json:"by,omitempty"` // the operator
}

// The steps of a history that record a change of the payment block in the ERP. string(Confirmed) is a step too.
const (
	StepBlocked   = "payment-blocked"
	StepUnblocked = "payment-unblocked"
)

// maxHistory is the number of steps that are kept.
const maxHistory = 50

func (h *Handover) record(s Step) {
	if h.History = append(h.History, s); len(h.History) > maxHistory {
		h.History = h.History[1:]
	}
}

// set ends any task and moves to a state.
func (h *Handover) set(s State, p Problem, detail string) {
	h.State, h.Problem, h.Detail, h.Task, h.Run = s, p, detail, uuid.Nil, uuid.Nil
}

// accepted reports whether an operator has dealt with a problem, and reopen undoes that.
func (h *Handover) accepted(p Problem) bool { return slices.Contains(h.Accepted, p) }

func (h *Handover) markAccepted(problems ...Problem) {
	for _, p := range problems {
		if !h.accepted(p) {
			h.Accepted = append(h.Accepted, p)
		}
	}
}

func (h *Handover) reopen(problems ...Problem) {
	h.Accepted = slices.DeleteFunc(h.Accepted, func(p Problem) bool { return slices.Contains(problems, p) })
}

func (h *Handover) doubtful() bool { return !h.Doubt.IsZero() }

// booked reports whether the invoice has reached the ERP and has not been withdrawn.
func (h *Handover) booked() bool { return h.State == Delivered || h.State == Manual }
