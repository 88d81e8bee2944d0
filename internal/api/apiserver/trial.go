package apiserver

import (
	"crypto/x509"
	"errors"
	"net/http"
	"time"

	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/partners"
)

// maxTrial bounds a payload that is tried, with its base64, in bytes.
const maxTrial = 8 << 20

// tryPartner says what would happen, and does nothing. A payload is judged as if
// it came from the partner over plain HTTP at this moment.
func (c *call) tryPartner() error {
	id, err := c.path("partner")
	if err != nil {
		return err
	}
	var asked api.Trial
	if err := c.decodeUpTo(maxTrial, &asked); err != nil {
		return err
	}
	if len(asked.Payload) == 0 && asked.Certificate == "" && len(asked.Guides) == 0 {
		return &api.Problem{Status: http.StatusUnprocessableEntity, Type: "not-as-asked",
			Detail: "nothing to test: send a payload, a certificate or guides"}
	}
	p, err := c.api.Partners.Get(c.ctx(), id)
	if err != nil {
		return err
	}
	answer := api.TrialResult{Partner: p.ID, State: itemOf(p.Summary()).State}
	if asked.Certificate != "" {
		cert, err := partners.ParseCertificate([]byte(asked.Certificate))
		if err != nil {
			return &api.Problem{Status: http.StatusUnprocessableEntity, Type: "not-as-asked", Detail: "certificate: " + err.Error()}
		}
		answer.Certificate = tryCertificate(p, cert, time.Now())
	}
	if len(asked.Payload) > 0 {
		if answer.Delivery, err = c.tryPayload(p, asked); err != nil {
			return err
		}
	}
	if len(asked.Guides) > 0 {
		if answer.Guides, err = c.tryGuides(p, asked.Guides); err != nil {
			return err
		}
	}
	return c.reply(http.StatusOK, answer)
}

func tryCertificate(p *partners.Partner, cert *x509.Certificate, now time.Time) *api.TrialCertificate {
	t := &api.TrialCertificate{Subject: cert.Subject.String(), Fingerprint: partners.Fingerprint(cert), KeyPin: partners.KeyPin(cert),
		From: cert.NotBefore.UTC(), Until: cert.NotAfter.UTC()}
	for _, purpose := range partners.Purposes {
		line := api.TrialPurpose{Purpose: purpose}
		if found, err := p.Recognises(cert, purpose, now); err != nil {
			line.Reason, line.Detail = partners.WhyNot(err), err.Error()
		} else {
			line.Taken, line.Label = true, found.Label
		}
		t.Purposes = append(t.Purposes, line)
	}
	return t
}

func (c *call) tryPayload(p *partners.Partner, asked api.Trial) (*api.TrialDelivery, error) {
	postponed := func(paused *gateway.Paused) *api.TrialDelivery {
		return &api.TrialDelivery{Status: http.StatusServiceUnavailable, Outcome: "refused",
			Detail: paused.Error() + ", so the sender would be asked to retry"}
	}
	if !p.CanDeliver() {
		return postponed(&gateway.Paused{Partner: p.ID}), nil
	}
	r, err := c.api.Foresee(c.ctx(), p, asked.MessageID, asked.Payload)
	if paused, ok := errors.AsType[*gateway.Paused](err); ok {
		return postponed(paused), nil
	}
	if no := (*gateway.Rejection)(nil); errors.As(err, &no) {
		told := no.Answer.Told()
		return &api.TrialDelivery{Status: told.HTTP, Outcome: told.Word, Detail: no.Detail}, nil
	}
	if err != nil {
		return nil, err
	}
	d := &api.TrialDelivery{Status: r.Rendered.Status, Verdict: r.Verdict, Outcome: r.Outcome(), Rules: r.Rules, Receipt: r.Rendered.Body}
	if r.Repeat && d.Status == http.StatusCreated {
		d.Status = http.StatusOK
	}
	if c.api.TryAS2 != nil && len(p.AS2.Names) > 0 {
		if d.AS2, err = c.api.TryAS2(c.ctx(), p, asked.Payload); err != nil {
			return nil, err
		}
	}
	return d, nil
}
