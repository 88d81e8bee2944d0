package api

// The causes of the queue items about a restore.
const (
	CauseLostMessages       = "lost_messages"
	CauseNewDocumentIDs     = "new_document_ids"
	CauseNewEventIDs        = "new_event_ids"
	CauseUncertainOriginals = "uncertain_originals"
	CauseUncertainVersion   = "uncertain_version"
)

// OriginalsDelivered is the audit action of the decision to deliver. Its entry ends the withholding for earlier restores.
const OriginalsDelivered = "recovery.originals_delivered"

// ImportsClosed is the audit action of the decision to do without the imports that a restore has removed.
const ImportsClosed = "recovery.imports_closed"

// OriginalsDecision decides all originals that a translator may have taken before a restore.
type OriginalsDecision struct {
	// "deliver" sends them, and withholds no further ones for this restore. "skip" discards them
	Decision string `json:"decision" enum:"deliver,skip"`
	// The number of files that you have checked. Required for "skip", so that no later arrival is discarded unseen
	Files int `json:"files,omitempty"`
}

// OriginalsDecided is the result of a decision on withheld originals.
type OriginalsDecided struct {
	Files int `json:"files"` // The number of files that were queued or discarded
}
