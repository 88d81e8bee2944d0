package group_test

import (
	"encoding/json"
	"net/http"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/store/outbox"
)

func TestASupplierTradesWithTwoOrganisations(t *testing.T) {
	r := newRig(t)
	r.apply(supplierOf("beta", ""))
	for range 2 { // the same number and control reference
		r.Receive("mill-alpha", "", invoic(alpha, "1"))
		r.Receive("mill-beta", "", invoic(beta, "1"))
	}
	r.expectDocuments("mill-alpha 1", "mill-beta 1")
	for _, id := range []string{"mill-alpha", "mill-beta"} {
		if p := r.Directory.Partner(id); p.Predecessors != nil {
			t.Errorf("%s has the predecessors %v", id, p.Predecessors)
		}
	}

	r.Receive("mill-beta", "", strings.Replace(invoic(beta, "1"), "20261127", "20261128", 1))
	if got := r.One(`select string_agg(partner_id, ' ') from drift_alert`); got != "mill-beta" {
		t.Errorf("drifts of %q, want one of mill-beta", got)
	}
	r.apply(supplierOf("beta", "state: paused"))
	r.Receive("mill-alpha", "", invoic(alpha, "2"))
	r.expectDocuments("mill-alpha 1", "mill-alpha 2", "mill-beta 1")
}

func TestTheRecipientSelectsThePartner(t *testing.T) {
	t.Parallel()
	for name, text := range toBeta {
		t.Run(name, func(t *testing.T) {
			r := newRig(t)
			r.apply(supplierOf("beta", ""), supplierOf("alpha", "speaks_for: [mill-beta]"))
			r.Receive("mill-alpha", "", text)
			r.Receive("mill-beta", "", text)
			r.expectDocuments("mill-beta 1")
		})
	}
}

func TestNoOrganisationPostsTheDocumentOfAnother(t *testing.T) {
	r := newRig(t)
	for _, specs := range [][]string{
		{supplierOf("alpha", "")},
		{organisation("alpha")},
		{supplierOf("alpha", `checks: {recipient-unknown: "off"}`)},
		{supplierOf("beta", "")}, // Alpha's credential is not Beta's
	} {
		r.apply(specs...)
		for name, text := range toBeta {
			if got := r.Receive("mill-alpha", "", text).Answer; got != gateway.ToldSenderNotAllowed {
				t.Errorf("%s with %v: %+v", name, specs, got.Told())
			}
		}
		r.Receive("mill-alpha", "", strings.Replace(invoic(beta, "2"), beta+":14", beta+":ZZZ", 1))
		r.expectDocuments()
	}
	r.Receive("mill-alpha", "", invoic(unknown, "3")) // Alpha has no identifiers
	r.expectDocuments("mill-alpha 3")
}

func TestAnUnknownRecipientSelectsNoneOfSeveralOrganisations(t *testing.T) {
	r := newRig(t)
	r.apply(supplierOf("beta", ""), supplierOf("alpha", "speaks_for: [mill-beta]"), hub("mill-alpha, mill-beta"))
	for _, carrier := range []string{"hub", "mill-alpha"} {
		r.Receive(carrier, "", invoic(unknown, "1"))
		r.Receive(carrier, "", enveloped("0088:"+unknown, ubl(endpoint(unknown), "2")))
	}
	r.Receive("mill-alpha", "", ubl(endpoint(unknown), "3"))
	r.expectDocuments()

	r.Receive("mill-beta", "", ubl(endpoint(unknown), "4")) // its credential serves one organisation
	r.expectDocuments("mill-beta 4")
}

func TestAnAddressIsUniqueWhereItMustBe(t *testing.T) {
	r := newRig(t)
	for spec, want := range map[string]string{
		organisation("alpha", alpha, beta): "is an address of organisation beta",
		`{kind: Organisation, id: alpha, identifiers: [{qualifier: "0088", id: "` + beta + `"}]}`:                                   "organisation beta",
		`{kind: Organisation, id: alpha, identifiers: [{qualifier: "9930", id: de` + vatNumbers["gamma"] + `}]}`:                    "organisation gamma",
		`{kind: Organisation, id: delta, legal_entities: [{id: x, name: X, identifiers: [{qualifier: "14", id: "` + beta + `"}]}]}`: "organisation beta",
		strings.Replace(supplierOf("alpha", ""), "mill-alpha", "second", 1):                                                         "belongs to partner mill-alpha",
	} {
		if _, err := r.Apply(t.Context(), accounts.Identity{}, []byte(spec)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %q", spec, err, want)
		}
	}
	r.apply(organisation("alpha", alpha, beta), organisation("beta", unknown)) // an address can move

	// Release 0.9 let two organisations have one address.
	r.MustExec(`update organisation set spec = jsonb_set(spec, '{identifiers,0,id}', '"` + alpha + `"') where organisation_id = 'gamma'`)
	r.apply(organisation("gamma", alpha, gamma))
	r.Receive("mill-alpha", "", invoic(alpha, "1"))
	r.expectDocuments("mill-alpha 1")
}

func TestTheSenderSelectsThePartnerOfASubmission(t *testing.T) {
	r := newRig(t)
	const sends = "send: {by: folder}"
	r.apply(supplierOf("alpha", sends), supplierOf("beta", sends), strings.Replace(hub("mill-alpha, mill-beta"), "{", "{"+sends+", ", 1))
	submit := func(query, sender string) (int, string) {
		text := strings.NewReplacer(mill, sender, unknown, mill).Replace(invoic(unknown, "1"))
		a := r.Ask(r.Tokens[accounts.Consumer], http.MethodPost, "/outbound/messages"+query, text, "Idempotency-Key", query+sender)
		var s api.Submission
		if a.Status != http.StatusCreated || json.Unmarshal([]byte(a.Body), &s) != nil {
			return a.Status, a.Body
		}
		return a.Status, s.Message.Partner
	}
	for _, c := range []struct {
		query, sender string
		accepted      bool
		want          string
	}{
		{"?partner=mill-alpha", beta, false, "mill-beta"},
		{"?partner=hub", beta, false, "mill-beta"},
		{"", gamma, false, "Several organisations"},
		{"", alpha, true, "mill-alpha"},
		{"", beta, true, "mill-beta"}, // with the same number and control reference
	} {
		if status, got := submit(c.query, c.sender); (status == http.StatusCreated) != c.accepted || !strings.Contains(got, c.want) {
			t.Errorf("%+v: %d %s", c, status, got)
		}
	}
}

func TestTheBuyerSelectsAMemberOfATaxGroup(t *testing.T) {
	r := newRig(t)
	r.apply(strings.Replace(organisation("beta", beta), vatNumbers["beta"], vatNumbers["alpha"], 1),
		supplierOf("beta", ""), supplierOf("alpha", ""))
	text := enveloped("9930:de"+vatNumbers["alpha"], ubl(endpoint(beta), "1"))
	r.Receive("mill-alpha", "", text)
	r.Receive("mill-beta", "", text)
	r.expectDocuments("mill-beta 1")
}

func TestANewIDDoesNotJoinTheSubscriptionOfAnotherOrganisation(t *testing.T) {
	r := newRig(t)
	spec := outbox.Spec{Name: "erp", Partners: []string{"beta", "mill-alpha"}, Folder: &outbox.FolderSpec{Name: "erp"}}
	if err := spec.Complete(); err != nil {
		t.Fatal(err)
	}
	if err := pgx.BeginFunc(t.Context(), r.Pool, func(tx pgx.Tx) error { return outbox.Put(spec, new(bool))(t.Context(), tx) }); err != nil {
		t.Fatal(err)
	}
	for _, text := range []string{"{kind: Partner, id: beta, organisation: gamma}", "{kind: Partner, id: beta, organisation: beta}",
		"{kind: Organisation, id: mill-alpha}"} {
		if _, err := r.Apply(t.Context(), accounts.Identity{}, []byte(text)); err == nil || !strings.Contains(err.Error(), "subscription erp") {
			t.Errorf("%s: %v", text, err)
		}
	}
	r.apply("{kind: Partner, id: gamma, organisation: alpha}") // no subscription lists it
}

func TestAMovedPartnerIsNotReplacedWithoutItsDocuments(t *testing.T) {
	r := newRig(t)
	moved := func(organisation string) string {
		return strings.Replace(supplierOf("alpha", ""), "organisation: alpha", "organisation: "+organisation, 1)
	}
	successor := strings.Replace(supplierOf("alpha", ""), "mill-alpha", "successor", 1)
	refused := func(text string) {
		t.Helper()
		if _, err := r.Apply(t.Context(), accounts.Identity{}, []byte(text)); err == nil || !strings.Contains(err.Error(), "post them again") {
			t.Fatalf("%s: %v", text, err)
		}
	}
	r.Receive("mill-alpha", "", invoic(alpha, "1"))
	refused(moved("beta") + "\n---\n" + successor)
	r.apply(moved("gamma"))
	refused(successor)

	r.apply(moved("alpha"), supplierOf("gamma", "")) // the first remedy; it has received nothing for Gamma
	r.apply(moved("beta"))
	r.Receive("mill-alpha", "", invoic(beta, "2"))
	refused(successor)

	r.apply("{kind: Partner, id: mill-alpha, organisation: beta}", successor, supplierOf("beta", "")) // the second remedy
	r.Receive("successor", "", invoic(alpha, "1"))
	r.Receive("mill-beta", "", invoic(beta, "2"))
	r.expectDocuments("mill-alpha 1", "mill-alpha 2")
}

func TestNoDocumentLeavesInTheNameOfAnotherOrganisation(t *testing.T) {
	r := newRig(t)
	const sends = "send: {by: folder}"
	r.apply(supplierOf("alpha", sends), supplierOf("beta", sends))
	issuedBy := func(party, number string) string {
		return strings.Replace(ubl("BUYER", number), endpoint(mill), party, 1)
	}
	withSBDH := strings.Replace(enveloped("0088:MILL", issuedBy(endpoint(unknown), "3")), mill, beta, 1)
	interchange := strings.NewReplacer(mill, beta, unknown, mill).Replace(invoic(unknown, "4"))
	for name, text := range map[string]string{
		"electronic address": issuedBy(endpoint(beta), "1"),
		"VAT ID":             issuedBy(endpoint(unknown)+vatID("beta"), "2"),
		"SBDH":               withSBDH,
		"SBDH of no one":     enveloped("0088:MILL", issuedBy(endpoint(beta), "5")),
		"bare message":       interchange[strings.Index(interchange, "UNH"):strings.Index(interchange, "UNZ")],
	} {
		text = strings.NewReplacer("BUYER", endpoint(mill), "MILL", mill).Replace(text)
		submit := func(partner string) (int, string) {
			a := r.Ask(r.Tokens[accounts.Consumer], http.MethodPost, "/outbound/messages?partner="+partner, text, "Idempotency-Key", name)
			return a.Status, a.Body
		}
		if status, body := submit("mill-alpha"); status != http.StatusUnprocessableEntity || !strings.Contains(body, "beta") {
			t.Errorf("%s for Alpha: %d %s", name, status, body)
		}
		if status, body := submit("mill-beta"); status != http.StatusCreated {
			t.Errorf("%s for Beta: %d %s", name, status, body)
		}
	}
}
