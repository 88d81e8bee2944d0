package apiserver

import (
	"encoding/json"
	"errors"
	"net/http"
	"strings"

	"github.com/edigw/edigw/accounts"
	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/partners"
	"github.com/edigw/edigw/purge"
)

var holdFilters = append([]Parameter{{"partner", Text, nil}}, paging...)

// listLegalHolds lists messages that a person keeps from being purged.
func (c *call) listLegalHolds() error {
	var after dedup.Ref
	after.Partner, after.ID, _ = strings.Cut(c.cursor, "\t")
	list, err := c.api.Inbox.LegalHolds(c.ctx(), c.text["partner"], after, c.limit+1)
	if err != nil {
		return err
	}
	return c.reply(http.StatusOK, pageOf(&c.query, list, func(h dedup.LegalHold) string { return h.Partner + "\t" + h.MessageID }))
}

func (c *call) heldAsAsked() (h api.LegalHoldRequest, err error) {
	if err := c.decode(&h); err != nil {
		return h, err
	}
	switch {
	case strings.TrimSpace(h.Reason) == "":
		return h, notAsAsked("reason is required; it is shown with the message and stored in the audit log")
	case h.Partner == "" || h.MessageID == "":
		return h, notAsAsked("partner and message_id must identify a message, as listed by GET /messages")
	}
	return h, nil
}

// addLegalHold holds a message, with all that is its own.
func (c *call) addLegalHold() error {
	h, err := c.heldAsAsked()
	if err != nil {
		return err
	}
	hold := dedup.LegalHold{Partner: h.Partner, MessageID: h.MessageID, Reason: h.Reason, By: c.who.Person}
	err = c.api.Change(c.ctx(), c.who, accounts.Entry{Action: "legal_hold.added", Subject: h.MessageID, Partner: h.Partner}, map[string]string{"reason": h.Reason}, purge.Hold(hold))
	return c.holdsOr(err, h.Partner)
}

// endLegalHold releases a message: it may go when its retention has passed.
func (c *call) endLegalHold() error {
	h, err := c.heldAsAsked()
	if err != nil {
		return err
	}
	err = c.api.Change(c.ctx(), c.who, accounts.Entry{Action: "legal_hold.ended", Subject: h.MessageID, Partner: h.Partner}, map[string]string{"reason": h.Reason},
		dedup.Release(dedup.Ref{Partner: h.Partner, ID: h.MessageID}))
	return c.holdsOr(err, h.Partner)
}

// holdsOr answers with the partner's holds as they are then.
func (c *call) holdsOr(err error, partner string) error {
	switch {
	case errors.Is(err, dedup.ErrHeldAlready), errors.Is(err, dedup.ErrNotHeld):
		return &api.Problem{Status: http.StatusConflict, Type: "not-decided", Detail: "nothing was changed: " + err.Error(), Fields: []string{"message_id"}}
	case errors.Is(err, dedup.ErrNoSuchKey):
		return &api.Problem{Status: http.StatusNotFound, Type: "not-found", Detail: err.Error(), Fields: []string{"message_id"}}
	case err != nil:
		return err
	}
	list, err := c.api.Inbox.LegalHolds(c.ctx(), partner, dedup.Ref{}, c.limit+1)
	if err != nil {
		return err
	}
	return c.reply(http.StatusOK, pageOf(&c.query, list, func(h dedup.LegalHold) string { return h.Partner + "\t" + h.MessageID }))
}

// showRetention gives a partner's windows, with their origin and what is in force.
func (c *call) showRetention() error {
	id, err := c.path("partner")
	if err != nil {
		return err
	}
	all, err := c.api.Partners.Retentions(c.ctx())
	if err != nil {
		return err
	}
	p := all.Partners[id]
	if p == nil {
		return &api.Problem{Status: http.StatusNotFound, Type: "not-found", Detail: "there is no partner " + id}
	}
	told := api.PartnerRetention{Partner: id, Class: p.Class(), Origin: p.Origins()}
	told.Set, told.InForce = p.Specs()
	told.Grace = told.InForce.Grace.String()
	if !p.From.IsZero() {
		told.From = p.From.UTC().Format("2006-01-02T15:04:05Z")
	}
	return c.reply(http.StatusOK, told)
}

// previewRetention counts what would go if a partner's windows were changed so, without
// changing them.
func (c *call) previewRetention() error {
	id, err := c.path("partner")
	if err != nil {
		return err
	}
	var windows map[string]any
	if err := c.decode(&windows); err != nil {
		return err
	}
	patch, err := json.Marshal(windows)
	if err != nil {
		return err
	}
	set, err := c.api.Partners.RetentionWith(c.ctx(), id, patch)
	if err != nil {
		return err
	}
	now, err := c.foreseePurge(nil)
	if err != nil {
		return err
	}
	then, err := c.foreseePurge(map[string]partners.Retention{id: set})
	if err != nil {
		return err
	}
	return c.reply(http.StatusOK, api.RetentionPreview{Partner: id, At: then.At.UTC().Format("2006-01-02T15:04:05Z"), Set: set.Spec(), Now: stepsOf(now, id), Then: stepsOf(then, id)})
}
