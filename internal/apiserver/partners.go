package apiserver

import (
	"encoding/json"
	"errors"
	"net/http"
	"slices"
	"time"

	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/partners"
)

func itemOf(p *partners.Partner) api.PartnerItem {
	state := "paused"
	if p.Active {
		state = "active"
	}
	return api.PartnerItem{
		ID: p.ID, Name: p.Name, State: state, Organisation: p.Organisation, Revision: p.Revision,
		Connected: p.Connected.Format(time.DateOnly), Identifiers: append([]partners.Identifier{}, p.Identifiers...), Types: append([]string{}, p.Types...),
	}
}

var partnerFilters = append([]Parameter{
	{"organisation", Text, nil},
	{"state", Text, []string{"active", "paused"}},
	{"identifier", Text, nil},
	{"type", Text, nil},
	withHealth,
}, paging...)

// listPartners gives those that fit, by id. The configuration is held whole.
func (c *call) listPartners() error {
	list, err := c.api.Partners.List(c.ctx())
	if err != nil {
		return err
	}
	managed, err := c.api.Partners.Managed(c.ctx())
	if err != nil {
		return err
	}
	var items []api.PartnerItem
	for _, p := range list {
		if item := itemOf(p); c.wantsPartner(item) {
			item.ManagedBy = managed.Partners[p.ID]
			items = append(items, item)
		}
	}
	shown := pageByName(&c.query, items, func(p api.PartnerItem) string { return p.ID })
	if err := c.addHealth(shown.Items, list...); err != nil {
		return err
	}
	return c.reply(http.StatusOK, shown)
}

// wantsPartner reports whether a partner is what the list was asked for. An
// identifier is named with its qualifier, 14:9520001000010, or without.
func (c *call) wantsPartner(p api.PartnerItem) bool {
	fits := func(name string, fits func(string) bool) bool {
		v, asked := c.text[name]
		return !asked || fits(v)
	}
	return fits("organisation", func(v string) bool { return p.Organisation == v }) &&
		fits("state", func(v string) bool { return p.State == v }) &&
		fits("type", func(v string) bool { return slices.Contains(p.Types, v) }) &&
		fits("identifier", func(v string) bool {
			return slices.ContainsFunc(p.Identifiers, func(id partners.Identifier) bool { return id.ID == v || id.String() == v })
		})
}

func (c *call) showPartner() error {
	id, err := c.path("partner")
	if err != nil {
		return err
	}
	p, err := c.api.Partners.Get(c.ctx(), id)
	if err != nil {
		return err
	}
	one := []api.PartnerItem{itemOf(p)}
	if err := c.addHealth(one, p); err != nil {
		return err
	}
	detail := api.PartnerDetail{PartnerItem: one[0], Tokens: []api.PartnerToken{}}
	if detail.Health != nil {
		detail.Health.Strangers = c.status().TurnedAway(gateway.UnknownPartner)
	}
	managed, err := c.api.Partners.Managed(c.ctx())
	if err != nil {
		return err
	}
	detail.ManagedBy = managed.Partners[id]
	if detail.Configuration, err = c.configuration(id); err != nil {
		return err
	}
	tokens, err := c.api.Partners.Tokens(c.ctx(), id)
	if err != nil {
		return err
	}
	for _, t := range tokens {
		detail.Tokens = append(detail.Tokens, api.PartnerToken{ID: t.ID.String(), Label: t.Label, Declared: t.Declared, Created: t.Created.UTC(), Expires: t.Expires, Revoked: t.Revoked})
	}
	c.w.Header().Set("ETag", Etag(p.Revision))
	return c.reply(http.StatusOK, detail)
}

// configuration gives the partner's settings under the keys of its YAML, those that it
// inherits among them, without the digests of its tokens.
func (c *call) configuration(id string) (json.RawMessage, error) {
	spec, err := c.api.Partners.Spec(c.ctx(), id)
	if err != nil {
		return nil, err
	}
	return withoutTokens(*spec)
}

// withoutTokens gives a partner's settings as JSON without the digests of its
// tokens.
func withoutTokens(spec partners.PartnerSpec) (json.RawMessage, error) {
	spec.HTTP.Tokens = nil
	b, err := json.Marshal(spec)
	if err != nil {
		return nil, err
	}
	var keys map[string]any
	if err := json.Unmarshal(b, &keys); err != nil {
		return nil, err
	}
	delete(keys["http"].(map[string]any), "tokens")   // they are listed beside it
	delete(keys["retention"].(map[string]any), "own") // no key; GET …/retention says where each is from
	return json.Marshal(keys)
}

// applyChoices are those of PUT /partners.
var applyChoices = []Parameter{{"managed_by", Text, []string{partners.ByFile, partners.ByConsole}}}

// applyPartners takes YAML, one or several documents; with If-Match only if the
// configuration is what it was when it was read.
func (c *call) applyPartners() error {
	on, err := c.madeOn()
	if err != nil {
		return err
	}
	text, err := c.body(partners.MaxText, "application/yaml", "application/x-yaml", "text/yaml")
	if err != nil {
		return err
	}
	changes, err := c.api.Apply(c.ctx(), c.who, text, on, OrWord(c.text["managed_by"], partners.ByFile))
	if err != nil {
		return toldMoved(err)
	}
	return c.replyChanges(changes, partners.Left{})
}

// madeOn is the number of the whole configuration in If-Match, or nil.
func (c *call) madeOn() (*int64, error) {
	n, given, err := c.matched("GET /configuration")
	if !given {
		return nil, err
	}
	return &n, nil
}

// toldMoved says what came between, where that is the error.
func toldMoved(err error) error {
	if moved := (*partners.MovedError)(nil); errors.As(err, &moved) {
		p := &api.Problem{Status: http.StatusPreconditionFailed, Type: "changed-meanwhile", Detail: "nothing was changed: " + err.Error() + "; fetch the current version and try again"}
		for _, m := range moved.Since {
			m.Fields = withoutDigests(m.Fields)
			p.Faults = append(p.Faults, api.Fault{Key: m.Kind + " " + m.ID, Detail: m.String()})
		}
		return p
	}
	return err
}

func (c *call) issuePartnerToken() error {
	partner, err := c.path("partner")
	if err != nil {
		return err
	}
	var asked api.NewPartnerToken
	if err := c.decode(&asked); err != nil {
		return err
	}
	plain, err := c.api.IssueToken(c.ctx(), c.who, partner, asked.Label, orZero(asked.Expires))
	if err != nil {
		return err
	}
	return c.reply(http.StatusCreated, api.IssuedPartnerToken{Partner: partner, Label: asked.Label, Expires: asked.Expires, Token: plain})
}

func (c *call) revokePartnerToken() error {
	partner, err := c.path("partner")
	if err != nil {
		return err
	}
	label, err := c.path("label")
	if err != nil {
		return err
	}
	if err := c.api.RevokeToken(c.ctx(), c.who, partner, label); err != nil {
		return err
	}
	c.w.WriteHeader(http.StatusNoContent)
	return nil
}

// supplyKeys takes no key and gives none: their certificates are on the partner's sheet.
func (c *call) supplyKeys() error {
	id, err := c.path("partner")
	if err != nil {
		return err
	}
	p, err := c.api.Partners.Get(c.ctx(), id)
	if err != nil {
		return err
	}
	if err := c.api.SupplyKeys(c.ctx(), c.who, p); err != nil {
		return err
	}
	c.w.WriteHeader(http.StatusNoContent)
	return nil
}
