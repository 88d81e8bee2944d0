//go:build integration

package stops_test

import (
	"archive/zip"
	"bytes"
	"crypto/sha256"
	"fmt"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/edigw/edigw/as4"
	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/internal/testkit"
	"github.com/edigw/edigw/internal/testkit/pdftest"
	"github.com/edigw/edigw/internal/testkit/site"
	"github.com/edigw/edigw/internal/testkit/webtest"
)

// transports has the set-up of each way in which a partner can deliver. It sets rig.transmit.
var transports = map[string]func(*rig){"http": func(*rig) {}, "as2": useAS2, "as4": useAS4, "folder": useFolder,
	"kafka": useSource("kafka"), "rabbitmq": useSource("rabbitmq"), "sftp": useSource("sftp"), "imap": useSource("imap")}

// useFolder makes the partner put its files in a drop folder.
func useFolder(r *rig) {
	r.prepareFolder()
	r.watchFolder()
}

func (r *rig) prepareFolder() {
	r.folders = r.t.TempDir()
	must(r.t, os.Mkdir(filepath.Join(r.folders, "acme"), 0o755))
	r.transmit = func(id int, content string) {
		testkit.WriteFile(r.t, filepath.Join(r.folders, "acme", number(id)+".edi"), []byte(content))
	}
	r.send = func(n int) { r.transmit(n, invoice(n)) }
}

// watchFolder starts a watcher with the partner's own token. A temporary token would have expired by the database's clock.
func (r *rig) watchFolder() {
	site.Start(r.t, r.program.Command("sources", "watch", filepath.Join(r.folders, "acme"), "--partner", "acme", "--partner-token", token))
}

func withTestIndicator(n int) string { return strings.Replace(invoice(n), "'UNH", "++++++1'UNH", 1) }

func otherInvoice(n int) string {
	return webtest.Invoice{Reference: fmt.Sprint(3000 + n), Number: fmt.Sprint("OTHER-", n), Total: "119.00"}.Text()
}

// besideAnother returns an interchange with a valid invoice, and an invalid copy of document n.
func besideAnother(n int) string {
	message := invoice(n)[strings.Index(invoice(n), "UNH"):strings.Index(invoice(n), "UNZ")]
	message = strings.NewReplacer("UNH+1+", "UNH+2+", "UNT+14+1", "UNT+99+2").Replace(message)
	return strings.Replace(otherInvoice(n), "UNZ+1+", message+"UNZ+2+", 1)
}

// ofUnsupportedType is like besideAnother, but document n has a type that the partner may not send. With default settings,
// only such a message is rejected alone.
func ofUnsupportedType(n int) string {
	return strings.NewReplacer("UNH+2+INVOIC", "UNH+2+PRICAT", "UNT+99", "UNT+14").Replace(besideAnother(n))
}

func plainPDF(n int) string { return string(pdftest.PDF{Text: "Invoice " + number(n)}.Bytes()) }

func debitNote(n int) string {
	return `<?xml version="1.0"?><DebitNote xmlns="urn:oasis:names:specification:ubl:schema:xsd:DebitNote-2"><ID>` + number(n) + `</ID></DebitNote>`
}

func (r *rig) zipped(files map[string]string) string {
	var archive bytes.Buffer
	w := zip.NewWriter(&archive)
	for _, name := range slices.Sorted(maps.Keys(files)) {
		member, err := w.Create(name)
		must(r.t, err)
		_, err = member.Write([]byte(files[name]))
		must(r.t, err)
	}
	must(r.t, w.Close())
	return archive.String()
}

// The first attempts have transport IDs of their own, because a resend under the same ID would be a retry or a drift.
const firstAttempt = 500

func transmitting(content func(r *rig, n int) string) func(*rig, int) {
	return func(r *rig, n int) { r.transmit(firstAttempt+n, content(r, n)) }
}

// goLive returns the step that ends a partner's testing stage. The command must name each document that it leaves behind.
func goLive(partner string, leftBehind int) func(*rig) {
	return func(r *rig) {
		r.run("partners", "set", partner, "four_eyes=off")
		output := r.run("partners", "go-live", partner, "--reason", "Agreed by telephone")
		if named := strings.Count(output, "RE-1"); named != leftBehind {
			r.t.Errorf("going live names %d documents, want %d:\n%s", named, leftBehind, output)
		}
		r.restart() // so that the change has taken effect
	}
}

var acceptedInCI = []string{"testing stage/as2", "test indicator/http", "unread file/http", "attachment/as4", "sample/folder", "new subscription"}

// acceptedStops returns the scenarios in which the sender gets a positive answer, or none, and the document is then not live.
func acceptedStops() (list []scenario) {
	for name, setUp := range transports {
		dismiss := resendAndDismiss
		if name == "imap" {
			dismiss = resendAndDismissMail
		}
		list = append(list,
			scenario{name: "testing stage/" + name, setUp: setUp, testing: true, repair: goLive("acme", stopped), recover: resend,
				send: transmitting(func(_ *rig, n int) string { return invoice(n) + "\n" })},
			scenario{name: "test indicator/" + name, setUp: setUp, recover: resend,
				send: transmitting(func(_ *rig, n int) string { return withTestIndicator(n) })},
			scenario{name: "unread file/" + name, setUp: setUp, recover: dismiss, dismissed: true,
				send: transmitting(func(r *rig, n int) string {
					second := map[bool]string{true: plainPDF(n), false: debitNote(n)}[n%2 == 0]
					return r.zipped(map[string]string{"first": otherInvoice(n), "second": second})
				})},
			scenario{name: "partly rejected/" + name, setUp: setUp, recover: dismiss, dismissed: true,
				send: transmitting(func(_ *rig, n int) string { return ofUnsupportedType(n) })})
	}
	list = append(list, attachments()...)
	list = append(list, hubInTesting(), sampleInFolder(), heldAsDuplicate(), newSubscription(),
		scenario{name: "partly rejected as invalid", setUp: set("acceptance=message"), recover: resend,
			send: transmitting(func(_ *rig, n int) string { return besideAnother(n) })},
		scenario{name: "dead letter", repair: execute(`drop trigger fails on document`), recover: reevaluate,
			stop: execute(`create function fails() returns trigger language plpgsql as $$ begin raise 'planted'; end $$;
				create trigger fails before insert on document for each row execute function fails()`)})
	for i, s := range list {
		list[i].inCI = slices.Contains(acceptedInCI, s.name)
	}
	return list
}

// attachments has messages with another invoice, document n as a PDF, and parts that are no further documents.
func attachments() []scenario {
	const disclaimer = "Please do not reply to this message."
	return []scenario{
		{name: "attachment/as2", setUp: useAS2, recover: resendAndDismiss, dismissed: true, send: func(r *rig, n int) {
			r.do(r.as2Request(firstAttempt+n, func(m *as2Message) {
				m.media, m.text = `multipart/related; boundary=next; type="application/EDIFACT"`, ""
				for _, file := range [][2]string{{"other.edi", otherInvoice(n)}, {"scan.pdf", plainPDF(n)}, {"note.txt", disclaimer},
					{fmt.Sprint("OTHER-", n, ".pdf"), plainPDF(firstAttempt + n)}} {
					m.text += fmt.Sprintf("--next\r\nContent-Type: application/octet-stream\r\nContent-Transfer-Encoding: binary\r\n"+
						"Content-Disposition: attachment; filename=%s\r\n\r\n%s\r\n", file[0], file[1])
				}
				m.text += "--next--\r\n"
			}))
		}},
		{name: "attachment/as4", setUp: useAS4, recover: resendAndDismiss, dismissed: true, send: func(r *rig, n int) {
			r.do(r.as4Request(firstAttempt+n, func(m *as4Message) {
				m.payload = as4.Bytes([]byte(otherInvoice(n)), "application/edifact")
				m.attachments = []as4.Payload{as4.Bytes([]byte(plainPDF(n)), "application/pdf"), as4.Bytes([]byte(disclaimer), "text/plain")}
			}))
		}},
	}
}

const otherToken = "edigw-token-of-another-partner-0123456789"

// addPartner returns the step that adds the partner bolt.
func addPartner(settings string) func(*rig) {
	return func(r *rig) {
		r.apply("partners", fmt.Sprintf(`{kind: Partner, id: bolt, organisation: north, identifiers: [{qualifier: "14", id: "9520001000027"}],
			acknowledge_by: none, http: {tokens: [{label: first, sha256: "%x"}]}, %s}`, sha256.Sum256([]byte(otherToken)), settings))
	}
}

func (r *rig) sendAsBolt(content string) {
	r.do(r.post("/in/bolt", []byte(content), http.Header{"Authorization": {"Bearer " + otherToken}}))
}

func hubInTesting() scenario {
	return scenario{name: "hub in testing", stop: addPartner("stage: testing, speaks_for: [acme]"),
		send: func(r *rig, n int) { r.sendAsBolt(invoice(n)) }, repair: goLive("bolt", stopped), recover: resend}
}

// sampleInFolder has files that lie in a drop folder, while no watcher runs, until the partner has gone live. Every second one
// has been copied there with its old modification time.
func sampleInFolder() scenario {
	return scenario{name: "sample/folder", testing: true, setUp: (*rig).prepareFolder, recover: resend, send: func(r *rig, n int) {
		if r.send(n); n%2 == 0 {
			must(r.t, os.Chtimes(filepath.Join(r.folders, "acme", number(n)+".edi"), time.Time{}, time.Now().AddDate(-1, 0, 0)))
		}
		if n == stopped {
			time.Sleep(time.Second) // a stage ends on a whole second
			goLive("acme", 0)(r)
			r.watchFolder()
		}
	}}
}

// heldAsDuplicate has documents that another partner has sent first. The consumer does not take that partner's.
func heldAsDuplicate() scenario {
	return scenario{name: "suspected duplicate",
		setUp: func(r *rig) {
			addPartner("four_eyes: \"off\"")(r)
			set("four_eyes=off")(r)
			r.subscribeConsumer("partners: [acme], ")
		},
		send: func(r *rig, n int) {
			r.sendAsBolt(strings.Replace(invoice(n), "UNOC:3+9520001000010", "UNOC:3+9520001000027", 1))
			r.send(n)
		},
		recover: func(r *rig) {
			for _, row := range r.rows() {
				r.run("queue", "resolve", row.ID, "--decision", "process_as_new", "--reason", "number_reused")
			}
		}}
}

func newSubscription() scenario {
	return scenario{name: "new subscription", stop: func(r *rig) { r.call(http.MethodDelete, "/subscriptions/erp", nil, nil) },
		testing: true, setUp: goLive("acme", 0), // no document precedes those of the stop
		send:    afterLast(func(r *rig) { r.subscribeConsumer("") }),
		recover: command("subscriptions", "backfill", "erp")}
}

// Besides the states of a message, its test indicator, the stage and unread files keep an accepted document from taking effect.
func TestEveryStateOfAMessageHasAScenario(t *testing.T) {
	const decided = "a person has given it up"
	names := map[dedup.Fate]string{
		dedup.Held: "suspected duplicate", dedup.RefusedMsg: "partly rejected/http", dedup.DeadMsg: "dead letter",
		dedup.Pending: "delivery/no workers", dedup.WithOthers: "http/invalid-interchange", dedup.DeadWithOne: "http/not-processed",
	}
	excused := map[dedup.Fate]string{dedup.Posted: "it is live", dedup.Absorbed: "it is live", dedup.Discarded: decided, dedup.HeldClosed: decided}
	for fate := dedup.Posted; slices.Contains([]string{"posted", "absorbed", "held", "refused", "dead", "pending", "discarded"}, fate.String()); fate++ {
		if excused[fate] == "" && !slices.ContainsFunc(scenarios(), func(s scenario) bool { return s.name == names[fate] }) {
			t.Errorf("the state %d (%s) has no scenario", fate, fate)
		}
	}
}
