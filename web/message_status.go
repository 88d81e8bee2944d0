package web

import (
	"cmp"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/documents"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/journal"
	"github.com/edigw/edigw/outbox"
)

// messageStatus reports the three deliveries that follow a message. Each can fail on its own.
type messageStatus struct {
	Receipt    statusItem   `json:"receipt"`
	Functional statusItem   `json:"functional_acknowledgement"`
	ERP        []statusItem `json:"erp"`                 // one item per destination, or one that says why there is none
	Diagnosis  *diagnosis   `json:"diagnosis,omitempty"` // why the message is rejected or dead
}

// statusItem is the state of one delivery.
type statusItem struct {
	State       string     `json:"state"`
	Type        string     `json:"type,omitempty"`    // MDN, 997, CONTRL and so on
	Channel     string     `json:"channel,omitempty"` // the transport, or the name of the destination
	Explanation string     `json:"explanation,omitempty" amounts:"keep"`
	Failure     string     `json:"failure,omitempty" amounts:"omit"`
	Remedy      string     `json:"remedy,omitempty" amounts:"keep"`
	At          *time.Time `json:"delivered_at,omitempty"`

	// Set if POST /acknowledgements/send can send the functional acknowledgement now.
	MessageID string `json:"message_id,omitempty"`
	SHA256    string `json:"payload_sha256,omitempty"`

	subscription bool // Channel names a subscription
}

// severities orders the states from best to worst.
var severities = []string{"none", "returned", "delivered", "unknown", "pending", "paused", "retrying", "not_sent", "failed"}

func isWorse(a, b string) bool { return slices.Index(severities, a) > slices.Index(severities, b) }

// taskState names the state of a delivery task.
func taskState(s outbox.State) string {
	switch s {
	case outbox.Done:
		return "delivered"
	case outbox.Pending, outbox.Started:
		return "pending"
	case outbox.GivenUp:
		return "failed"
	}
	return "unknown"
}

// addDeliveryStates sets the receipt state, the functional acknowledgement state and the diagnosis of each line.
// progress has two entries per line, for its interchange key and its transport key.
func (c *call) addDeliveryStates(lines []delivery, keys map[dedup.Ref]*dedup.Key, progress []outbox.Progress, carried map[int]outbox.State) error {
	variants := make([]*dedup.Variant, len(lines))
	refs := map[uuid.UUID]journal.AckRef{}
	for i, d := range lines {
		if k := keys[d.content().Ref]; k != nil && k.Kind == dedup.Interchange && d.Verdict != "refused" {
			variants[i] = k.Find(d.content().SHA256)
		}
		if v := variants[i]; v != nil && progress[2*i].Functional == 0 {
			refs[v.Ack.ID] = journal.AckRef{Partner: d.Partner, ID: v.Ack.ID}
		}
		if d.Ack != nil && d.Outcome != "accepted" {
			refs[*d.Ack] = journal.AckRef{Partner: d.Partner, ID: *d.Ack}
		}
	}
	answers, err := c.api.Journal.Answers(c.ctx(), slices.Collect(maps.Values(refs)))
	if err != nil {
		return err
	}
	stored := map[uuid.UUID]*gateway.InterchangeReceipt{}
	for id, text := range answers {
		if r := new(gateway.InterchangeReceipt); json.Unmarshal(text, r) == nil {
			stored[id] = r
		}
	}
	for i := range lines {
		d := &lines[i]
		d.Diagnosed = c.diagnoseDelivery(d.Delivery, orZero(stored[orZero(d.Ack)]))
		d.States.Receipt = receiptState(d.Delivery, cmp.Or(progress[2*i+1].Receipt, progress[2*i].Receipt, carried[i]))
		switch v, queued := variants[i], progress[2*i]; {
		case d.Verdict == "refused" || d.MessageID == "" || keys[d.content().Ref] != nil && v == nil:
			d.States.Functional = "none"
		case queued.Functional != 0:
			d.States.Functional, d.functionalType = taskState(queued.Functional), queued.Type
		case v == nil:
			d.States.Functional = "unknown" // the key has been purged
		default:
			d.States.Functional, d.functionalType = storedFunctional(d.Delivery, v, stored[v.Ack.ID])
		}
	}
	return nil
}

// receiptState returns the state of d's transport receipt. queued is that of its delivery task, or 0.
func receiptState(d *journal.Delivery, queued outbox.State) string {
	overHTTP := slices.Contains([]string{"http", "as2", "as4"}, d.Transport)
	switch {
	case overHTTP && d.Status != http.StatusNoContent:
		return "returned"
	case queued != 0 && d.Verdict != "refused" && d.Transport != "worker":
		return taskState(queued)
	case overHTTP || d.Transport == "":
		return "unknown"
	}
	return "none"
}

// storedFunctional returns the state and type of a functional acknowledgement that is not in the outbox. Only an HTTP
// response can have carried it, and only if it was stored by then.
func storedFunctional(d *journal.Delivery, v *dedup.Variant, stored *gateway.InterchangeReceipt) (state, kind string) {
	switch {
	case v.State == dedup.Received:
		return "pending", ""
	case stored == nil && v.Ack.ID != uuid.Nil:
		return "unknown", ""
	case stored == nil || stored.Acknowledgement == nil:
		return "none", ""
	case stored.Acknowledgement.By != "" || d.Transport == "":
		return "unknown", stored.Acknowledgement.Type // the outbox or the journal has been purged
	case d.Transport == "http" && orZero(d.Ack) == v.Ack.ID:
		return "returned", stored.Acknowledgement.Type
	}
	return "not_sent", stored.Acknowledgement.Type
}

func (c *call) showMessageStatus() error {
	m, err := c.gatherMessage()
	if err != nil {
		return err
	}
	i := slices.IndexFunc(m.Variants, func(v variant) bool { return v.Current })
	if c.digest != nil {
		if i = slices.IndexFunc(m.Variants, func(v variant) bool { return v.SHA256 == hex.EncodeToString(c.digest) }); i < 0 {
			return &problem{Status: http.StatusNotFound, Type: "not-found", Detail: fmt.Sprintf("this message has no payload with digest %x", c.digest)}
		}
	}
	shown := m.Variants[max(i, 0)]
	lines := slices.DeleteFunc(slices.Clone(m.Receptions), func(d delivery) bool {
		return d.Verdict == "refused" || d.SHA256 != shown.SHA256 && (m.Kind != "transport" || d.ID != shown.Delivery)
	})
	if len(lines) == 0 { // the journal may be kept for a shorter time than the key
		digest, _ := hex.DecodeString(shown.SHA256) // hexOf wrote it
		lines = []delivery{deliveryOf(&journal.Delivery{Partner: m.Partner, MessageID: m.MessageID, SHA256: digest})}
		if err := c.addStates(lines); err != nil {
			return err
		}
	}
	var s messageStatus
	if s.Receipt, err = c.receiptStatus(lines); err != nil {
		return err
	}
	if s.Functional, err = c.functionalStatus(lines); err != nil {
		return err
	}
	if s.ERP, err = c.erpStatus(m); err != nil {
		return err
	}
	for _, d := range lines {
		unresolved := d.States.Validation == "invalid" || d.States.Validation == "partly" || d.States.Processing == "dead" || d.States.Processing == "pending"
		if s.Diagnosis == nil && unresolved {
			s.Diagnosis = d.Diagnosed
		}
	}
	return c.reply(http.StatusOK, s)
}

// receiptStatus describes the receipt of the latest delivery. lines is not empty, and is ordered newest first.
func (c *call) receiptStatus(lines []delivery) (statusItem, error) {
	d := lines[max(0, slices.IndexFunc(lines, func(d delivery) bool { return d.Transport != "worker" }))]
	item := statusItem{State: d.States.Receipt, Channel: d.Transport}
	switch item.State {
	case "returned":
		item.Explanation = say("status.receipt.returned", wordOf("messages.outcome", d.Outcome), d.Status)
	case "none", "unknown":
		item.Explanation = wordOf("status.receipt", item.State)
	}
	if item.State == "returned" || item.State == "none" {
		return item, nil
	}
	return item, c.describeQueued(&item, d.Partner, cmp.Or(d.TransportID, d.MessageID), "MDN", outbox.ReceiptType)
}

// functionalStatus describes the functional acknowledgement. If lines has several interchanges, the worst one counts.
func (c *call) functionalStatus(lines []delivery) (statusItem, error) {
	best := map[dedup.Asked]string{} // any of an interchange's deliveries may have carried the acknowledgement
	for _, d := range lines {
		if known, ok := best[d.content()]; !ok || isWorse(known, d.States.Functional) {
			best[d.content()] = d.States.Functional
		}
	}
	d := lines[0]
	for _, other := range lines {
		if isWorse(best[other.content()], best[d.content()]) {
			d = other
		}
	}
	item := statusItem{State: best[d.content()], Type: d.functionalType}
	item.Explanation = optionalText("status.functional." + item.State)
	if item.State == "pending" && item.Type == "" {
		item.Explanation = say("status.functional.deferred")
	}
	if item.State != "not_sent" {
		return item, c.describeQueued(&item, d.Partner, d.MessageID, item.Type)
	}
	p, err := c.api.Partners.Get(c.ctx(), d.Partner)
	switch {
	case err != nil:
		return item, err
	case d.States.Processing == "superseded":
		item.Explanation = say("status.functional.superseded")
	case outbox.AcknowledgementTargets[p.Policy.Acknowledge] == "":
		item.Remedy = remedyFor("acknowledgement-not-sent")
	default:
		item.Channel, item.MessageID, item.SHA256 = p.Policy.Acknowledge, d.MessageID, d.SHA256
		item.Remedy = say("status.functional.sendable")
	}
	return item, nil
}

// describeQueued completes item from the latest outbox entry of the key that has one of the types, if there is one.
func (c *call) describeQueued(item *statusItem, partner, key string, types ...string) error {
	if key == "" || item.State == "none" || item.State == "returned" {
		return nil
	}
	list, err := c.acknowledgements(outbox.AcknowledgementFilter{Partner: partner, MessageID: key, Limit: maxSentShown})
	for _, a := range list {
		if !slices.Contains(types, a.Type) || taskState(a.Acknowledgement.State) != item.State {
			continue
		}
		item.Type, item.Channel, item.Explanation = a.Type, a.By, ""
		if item.Remedy = a.Remedy(); item.Remedy != "" {
			item.Failure = a.Failure
		}
		if item.State == "delivered" {
			item.At = a.Ended
		} else if item.State == "pending" && item.Failure != "" {
			item.State = "retrying"
		}
		if a.Acceptance != "" {
			item.Explanation = say("messages.step.answered", a.Type, a.Acceptance)
		}
		break
	}
	return err
}

// cause returns why the acknowledgement is not delivered, or "" if no attempt has failed.
func (a sentAcknowledgement) cause() string {
	switch state := a.Acknowledgement.State; {
	case state == outbox.Done, (state == outbox.Pending || state == outbox.Started) && (a.Attempts == 0 || a.Failure == ""):
		return ""
	case a.Type == "MDN":
		return "undelivered-mdn"
	}
	return "undelivered-by-" + a.By
}

// Remedy says what to do about an acknowledgement that could not be delivered, or returns "".
func (a sentAcknowledgement) Remedy() string {
	switch {
	case a.cause() == "":
		return ""
	case a.Acknowledgement.State == outbox.Pending || a.Acknowledgement.State == outbox.Started:
		return remedyFor(a.cause()) + " " + say("remedy.retried")
	}
	return remedyFor(a.cause()) + " " + say("remedy.resend")
}

// erpStatus describes the delivery of the message's documents. The worst document determines a destination's state.
func (c *call) erpStatus(m *message) ([]statusItem, error) {
	only := func(state, why string) []statusItem {
		return []statusItem{{State: state, Explanation: wordOf("status.erp", why)}}
	}
	switch {
	case m.Kind == "transport":
		return only("none", "transport"), nil
	case len(m.Documents) > 0 && m.Documents[0].Test:
		return only("none", "test"), nil
	case !slices.ContainsFunc(m.Documents, func(d documentItem) bool { return d.State != documents.StateHeld }):
		return only("none", "no_documents"), nil
	}
	events, err := c.eventsOf(m)
	if err != nil {
		return nil, err
	}
	var ids []uuid.UUID
	for _, e := range events.Items {
		if e.Type == outbox.DocumentCreated {
			ids = append(ids, e.ID)
		}
	}
	if len(ids) == 0 {
		return only("unknown", "purged"), nil
	}
	handovers, err := c.api.Subscriptions.Handovers(c.ctx(), m.Partner, ids)
	if err != nil || len(handovers) == 0 {
		return only("not_sent", "no_destination"), err
	}
	var list []statusItem
	for _, h := range handovers { // ordered by destination
		item := statusItem{State: h.State, Channel: cmp.Or(h.Subscription, h.Target), Failure: h.Failure, At: h.At,
			Remedy: optionalText("status.erp.remedy." + h.State), subscription: h.Subscription != ""}
		if events.Omitted {
			item.Explanation = say("status.erp.partial", len(ids))
		}
		last := len(list) - 1
		if last < 0 || list[last].Channel != item.Channel || list[last].subscription != item.subscription {
			list = append(list, item)
		} else if isWorse(item.State, list[last].State) || item.State == list[last].State && orZero(item.At).After(orZero(list[last].At)) {
			list[last] = item
		}
	}
	return list, nil
}

// queuedAcknowledgement is the response of sendAcknowledgement.
type queuedAcknowledgement struct {
	Event uuid.UUID `json:"event_id"`
}

// sendAcknowledgement queues a stored functional acknowledgement that was never sent.
func (c *call) sendAcknowledgement() error {
	var asked struct {
		Partner   string `json:"partner"`
		MessageID string `json:"message_id"`
		SHA256    string `json:"payload_sha256"`
	}
	if err := c.decode(&asked); err != nil {
		return err
	}
	digest, err := digestOf(asked.SHA256)
	if err != nil {
		return err
	}
	l := gateway.Letter{Partner: asked.Partner, MessageID: asked.MessageID, Digest: digest}
	id, err := c.api.Gateway.SendAcknowledgement(c.ctx(), l, c.person())
	if err != nil {
		return err
	}
	return c.reply(http.StatusAccepted, queuedAcknowledgement{id})
}
