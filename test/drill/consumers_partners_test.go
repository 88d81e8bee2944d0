//go:build integration && long && linux

package drill_test

import (
	"fmt"
	"net/http"
	"strings"
	"time"
)

// The partners of the consumers' scenario are named after the way in which they resend.
const (
	redated    = "redated"    // with a new time
	regrouped  = "regrouped"  // like renumbered, but in one interchange, with a new invoice and with 100.00 for 100
	renumbered = "renumbered" // with a new time, control reference and message references
	silent     = "silent"     // not at all
	unchanged  = "unchanged"
)

var resenders = []string{redated, regrouped, renumbered, silent, unchanged}

// messageFunctions has the names that events give to the codes in BGM.
var messageFunctions = map[string]string{"9": "original", "5": "replace", "1": "cancel"}

type invoiceVersion struct {
	number, function string
	amount           int
	date             time.Time
}

type interchange struct {
	partner   string
	reference int
	sent      time.Time
	messages  []invoiceVersion
	decimals  string // follows each amount
}

func (x interchange) text() []byte {
	sender := strings.ToUpper(x.partner)
	text := fmt.Appendf(nil, "UNB+UNOC:3+%s:ZZ+BUYER:ZZ+%s+%d'", sender, x.sent.Format("060102:1504"), x.reference)
	for i, m := range x.messages {
		text = fmt.Appendf(text, "UNH+%d+INVOIC:D:96A:UN'BGM+380+%s+%s'DTM+137:%s:102'NAD+SU+%s::92'CUX+2:EUR:4'UNS+S'MOA+77:%d%s'UNT+8+%[1]d'",
			1000*x.reference+i, m.number, m.function, m.date.Format("20060102"), sender, m.amount, x.decimals)
	}
	return fmt.Appendf(text, "UNZ+%d+%d'", len(x.messages), x.reference)
}

// envelope returns a new interchange, which is at least a minute later than the previous one.
func (c *consumerRun) envelope(partner string, messages ...invoiceVersion) interchange {
	c.serial++
	return interchange{partner, c.serial, c.now().UTC().Truncate(24 * time.Hour).Add(time.Duration(c.serial) * time.Minute), messages, ""}
}

func (c *consumerRun) transmit(x interchange) {
	_, err := c.post(c.t.Context(), "http://"+c.gateway.ingress+"/in/"+x.partner, x.text(),
		http.Header{"Authorization": {"Bearer " + partnerToken(x.partner)}})
	must(c.t, err)
	c.applyReturns()
}

// applyReturns decides the corrections that return to an earlier content. They are held, because they look like old messages
// in a new envelope. Only the first invoice of a day has such a correction.
func (c *consumerRun) applyReturns() {
	for _, alert := range c.list("/drift?state=open&subjects=true") {
		if strings.HasSuffix(alert.Subject.Number, "N1") {
			c.call(operator, http.MethodPost, "/drift/"+alert.Alert+"/decide", object{"decision": "replace", "reason": "corrected"}, nil)
			c.call(controller, http.MethodPost, "/drift/"+alert.Alert+"/approve", nil, nil)
			c.counts["returns applied by the operator"]++
		}
	}
}

func (c *consumerRun) newInvoice(partner, suffix string) invoiceVersion {
	return invoiceVersion{fmt.Sprintf("%s-D%dN%s", strings.ToUpper(partner), c.today, suffix), "9", 100, c.now().UTC()}
}

func (c *consumerRun) note(m invoiceVersion) {
	c.counts["messages issued"]++
	c.issued[m.number+" "+messageFunctions[m.function]]++
	c.live[m.number] = m.amount
	if m.function == "1" {
		delete(c.live, m.number)
	}
}

func (c *consumerRun) issue(partner string, messages ...invoiceVersion) {
	for _, m := range messages {
		c.note(m)
	}
	x := c.envelope(partner, messages...)
	c.pending = append(c.pending, x)
	c.transmit(x)
}

// trade has each partner send new invoices. One is replaced, and returns to its earlier content. Another, of the previous day,
// is cancelled.
func (c *consumerRun) trade() {
	for _, partner := range resenders {
		var invoices []invoiceVersion
		for n := range c.perFile {
			invoices = append(invoices, c.newInvoice(partner, fmt.Sprint(n+1)))
		}
		c.issue(partner, invoices...)
		for _, amount := range []int{110, 120, 110} {
			c.issue(partner, invoiceVersion{invoices[0].number, "5", amount, invoices[0].date})
		}
		mayBeLost := partner == silent && c.incomplete
		if c.today > 0 && !mayBeLost {
			number := fmt.Sprintf("%s-D%dN2", strings.ToUpper(partner), c.today-1)
			c.issue(partner, invoiceVersion{number, "1", 100, c.now().UTC().AddDate(0, 0, -1)})
		}
	}
}

// resend repeats the interchanges since the backup. Without a receipt log, the operator could not divide a regrouped file.
func (c *consumerRun) resend(mayRegroup bool) {
	var collected []invoiceVersion
	for _, x := range c.pending {
		switch {
		case x.partner == silent:
			c.incomplete = true
			continue
		case x.partner == regrouped && mayRegroup:
			collected = append(collected, x.messages...)
			continue
		case x.partner == redated:
			x.sent = c.envelope(redated).sent
		case x.partner != unchanged:
			x = c.envelope(x.partner, x.messages...)
		}
		c.transmit(x)
		c.counts["messages resent"] += len(x.messages)
	}
	if mayRegroup {
		added := c.newInvoice(regrouped, "X")
		c.note(added)
		x := c.envelope(regrouped, append(collected, added)...)
		x.decimals = ".00"
		c.transmit(x)
		c.counts["messages resent"] += len(collected)
	}
}
