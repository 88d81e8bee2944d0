package api

import (
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/store/approval"
	"github.com/edigw/edigw/internal/store/problemevent"
)

// The kinds of queue item.
const (
	QueueDrift     = "drift"     // a known identifier arrived with different content
	QueueDuplicate = "duplicate" // a document is held as a suspected duplicate
	QueueApproval  = "approval"  // a proposal of any kind awaits a second user
	QueuePayment   = "payment"   // an invoice is blocked from payment
	QueueERP       = "erp"       // the hand-over of an invoice to an ERP destination needs attention
	QueueFailure   = "failure"
	QueueSend      = "send"    // an outbound message needs attention, or a queue of them is paused
	QueueMail      = "mail"    // an email waits for an operator
	QueueWarning   = "warning" // an expiring certificate, a silent partner or a gap in control references
)

// QueueKinds lists the kinds of queue item in display order.
var QueueKinds = []string{QueueDrift, QueueDuplicate, QueueApproval, QueuePayment, QueueERP, QueueFailure, QueueSend, QueueMail, QueueWarning}

// QueueRisks lists the risks of queue items, highest first.
var QueueRisks = problemevent.Risks

// PaymentChange is the value of the change filter that selects possible changes of a bank account or payee.
const PaymentChange = "payment"

// QueueSummary counts the items of the work queue.
type QueueSummary struct {
	Total    int            `json:"total"`
	Critical int            `json:"critical"` // The number of items with critical risk
	Counts   map[string]int `json:"counts"`   // The number of items of each kind
	// The number of rows of each kind, as with causes=grouped and approvals=all. It may be up to ten seconds old
	Rows map[string]int `json:"rows"`
	// The number of those rows that keep documents or events from flowing
	Blocked int `json:"blocked_rows,omitempty"`
}

// OfRows returns the summary with rows in place of items, as the console counts them.
func (s QueueSummary) OfRows() QueueSummary {
	s.Counts = s.Rows
	s.Total = 0
	for _, n := range s.Rows {
		s.Total += n
	}
	return s
}

// Queue is one page of the work queue. Its counts and groups follow the partner filter, and ignore the others.
type Queue struct {
	QueueSummary
	Groups []QueueGroup `json:"groups"` // The drifts grouped by what changed, largest group first
	// The matching drifts that can be decided together, by group and supplier, largest batch first; at most 100
	Batches []QueueBatch `json:"batches,omitempty"`
	// Whether the queue is too long to list in full. The remaining items appear as others are dealt with
	Truncated bool `json:"truncated,omitempty"`

	// The number of listed proposals by other users that the caller's role can approve
	Approvable int `json:"approvable,omitempty"`
	// The users to whom items can be assigned. Shown to operators and higher roles
	Assignees []string `json:"assignees,omitempty"`

	// With the parameter problem, the row that represents the items. Absent if the problem has ended
	Row *QueueItem `json:"row,omitempty"`

	Offset int         `json:"offset"` // The number of matching items before this page
	Items  []QueueItem `json:"items"`
	Next   string      `json:"next,omitempty"` // The cursor of the next page; absent on the last page
}

// QueueGroup counts the undecided drifts in which the same kinds of value changed.
type QueueGroup struct {
	Change string `json:"change"` // The value for the change filter
	Count  int    `json:"count"`
	// The number that can be decided together. It excludes payment changes and drifts with several payloads
	Decidable int `json:"decidable"`
	// The number of proposals by other users that can be approved together. It excludes payment changes
	Approvable int `json:"approvable"`
}

// QueueBatch counts the drifts of one group and one supplier that can be decided together.
type QueueBatch struct {
	Change   string `json:"change"`
	Partner  string `json:"partner"`
	Supplier string `json:"supplier_name"`
	Count    int    `json:"count"`
}

// Subject names the documents that an alert or queue item is about.
type Subject struct {
	Supplier string `json:"supplier_name,omitempty"` // The supplier that the first document names, or else the partner's name
	Number   string `json:"number,omitempty"`        // The number of the first document
	More     int    `json:"more_documents,omitempty"`
	// The sum of the invoices, in which credit notes are negative. Absent if they have several currencies
	Amount   model.Number `json:"amount,omitzero"`
	Currency string       `json:"currency,omitempty"`
}

// QueueItem is one thing that needs a person.
type QueueItem struct {
	ID   string `json:"item_id"` // For a drift, a suspected duplicate or a proposal about one, the alert ID
	Kind string `json:"kind" enum:"drift,duplicate,approval,payment,erp,failure,send,mail,warning"`
	// A code for what happened, such as business, rejection, dead_letter, overdue or certificate
	Cause   string `json:"cause"`
	Risk    string `json:"risk" enum:"critical,high,medium,low"`
	Partner string `json:"partner,omitempty"`
	Subject
	Summary string    `json:"summary"`                         // What happened, in one line
	Remedy  string    `json:"remedy,omitempty" amounts:"keep"` // What to do about it. Some failures have that in their diagnoses instead
	Since   time.Time `json:"since,omitzero"`
	// The due date that the invoice states, as CCYY-MM-DD; of several invoices, the earliest
	DueDate string `json:"due_date,omitempty"`
	Test    bool   `json:"test,omitempty"`
	Page    string `json:"console_path"`
	// Whether the item can be dismissed. Other items leave the queue only when they are decided or fixed
	Dismissible bool `json:"dismissible,omitempty"`
	// Whether the item is a document that a background job has set aside, and can try again
	Retryable bool `json:"retryable,omitempty"`
	// The text that asks a partner to resend the messages that a restore has removed
	Request string `json:"resend_request,omitempty"`

	Change string `json:"change,omitempty"` // The group of a drift
	// For a drift with several payloads, their number. Each may hold other documents
	Payloads int `json:"payloads,omitempty"`
	// Whether the bank account or the payee changed, or may have changed
	PaymentChange bool `json:"payment_change,omitempty"`
	// For a drift with payment_change, what the comparison found
	PaymentWarning string `json:"payment_warning,omitempty" enum:"account,account_added,payee,account_removed,bank,holder,means,details,not_compared"`
	Assignee       string `json:"assignee,omitempty"`
	// For a row whose items are assigned to different users, those users. The row then has no assignee
	SharedBy     []string        `json:"shared_by,omitempty"`
	Proposed     *dedup.Proposed `json:"proposed,omitempty"` // The decision that awaits approval
	ProposalKind string          `json:"proposal_kind,omitempty" enum:"drift,release,mail,go_live,payment_checks"`
	// How the proposer confirmed the payment details with the supplier
	Confirmation string `json:"confirmation,omitempty"`

	ProblemID string `json:"problem_id,omitempty"` // The same for all items with one cause
	// For a drift that item_id selects, the number of other items with its problem_id
	Equal     int         `json:"equal_items,omitempty"`
	Stops     bool        `json:"stops_traffic,omitempty"` // Whether it keeps documents or events from flowing
	Diagnoses []Diagnosis `json:"diagnoses,omitempty"`     // For a failure, up to five causes with their remedies
	// Present if the item represents all items with one cause, which needs causes=grouped. Its item_id is their problem_id
	Problem *QueueProblem `json:"problem,omitempty"`
	// Present in addition if they are drifts that a partner setting removes
	Group *DriftCause `json:"group,omitempty"`
}

// NeedsOwnReview reports whether a proposal is left out of a batch unless the approver selects it.
func (i QueueItem) NeedsOwnReview() bool {
	return i.Risk == "critical" || i.ProposalKind == approval.Mail || i.ProposalKind == approval.GoLive ||
		i.ProposalKind == approval.PaymentChecks
}

// Ref identifies the proposal of an item that has one.
func (i QueueItem) Ref() ProposalRef {
	id, _ := uuid.Parse(i.ID) // the zero ID identifies no proposal
	return ProposalRef{Kind: i.ProposalKind, Alert: id, Proposed: i.Proposed.At}
}

// GoLiveID returns the item ID of a partner's request to go live.
func GoLiveID(partner string) uuid.UUID {
	return uuid.NewSHA1(uuid.NameSpaceURL, []byte(Path("partners", partner)))
}

// SwitchID returns the item ID of a request to switch an organisation's payment checks.
func SwitchID(organisation string) uuid.UUID {
	return uuid.NewSHA1(uuid.NameSpaceURL, []byte(Path("organisations", organisation)))
}

// QueueAssignment gives items of the work queue to a user.
type QueueAssignment struct {
	Items  []string `json:"item_ids"` // The items or problems to assign (1 to 500)
	Person string   `json:"person"`   // An active user, or an empty string for nobody
}

// QueueAssigned is the result of an assignment.
type QueueAssigned struct {
	Assigned int `json:"assigned"` // The number of items changed. Items that had already left the queue are not counted
}

// CauseJobFailed is the cause of an item about a document that a background job has set aside.
const CauseJobFailed = "job_failed"

// QueueRetry makes background jobs try the documents again that they have set aside.
type QueueRetry struct {
	Items []string `json:"item_ids"` // The items or problems to retry (1 to 500)
}

// QueueRetried is the result of a request to retry.
type QueueRetried struct {
	Retried  int      `json:"retried"`   // The number of retries requested
	NotFound []string `json:"not_found"` // The IDs that are not in the queue, and so were not retried
}

// QueueDismissal removes items from the work queue.
type QueueDismissal struct {
	Items  []string `json:"item_ids"`                        // The items or problems to dismiss (1 to 500)
	Note   string   `json:"note,omitempty" maxLength:"1000"` // Stored in the audit log
	DryRun bool     `json:"dry_run,omitempty"`               // Return what would be given up, without changing anything
	// The until of the dry run. What has occurred since stays in the queue
	Until time.Time `json:"until,omitzero"`
	// The count of the dry run. If the dismissal would cover more, nothing is dismissed
	Count int `json:"count,omitempty"`
}

// QueueDismissed is the result of a dismissal.
type QueueDismissed struct {
	Dismissed int `json:"dismissed"` // The number of items dismissed. Items that had already left the queue are not counted
	Count     int `json:"count"`     // The number of messages, requests or other occurrences in those items
	// The sum of their invoices, for each currency. Credit notes are negative
	Amounts   []model.Money `json:"amounts,omitempty"`
	Partial   bool          `json:"partial,omitempty"`   // Whether some items have no known amount
	Summaries []string      `json:"summaries,omitempty"` // What happened, for up to five of the problems
	DryRun    bool          `json:"dry_run,omitempty"`
	Until     time.Time     `json:"until,omitzero"` // The time of the latest occurrence
}

// Owners returns the users to whom the item, or some item of the row, is assigned.
func (i QueueItem) Owners() []string {
	if i.Assignee != "" {
		return []string{i.Assignee}
	}
	return i.SharedBy
}
