package apiserver

import (
	"cmp"
	"fmt"
	"net/http"
	"slices"
	"time"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/partners"
)

// partnerSheet gives the sheet, as of now.
func (c *call) partnerSheet() error {
	id, err := c.path("partner")
	if err != nil {
		return err
	}
	p, err := c.api.Partners.Get(c.ctx(), id)
	if err != nil {
		return err
	}
	organisations, err := c.api.Partners.Organisations(c.ctx())
	if err != nil {
		return err
	}
	tokens, err := c.api.Partners.Tokens(c.ctx(), id)
	if err != nil {
		return err
	}
	front := c.api.Front
	s := api.Sheet{
		Partner: p.ID, Name: p.Name, State: itemOf(p.Summary()).State, URL: front.URL() + "/in/" + p.ID, Credentials: p.Credentials,
		Identifiers: append([]partners.Identifier{}, p.Identifiers...), SpeaksFor: append([]string{}, p.SpeaksFor...), Types: append([]string{}, p.Types...),
		Tokens: []api.SheetToken{}, Certificates: []api.SheetCertificate{}, Ours: []api.SheetKey{},
		Told: api.SheetAcknowledgements{By: p.Route(partners.ForAcknowledgements, nil).Channel, Functional: cmp.Or(p.Policy.Form, "by_version"),
			TA1:     cmp.Or(p.Policy.TA1, "requested"),
			CONTRL:  cmp.Or(p.Policy.CONTRL, "always"),
			Receipt: int(p.Policy.ReceiptAction), Acceptance: p.Policy.Acceptance, Refusing: append([]string{}, p.Policy.Checks.Refusing()...)},
		Limits: api.SheetLimits{Bytes: front.MaxBody, RetryDays: DaysOf(p.Retention.RetryWindow),
			KnownDays: DaysOf(p.Retention.DedupWindow), Share: p.Share},
	}
	if i := slices.IndexFunc(organisations, func(o partners.OrganisationSpec) bool { return o.ID == p.Organisation }); i >= 0 {
		o := organisations[i]
		s.Organisation = api.SheetOrganisation{ID: o.ID, Name: o.Name, Identifiers: append([]partners.Identifier{}, o.Identifiers...)}
		s.AS2 = overAS2(p, o.AS2.Names, front.URL())
	}
	if s.Told.Gets, err = c.status().OutboundTypes(c.ctx(), p); err != nil {
		return err
	}
	if s.AS2 != nil {
		s.AS2.MaxBytes = cmp.Or(front.MaxAS2, front.MaxBody)
	}
	var known []*partners.Partner
	if p.AS4 != nil && len(p.SpeaksFor) > 0 {
		if known, err = c.api.Partners.List(c.ctx()); err != nil {
			return err
		}
	}
	s.AS4 = overAS4(p, known, front.URL())
	s.Route = sheetRoute(p)
	if cert := front.Certificate(); cert != nil {
		s.Server = &api.SheetServer{Subject: cert.Subject.String(), Fingerprint: partners.Fingerprint(cert), Until: cert.NotAfter.UTC()}
	}
	now := time.Now()
	for _, t := range tokens {
		if t.Revoked == nil && (t.Expires == nil || t.Expires.After(now)) {
			s.Tokens = append(s.Tokens, api.SheetToken{Label: t.Label, Expires: t.Expires})
		}
	}
	for _, cert := range p.Certificates {
		if from, until := cert.Window(); cert.X509 != nil && until.After(now) {
			pin := "certificate"
			if cert.PinsKey {
				pin = "key"
			}
			s.Certificates = append(s.Certificates, api.SheetCertificate{Label: cert.Label, Purposes: cert.Purposes,
				Fingerprint: partners.Fingerprint(cert.X509), From: from.UTC(), Until: until.UTC(), Pin: pin})
		}
	}
	ours, err := front.Keys(c.ctx(), p.Organisation)
	if err != nil {
		return err
	}
	s.Ours = append(s.Ours, keysFor(p, ours, now)...)
	return c.reply(http.StatusOK, s)
}

func (c *call) listOrganisationCertificates() error {
	id, err := c.path("organisation")
	if err != nil {
		return err
	}
	organisations, err := c.api.Partners.Organisations(c.ctx())
	if err != nil {
		return err
	}
	if !slices.ContainsFunc(organisations, func(o partners.OrganisationSpec) bool { return o.ID == id }) {
		return fmt.Errorf("organisation %s: %w", id, partners.ErrUnknown)
	}
	keys, err := c.api.Front.Keys(c.ctx(), id)
	if err != nil {
		return err
	}
	return c.reply(http.StatusOK, api.OrganisationCertificates{Items: append([]api.SheetKey{}, keys...)})
}

// DaysOf returns the number of whole days in d.
func DaysOf(d time.Duration) int { return int(d / (24 * time.Hour)) }
