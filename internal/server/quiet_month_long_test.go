//go:build integration && long

package server

import (
	"fmt"
	"net/http"
	"testing"
)

// breakingTransport omits the end of each request.
type breakingTransport struct{}

func (breakingTransport) RoundTrip(r *http.Request) (*http.Response, error) { return sendRaw(r, 50) }

func TestAQuietMonthOverAS2AndAS4LeavesNoRowAndSendsNoEmail(t *testing.T) {
	t.Parallel()
	for _, transport := range []string{"as2", "as4"} {
		t.Run(transport, func(t *testing.T) {
			m := newMonth(t, transport)
			push := func(text string, want bool) {
				t.Helper()
				if m.push(fmt.Sprint(m.invoices, "@acme"), text) != want {
					t.Fatalf("invoice %d: accepted is not %t", m.invoices, want)
				}
			}
			deliver := func() { push(m.invoice(acmeGLN, 0), true) }
			probe := func(from, to, body string) func() {
				return func() {
					a := attempt{path: "/" + transport, body: body, header: []string{"Content-Type", "application/EDIFACT",
						"As2-From", from, "As2-To", to, "Message-Id", fmt.Sprint("<probe-", m.invoices, "@monitor>"),
						"Disposition-Notification-To", "monitor"}}
					m.try(a, map[string]int{"as2": http.StatusOK, "as4": http.StatusBadRequest}[transport])
				}
			}
			m.live(deliver, map[string]func(){
				"a monitor":                     probe("ACME", "NORTH", ""),
				"a monitor that sends a blank":  probe("ACME", "NORTH", "\r\n"),
				"a monitor with its own name":   probe("MONITOR", "NORTH", ""),
				"a monitor with a wrong name":   probe("ACME", "SOUTH", ""),
				"the retired partner's program": probe("COVE", "NORTH", "UNB+unsigned"),
				"a broken upload": func() {
					text := m.invoice(acmeGLN, 0)
					m.wire = breakingTransport{}
					push(text, false)
					m.wire = nil
					m.notify()
					push(text, true)
				},
				"a rate limit": func() {
					m.more = "rate: 1/h"
					m.register("old", "")
					text := m.invoice(acmeGLN, 0)
					if m.push(fmt.Sprint(m.invoices, "@acme"), text) { // it has used up the limit
						text = m.invoice(acmeGLN, 0)
						push(text, false)
					}
					m.notify()
					m.more = ""
					m.register("old", "")
					push(text, true)
				},
			})
		})
	}
}
