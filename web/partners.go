package web

import (
	"encoding/json"
	"errors"
	"net/http"
	"slices"
	"time"

	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/partners"
)

// partnerItem is a partner in the list.
type partnerItem struct {
	ID           string                `json:"id"`
	Name         string                `json:"name"`
	State        string                `json:"state"`
	Organisation string                `json:"organisation"`
	ManagedBy    string                `json:"managed_by"` // partners.ByFile or partners.ByConsole
	Revision     int32                 `json:"revision"`
	Connected    string                `json:"connected_on"`
	Identifiers  []partners.Identifier `json:"identifiers"`
	Types        []string              `json:"types"`
	Health       *partnerHealth        `json:"health,omitempty"` // where it was asked for
}

// partnerDetail is a partner with all its settings and its tokens.
type partnerDetail struct {
	partnerItem
	Configuration json.RawMessage `json:"configuration"`
	Tokens        []partnerToken  `json:"tokens"`
}

// partnerToken is what is told of a partner's token: not its digest.
type partnerToken struct {
	ID       string     `json:"token_id"`
	Label    string     `json:"label"`
	Declared bool       `json:"declared"` // in the partner's YAML
	Created  time.Time  `json:"created_at"`
	Expires  *time.Time `json:"expires_at,omitempty"`
	Revoked  *time.Time `json:"revoked_at,omitempty"`
}

func itemOf(p *partners.Partner) partnerItem {
	state := "paused"
	if p.Active {
		state = "active"
	}
	return partnerItem{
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
	var items []partnerItem
	for _, p := range list {
		if item := itemOf(p); c.wantsPartner(item) {
			item.ManagedBy = managed.Partners[p.ID]
			items = append(items, item)
		}
	}
	shown := pageByName(&c.query, items, func(p partnerItem) string { return p.ID })
	if err := c.addHealth(shown.Items, list...); err != nil {
		return err
	}
	return c.reply(http.StatusOK, shown)
}

// wantsPartner reports whether a partner is what the list was asked for. An
// identifier is named with its qualifier, 14:9520001000010, or without.
func (c *call) wantsPartner(p partnerItem) bool {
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
	one := []partnerItem{itemOf(p)}
	if err := c.addHealth(one, p); err != nil {
		return err
	}
	detail := partnerDetail{partnerItem: one[0], Tokens: []partnerToken{}}
	if detail.Health != nil {
		detail.Health.Strangers = c.turnedAway(gateway.UnknownPartner)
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
		detail.Tokens = append(detail.Tokens, partnerToken{t.ID.String(), t.Label, t.Declared, t.Created.UTC(), t.Expires, t.Revoked})
	}
	c.w.Header().Set("ETag", etag(p.Revision))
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
	changes, err := c.api.Apply(c.ctx(), c.who, text, on, orWord(c.text["managed_by"], partners.ByFile))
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
		p := &problem{Status: http.StatusPreconditionFailed, Type: "changed-meanwhile", Detail: "nothing was changed: " + err.Error() + "; fetch the current version and try again"}
		for _, m := range moved.Since {
			m.Fields = withoutDigests(m.Fields)
			p.Faults = append(p.Faults, fault{Key: m.Kind + " " + m.ID, Detail: m.String()})
		}
		return p
	}
	return err
}

// newPartnerToken asks for a token that a partner shows on plain HTTP.
type newPartnerToken struct {
	Label   string     `json:"label"`
	Expires *time.Time `json:"expires_at"`
}

func (c *call) issuePartnerToken() error {
	partner, err := c.path("partner")
	if err != nil {
		return err
	}
	var asked newPartnerToken
	if err := c.decode(&asked); err != nil {
		return err
	}
	plain, err := c.api.IssueToken(c.ctx(), c.who, partner, asked.Label, orZero(asked.Expires))
	if err != nil {
		return err
	}
	return c.reply(http.StatusCreated, issuedPartnerToken{partner, asked.Label, asked.Expires, plain})
}

type issuedPartnerToken struct {
	Partner string     `json:"partner"`
	Label   string     `json:"label"`
	Expires *time.Time `json:"expires_at,omitempty"`
	Token   string     `json:"token"` // this once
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
