package apiserver

import (
	"errors"
	"net/http"
	"slices"
	"strings"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/payables/payment"
	"github.com/edigw/edigw/internal/store/accounts"
)

var standingRoutes = []Route{{
	Method: http.MethodGet, Path: "/standing-releases", Role: accounts.Viewer, amounts: redactsAmounts,
	id: "listStandingReleases", do: (*call).listStandingReleases, Query: slices.Concat([]Parameter{partnerFilter}, paging),
	summary:  "List the releases that apply to later invoices",
	response: ok[api.Page[api.StandingRelease]]("A page"),
}, {
	Method: http.MethodPost, Path: "/standing-releases/{release_id}/revoke", Role: accounts.Operator, amounts: redactsAmounts,
	id: "revokeStandingRelease", do: (*call).revokeStandingRelease,
	summary:     "Revoke a standing release",
	description: "Later invoices with its reason are blocked again. Those that it has released stay released.",
	request:     jsonBody[api.RevocationRequest](`{"note": "The supplier no longer collects by direct debit"}`),
	response:    ok[api.StandingRelease]("The standing release that has been revoked"),
}}

func (c *call) standingReleaseOf(r payment.StandingRelease) api.StandingRelease {
	p := c.api.Gateway.Partner(r.Partner)
	out := api.StandingRelease{ID: r.ID, Partner: r.Partner, Organisation: r.Organisation, Supplier: r.Supplier,
		Reason: api.PaymentReason{Code: r.Code, Text: r.Text, CanRecur: true}, Document: r.Document, Number: r.Number,
		By: r.By, ApprovedBy: r.ApprovedBy, Note: r.Note, CreatedAt: r.CreatedAt.UTC(),
		Suspended: p == nil || p.PaymentChecksOff || p.Organisation != r.Organisation}
	if r.UsedAt != nil {
		out.UsedAt = new(r.UsedAt.UTC())
	}
	return out
}

func (c *call) listStandingReleases() error {
	after, err := c.cursorID()
	if err != nil {
		return err
	}
	list, err := c.api.Payments.StandingReleases(c.ctx(), c.text["partner"], after, c.limit+1)
	if err != nil {
		return err
	}
	out := make([]api.StandingRelease, len(list))
	for i, r := range list {
		out[i] = c.standingReleaseOf(r)
	}
	return c.reply(http.StatusOK, pageOf(&c.query, out, func(r api.StandingRelease) string { return r.ID.String() }))
}

func (c *call) revokeStandingRelease() error {
	id, err := c.pathID("release_id")
	if err != nil {
		return err
	}
	var body api.RevocationRequest
	if err := c.decode(&body); err != nil {
		return err
	}
	if strings.TrimSpace(body.Note) == "" {
		return AsProblem(notAsAsked("a note is required; it is stored in the audit log")).About("note")
	}
	r, err := c.api.Payments.StandingRelease(c.ctx(), id)
	if err == nil {
		// The recovery finds the standing release by the subject, which a detail named "number" would replace.
		entry := accounts.Entry{Action: "payment.standing_revoked", Subject: id.String(), Partner: r.Partner}
		detail := map[string]string{"supplier_name": r.Supplier, "code": r.Code, "invoice_number": r.Number, "note": body.Note}
		err = c.api.Change(c.ctx(), c.who, entry, detail, r.Revoke)
	}
	if errors.Is(err, payment.ErrNoStandingRelease) {
		return &api.Problem{Status: http.StatusNotFound, Type: "not-found", Detail: "no standing release has this ID; it may have been revoked"}
	}
	if err != nil {
		return err
	}
	return c.reply(http.StatusOK, c.standingReleaseOf(r))
}
