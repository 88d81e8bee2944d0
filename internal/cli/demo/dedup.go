package demo

import (
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"unicode"

	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/doc/compare"
)

// repeatInvoice sends an invoice, a retry and a changed copy, whose drift stays open for the user.
func (d *demo) repeatInvoice() error {
	invoice, err := d.file("invoice.edi", d.run)
	if err != nil {
		return err
	}
	d.heading("%s sends the INVOIC RE-%s for 2536.60 EUR", invoicePartner, d.run)
	first, err := d.send(invoicePartner, invoice)
	if err != nil {
		return err
	}
	var receipt struct {
		Key    string `json:"message_id"`
		SHA256 string `json:"payload_sha256"`
	}
	if err := json.Unmarshal(first.body, &receipt); err != nil {
		return fmt.Errorf("the response is not a receipt: %w", err)
	}
	d.detail("key: %s", receipt.Key)
	d.detail("SHA-256: %s", receipt.SHA256)
	d.checkDetail(strings.HasSuffix(receipt.Key, ":"+d.run) && receipt.SHA256 == fmt.Sprintf("%x", sha256.Sum256(invoice)),
		"the key is the sender, recipient and control reference in UNB")
	d.check(first.status == http.StatusCreated && first.verdict == "first",
		"its UNB key, SHA-256, content and receipt are stored in one transaction")
	if err := d.documents(invoicePartner, "invoice", d.run); err != nil {
		return err
	}

	d.heading("%s misses the receipt and sends the invoice again", invoicePartner)
	again, err := d.send(invoicePartner, invoice)
	if err != nil {
		return err
	}
	d.check(again.status == http.StatusOK && again.verdict == "duplicate" && bytes.Equal(again.body, first.body),
		"the same key and SHA-256: the same receipt, and no second invoice")

	d.heading("The invoice arrives once more, with a quantity of 130 instead of 120")
	changed, err := d.send(invoicePartner, raiseQuantity(invoice))
	if err != nil {
		return err
	}
	d.check(changed.isDrift(), "the same key, but another SHA-256: a drift, held for review")
	return d.showInvoiceDrift()
}

func (r response) isDrift() bool {
	return r.status == http.StatusUnprocessableEntity && r.verdict == "drift" &&
		strings.HasSuffix(r.problem.Type, "/payload-drift")
}

// decideDrift sends a despatch advice and a changed copy, and decides to keep the original.
func (d *demo) decideDrift() error {
	despatch, err := d.file("despatch.edi", d.run)
	if err != nil {
		return err
	}
	d.heading("%s sends a DESADV, and then a changed copy by mistake", despatchPartner)
	first, err := d.send(despatchPartner, despatch)
	if err != nil {
		return err
	}
	changed, err := d.send(despatchPartner, bytes.Replace(despatch, []byte("QTY+12:800:"), []byte("QTY+12:80:"), 1))
	if err != nil {
		return err
	}
	d.check(first.status == http.StatusCreated && changed.isDrift(), "the first is stored, and the second is held as a drift")

	d.heading("An operator compares both versions, and keeps the original")
	alert, err := d.openDrift(despatchPartner)
	if err != nil {
		return err
	}
	d.detail("operator: open drift, %s: %s", alert.Class, alert.Headline)
	decision := api.NewDecision{Decision: "keep_original", Reason: "sent_by_mistake"}
	var ruling gateway.Ruling
	if _, err := d.api.Call(d.ctx, http.MethodPost, api.Path("drift", alert.ID, "decide"), nil, decision, &ruling); err != nil {
		return err
	}
	d.check(ruling.State == "resolved" && ruling.Posted == 0, "the drift is decided, and nothing more is posted")
	return d.documents(despatchPartner, "despatch", d.run)
}

// raiseQuantity raises the first quantity to 130 and adjusts the dependent amounts.
func raiseQuantity(invoice []byte) []byte {
	return []byte(strings.NewReplacer(
		"QTY+47:120:PCE", "QTY+47:130:PCE",
		"MOA+203:1488.00", "MOA+203:1612.00",
		":2131.60'", ":2255.60'", // line total and taxable amount
		":405.00'", ":428.56'", // tax
		":2536.60'", ":2684.16'",
	).Replace(string(invoice)))
}

// openDrift returns the partner's latest undecided drift.
func (d *demo) openDrift(partner string) (*api.AlertItem, error) {
	var page api.Page[api.AlertItem]
	query := url.Values{"partner": {partner}, "state": {"open"}, "limit": {"1"}}
	if _, err := d.api.Call(d.ctx, http.MethodGet, "/drift", query, nil, &page); err != nil {
		return nil, err
	}
	if len(page.Items) == 0 {
		return nil, fmt.Errorf("expected an open drift of %s, but found none", partner)
	}
	return &page.Items[0], nil
}

// showInvoiceDrift prints the alert as an operator sees it.
func (d *demo) showInvoiceDrift() error {
	alert, err := d.openDrift(invoicePartner)
	if err != nil {
		return err
	}
	d.detail("operator: open drift, %s: %s", alert.Class, alert.Headline)
	var detail api.DriftDetail
	if _, err := d.api.Call(d.ctx, http.MethodGet, api.Path("drift", alert.ID), nil, nil, &detail); err != nil {
		return err
	}
	var text bytes.Buffer
	if detail.Comparison != nil {
		if err := detail.Comparison.Text(&text, compare.Unified, d.options.Color); err != nil {
			return err
		}
	}
	for line := range strings.Lines(text.String()) {
		d.detail("│ %s", strings.TrimRight(line, "\n"))
	}
	words := strings.Map(func(r rune) rune { // amounts are grouped by spaces
		if unicode.IsSpace(r) {
			return -1
		}
		return r
	}, alert.Headline)
	d.checkDetail(alert.Severity == "critical" && strings.Contains(words, "total2536.60→2684.16EUR"),
		"the alert summarises the change to the total")
	return nil
}
