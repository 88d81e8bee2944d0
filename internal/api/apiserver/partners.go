package apiserver

import (
	"cmp"
	"encoding/json"
	"errors"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/status"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/partners"
)

var partnerRoutes = []Route{{
	Method: http.MethodGet, Path: "/partners", Role: accounts.Viewer, amounts: noAmounts,
	id: "listPartners", do: (*call).listPartners, Query: partnerFilters,
	summary: "List partners, ordered by ID",
	response: ok[api.Page[api.PartnerItem]]("A page").
		linked("item", "showPartner", "partner", "/items/0/id"),
}, {
	Method: http.MethodPut, Path: "/partners", Role: accounts.Admin, amounts: noAmounts,
	id: "applyPartners", do: (*call).applyPartners, Query: applyChoices,
	summary: "Create or update partners and organisations from YAML",
	description: "Accepts one or more YAML documents, as described in docs/reference/partners.md. Partners that " +
		"are not in the YAML are left unchanged. If there is any error, nothing is applied. Tokens given as env " +
		"or file references are rejected; the CLI resolves these references before sending the request. To guard " +
		"against concurrent changes, set If-Match to the ETag from GET /configuration or POST " +
		"/configuration/diff. If the configuration has changed since then, the request fails with status 412 and " +
		"the errors field lists the changes.",
	ifMatch:  precondition{etagFrom: "GET /configuration"},
	request:  yamlBody("kind: Partner\nid: acme\nname: ACME\norganisation: north\nidentifiers: [{qualifier: \"14\", id: \"9520001000010\"}]\n"),
	response: ok[api.ConfigurationChanges]("The changes"),
}, {
	Method: http.MethodGet, Path: "/partners/{partner}", Role: accounts.Viewer, amounts: noAmounts,
	id: "showPartner", do: (*call).showPartner, Query: []Parameter{withHealth},
	summary:  "Get a partner with its settings and tokens",
	response: ok[api.PartnerDetail]("The partner").withETag("The partner's revision"),
}, {
	Method: http.MethodGet, Path: "/partners/{partner}/sheet", Role: accounts.Viewer, amounts: noAmounts,
	id: "partnerSheet", do: (*call).partnerSheet,
	summary:  "Get the connection sheet for a partner: URLs, IDs, certificates, acknowledgements and limits",
	response: ok[api.Sheet]("The connection sheet"),
}, {
	Method: http.MethodPost, Path: "/partners/{partner}/our-keys", Role: accounts.Admin, amounts: noAmounts,
	id: "supplyKeys", do: (*call).supplyKeys,
	summary: "Create the private keys required by a partner's AS2 and AS4 settings",
	description: "Creates a key for each purpose that does not have one yet. If an existing key is incompatible " +
		"with the partner's AS4 profile, the request is rejected and no key is created. Requires a master key. " +
		"Private keys are never returned.",
	response: noContent("All private keys exist; their certificates are in the partner's connection sheet"),
}, {
	Method: http.MethodPost, Path: "/partners/{partner}/test", Role: accounts.Operator, amounts: revealsAmounts,
	id: "tryPartner", do: (*call).tryPartner,
	summary: "Test a payload, certificate or guide in a dry run",
	description: "Evaluates the payload as if the partner had just sent it over plain HTTP, including duplicate " +
		"and drift detection. Nothing is stored. For a certificate, the response shows whether it would be " +
		"accepted for each purpose. For proposed guides, it shows what they would have changed for the partner's recent " +
		"documents; a payload in the same request is evaluated with the saved guides.",
	request:  jsonBody[api.Trial](`{"payload": "VU5CK1VOT0M6MytBOjE0K0I6MTQrMjYxMTI5OjEwMTUrUjEnVU5aKzArUjEn"}`),
	response: ok[api.TrialResult]("The result of the dry run"),
}, {
	Method: http.MethodPost, Path: "/partners/{partner}/tokens", Role: accounts.Admin, amounts: noAmounts,
	id: "issuePartnerToken", do: (*call).issuePartnerToken,
	summary: "Issue a partner token for plain HTTP",
	request: jsonBody[api.NewPartnerToken](`{"label": "warehouse", "expires_at": "2099-12-31T00:00:00Z"}`),
	response: replies[api.IssuedPartnerToken](http.StatusCreated, "The token, which is shown only once").
		linked("revoke", "revokePartnerToken", "partner", "/partner", "label", "/label"),
}, {
	Method: http.MethodDelete, Path: "/partners/{partner}/tokens/{label}", Role: accounts.Admin, amounts: noAmounts,
	id: "revokePartnerToken", do: (*call).revokePartnerToken,
	summary:     "Revoke a partner token permanently",
	description: "After the token is revoked, any partner YAML that still declares it is rejected.",
	response:    noContent("Revoked"),
}}

func itemOf(p partners.Summary) api.PartnerItem {
	state := "paused"
	if p.Active {
		state = "active"
	}
	return api.PartnerItem{
		ID: p.ID, Name: p.Name, State: state, Stage: status.StageOf(p), Organisation: p.Organisation, Revision: p.Revision,
		Connected: p.Connected.Format(time.DateOnly), Identifiers: append([]partners.Identifier{}, p.Identifiers...), Types: append([]string{}, p.Types...),
	}
}

var partnerFilters = append([]Parameter{
	{"organisation", Text, nil, ""},
	{"state", Text, []string{"active", "paused"}, ""},
	{"identifier", Text, nil, "Filter by the partner's interchange ID, with or without the qualifier (for example, " +
		"14:9520001000010)"},
	{"q", Text, nil, "Search by part of the partner's name or ID, ignoring case and accents, or by a whole identifier"},
	{"type", Text, nil, "Return only partners that are allowed to send this message type"},
	withHealth,
}, paging...)

// listPartners returns a page of the partners that match the filters, ordered by ID.
func (c *call) listPartners() error {
	all, err := c.api.Partners.Summaries(c.ctx())
	if err != nil {
		return err
	}
	all = slices.DeleteFunc(all, func(p partners.Summary) bool { return !c.wantsPartner(p) })
	page := pageByName(&c.query, all, func(p partners.Summary) string { return p.ID })
	shown := api.Page[api.PartnerItem]{Items: make([]api.PartnerItem, len(page.Items)), Next: page.Next}
	for i, p := range page.Items {
		shown.Items[i] = itemOf(p)
	}
	managed, err := c.api.Partners.ManagedAmong(c.ctx(), partnerIDs(shown.Items)...)
	if err != nil {
		return err
	}
	for i, p := range shown.Items {
		shown.Items[i].ManagedBy = managed.Partners[p.ID]
	}
	if err := c.addHealth(shown.Items); err != nil {
		return err
	}
	return c.reply(http.StatusOK, shown)
}

func partnerIDs(items []api.PartnerItem) []string {
	ids := make([]string, len(items))
	for i, p := range items {
		ids[i] = p.ID
	}
	return ids
}

// wantsPartner reports whether a partner is what the list was asked for. An
// identifier is named with its qualifier, 14:9520001000010, or without.
func (c *call) wantsPartner(p partners.Summary) bool {
	fits := func(name string, fits func(string) bool) bool {
		v, asked := c.text[name]
		return !asked || fits(v)
	}
	identifies := func(v string) bool {
		return slices.ContainsFunc(p.Identifiers, func(id partners.Identifier) bool { return id.ID == v || id.String() == v })
	}
	return fits("organisation", func(v string) bool { return p.Organisation == v }) &&
		fits("state", func(v string) bool { return p.Active == (v == "active") }) &&
		fits("type", func(v string) bool { return slices.Contains(p.Types, v) }) &&
		fits("identifier", identifies) &&
		fits("q", func(v string) bool {
			matches := nameMatcher(strings.Fields(v))
			return matches(p.Name) || matches(p.ID) || identifies(strings.TrimSpace(v))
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
	one := []api.PartnerItem{itemOf(p.Summary())}
	if err := c.addHealth(one); err != nil {
		return err
	}
	detail := api.PartnerDetail{PartnerItem: one[0], Tokens: []api.PartnerToken{}}
	if detail.Health != nil {
		detail.Health.Strangers = c.status().TurnedAway(gateway.UnknownPartner)
	}
	managed, err := c.api.Partners.ManagedAmong(c.ctx(), id)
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
		detail.Tokens = append(detail.Tokens, api.PartnerToken{ID: t.ID.String(), Label: t.Label,
			Declared: t.Declared, Created: t.Created.UTC(), Expires: t.Expires, Revoked: t.Revoked})
	}
	c.w.Header().Set("ETag", ETag(p.Revision))
	return c.reply(http.StatusOK, detail)
}

// configuration gives the partner's settings under the keys of its YAML, those that it
// inherits among them, without the digests of its tokens.
func (c *call) configuration(id string) (json.RawMessage, error) {
	spec, err := c.api.Partners.Spec(c.ctx(), id)
	if err != nil {
		return nil, err
	}
	return c.shownSettings(*spec)
}

// shownSettings returns a partner's settings as JSON, without the digests of its tokens. Other credentials are masked
// unless the user sees secrets.
func (c *call) shownSettings(spec partners.PartnerSpec) (json.RawMessage, error) {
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
	if !c.seesSecrets() {
		maskSettings("", keys)
	}
	return json.Marshal(keys)
}

// applyChoices are those of PUT /partners.
var applyChoices = []Parameter{
	{"managed_by", Text, []string{partners.ByFile, partners.ByConsole}, "Whether these partners and organisations " +
		"will be managed in a file (the default) or in the console"},
}

// applyPartners takes YAML, one or several documents; with If-Match only if the
// configuration is what it was when it was read.
func (c *call) applyPartners() error {
	on, err := c.madeOn()
	if err != nil {
		return err
	}
	text, err := c.body(partners.MaxText, "application/x-yaml", "text/yaml")
	if err != nil {
		return err
	}
	awaited, err := c.api.Partners.GoLiveRequests(c.ctx())
	if err != nil {
		return err
	}
	changes, err := c.api.Apply(c.ctx(), c.who, text, on, cmp.Or(c.text["managed_by"], partners.ByFile))
	if err != nil {
		return toldMoved(err)
	}
	return c.replyChanges(changes, partners.Left{}, awaited)
}

// madeOn is the number of the whole configuration in If-Match, or nil.
func (c *call) madeOn() (*int64, error) {
	n, given, err := c.matched("GET /configuration")
	if !given {
		return nil, err
	}
	return &n, nil
}

// toldMoved describes the concurrent change, if err reports one.
func toldMoved(err error) error {
	if moved := (*partners.MovedError)(nil); errors.As(err, &moved) {
		p := &api.Problem{Status: http.StatusPreconditionFailed, Type: "changed-meanwhile",
			Detail: "nothing was changed: " + err.Error() + "; fetch the current version and try again"}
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
