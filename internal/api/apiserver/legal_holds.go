package apiserver

import (
	"cmp"
	"encoding/json"
	"errors"
	"net/http"
	"slices"
	"strings"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/projection/archive"
	"github.com/edigw/edigw/internal/retention/inventory"
	"github.com/edigw/edigw/internal/retention/purge"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/partners"
)

var retentionRoutes = []Route{{
	Method: http.MethodGet, Path: "/retention/holds", Role: accounts.Viewer, amounts: noAmounts,
	id: "listLegalHolds", do: (*call).listLegalHolds, Query: holdFilters,
	summary:     "List the legal holds on messages and on whole partners",
	description: "A hold on a whole partner has an empty message_id. It is the partner's setting retention.legal_hold.",
	response:    ok[api.Page[dedup.LegalHold]]("A page of holds"),
}, {
	Method: http.MethodPost, Path: "/retention/holds", Role: accounts.Admin, amounts: noAmounts,
	id: "addLegalHold", do: (*call).addLegalHold,
	summary: "Place a legal hold on a message and its data",
	request: jsonBody[api.LegalHoldRequest](`{"partner": "muster-kaffee",
			"message_id": "unb:9520001000010:14:9520002000019:14:0001", "reason": "Tax audit for 2026"}`),
	response: ok[api.Page[dedup.LegalHold]]("The partner's holds"),
}, {
	Method: http.MethodPost, Path: "/retention/holds/end", Role: accounts.Admin, amounts: noAmounts,
	id: "endLegalHold", do: (*call).endLegalHold,
	summary: "Release the legal hold on a message",
	request: jsonBody[api.LegalHoldRequest](`{"partner": "muster-kaffee",
			"message_id": "unb:9520001000010:14:9520002000019:14:0001", "reason": "The audit is over"}`),
	response: ok[api.Page[dedup.LegalHold]]("The partner's remaining holds"),
}, {
	Method: http.MethodGet, Path: "/partners/{partner}/retention", Role: accounts.Viewer, amounts: noAmounts,
	id: "showRetention", do: (*call).showRetention,
	summary:  "Get a partner's configured and effective retention periods",
	response: ok[api.PartnerRetention]("The retention periods"),
}, {
	Method: http.MethodGet, Path: "/partners/{partner}/retention/inventory", Role: accounts.Viewer, amounts: noAmounts,
	id: "showInventory", do: (*call).showInventory,
	summary: "List the data that is stored about a current or former partner",
	description: "Counts the data in the database, the archive and the receipt log of the gateway that handles the " +
		"request. If counting takes more than five minutes, the request fails with status 503.",
	response: ok[inventory.Inventory]("The inventory"),
}, {
	Method: http.MethodPost, Path: "/partners/{partner}/retention/preview", Role: accounts.Operator, amounts: noAmounts,
	id: "previewRetention", do: (*call).previewRetention,
	summary:  "Preview what a purge would delete under different retention periods",
	request:  jsonBody[map[string]any](`{"payloads": "60d"}`),
	response: ok[api.RetentionPreview]("The previews under the current and the new periods"),
}}

var holdFilters = append([]Parameter{partnerFilter}, paging...)

// listLegalHolds lists the messages and partners that are exempt from the purge.
func (c *call) listLegalHolds() error {
	var after dedup.Ref
	after.Partner, after.ID, _ = strings.Cut(c.cursor, "\t")
	return c.replyHolds(c.text["partner"], after)
}

// replyHolds sends the page of holds after a key. A hold on a whole partner has no message ID, and so comes first.
func (c *call) replyHolds(partner string, after dedup.Ref) error {
	list, err := c.api.Inbox.LegalHolds(c.ctx(), partner, after, c.limit+1)
	if err != nil {
		return err
	}
	whole, err := c.api.Partners.LegalHolds(c.ctx())
	if err != nil {
		return err
	}
	for _, h := range whole {
		if h.Partner > after.Partner && (partner == "" || h.Partner == partner) {
			list = append(list, dedup.LegalHold{Partner: h.Partner, Reason: h.Reason, By: h.By, At: h.At})
		}
	}
	slices.SortFunc(list, func(a, b dedup.LegalHold) int {
		return cmp.Or(cmp.Compare(a.Partner, b.Partner), cmp.Compare(a.MessageID, b.MessageID))
	})
	list = list[:min(len(list), c.limit+1)]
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
		return &api.Problem{Status: http.StatusConflict, Type: "not-decided",
			Detail: "nothing was changed: " + err.Error(), Fields: []string{"message_id"}}
	case errors.Is(err, dedup.ErrNoSuchKey):
		return &api.Problem{Status: http.StatusNotFound, Type: "not-found", Detail: err.Error(), Fields: []string{"message_id"}}
	case err != nil:
		return err
	}
	return c.replyHolds(partner, dedup.Ref{})
}

// showRetention gives a partner's windows, with their origin and what is in force.
func (c *call) showRetention() error {
	id, err := c.path("partner")
	if err != nil {
		return err
	}
	p, err := c.api.Partners.RetentionOf(c.ctx(), id)
	if err != nil {
		return err
	}
	if p == nil {
		return &api.Problem{Status: http.StatusNotFound, Type: "not-found", Detail: "there is no partner " + id}
	}
	told := api.PartnerRetention{Partner: id, Class: p.Class(), Origin: p.Origins()}
	told.Set, told.InForce = p.Specs()
	status, err := c.archive().Status(c.ctx())
	if err != nil {
		return err
	}
	told.Archived = status.External()
	if told.HasPacks, err = c.archive().HasPacks(c.ctx(), id); err != nil {
		return err
	}
	told.Deletion = archive.DeletionUnder(id, told.Set)
	told.InForce.Originals = archive.OriginalsPeriod(told.InForce)
	if told.Overdue, err = inventory.RecordedOverdue(c.ctx(), c.api.Purger.Pool, id); err != nil {
		return err
	}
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
	return c.reply(http.StatusOK, api.RetentionPreview{Partner: id, At: then.At.UTC().Format("2006-01-02T15:04:05Z"),
		Set: set.Spec(), Now: stepsOf(now, id), Then: stepsOf(then, id)})
}
