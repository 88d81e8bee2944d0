package apiserver

import (
	"context"
	"errors"
	"fmt"
	"math"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/locale"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/partners"
)

var configurationRoutes = []Route{{
	Method: http.MethodPatch, Path: "/partners/{partner}", Role: accounts.Admin, amounts: noAmounts,
	id: "patchPartner", do: (*call).patchPartner,
	summary: "Change individual settings of a partner",
	description: "Accepts a JSON merge patch (RFC 7396) of the partner's configuration. A null value resets a " +
		"setting to its default. The If-Match header must contain the partner's ETag. Returns 428 if the header " +
		"is missing, and 412 if the partner has changed since the ETag was retrieved.",
	ifMatch:  precondition{etagFrom: "GET /partners/{partner}", required: true},
	request:  mergePatchBody(`{"on_drift": "hold", "retention": {"payloads": "60d"}}`),
	response: ok[api.ConfigurationChanges]("The changes"),
}, {
	Method: http.MethodGet, Path: "/partners/{partner}/revisions", Role: accounts.Viewer, amounts: noAmounts,
	id: "listPartnerRevisions", do: (*call).listPartnerRevisions, Query: paging,
	summary:  "List a partner's configuration revisions, newest first",
	response: ok[api.Page[partners.Revision]]("A page"),
}, {
	Method: http.MethodGet, Path: "/partners/{partner}/revisions/{revision}", Role: accounts.Viewer, amounts: noAmounts,
	id: "showPartnerRevision", do: (*call).showPartnerRevision,
	summary:  "Get a partner's configuration at a given revision",
	response: ok[api.ConfigurationRevision]("The configuration"),
}, {
	Method: http.MethodPost, Path: "/partners/{partner}/revisions/{revision}/restore", Role: accounts.Admin,
	amounts: noAmounts,
	id:      "restorePartner", do: (*call).restorePartner, Query: restoreChoices,
	summary: "Restore an earlier revision as a new revision",
	description: "By default, the current tokens and certificates are kept. The response lists the labels of any " +
		"tokens and certificates that were not restored.",
	ifMatch:  precondition{etagFrom: "GET /configuration"},
	response: ok[api.ConfigurationChanges]("The changes"),
}, {
	Method: http.MethodGet, Path: "/organisations", Role: accounts.Viewer, amounts: noAmounts,
	id: "listOrganisations", do: (*call).listOrganisations, Query: paging,
	summary:  "List receiving organisations, ordered by ID",
	response: ok[api.Page[api.Organisation]]("A page"),
}, {
	Method: http.MethodGet, Path: "/organisations/{organisation}/certificates", Role: accounts.Viewer, amounts: noAmounts,
	id: "listOrganisationCertificates", do: (*call).listOrganisationCertificates,
	summary:  "List the certificates of an organisation's private keys",
	response: ok[api.OrganisationCertificates]("The certificates"),
}, {
	Method: http.MethodGet, Path: "/organisations/{organisation}/revisions", Role: accounts.Viewer, amounts: noAmounts,
	id: "listOrganisationRevisions", do: (*call).listOrganisationRevisions, Query: paging,
	summary:     "List an organisation's configuration revisions, newest first",
	description: "Returns 404 if no revisions have been recorded for the organisation.",
	response:    ok[api.Page[partners.Revision]]("A page"),
}, {
	Method: http.MethodGet, Path: "/configuration", Role: accounts.Admin, amounts: noAmounts,
	id: "exportConfiguration", do: (*call).exportConfiguration, Query: configurationFilters,
	summary: "Export partners and organisations as YAML",
	description: "The export can be applied again without causing any changes. It includes the digests of tokens " +
		"declared in YAML, but not tokens issued by the gateway.",
	response: file("The YAML", "application/yaml").withETag("The version of the whole configuration"),
}, {
	Method: http.MethodPost, Path: "/configuration/diff", Role: accounts.Admin, amounts: noAmounts,
	id: "diffConfiguration", do: (*call).diffConfiguration,
	summary:  "Preview the changes that a YAML configuration would make",
	request:  yamlBody("kind: Organisation\nid: north\n"),
	response: ok[api.ConfigurationChanges]("The changes that would be made").withETag("The configuration version used for the comparison"),
}}

// configurationFilters are those of GET /configuration.
var configurationFilters = []Parameter{
	{"partner", Text, nil, "Export only this partner and its organisation"},
	{"revision", Whole, nil, "The partner revision to export; use together with the partner parameter. The export " +
		"contains the partner's current tokens and certificates. Applying the export restores the revision"},
}

// restoreChoices are those of POST …/restore.
var restoreChoices = []Parameter{
	{"credentials", Text, []string{"true"}, "Also restore tokens and certificates. Revoked tokens stay revoked"},
}

// exportConfiguration gives YAML that changes nothing when it is applied. It has
// the digests of declared tokens, which is why it is not for everybody.
func (c *call) exportConfiguration() error {
	var ids []string
	if id := c.text["partner"]; id != "" {
		ids = []string{id}
	}
	number, err := c.api.Partners.Number(c.ctx()) // before: what comes between is seen as a change
	if err != nil {
		return err
	}
	text, err := c.api.Partners.Export(c.ctx(), ids...)
	if err == nil && c.text["revision"] != "" {
		text, err = c.asOfRevision(text)
	}
	if err != nil {
		return err
	}
	h := c.w.Header()
	h.Set("ETag", ETag(number))
	h.Set("Content-Type", "application/yaml")
	h.Set("Content-Length", strconv.Itoa(len(text)))
	c.w.WriteHeader(http.StatusOK)
	if _, err := c.w.Write(text); err != nil {
		c.api.Log.DebugContext(c.ctx(), "the client disconnected during an export", "err", err)
	}
	return nil
}

// asOfRevision turns the export of a partner into the YAML that restores a revision of it. Tokens
// and certificates stay as they are now: one that was taken out may be in somebody else's hands.
func (c *call) asOfRevision(export []byte) ([]byte, error) {
	n, err := strconv.ParseInt(c.text["revision"], 10, 32)
	if err != nil || n < 1 || c.text["partner"] == "" {
		return nil, unfitParameter(`parameter "revision" must be a positive number, and requires "partner"`)
	}
	then, err := c.api.Partners.RevisionOf(c.ctx(), c.text["partner"], int32(n))
	if err != nil {
		return nil, err
	}
	specs, err := partners.Reader{}.Read("", export)
	if err != nil {
		return nil, err
	}
	now := specs[len(specs)-1].Partner // behind its organisation
	then.HTTP.Tokens, then.Certificates = now.HTTP.Tokens, now.Certificates
	then.Retention.LegalHold, then.LegalHoldReason = now.Retention.LegalHold, now.LegalHoldReason
	return partners.Write([]partners.Spec{{Partner: then}})
}

// replyChanges describes changes. awaited holds the requests to go live from before they were applied.
func (c *call) replyChanges(changes partners.Changes, left partners.Left, awaited map[string]partners.GoLiveRequest) error {
	if changes == nil {
		changes = partners.Changes{}
	}
	var lapses []string
	for _, change := range changes {
		if request, ok := awaited[change.ID]; ok && change.Kind == "Partner" {
			lapses = append(lapses, locale.Say("go_live.lapsed", change.ID, request.By.Name))
		}
	}
	warnings := slices.Concat(changes.Warnings(), c.weakenedSafeguards(changes), lapses)
	return c.reply(http.StatusOK, api.ConfigurationChanges{Changes: changes, Warnings: warnings, Lapses: lapses, Left: left})
}

func (c *call) diffConfiguration() error {
	text, err := c.body(partners.MaxText, "application/x-yaml", "text/yaml")
	if err != nil {
		return err
	}
	specs, err := partners.Reader{}.Read("", text)
	if err != nil {
		return err
	}
	number, err := c.api.Partners.Number(c.ctx())
	if err != nil {
		return err
	}
	changes, err := c.api.Partners.Diff(c.ctx(), specs)
	if err != nil {
		return err
	}
	c.w.Header().Set("ETag", ETag(number))
	return c.replyChanges(changes, partners.Left{}, nil)
}

func (c *call) listPartnerRevisions() error {
	return c.revisions("partner", c.api.Partners.History)
}

func (c *call) listOrganisationRevisions() error {
	return c.revisions("organisation", c.api.Partners.OrganisationHistory)
}

func (c *call) revisions(kind string, history func(context.Context, string, int32, int) ([]partners.Revision, error)) error {
	id, err := c.path(kind)
	if err != nil {
		return err
	}
	before := int64(0)
	if c.cursor != "" {
		if before, err = strconv.ParseInt(c.cursor, 10, 32); err != nil || before < 2 {
			return badCursor()
		}
	}
	list, err := history(c.ctx(), id, int32(before), c.limit+1)
	if err != nil {
		return err
	}
	for i := range list {
		list[i].Fields = c.shownChanges(withoutDigests(list[i].Fields))
		list[i].Effective = c.shownChanges(list[i].Effective)
	}
	return c.reply(http.StatusOK, pageOf(&c.query, list, func(r partners.Revision) string { return strconv.Itoa(int(r.Number)) }))
}

// withoutDigests tells that the tokens changed, and not to what.
func withoutDigests(fields []partners.FieldChange) []partners.FieldChange {
	for i, f := range fields {
		if f.Key == "http.tokens" {
			fields[i].Before, fields[i].After = "", "changed"
		}
	}
	return fields
}

func (c *call) showPartnerRevision() error {
	id, err := c.path("partner")
	if err != nil {
		return err
	}
	number, err := c.revision()
	if err != nil {
		return err
	}
	spec, effective, err := c.api.Partners.StoredRevision(c.ctx(), id, number)
	if err != nil {
		return err
	}
	configuration, err := c.shownSettings(*spec)
	if err != nil {
		return err
	}
	return c.reply(http.StatusOK, api.ConfigurationRevision{Partner: id, Revision: number, Configuration: configuration,
		Effective: c.shownChanges(effective)})
}

func (c *call) revision() (int32, error) {
	text, err := c.path("revision")
	if err != nil {
		return 0, err
	}
	n, err := strconv.ParseInt(text, 10, 32)
	if err != nil || n < 1 {
		return 0, badParameter("revision must be a positive number, not %q", text)
	}
	return int32(n), nil
}

// restorePartner makes a revision of before the next one.
func (c *call) restorePartner() error {
	id, err := c.path("partner")
	if err != nil {
		return err
	}
	number, err := c.revision()
	if err != nil {
		return err
	}
	if err := c.leavesFiles(id, nil); err != nil {
		return err
	}
	on, err := c.madeOn()
	if err != nil {
		return err
	}
	awaited, err := c.api.Partners.GoLiveRequests(c.ctx())
	if err != nil {
		return err
	}
	changes, left, err := c.api.RestorePartner(c.ctx(), c.who, id, number, c.text["credentials"] == "true", on)
	if err != nil {
		return toldMoved(err)
	}
	return c.replyChanges(changes, left, awaited)
}

// patchPartner takes a merge patch that was made on the revision in If-Match.
func (c *call) patchPartner() error {
	id, err := c.path("partner")
	if err != nil {
		return err
	}
	revision, given, err := c.matched("GET /partners/{partner}")
	if err != nil {
		return err
	}
	if !given {
		return &api.Problem{Status: http.StatusPreconditionRequired, Type: "precondition-required",
			Detail: "If-Match is required; set it to the ETag of the revision that you are editing"}
	}
	patch, err := c.body(partners.MaxText, "application/json")
	if err != nil {
		return err
	}
	if err := c.leavesFiles(id, patch); err != nil {
		return err
	}
	awaited, err := c.api.Partners.GoLiveRequests(c.ctx())
	if err != nil {
		return err
	}
	changes, err := c.api.PatchPartner(c.ctx(), c.who, id, int32(min(revision, math.MaxInt32)), patch)
	if errors.Is(err, partners.ErrMoved) {
		return &api.Problem{Status: http.StatusPreconditionFailed, Type: "changed-meanwhile",
			Detail: "nothing was changed: " + err.Error() + "; fetch the current revision and repeat the change"}
	}
	if err != nil {
		return err
	}
	return c.replyChanges(changes, partners.Left{}, awaited)
}

// ETag formats a revision or configuration version as an entity tag.
func ETag[N int32 | int64](n N) string { return fmt.Sprintf(`"%d"`, n) }

// matched is the number in If-Match (RFC 9110 §13.1.1): a change that was made on
// nothing in particular would undo what somebody else changed meanwhile. from is
// where the tag is given.
func (c *call) matched(from string) (n int64, given bool, err error) {
	shown := c.r.Header.Values("If-Match")
	if len(shown) == 0 {
		return 0, false, nil
	}
	if strings.TrimSpace(strings.Join(shown, "")) == "" { // an empty list, which is true of no state (RFC 9110 §5.6.1, §13.1.1)
		return 0, false, &api.Problem{Status: http.StatusPreconditionFailed, Type: "changed-meanwhile",
			Detail: fmt.Sprintf("If-Match is empty, so nothing was changed; send the ETag from %s, such as %s", from, ETag(int64(3)))}
	}
	text, ok := strings.CutPrefix(strings.TrimSpace(shown[0]), `"`)
	text, end := strings.CutSuffix(text, `"`)
	n, err = strconv.ParseInt(text, 10, 64)
	if len(shown) > 1 || !ok || !end || err != nil || n < 0 || ETag(n) != strings.TrimSpace(shown[0]) {
		return 0, false, badParameter("If-Match must be one ETag from %s, such as %s, not %q", from, ETag(int64(3)), strings.Join(shown, ", "))
	}
	return n, true, nil
}
