package apiserver

import (
	"net/http"
	"slices"
	"strings"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/queue"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/store/documents"
)

var driftCauseRoutes = []Route{{
	Method: http.MethodGet, Path: "/drift/causes", Role: accounts.Viewer, amounts: redactsAmounts,
	id: "listDriftCauses", do: (*call).listDriftCauses,
	Query:    append([]Parameter{partnerFilter, {"cause", Text, api.DriftCauses, "Return only this cause"}}, paging...),
	summary:  "List the causes of open drifts that a partner setting removes",
	response: ok[api.Page[api.DriftCause]]("A page, ordered by partner and cause"),
}, {
	Method: http.MethodPost, Path: "/drift/causes/resolve", Role: accounts.Operator, amounts: noAmounts,
	id: "resolveDriftCause", do: (*call).resolveDriftCause,
	summary: "Change a partner's setting and re-evaluate its drifts with one cause",
	description: "A dry run chooses the narrowest setting that fits. Send the request again with that setting, and then " +
		"with each cursor that it returns. Changing the setting requires the admin role. Each interchange takes its own " +
		"transaction, oldest first, so any request can be repeated.",
	request:  jsonBody[api.NewResolution](`{"partner": "acme", "cause": "counter_reset", "dry_run": true}`),
	response: ok[api.Resolution]("The result for the drifts that this request examined"),
}}

func (c *call) listDriftCauses() error {
	items, err := c.api.queue.Rows(c.ctx(), queue.Scope{Partner: c.text["partner"], Kinds: []string{queue.Drifts}})
	if err != nil {
		return err
	}
	cause := c.text["cause"]
	items = slices.DeleteFunc(items, func(w queue.Item) bool { return w.Group == nil || cause != "" && w.Cause != cause })
	name := func(w queue.Item) string { return w.Partner + " " + w.Cause }
	slices.SortFunc(items, func(a, b queue.Item) int { return strings.Compare(name(a), name(b)) })
	page := pageByName(&c.query, items, name)
	if err := c.addRowAmounts(page.Items); err != nil {
		return err
	}
	out := api.Page[api.DriftCause]{Items: []api.DriftCause{}, Next: page.Next}
	for _, w := range page.Items {
		out.Items = append(out.Items, *w.Group)
	}
	return c.reply(http.StatusOK, out)
}

// addToGroup adds the amounts of some of a group's drifts, and subtracts their decided payloads from its count.
func (r *subjectReader) addToGroup(g *api.DriftCause, members []queue.Item) (err error) {
	var payloads []dedup.Asked
	for _, member := range members {
		a := member.Alert
		held, err := r.heldPayloads(a)
		if err != nil {
			return err
		}
		g.Payloads -= a.DigestsSeen() - len(held)
		payloads = append(payloads, held...)
	}
	if r.descriptions, err = r.describe(payloads); err != nil {
		return err
	}
	for _, p := range payloads {
		docs, err := r.describedIn(&dedup.Key{Ref: p.Ref}, p.SHA256)
		if err != nil {
			return err
		}
		g.Partial = g.Partial || len(docs) == 0
		for _, d := range docs {
			if d.amount.Valid() {
				g.Amounts = documents.AddMoney(g.Amounts, model.Money{Currency: d.currency, Amount: d.amount})
			}
		}
	}
	return nil
}

// heldPayloads returns the undecided payloads of an undecided interchange alert, oldest first.
func (c *call) heldPayloads(a *dedup.Alert) (held []dedup.Asked, err error) {
	if a.DigestsSeen() == 1 {
		return []dedup.Asked{{Ref: keyOfAlert(a), SHA256: [32]byte(a.Digests[0])}}, nil
	}
	k, err := c.api.Inbox.Get(c.ctx(), keyOfAlert(a))
	if err != nil || k == nil {
		return nil, err
	}
	for _, v := range k.Variants {
		if v.AlertID == a.ID && v.State == dedup.Quarantined {
			held = append(held, dedup.Asked{Ref: k.Ref, SHA256: v.SHA256})
		}
	}
	return held, nil
}
