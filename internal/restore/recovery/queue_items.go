package recovery

import (
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/store/stableid"
)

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

// IDChange is a kind of ID that changes when documents return after a restore.
type IDChange struct {
	Cause      string // of its queue item
	RestoredAt time.Time
}

// Version is a document about which consumers may disagree with the database after a restore.
type Version struct {
	Item, Partner string
	Document      uuid.UUID
	Number        string
	ReceivedAt    time.Time
}

// Loss is a period from which messages are missing.
type Loss struct {
	Partner    string // empty if any partner may be affected
	RestoredAt time.Time
	Since      time.Time
	// Unwitnessed is set if no restore is known, but one would have left no trace. RestoredAt is the end of that period.
	Unwitnessed bool
}

// ItemID returns the ID of the loss's queue item.
func (l Loss) ItemID() string {
	return stableid.ItemID(CauseLostMessages, l.Partner, l.RestoredAt.UnixMicro())
}
