//go:build integration && linux

package browser_test

import (
	"github.com/edigw/edigw/internal/testkit/dovecot"
	"github.com/edigw/edigw/internal/testkit/mailtest"
	"github.com/edigw/edigw/internal/testkit/wait"
)

// resolvesMail adds a mailbox, proposes to assign one unsigned email and dismisses another.
func resolvesMail(b *browser) {
	server := dovecot.Start(b.t)
	invoice := mailtest.File("invoice.edi", []byte(sample(b.t, "invoice.edi", "4799", "20999")))
	server.Deliver(mailtest.Mail("news@shop.example", "<b>Offers</b>"), mailtest.Mail("billing@muster.example", "Invoice 20999", invoice))
	b.open("/connections/sources/_new?kind=imap")
	b.click("#connection summary")
	b.testConnection("rejected the login", "name", "invoices", "partners", "muster-kaffee",
		"imap.senders.1", "muster.example", "imap.senders.1.partner", "muster-kaffee",
		"imap.host", server.Address, "imap.ca", server.CA, "imap.user", dovecot.User, "imap.password_secret", "wrong",
		"imap.dns_server", mailtest.StartDNS(b.t).Address)
	b.testConnection("The test succeeded", "imap.password_secret", server.Password)
	b.look("connection-imap")
	b.submit("#connection")
	wait.Until(b.t, "both emails are listed", func() bool { return b.site.count(`select count(*) from source_record`) == 2 })

	b.open("/failures?kind=mail")
	b.open(eval[string](b, `() => document.querySelector("#queue tbody a").pathname`)) // so that no decision opens the next item
	b.sees("<b>Offers</b>", "unauthenticated", "unknown-partner")
	b.look("source-mail")
	b.errand("[data-row]:last-of-type details", "Advertising")
	b.follow("[data-row] a.button")
	b.sees("20999", "Fits the partner", "Documents that would be posted now: 1")
	b.look("source-mail-preview")
	b.submit("#assign")
	b.sees("Awaiting approval")
	b.open("/connections/sources/invoices?state=resolved")
	b.sees("ada: Advertising")
}
