package gateway

import (
	"strconv"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/store/documents"
	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/internal/store/stableid"
	"github.com/edigw/edigw/partners"
)

// Events about what a partner has sent keep their IDs after a restore. Events about a review or a status do not: those
// are established again, perhaps differently, and a consumer that skipped one would keep an outdated state.

// stableDocumentEvent returns the identity of an event about a document of the given class.
func stableDocumentEvent(id uuid.UUID, owner *partners.Partner, class string) outbox.Stable {
	return outbox.Stable{ID: id, CheckedInvoice: class == model.ClassInvoice && !owner.PaymentChecksOff}
}

// stableReceivedEvent returns the identity of the message.received event. An interchange that is posted in parts has one
// for each part.
func (r *result) stableReceivedEvent() outbox.Stable {
	firstPosted := -1
	if len(r.posts) > 0 {
		firstPosted = int(r.posts[0])
	}
	return outbox.Stable{ID: stableid.New("received", r.key.Partner, r.key.ID, strconv.Itoa(int(r.variant.Epoch)),
		string(r.p.ic.PayloadSHA256[:]), r.variant.State.String(), strconv.Itoa(firstPosted))}
}

// stableOmittedEvent returns the identity of the event that cancels a document because the replacing payload omits it.
func (x *decisionTask) stableOmittedEvent(d *documents.Brought) outbox.Stable {
	id := stableid.New("omitted", x.ref.Partner, string(d.Key[:]), strconv.Itoa(int(d.Epoch)), string(d.MessageSHA256[:]),
		string(x.in.SHA256[:]))
	return stableDocumentEvent(id, x.owner, d.Class)
}
