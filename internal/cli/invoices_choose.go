package cli

import (
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/platform/display"
	"github.com/edigw/edigw/internal/platform/usage"
)

// invoiceCandidates returns the invoices that a decision may be meant for.
func invoiceCandidates(found []api.Invoice) []api.Invoice {
	return preferCurrent(found, func(i api.Invoice) match {
		return match{partner: i.Partner, series: strings.ToLower(i.Supplier), current: isOpenInvoice(i)}
	})
}

func isOpenInvoice(i api.Invoice) bool {
	return i.Attention || i.Document != nil && i.Status != "not_payable"
}

func isInReview(i api.Invoice) bool { return i.Attention && i.Alert != nil }

// choose returns the only stored invoice that r can concern, or else prints the commands to choose from. It never
// guesses: rejecting an original instead of its held copy would stop the wrong payment.
func (c *invoiceDecision) choose(a *app, found []api.Invoice, r api.PaymentRequest) (api.Invoice, error) {
	found = invoiceCandidates(found)
	decidable := func(i api.Invoice) bool { return isInReview(i) || isOpenInvoice(i) && i.Document != nil }
	switch {
	case !slices.ContainsFunc(found, decidable):
		return api.Invoice{}, fmt.Errorf("the invoice can be neither released nor rejected: %s", found[0].Explanation)
	case len(found) == 1 && found[0].Document != nil:
		return found[0], nil
	}
	quoted := func(s string) string { return "'" + strings.ReplaceAll(s, "'", `'\''`) + "'" }
	flags := "--note=" + quoted(r.Note)
	if r.Confirmation != "" {
		flags += " --confirmation=" + quoted(r.Confirmation)
	}
	var text strings.Builder
	for _, i := range found {
		fmt.Fprintf(&text, "# %s (partner %s), %s, %s\n", display.Printable(i.Supplier), i.Partner, amountIn(i.Amount, i.Currency), i.Status)
		if isInReview(i) {
			var d api.DriftDetail
			if _, err := a.call(c.connection, http.MethodGet, "/drift/"+i.Alert.String(), nil, nil, &d); err != nil {
				return api.Invoice{}, err
			}
			text.WriteString(reviewCommands(d.AlertItem, r.Action == "release", flags))
		} else if decidable(i) {
			fmt.Fprintf(&text, "edigw invoices %s %s %s\n", r.Action, i.ID, flags)
		}
		text.WriteString("\n")
	}
	if _, err := fmt.Fprint(a.stderr, text.String()); err != nil {
		return api.Invoice{}, err
	}
	if len(found) > 1 {
		return api.Invoice{}, usage.Errorf("several invoices have this number; add --supplier or --partner, or choose a command above")
	}
	return api.Invoice{}, errors.New("the invoice is held for review; choose a command above")
}

// reviewCommands returns the commands that accept or reject the held invoices of an alert.
func reviewCommands(alert api.AlertItem, accept bool, flags string) string {
	command := func(purpose, verb, arguments string) string {
		return fmt.Sprintf("# %s:\nedigw drift %s %s%s\n", purpose, verb, alert.ID, arguments)
	}
	const compare = "Compare first, because a decision covers every held document of the file"
	text := command(compare, "show", "")
	if p := alert.Proposed; p != nil {
		return text + command("Approve the proposed decision, "+p.Decision, "approve", "") + command("Or withdraw it", "withdraw", "")
	}
	if len(alert.Digests) > 1 {
		text = ""
		for _, digest := range alert.Digests {
			text += command(compare, "show", " --digest "+digest)
		}
		flags += " --digest DIGEST"
	}
	decide := func(purpose, decision, reason string) string {
		return command(purpose, "decide", " --decision "+decision+" --reason "+reason+" "+flags)
	}
	switch transport := alert.Kind == dedup.KindTransport; {
	case transport && accept:
		return text + decide("Process the file", "process", "other")
	case transport:
		return text + decide("Reject the file", "reject", "other")
	case accept:
		return text + decide("If it corrects the original", "replace", "corrected") +
			decide("If it is another invoice, and both are owed", "process_as_new", "other")
	}
	return text + decide("Reject it and keep the original", "keep_original", "other")
}
