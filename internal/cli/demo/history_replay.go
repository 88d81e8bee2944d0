package demo

import (
	"bytes"
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/sha256"
	"crypto/x509"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/as2"
	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/cli/sending"
	"github.com/edigw/edigw/internal/server"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/transport/client"
	"github.com/edigw/edigw/partners"
)

// The users of the history, named after their jobs.
const (
	clerkUser    = "ap-clerk"
	approverUser = "approver"
	erpUser      = "erp"
)

// replay acts as the suppliers, the ERP and the operators of a gateway whose database clock it advances.
type replay struct {
	*server.Server
	ctx       context.Context
	peers     *peers
	mailbox   *mailbox
	suppliers []*supplier
	users     map[string]*client.Client
	http      *http.Client
	ours      *x509.Certificate // the gateway's
	now       time.Time

	erpInbox         string
	entries          int // in the ERP
	unbooked, unpaid []*purchase
	invoices, orders int
	lastAlert        uuid.UUID
	unmatched        bool // a supplier with orders has delivered since the last catch-up
}

// prepare creates the organisation, the partners, the supplier register, the users, the ERP destination and a
// reporting system's webhook.
func (r *replay) prepare(dataDir string) (err error) {
	local, err := client.New(client.Endpoint{DataDir: dataDir})
	if err != nil {
		return err
	}
	if r.http, err = client.NewHTTP(r.Access.IngressCertificate); err != nil {
		return err
	}
	if err := r.addPartners(local); err != nil {
		return err
	}
	if err := r.loadRegister(local); err != nil {
		return err
	}
	r.users = map[string]*client.Client{}
	for _, user := range []api.NewUser{
		{Person: clerkUser, Role: accounts.Operator}, {Person: approverUser, Role: accounts.Approver},
		{Person: erpUser, Role: accounts.Consumer}, {Person: "auditor", Role: accounts.Viewer},
	} {
		if _, err := local.Call(r.ctx, http.MethodPost, "/users", nil, user, nil); err != nil {
			return err
		}
		var made api.TokenItem
		asked := api.NewToken{Person: user.Person, Role: user.Role, Label: "demo"}
		if _, err := local.Call(r.ctx, http.MethodPost, "/tokens", nil, asked, &made); err != nil {
			return err
		}
		r.users[user.Person], err = client.New(client.Endpoint{DataDir: dataDir, Token: made.Token})
		if err != nil {
			return err
		}
	}
	_, err = local.Call(r.ctx, http.MethodPut, "/subscriptions/reporting", nil, map[string]any{
		"skip_acknowledgements": true,
		"types":                 []string{"document.*", "payment.*"},
		"webhook":               map[string]any{"url": r.peers.url + "/reporting/events", "secrets": []string{webhookSecret}},
	}, nil)
	if err != nil {
		return err
	}
	if err := r.connectERP(local, dataDir); err != nil {
		return err
	}
	return r.connectMailbox(local)
}

func (r *replay) addPartners(local *client.Client) error {
	settings, err := samples.ReadFile("samples/partners.yaml")
	if err != nil {
		return err
	}
	settings, _, _ = bytes.Cut(settings, []byte("---\n")) // the organisation
	for _, s := range r.suppliers {
		certificate := ""
		if s.overAS2 {
			key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
			if err != nil {
				return err
			}
			s.key, err = selfSignedKey("edi."+s.id+".example", key, x509.KeyUsageDigitalSignature|x509.KeyUsageKeyAgreement,
				r.now, r.now.AddDate(2, 0, 0))
			if err != nil {
				return err
			}
			certificate = base64.StdEncoding.EncodeToString(s.key.Certificates[0].Raw)
		}
		settings = append(settings, s.settings(r.peers.url+"/orders", certificate)...)
	}
	if _, err := r.Admin.Apply(r.ctx, demoUser, settings, nil, partners.ByConsole); err != nil {
		return err
	}
	for _, s := range r.suppliers {
		if s.overAS2 {
			continue
		}
		if _, s.token, err = local.IssuePartnerToken(r.ctx, s.id, "production", time.Time{}); err != nil {
			return err
		}
	}
	r.ours, err = ownKey(r.ctx, r.Server, buyerPartner, demoUser)
	return err
}

func (r *replay) supplier(id string) *supplier {
	return r.suppliers[slices.IndexFunc(r.suppliers, func(s *supplier) bool { return s.id == id })]
}

// advance lets the gateway finish its background work, and then moves the clock forward to at.
func (r *replay) advance(at time.Time) error {
	if !at.After(r.now) {
		return nil
	}
	if r.unmatched || at.Day() != r.now.Day() { // the purge takes three days without a check for a clock jump
		if err := r.handOver(); err != nil {
			return err
		}
		r.unmatched = false
	}
	if err := advanceClock(r.ctx, r.Pool(), at); err != nil {
		return err
	}
	r.now = at
	return r.SyncClock(r.ctx)
}

// await prompts the gateway's background work until done returns true.
func (r *replay) await(what string, done func() (bool, error)) error {
	deadline := time.Now().Add(time.Minute)
	for pause := 2 * time.Millisecond; time.Now().Before(deadline); pause = min(pause*3/2, 100*time.Millisecond) {
		r.WakeSubscriptions()
		select {
		case <-r.ctx.Done():
			return r.ctx.Err()
		case <-time.After(pause):
		}
		if ok, err := done(); ok || err != nil {
			return err
		}
	}
	return fmt.Errorf("timed out waiting for %s", what)
}

// awaitDocument waits until the webhook has a document with the given number, other than the one with the ID former.
func (r *replay) awaitDocument(number, former string) error {
	return r.await("the webhook to receive "+number, func() (bool, error) { return r.peers.document(number) != former, nil })
}

// The expected responses to a delivery.
const accepted, refused = true, false

// deliver posts a payload and checks the response.
func (r *replay) deliver(from *supplier, payload []byte, expected bool) error {
	positive, response, err := r.post(from, payload)
	if err == nil && positive != expected {
		err = fmt.Errorf("unexpected response: %s", response)
	}
	if err != nil {
		return fmt.Errorf("deliver a message from %s: %w", from.id, err)
	}
	return nil
}

// post sends a payload over the supplier's transport. The same payload always has the same AS2 Message-ID.
func (r *replay) post(from *supplier, payload []byte) (positive bool, response string, err error) {
	r.unmatched = r.unmatched || from.ordered
	if from.overAS2 {
		return r.postAS2(from, payload)
	}
	return r.postHTTP(from, payload)
}

func (r *replay) postHTTP(from *supplier, payload []byte) (positive bool, response string, err error) {
	request, err := http.NewRequestWithContext(r.ctx, http.MethodPost, r.Access.Ingress+"/in/"+from.id, bytes.NewReader(payload))
	if err != nil {
		return false, "", err
	}
	request.Header.Set("Authorization", "Bearer "+from.token)
	resp, err := r.http.Do(request)
	if err != nil {
		return false, "", err
	}
	body, err := io.ReadAll(resp.Body)
	return resp.StatusCode < 300, resp.Status + " " + string(body), errors.Join(err, resp.Body.Close())
}

func (r *replay) postAS2(from *supplier, payload []byte) (positive bool, response string, err error) {
	gateway := &partners.Partner{ID: buyerPartner, Organisation: from.id,
		AS2: partners.AS2{Names: []string{"NORDHANDEL-AS2"},
			Send: partners.AS2Send{URL: r.Access.Ingress + "/as2", From: from.code() + "-AS2", To: "NORDHANDEL-AS2",
				Signature: "sha256", Encryption: "aes256-cbc", KeyEncryption: "rsa-pkcs1", MDN: "signed"}},
		Certificates: []*partners.Certificate{{Label: "gateway", Purposes: []string{partners.AS2Sign, partners.AS2Encrypt}, X509: r.ours}}}
	sender := &as2.Sender{Client: r.http, Now: func() time.Time { return r.now },
		Keys: func(context.Context, string, as2.Purpose) ([]as2.Key, error) { return []as2.Key{from.key}, nil }}
	mediaType := "application/EDIFACT"
	switch payload[0] {
	case '<':
		mediaType = "application/xml"
	case 'I':
		mediaType = "application/EDI-X12"
	}
	digest := sha256.Sum256(payload)
	sent, err := sender.Send(r.ctx, gateway, as2.Outgoing{
		MessageID: fmt.Sprintf("%x@%s.example", digest[:8], from.id), Type: mediaType, Content: payload})
	if sent == nil || sent.Notification == nil {
		return false, "no MDN", err
	}
	return err == nil, fmt.Sprint(sent.Notification.Disposition, " ", err), nil // Send reports a negative MDN as an error
}

func (s *supplier) nextReference() int {
	s.lastBatch++
	return s.lastBatch
}

// number dates and numbers the invoice of a purchase.
func (r *replay) number(p *purchase) {
	p.from.lastInvoice++
	p.issued, p.number, p.reference = r.now, fmt.Sprintf(p.from.numbering, p.from.lastInvoice), p.from.nextReference()
}

// issue delivers a new invoice and waits until the webhook has it. If bookable is set, the ERP's next run books it.
func (r *replay) issue(p *purchase, bookable bool) error {
	r.number(p)
	return r.deliverNew(p, bookable)
}

// deliverNew is like issue, for an invoice that has its number.
func (r *replay) deliverNew(p *purchase, bookable bool) error {
	if err := r.retry(p); err != nil {
		return err
	}
	r.invoices++
	if bookable {
		r.unbooked = append(r.unbooked, p)
	}
	return r.awaitDocument(p.number, "")
}

// issueWithParkedEvent delivers a new invoice whose event the webhook rejects, and waits until the event is parked.
func (r *replay) issueWithParkedEvent(p *purchase) error {
	r.number(p)
	r.peers.refuse(p.number)
	if err := r.retry(p); err != nil {
		return err
	}
	r.invoices++
	return r.await("the rejected event to be parked", func() (bool, error) {
		var parked api.Page[struct{}]
		if _, err := r.users[clerkUser].Call(r.ctx, http.MethodGet, "/subscriptions/reporting/set-aside", nil, nil, &parked); err != nil {
			return false, err
		}
		return len(parked.Items) > 0, r.advance(r.now.Add(10 * time.Second))
	})
}

// retry delivers the invoice of a purchase as it was issued.
func (r *replay) retry(p *purchase) error {
	return r.deliver(p.from, p.invoice(p.from.syntax), accepted)
}

// hold delivers an invoice that conflicts with an earlier one, and returns the ID of the alert.
func (r *replay) hold(p *purchase) (string, error) {
	// A reused control reference is refused, but a known invoice under a new reference is accepted and held.
	if _, _, err := r.post(p.from, p.invoice(p.from.syntax)); err != nil {
		return "", err
	}
	var page api.Page[api.AlertItem]
	query := url.Values{"partner": {p.from.id}, "state": {"open"}, "limit": {"1"}}
	if _, err := r.users[clerkUser].Call(r.ctx, http.MethodGet, "/drift", query, nil, &page); err != nil {
		return "", err
	}
	if len(page.Items) == 0 || page.Items[0].ID == r.lastAlert {
		return "", fmt.Errorf("invoice %s opened no drift alert", p.number)
	}
	r.lastAlert = page.Items[0].ID
	return r.lastAlert.String(), nil
}

func (r *replay) decide(alert string, decision api.NewDecision) error {
	_, err := r.users[clerkUser].Call(r.ctx, http.MethodPost, "/drift/"+alert+"/decide", nil, decision, nil)
	return err
}

// approve approves the replacement of an invoice and waits until the webhook has the new version.
func (r *replay) approve(alert string, p *purchase) error {
	former := r.peers.document(p.number)
	if _, err := r.users[approverUser].Call(r.ctx, http.MethodPost, "/drift/"+alert+"/approve", nil, nil, nil); err != nil {
		return err
	}
	return r.awaitDocument(p.number, former)
}

// order submits an order and waits until it is sent. If acknowledge is set, an X12 supplier returns a 997.
func (r *replay) order(p *purchase, acknowledge bool) error {
	text, err := p.orderJSON(r.now)
	if err != nil {
		return err
	}
	erp := r.users[erpUser]
	sent, err := sending.Client{Client: erp}.Submit(r.ctx, p.from.id, p.order, edi.Bytes(text))
	if err != nil {
		return fmt.Errorf("submit order %s: %w", p.order, err)
	}
	r.orders++
	var latest api.OutboundMessageDetail
	err = r.await("order "+p.order+" to be sent", func() (bool, error) {
		latest = api.OutboundMessageDetail{}
		_, err := erp.Call(r.ctx, http.MethodGet, api.Path("outbound", "messages", sent.ID), nil, nil, &latest)
		return err == nil && !latest.Sending, err
	})
	if err != nil || !acknowledge || !latest.ExpectsAcknowledgement {
		return err
	}
	if err := r.advance(r.now.Add(40 * time.Second)); err != nil {
		return err
	}
	return r.deliver(p.from, orderAcknowledgement(p.from, latest.Groups[0].Reference, r.now, p.from.nextReference()), accepted)
}

func (r *replay) despatch(p *purchase) error {
	reference := p.from.nextReference()
	if err := r.deliver(p.from, p.despatchAdvice(r.now, reference), accepted); err != nil {
		return err
	}
	return r.awaitDocument(despatchNumber(reference), "")
}
