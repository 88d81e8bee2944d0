package apiserver

import (
	"cmp"
	"encoding/hex"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/status"
	"github.com/edigw/edigw/internal/store/journal"
)

// What one message tells at most; the rest is counted.
const (
	maxReceptions = 100
	maxMessages   = 200
	maxDocuments  = 100
)

func (c *call) showMessage() error {
	m, err := c.gatherMessage()
	if err != nil {
		return err
	}
	return c.reply(http.StatusOK, *m)
}

// gatherMessage gathers what the owners know of one key.
func (c *call) gatherMessage() (*api.MessageDetail, error) {
	k, err := c.key()
	if err != nil {
		return nil, err
	}
	m := api.MessageDetail{
		Partner: k.Partner, MessageID: k.ID, Kind: "interchange", Epoch: k.Epoch, FirstAt: k.FirstAt.UTC(), LastAt: k.LastAt.UTC(),
		PurgeOn: k.PurgeOn.Format(time.DateOnly), KeptBy: keptBy(k.Hold()), Variants: []api.Variant{}, Alerts: []api.AlertItem{}, Documents: []api.DocumentItem{},
	}
	if k.Kind == dedup.Transport {
		m.Kind = "transport"
	}
	for _, carried := range k.Carried {
		m.Carried = append(m.Carried, api.MessageRef{Partner: carried.Partner, MessageID: carried.ID,
			SHA256: hexOf(carried.SHA256), Self: api.MessagePath(carried.Partner, carried.ID)})
	}
	if m.Variants, err = c.variants(k); err != nil {
		return nil, err
	}
	if err := c.receptions(k, &m); err != nil {
		return nil, err
	}
	alerts, err := c.api.Alerts.List(c.ctx(), dedup.AlertFilter{Partner: k.Partner, MessageID: k.ID, Limit: api.MaxLimit})
	if err != nil {
		return nil, err
	}
	for _, a := range alerts {
		m.Alerts = append(m.Alerts, alertOf(a))
	}
	if err := c.brought(k, &m); err != nil {
		return nil, err
	}
	if err := c.sentAbout(&m); err != nil {
		return nil, err
	}
	return &m, nil
}

func keptBy(hold int16) []string {
	out := []string{}
	for _, h := range []struct {
		bit  int16
		word string
	}{{dedup.HoldDrift, "open_drift"}, {dedup.HoldMessage, "held_message"}, {dedup.HoldPending, "pending"}, {dedup.HoldDead, "dead"}} {
		if hold&h.bit != 0 {
			out = append(out, h.word)
		}
	}
	return out
}

func (c *call) variants(k *dedup.Key) ([]api.Variant, error) {
	var refs []journal.AckRef
	for _, v := range k.Variants {
		if v.Ack.ID != uuid.Nil {
			refs = append(refs, journal.AckRef{Partner: k.Partner, ID: v.Ack.ID, Month: v.Ack.Month})
		}
	}
	acks, err := c.acknowledgementsToShow(refs)
	if err != nil {
		return nil, err
	}
	from, err := strconv.ParseUint(cmp.Or(c.text["messages_from"], "0"), 10, 31)
	if err != nil {
		return nil, badParameter("parameter \"messages_from\" must be the position of a message, counted from 0")
	}
	list := make([]api.Variant, len(k.Variants))
	for i, v := range k.Variants {
		list[i] = variantOf(k, v, int(from))
		if err := c.addDecisions(k, v, int(from), list[i].Messages); err != nil {
			return nil, err
		}
		if a := acks[v.Ack.ID]; a != nil {
			list[i].Acknowledgement = &api.StoredAcknowledgement{Status: a.Status, ContentType: a.ContentType,
				Receipt: string(a.Receipt), Answer: a.Answer, Functional: string(a.Functional)}
		}
	}
	return list, c.status().AddPending(c.ctx(), k, list)
}

func variantOf(k *dedup.Key, v *dedup.Variant, from int) api.Variant {
	out := api.Variant{
		State: v.State.String(), Current: k.Current() == v, Epoch: v.Epoch, Answer: gateway.Answer(v.Answer).Told().Word,
		Delivery: v.DeliveryID, Bytes: v.Length, Messages: []api.MessageFate{}, Told: gateway.Answer(v.Answer),
	}
	if !v.NoDigest {
		out.SHA256 = hexOf(v.SHA256)
		if v.Payload.ID != uuid.Nil {
			out.Raw = api.MessagePath(k.Partner, k.ID) + "/raw?sha256=" + out.SHA256
		}
	}
	if v.ContentVersion != 0 {
		out.Content = hexOf(v.Content)
	}
	if v.AlertID != uuid.Nil {
		out.Alert = &v.AlertID
	}
	if k.Kind == dedup.Transport {
		return out // its records are of interchanges, which have keys of their own
	}
	out.States = status.StatesOf(out.State, v.Messages)
	for i := from; i < len(v.Messages); i++ {
		if i == from+maxMessages {
			out.MessagesOmitted = len(v.Messages) - i
			break
		}
		m := &v.Messages[i]
		state := "undecided" // of a drift
		if m.Fate != 0 {
			state = m.Fate.String()
		}
		out.Messages = append(out.Messages, api.MessageFate{SHA256: hexOf(m.SHA256), State: state, Attempts: m.Attempts})
	}
	return out
}

// receptions are the deliveries under the key, each copy and its answer.
func (c *call) receptions(k *dedup.Key, m *api.MessageDetail) error {
	f := journal.Filter{Partners: []string{k.Partner}, Limit: maxReceptions + 1}
	for _, carried := range k.Carried { // a VAN's delivery is journalled with each owner
		f.Partners = append(f.Partners, carried.Partner)
	}
	slices.Sort(f.Partners)
	f.Partners = slices.Compact(f.Partners)
	underKey(&f, k)
	list, err := c.api.Journal.List(c.ctx(), f)
	if err != nil {
		return err
	}
	m.Receptions = []api.JournalEntry{}
	for i, d := range list {
		if i == maxReceptions {
			m.ReceptionsOmitted = true
			break
		}
		m.Receptions = append(m.Receptions, status.EntryOf(d))
	}
	return c.status().AddStates(c.ctx(), m.Receptions)
}

func (c *call) showMessageStatus() error {
	m, err := c.gatherMessage()
	if err != nil {
		return err
	}
	i := slices.IndexFunc(m.Variants, func(v api.Variant) bool { return v.Current })
	if c.digest != nil {
		if i = slices.IndexFunc(m.Variants, func(v api.Variant) bool { return v.SHA256 == hex.EncodeToString(c.digest) }); i < 0 {
			return &api.Problem{Status: http.StatusNotFound, Type: "not-found",
				Detail: fmt.Sprintf("this message has no payload with digest %x", c.digest)}
		}
	}
	s, err := c.status().Deliveries(c.ctx(), m, m.Variants[max(i, 0)])
	if err != nil {
		return err
	}
	return c.reply(http.StatusOK, s)
}

func hexOf(d [32]byte) string { return hex.EncodeToString(d[:]) }
