//go:build integration

package identity_test

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"log/slog"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/format/formats"
	"github.com/edigw/edigw/internal/format/readers"
	"github.com/edigw/edigw/internal/inbound/keyreuse"
	"github.com/edigw/edigw/internal/store/journal"
	"github.com/edigw/edigw/internal/testkit/pgtest"
	"github.com/edigw/edigw/partners"
)

// settings are the values of control_reference.
var settings = []string{"unique", "unique_per_day", "unreliable"}

// rig is a gateway with one partner, which may send every type from any address.
type rig struct {
	*gateway.Gateway
	t       *testing.T
	partner *partners.Partner
	serial  int
}

func newRig(t *testing.T) *rig {
	pool := pgtest.New(t)
	log := slog.New(slog.DiscardHandler)
	r := &rig{t: t, serial: 1_000_000}
	r.Gateway = &gateway.Gateway{
		Pool: pool, Formats: formats.All(nil), Handlers: readers.Handlers(), Log: log,
		Patience: 5 * time.Minute, Wait: 5 * time.Minute,
		Senders:        func(edi.Party) []*partners.Partner { return []*partners.Partner{r.partner} },
		Partner:        func(string) *partners.Partner { return r.partner },
		MaySpeakFor:    func(_, _ *partners.Partner) bool { return true },
		IsOurs:         func(string, edi.Party) bool { return true },
		ConfigRevision: func() int32 { return r.partner.Revision },
		Numbers:        &journal.Numbers{Pool: pool},
		Later:          &journal.Batch{Pool: pool, Log: log, Also: gateway.LastDeliveries},
		Audit:          func(context.Context, gateway.Execer, gateway.Act) error { return nil },
		Now:            func() time.Time { return time.Date(2027, 1, 5, 12, 0, 0, 0, time.UTC) },
		NewID:          func() uuid.UUID { return uuid.Must(uuid.NewV7()) },
	}
	const days = 24 * time.Hour
	r.partner = &partners.Partner{ID: "hub", Name: "Hub", Active: true, Organisation: "home", Revision: 1,
		Connected: r.Now().AddDate(-3, 0, 0), Types: []string{"214"},
		Policy: partners.Policy{Acceptance: "interchange", OnDrift: "reject", OnDead: "hold", DriftAcknowledgement: "none",
			FourEyes: "off", ReceiptAction: 7, Attempts: 5, ControlReference: "unique", MessageReference: "unique",
			TransportID: "unique", Acknowledge: "none", OptIn: msgtype.OptIns(), OnKnownDocument: map[string]string{}},
		Retention: partners.Retention{DedupWindow: 400 * days, RetryWindow: 30 * days, Payloads: 90 * days,
			Acknowledgements: 90 * days, Quarantine: 180 * days, Deliveries: 400 * days}}
	for _, class := range msgtype.Classes {
		r.partner.Policy.OnKnownDocument[class.Name] = class.OnKnown
	}
	for _, typ := range allTypes() {
		r.partner.Types = append(r.partner.Types, typ.Name)
	}
	return r
}

// next returns a number that no earlier document of the rig contains.
func (r *rig) next() int {
	r.serial++
	return r.serial
}

// forgetHistory replaces the partner by one of another organisation, which has sent nothing.
func (r *rig) forgetHistory() {
	p, n := *r.partner, r.next()
	p.ID = fmt.Sprint("hub-", n)
	p.Organisation = fmt.Sprint("home-", n)
	r.partner = &p
}

// introduce gives the issuer of a document a history: it sends another of its documents, under another number.
func (r *rig) introduce(s sample, sender string) result {
	r.t.Helper()
	serial := r.next()
	return r.send(s.text(header{sender: sender, reference: serial}, serial, original))
}

// set changes control_reference, as an operator does.
func (r *rig) set(setting string) {
	p := *r.partner
	p.Revision++
	p.Policy.Previous = &partners.KeySettings{ControlReference: p.Policy.ControlReference, Until: r.Now().AddDate(1, 0, 0)}
	p.Policy.ControlReference = setting
	r.partner = &p
}

// The outcomes of a delivery. One that drifts has the class of its drift instead.
const (
	posted   = "posted"
	absorbed = "absorbed"
	held     = "held"
	rejected = "rejected"

	business = "business"
	envelope = "envelope"
	reset    = "counter reset" // the recommended action would post it
)

type result struct {
	*gateway.Receipt
	outcome  string // of the last message
	document *uuid.UUID
	alert    *dedup.Alert
}

func (r *rig) send(text string) result {
	r.t.Helper()
	render := func(got *gateway.Receipt) (gateway.Rendered, error) {
		return gateway.Rendered{Status: got.Answer.Told().HTTP, ContentType: "application/json", Body: got.Items[0].JSON}, nil
	}
	got, err := r.Receive(r.t.Context(), &gateway.Delivery{Transport: "http", Partner: r.partner, Payload: edi.Bytes([]byte(text)),
		SHA256: sha256.Sum256([]byte(text)), Received: r.Now(), Render: render})
	if err != nil {
		r.t.Fatalf("%v\n%s", err, text)
	}
	var item gateway.InterchangeReceipt
	if err := json.Unmarshal(got.Items[0].JSON, &item); err != nil {
		r.t.Fatal(err)
	}
	res := result{Receipt: got, outcome: rejected}
	switch n := len(item.Documents); {
	case got.Verdict == gateway.Drift:
		res.alert = r.alert(got.AlertID)
		if res.outcome = res.alert.Class; keyreuse.Explains(res.alert) {
			res.outcome = reset
		}
	case got.Verdict == gateway.Duplicate:
		res.outcome = absorbed
	case n > 0 && item.Documents[n-1].State != "refused":
		res.outcome, res.document = item.Documents[n-1].State, item.Documents[n-1].Document
	}
	return res
}

func (r *rig) expect(want, text string) result {
	r.t.Helper()
	got := r.send(text)
	if got.outcome != want {
		r.t.Errorf("got %s, want %s\n%s\n%s", got.outcome, want, text, got.Rendered.Body)
	}
	return got
}

func (r *rig) alert(id uuid.UUID) *dedup.Alert {
	r.t.Helper()
	a, err := dedup.Alerts{Pool: r.Pool}.Get(r.t.Context(), r.partner.ID, id)
	if err != nil || a == nil {
		r.t.Fatalf("alert %s: %v", id, err)
	}
	return a
}

// lastAlert returns the alert of the message that was held last.
func (r *rig) lastAlert() *dedup.Alert {
	r.t.Helper()
	var id uuid.UUID
	if err := r.Pool.QueryRow(r.t.Context(), `select alert_id from drift_alert order by 1 desc limit 1`).Scan(&id); err != nil {
		r.t.Fatal(err)
	}
	return r.alert(id)
}

func (r *rig) decide(choice gateway.Choice) {
	r.t.Helper()
	decision := gateway.Decision{Alert: r.lastAlert().ID, Choice: choice, By: gateway.Person{Name: "anna", Role: "operator"},
		Reason: "confirmed_with_partner"}
	if _, err := r.Decide(r.t.Context(), decision); err != nil {
		r.t.Fatal(err)
	}
}

// live counts the live documents, from the given one on.
func (r *rig) live(first result) (n int) {
	r.t.Helper()
	err := r.Pool.QueryRow(r.t.Context(), `select count(*) from document
		where partner_id = $1 and document_id >= $2 and superseded_by is null and cancelled_by is null`,
		r.partner.ID, first.document).Scan(&n)
	if err != nil {
		r.t.Fatal(err)
	}
	return n
}

// header is the envelope of a message.
type header struct {
	sender    string
	reference int
	day       int // of December 2026, counted from 0
}

func (h header) sent() time.Time { return time.Date(2026, 12, 1+h.day, 9, 0, 0, 0, time.UTC) }

func (h header) address() string {
	if h.sender == "" {
		return "9520001000010"
	}
	return h.sender
}

// edifact returns an interchange of messages that lack UNH and UNT.
func (h header) edifact(typ string, messages ...[]string) string {
	text := fmt.Sprintf("UNB+UNOC:4+%s:14+9520002000019:14+%s+%d'", h.address(), h.sent().Format("20060102:1504"), h.reference)
	for i, segments := range messages {
		text += fmt.Sprintf("UNH+%d+%s:D:01B:UN'", i+1, typ)
		for _, s := range segments {
			text += s + "'"
		}
		text += fmt.Sprintf("UNT+%d+%d'", len(segments)+2, i+1)
	}
	return text + fmt.Sprintf("UNZ+%d+%d'", len(messages), h.reference)
}

var functionalGroups = map[string]string{"810": "IN", "880": "GP", "856": "SH", "850": "PO", "860": "PC", "855": "PR",
	"210": "IM", "214": "QM", "820": "RA"}

// x12 returns an interchange of transaction sets that lack ST and SE.
func (h header) x12(typ string, sets ...[]string) string {
	text := fmt.Sprintf("ISA*00*          *00*          *07*%-15s*07*9520002000019  *%s*U*00401*%09d*0*P*>~GS*%s*A*B*20%[2]s*1*X*004010~",
		h.address(), h.sent().Format("060102*1504"), h.reference, functionalGroups[typ])
	for i, segments := range sets {
		text += fmt.Sprintf("ST*%s*%04d~", typ, i+1)
		for _, s := range segments {
			text += s + "~"
		}
		text += fmt.Sprintf("SE*%d*%04d~", len(segments)+2, i+1)
	}
	return text + fmt.Sprintf("GE*%d*1~IEA*1*%09d~", len(sets), h.reference)
}

// xml returns a document in an SBDH, given the children of its root.
func (h header) xml(x *msgtype.XML, children string) string {
	return fmt.Sprintf(`<h:StandardBusinessDocument xmlns:h="http://www.unece.org/cefact/namespaces/StandardBusinessDocumentHeader">`+
		`<h:StandardBusinessDocumentHeader><h:Sender><h:Identifier>0088:%s</h:Identifier></h:Sender>`+
		`<h:Receiver><h:Identifier>0088:9520002000019</h:Identifier></h:Receiver><h:DocumentIdentification>`+
		`<h:InstanceIdentifier>%d</h:InstanceIdentifier><h:CreationDateAndTime>%s</h:CreationDateAndTime>`+
		`</h:DocumentIdentification></h:StandardBusinessDocumentHeader>`+
		`<r:%s xmlns:r=%q xmlns=%q xmlns:ds="http://www.w3.org/2000/09/xmldsig#">%s</r:%[4]s></h:StandardBusinessDocument>`,
		h.address(), h.reference, h.sent().Format(time.RFC3339), x.Root, x.Namespace, x.Namespaces[0], children)
}
