package apiserver

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"net/url"
	"slices"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/platform/secrecy"
	"github.com/edigw/edigw/internal/store/outbox"
)

// sentEvidence is a functional acknowledgement that left, or is to leave, by another way
// than the response: how far it is, what the partner said of it, and its file.
type sentEvidence struct {
	api.SentAcknowledgement
	// Configured is the address in the partner's settings at the time of the export,
	// where it goes by webhook: each attempt goes to the one that is set then. It is
	// without its query, as theirs are: that may be a secret, and evidence is passed on.
	Configured string                 `json:"address_at_export,omitempty"`
	Tries      []outbox.EffectAttempt `json:"tries,omitempty"` // each with the address or path of its time
	File       string                 `json:"file,omitempty"`
}

// sentAcknowledgements writes the functional acknowledgements of the key that leave by
// webhook or folder, and those of the interchanges that a transport id carried.
func (e *evidence) sentAcknowledgements() error {
	about := []dedup.Ref{{Partner: e.key.Partner, ID: e.key.ID}}
	for _, c := range e.key.Carried {
		about = append(about, dedup.Ref{Partner: c.Partner, ID: c.ID})
	}
	slices.SortFunc(about, func(a, b dedup.Ref) int {
		return bytes.Compare([]byte(a.Partner+"\t"+a.ID), []byte(b.Partner+"\t"+b.ID))
	})
	var list []sentEvidence
	for _, ref := range slices.Compact(about) {
		f := outbox.AcknowledgementFilter{Partner: ref.Partner, MessageID: ref.ID, Limit: evidencePage}
		for {
			page, err := e.api.Acknowledgements.List(e.ctx(), f)
			if err != nil {
				return err
			}
			for _, a := range page {
				s := sentEvidence{SentAcknowledgement: api.SentAcknowledgement{Acknowledgement: a, State: a.State.String()}}
				if err := e.sentAcknowledgement(&s); err != nil {
					return err
				}
				list = append(list, s)
				f.Before = a
			}
			if len(page) < f.Limit {
				break
			}
		}
	}
	if len(list) == 0 {
		return nil
	}
	return e.json("acknowledgements.json", "the destination, delivery attempts and state of each acknowledgement "+
		"that is sent separately from the response, and the partner's reply to each", list)
}

// withoutQuery is an address as it may be shown.
func withoutQuery(address string) string {
	u, err := url.Parse(address)
	if err != nil {
		return ""
	}
	u.User, u.RawQuery, u.Fragment = nil, "", ""
	return secrecy.URL(u.String())
}

// addConfiguredURL adds the carrier's current address to an acknowledgement that is sent by webhook.
func (e *evidence) addConfiguredURL(s *sentEvidence, carrier string) error {
	if s.By != "webhook" {
		return nil
	}
	p, err := e.api.Partners.Get(e.ctx(), carrier)
	if err == nil {
		s.Configured = withoutQuery(p.Policy.AcknowledgeURL)
	}
	return err
}

// SentAcknowledgement writes the bytes of one, where they are still kept.
func (e *evidence) sentAcknowledgement(s *sentEvidence) error {
	var err error
	ref := outbox.EffectRef{Partner: s.Partner, Event: s.Event, Target: outbox.AcknowledgementTargets[s.By]}
	if s.Tries, err = e.api.Effects.Attempts(e.ctx(), ref); err != nil {
		return err
	}
	event, err := e.api.Feed.Event(e.ctx(), s.Partner, s.Event)
	if errors.Is(err, outbox.ErrNoSuchEvent) {
		e.gap("the content of acknowledgement %s %s (delivery method: %s) has been purged", s.Type, s.Reference, s.By)
		return e.addConfiguredURL(s, s.Partner)
	}
	if err != nil {
		return err
	}
	if s.Type == outbox.ReceiptType {
		var receipt outbox.ReceiptBody
		if err := json.Unmarshal(event.Body, &receipt); err != nil {
			return fmt.Errorf("receipt %s: %w", s.Event, err)
		}
		s.File = "acknowledgements/" + s.Event.String() + ".json"
		return e.file(s.File, "exact copy of the receipt addressed to the source of the message (delivery state: "+s.State+")",
			bytes.NewReader(receipt.Content))
	}
	var body outbox.AcknowledgementBody
	if err := json.Unmarshal(event.Body, &body); err != nil {
		return fmt.Errorf("acknowledgement %s: %w", s.Event, err)
	}
	if err := e.addConfiguredURL(s, cmp.Or(body.Carrier, s.Partner)); err != nil {
		return err
	}
	s.File = "acknowledgements/" + s.Event.String() + ".edi"
	return e.file(s.File, fmt.Sprintf("exact copy of acknowledgement %s %s (delivery method: %s; delivery state: %s)",
		s.Type, s.Reference, s.By, s.State), bytes.NewReader(body.Bytes()))
}
