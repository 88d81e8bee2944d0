package demo

import (
	"bytes"
	"context"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"time"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/outbound"
	"github.com/edigw/edigw/internal/payables/matching/chain"
	"github.com/edigw/edigw/internal/store/outbox"
)

// matchInvoices sends a JSON order to the supplier, which ships it once and invoices it twice.
func (d *demo) matchInvoices() error {
	d.heading("The ERP submits order BE-%s as JSON", d.run)
	order, err := d.submitJSON(d.buyer, "order.json", "BE-"+d.run)
	if err != nil {
		return err
	}
	d.check(order.Type == "ORDERS" && arrived(order), "written as EANCOM ORDERS and delivered over AS2")

	first, second := "BR-"+d.run+"-1", "BR-"+d.run+"-2"
	d.heading("With the optional payment checks: %s ships once, but bills twice", supplierPartner)
	all := true
	for _, sample := range [][2]string{{"despatch.json", "SH-" + d.run + "-1"}, {"invoice.json", first}, {"invoice_again.json", second}} {
		sent, err := d.submitJSON(d.supplier, sample[0], sample[1])
		if err != nil {
			return err
		}
		all = all && arrived(sent)
	}
	d.checkDetail(all, "all three are received: the second invoice has its own number and date, so it is posted")

	linked, err := d.awaitChain(order, 4)
	if err != nil {
		return err
	}
	warnings := map[string][]string{}
	for _, doc := range linked {
		d.detail("chain: %s %s (%s)", doc.Class, doc.Number, doc.Direction)
		for _, f := range doc.Findings {
			d.detail("  %s %s: %s", f.Severity, f.Code, f.Message)
			warnings[doc.Number] = append(warnings[doc.Number], f.Code)
		}
	}
	d.checkDetail(len(linked) == 4 && warnings[first] == nil, "the first invoice matches the order and the despatch advice")
	reported, err := d.mismatches()
	if err != nil {
		return err
	}
	d.checkDetail(slices.Contains(warnings[second], chain.ExceedsOrder) && slices.Contains(warnings[second], chain.ExceedsDespatch) &&
		slices.Equal(slices.DeleteFunc(reported, func(n string) bool { return n != first && n != second }), []string{second}),
		"the second invoice is reported once, by a finding and a %s event", outbox.MatchMismatch)
	statuses, err := d.paymentStatuses(first, second)
	d.check(statuses[first] == "released" && statuses[second] == "blocked", "the first invoice is released for payment, and the second is blocked")
	return err
}

// paymentStatuses returns the payment status of each of the supplier's latest invoices, once the given ones have one.
func (d *demo) paymentStatuses(numbers ...string) (statuses map[string]string, err error) {
	statuses = map[string]string{}
	err = poll(d.ctx, func() (bool, error) {
		var page api.Page[api.Payment]
		_, err := d.api.Call(d.ctx, http.MethodGet, "/payments", url.Values{"partner": {supplierPartner}}, nil, &page)
		for _, p := range page.Items {
			statuses[p.Number] = p.Status
		}
		return !slices.ContainsFunc(numbers, func(n string) bool { return statuses[n] == "" || statuses[n] == "pending" }), err
	})
	return statuses, err
}

// submitJSON submits a sample under the given document number, and waits for its final status.
func (d *demo) submitJSON(from side, sample, number string) (*api.Submission, error) {
	text, err := d.file(sample, d.run)
	if err != nil {
		return nil, err
	}
	sent, err := from.submit(d.ctx, number, bytes.ReplaceAll(text, []byte("@OWN@"), []byte(number)))
	if err != nil {
		return nil, fmt.Errorf("submit %s: %w", number, err)
	}
	if err := from.await(d.ctx, sent); err != nil {
		d.detail("%v", err)
	}
	if sent.Failure != "" {
		d.detail("%s", sent.Failure)
	}
	d.detail("%s  →  %s %s to %s: %s", sample, sent.Type, number, from.partner, sent.Status)
	return sent, nil
}

func arrived(s *api.Submission) bool {
	return s.Status == outbound.Delivered || s.Status == outbound.Accepted
}

// awaitChain returns the documents that are linked to a sent order, as soon as there are count or after a minute.
func (d *demo) awaitChain(order *api.Submission, count int) (linked []api.ChainDocument, err error) {
	err = poll(d.ctx, func() (bool, error) {
		var c api.Chain
		_, err := d.api.Call(d.ctx, http.MethodGet, api.Path("outbound", "messages", order.ID, "chain"), nil, nil, &c)
		if len(c.Orders) > 0 {
			linked = c.Orders[0].Documents
		}
		return len(linked) >= count, err
	})
	return linked, err
}

// mismatches returns the numbers of the supplier's invoices that the event feed reports, once it has one of this run.
func (d *demo) mismatches() (numbers []string, err error) {
	query := url.Values{"partner": {supplierPartner}, "type": {outbox.MatchMismatch}}
	found := false
	err = poll(d.ctx, func() (bool, error) {
		var page struct {
			Items []struct {
				Data struct {
					Number string `json:"number"`
					Order  string `json:"order_number"`
				} `json:"data"`
			} `json:"items"`
			Next string `json:"next"`
		}
		if _, err := d.api.Call(d.ctx, http.MethodGet, "/events", query, nil, &page); err != nil {
			return false, err
		}
		for _, e := range page.Items {
			numbers, found = append(numbers, e.Data.Number), found || e.Data.Order == "BE-"+d.run
		}
		query.Set("after", page.Next)
		return found, nil
	})
	return numbers, err
}

// poll calls done until it returns true or an error, or a minute has passed.
func poll(ctx context.Context, done func() (bool, error)) error {
	for deadline := time.Now().Add(time.Minute); ; {
		if ok, err := done(); ok || err != nil || time.Now().After(deadline) {
			return err
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(100 * time.Millisecond):
		}
	}
}
