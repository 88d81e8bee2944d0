package inventory

// Reasons for which data is kept until somebody acts. Those that purge reports also give have the same names there.
const (
	LegalHold                  = "legal_hold"
	OpenDrift                  = "open_drift"
	HeldMessage                = "held_message"
	Pending                    = "pending"
	DeadMessage                = "dead_message"
	UndeliveredAcknowledgement = "undelivered_acknowledgement"
	UndeliveredEffect          = "undelivered_effect"
	UndeliveredEvent           = "undelivered_event"
	UndeliveredOriginal        = "undelivered_original"
	UnreadEvent                = "unread_event"
	UndecidedInvoice           = "undecided_invoice"
	UnfinishedMessage          = "unfinished_message"
	UnresolvedRecord           = "unresolved_record"
	OpenGap                    = "open_gap"
	MissingDocument            = "missing_document"
	OpenRecovery               = "open_recovery"
	SharedRecord               = "shared_record"
	ObjectLock                 = "object_lock"
)

// Reasons that follow from the schedule of the purge.
const (
	GracePeriod   = "grace_period"
	MonthNotEnded = "month_not_ended"
	Scheduled     = "scheduled" // the row's stored purge date is later, for example because it was kept at the last check
	NextPurge     = "next_purge"
	PurgeOverdue  = "purge_overdue"
	PurgePaused   = "purge_paused"
	PurgeBlocked  = "purge_blocked"
)

// Remedy says how to end a delay.
type Remedy struct {
	Text    string `json:"remedy"`            // What to do so that the data is deleted
	Command string `json:"command,omitempty"` // The command to start with
}

// Advice returns the text followed by the command.
func (r Remedy) Advice() string {
	if r.Command == "" {
		return r.Text
	}
	return r.Text + " See `" + r.Command + "`."
}

// openReasons has the reasons that last until somebody acts, or until a lock outside the gateway ends.
var openReasons = map[string]Remedy{
	LegalHold:                  {"Release the hold on the message or the partner when it is no longer needed.", "edigw retention holds list"},
	OpenDrift:                  {"Decide the drift.", "edigw drift list"},
	HeldMessage:                {"Decide on the held message.", "edigw queue list"},
	Pending:                    {"Wait until the message has been processed.", "edigw messages list"},
	DeadMessage:                {"Replay or discard the dead letter.", "edigw messages deadletters list"},
	UndeliveredAcknowledgement: {"Fix the delivery of the acknowledgement, or resolve its task.", "edigw outbound tasks list"},
	UndeliveredEffect:          {"Fix the delivery, or resolve it in the work queue.", "edigw queue list"},
	UndeliveredEvent:           {"Resend or dismiss the parked event.", "edigw subscriptions list"},
	UndeliveredOriginal:        {"Fix, resume or delete the subscription, and resend or dismiss its parked events.", "edigw subscriptions list"},
	UnreadEvent:                {"Fix, resume or delete the subscription.", "edigw subscriptions list"},
	UndecidedInvoice:           {"Release or reject the invoices, or set payment_checks to off.", "edigw queue list"},
	UnfinishedMessage:          {"Resend, cancel or close the message.", "edigw outbound messages list"},
	UnresolvedRecord:           {"Assign or dismiss the rejected record.", "edigw sources list"},
	OpenGap:                    {"Have the partner send the missing interchanges, or dismiss the gap.", "edigw messages gaps list"},
	MissingDocument:            {"Have the partner resend the documents, or dismiss their row.", "edigw queue list"},
	OpenRecovery:               {"Complete the open steps of the recovery after the restore.", "edigw database recovery show"},
	SharedRecord:               {Text: "Set retention.records for the other partners and organisations that the entry names."},
	ObjectLock:                 {"Wait until the object lock in the archive ends.", "edigw archive status"},
}

var scheduleReasons = map[string]Remedy{
	GracePeriod:   {Text: "Wait until the grace period of the shorter setting ends."},
	MonthNotEnded: {Text: "Wait for the first purge of the next month."},
	Scheduled:     {Text: "Wait for the date of the next deletion."},
	NextPurge:     {"Wait for the next purge, or start one.", "edigw retention purge"},
	PurgeOverdue:  {"Find out why no purge has completed, or start one.", "edigw retention status"},
	PurgePaused:   {"Resume the purge.", "edigw retention resume"},
	PurgeBlocked:  {"Remove the cause that blocks the purge.", "edigw retention status"},
}

func isOpen(reason string) bool {
	_, open := openReasons[reason]
	return open
}

func remedyFor(reason string) Remedy {
	if isOpen(reason) {
		return openReasons[reason]
	}
	return scheduleReasons[reason]
}
