package server

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/uuid"

	"github.com/edigw/edigw/as4"
	"github.com/edigw/edigw/internal/outbound"
	"github.com/edigw/edigw/internal/protocol/header"
	"github.com/edigw/edigw/internal/store/documents"
	"github.com/edigw/edigw/internal/testkit/wait"
	"github.com/edigw/edigw/internal/transport/submit"
)

// routeRig is a gateway of organisation buyer, with a server that records what its partners are sent.
type routeRig struct {
	channelRig
	url      string
	requests chan recorded
	status   atomic.Int32 // of the server's responses; 0 means 200
}

type recorded struct {
	path   string
	header http.Header
	body   string
}

func newRouteRig(t *testing.T, change ...func(*Config)) *routeRig {
	t.Helper()
	r := &routeRig{channelRig: newChannelRig(t, "{by: none}", "", change...), requests: make(chan recorded, 100)}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, req *http.Request) {
		body, _ := io.ReadAll(req.Body) // the test notices a short body
		w.WriteHeader(max(int(r.status.Load()), http.StatusOK))
		r.requests <- recorded{req.URL.Path, req.Header, string(body)}
	}))
	t.Cleanup(server.Close)
	r.url = server.URL
	r.apply("{kind: Organisation, id: buyer, identifiers: [{qualifier: ZZ, id: BUYER}], as2: {names: [BUYER]}}")
	return r
}

// partners applies partners of buyer. Each has its ID and settings, in which URL is the recording server.
func (r *routeRig) partners(list ...string) {
	r.t.Helper()
	var text string
	for _, p := range list {
		id, settings, _ := strings.Cut(strings.ReplaceAll(p, "URL", r.url), " ")
		text += fmt.Sprintf("---\n{kind: Partner, id: %s, %s\n}\n", id,
			strings.TrimSuffix(fmt.Sprintf("organisation: buyer, identifiers: [{qualifier: ZZ, id: %s}], %s", strings.ToUpper(id), settings), ", "))
	}
	r.apply(text)
}

// as2Hub returns a hub that speaks for dairy and mill.
func as2Hub(id, mdn, settings string) string {
	return fmt.Sprintf(`%s preset: van, speaks_for: [dairy, mill], acknowledge_by: as2, %s as2: {names: [%s], signature: optional, `+
		`send: {url: "URL/%[1]s", signature: none, encryption: none, %[4]s}}`, id, settings, strings.ToUpper(id), mdn)
}

func (r *routeRig) next() recorded {
	r.t.Helper()
	return wait.Receive(r.t, "a request arrives", r.requests)
}

// postAS2 sends an unsigned AS2 message and returns the response.
func (r *routeRig) postAS2(from, contentType, body string) string {
	r.t.Helper()
	req, err := http.NewRequestWithContext(r.t.Context(), http.MethodPost, r.Access.Ingress+"/as2", strings.NewReader(body))
	r.check(err)
	req.Header = http.Header{"As2-From": {from}, "As2-To": {"BUYER"}, "Message-Id": {"<" + uuid.NewString() + "@test>"},
		"Content-Type": {contentType}}
	if !strings.HasPrefix(contentType, "multipart/report") {
		req.Header.Set("Disposition-Notification-To", "test")
	}
	resp, err := http.DefaultClient.Do(req)
	r.check(err)
	text, err := io.ReadAll(resp.Body)
	r.check(errors.Join(err, resp.Body.Close()))
	return string(text)
}

// relay delivers an interchange over AS2, and requires a positive MDN.
func (r *routeRig) relay(from, interchange string) {
	r.t.Helper()
	if mdn := r.postAS2(from, "application/edi-x12", interchange); !strings.Contains(mdn, "; processed\r\n") {
		r.t.Fatalf("the MDN is not positive:\n%s", mdn)
	}
}

// confirm posts the asynchronous MDN of a request.
func (r *routeRig) confirm(from string, request recorded) {
	r.t.Helper()
	r.postAS2(from, "multipart/report; report-type=disposition-notification; boundary=b",
		"--b\r\nContent-Type: text/plain\r\n\r\nok\r\n--b\r\nContent-Type: message/disposition-notification\r\n\r\n"+
			"Final-Recipient: rfc822; "+from+"\r\nOriginal-Message-ID: "+request.header.Get("Message-Id")+"\r\n"+
			"Disposition: automatic-action/MDN-sent-automatically; processed\r\n\r\n--b--\r\n")
}

func (r *routeRig) count(query string) (n int) {
	r.t.Helper()
	r.check(r.database.Pool.QueryRow(r.t.Context(), `select count(*) from `+query).Scan(&n))
	return n
}

func (r channelRig) send(request submit.Request, text string) *outbound.Message {
	r.t.Helper()
	request.Body, request.Size = strings.NewReader(text), -1
	result, err := r.submissions.Submit(r.t.Context(), request)
	r.check(err)
	return result.Message
}

func x12Interchange(from, to string, reference int, group, set, body string) string {
	return fmt.Sprintf("ISA*00*          *00*          *ZZ*%-15s*ZZ*%-15s*%s*0900*U*00401*%09d*0*P*>~GS*%s*%[1]s*%[2]s*20%[3]s*0900*%[4]d*X*004010~"+
		"ST*%[6]s*0001~%[7]sSE*%[8]d*0001~GE*1*%[4]d~IEA*1*%09[4]d~", from, to, time.Now().UTC().Format("060102"), reference, group, set, body,
		strings.Count(body, "~")+2)
}

func x12Invoice(from, to string, reference int, number string) string {
	return x12Interchange(from, to, reference, "IN", "810", "BIG*20261230*"+number+"~CUR*SE*USD~N1*SE*"+from+"~IT1*1*1*EA*5**VN*A1~TDS*500~")
}

// note returns an EDIFACT interchange that requests a CONTRL.
func note(from, to string, reference int, number string) string {
	return fmt.Sprintf("UNB+UNOC:3+%s:ZZ+%s:ZZ+%s:0915+%d++++1'UNH+1+GENRAL:D:96A:UN'BGM+719+%s+9'FTX+AAI+++Hello'UNT+4+1'UNZ+1+%[4]d'",
		from, to, time.Now().UTC().Format("060102"), reference, number)
}

func requireText(t *testing.T, text string, wanted ...string) {
	t.Helper()
	for _, want := range wanted {
		if !strings.Contains(text, want) {
			t.Errorf("%q is not in:\n%s", want, text)
		}
	}
}

func TestAcknowledgementReturnsThroughTheHubThatDelivered(t *testing.T) {
	t.Parallel()
	r := newRouteRig(t)
	r.partners("dairy", "mill processing: deferred", as2Hub("van", "mdn: none", ""), as2Hub("other", "mdn: none", ""))
	for i, c := range []struct{ hub, supplier string }{{"VAN", "DAIRY"}, {"OTHER", "DAIRY"}, {"OTHER", "MILL"}} {
		r.relay(c.hub, x12Invoice(c.supplier, "BUYER", i+1, fmt.Sprint("D-", i)))
		got := r.next()
		if got.path != "/"+strings.ToLower(c.hub) || got.header.Get("AS2-To") != c.hub {
			t.Errorf("the 997 for %s went to %s, %s; want %s", c.supplier, got.path, got.header.Get("AS2-To"), c.hub)
		}
		requireText(t, got.body, "*ZZ*"+c.supplier, fmt.Sprintf("AK1*IN*%d~", i+1), "AK9*A*")
	}
	if n := r.count(`functional_acknowledgement where partner_id in ('dairy', 'mill')`); n != 3 {
		t.Errorf("%d acknowledgements are kept under their suppliers, want 3", n)
	}

	r.relay("VAN", x12Invoice("DAIRY", "BUYER", 1, "D-changed")) // the hub has on_drift: hold, and the supplier has reject
	if n := r.count(`drift_alert where partner_id = 'dairy'`); n != 1 {
		t.Errorf("%d drifts, want 1", n)
	}
}

func TestAdviceReturnsThroughTheHub(t *testing.T) {
	t.Parallel()
	r := newRouteRig(t)
	r.partners("dairy acknowledge_by: response", "mill", as2Hub("van", "mdn: none", ""))
	r.relay("VAN", x12Invoice("DAIRY", "BUYER", 1, "D-1"))
	r.relay("VAN", strings.NewReplacer("*5**", "*7**", "TDS*500", "TDS*700").Replace(x12Invoice("DAIRY", "BUYER", 2, "D-1")))
	requireText(t, r.next().body+r.next().body+r.next().body, "ST*824*")
}

func TestDocumentsThroughAHubAreConfirmedAndAcknowledged(t *testing.T) {
	t.Parallel()
	r := newRouteRig(t)
	mdn := fmt.Sprintf("mdn: unsigned, mdn_to: %q", r.Access.Ingress+"/as2")
	r.partners("dairy", `mill route: {via: van, subject: "For {partner}"}`, as2Hub("van", mdn, "send: {by: as2},"), as2Hub("other", mdn, ""))
	acknowledge := func(from string, reference, group int) {
		r.relay("VAN", x12Interchange(from, "BUYER", reference, "FA", "997", fmt.Sprintf("AK1*IN*%d~AK9*A*1*1*1~", group)))
	}
	is := func(status outbound.Status) func(*outbound.Message) bool {
		return func(m *outbound.Message) bool { return m.Status == status }
	}

	// A document for a supplier without a route can be submitted for its hub.
	m := r.await(r.send(submit.Request{Partner: "van"}, x12Invoice("BUYER", "DAIRY", 7, "B-1")), is(outbound.Sent))
	r.next()
	acknowledge("MILL", 1, 7)
	r.check(r.submissions.Store.Update(t.Context()))
	if m = r.await(m, sendingEnded); m.Status != outbound.Sent {
		t.Errorf("the 997 of another supplier made the document %s", m.Status)
	}
	acknowledge("DAIRY", 1, 7)
	r.await(m, is(outbound.Accepted))

	m = r.await(r.send(submit.Request{}, x12Invoice("BUYER", "MILL", 8, "B-2")), is(outbound.Sent))
	got := r.next()
	if m.Partner != "mill" || got.path != "/van" || got.header.Get("Subject") != "For mill" {
		t.Errorf("the document of %s went to %s with %v", m.Partner, got.path, got.header)
	}
	r.confirm("OTHER", got)
	if m = r.await(m, sendingEnded); m.Status != outbound.Sent {
		t.Errorf("the MDN of another hub made the document %s", m.Status)
	}
	r.confirm("VAN", got)
	r.await(m, is(outbound.Delivered))
	acknowledge("MILL", 2, 8)
	r.await(m, is(outbound.Accepted))

	r.relay("VAN", x12Invoice("DAIRY", "BUYER", 2, "D-1"))
	got = r.next()
	const confirmed = `effect where partner_id = 'dairy' and target = 'acknowledgement-as2' and state = 3`
	if r.confirm("OTHER", got); r.count(confirmed) != 0 {
		t.Error("the MDN of another hub confirmed the 997")
	}
	r.confirm("VAN", got)
	wait.Until(t, "the 997 is confirmed", func() bool { return r.count(confirmed) == 1 })
}

func TestAS4ConversationIsStoredAndContinued(t *testing.T) {
	t.Parallel()
	r := newRouteRig(t)
	hub := func(route string) string {
		return `forge speaks_for: [dairy, mill], acknowledge_by: as4, send: {by: as4}, as4: {profile: edelivery-1.15, compression: none, ` +
			`from: {id: "urn:forge", role: Sender}, to: {id: "urn:buyer", role: Receiver}, unsigned: accept, unencrypted: accept, url: "URL/forge"}, ` +
			`route: {file_name: "{type}-{id}.edi", headers: {X-Route: "{partner}"}, as4: {service: "urn:edi", action: Deliver, ` + route + `}}`
	}
	r.partners("dairy types: [GENRAL]", "mill types: [GENRAL], processing: deferred",
		hub("from_role: Sender, to_role: Receiver, conversation_id: received, ref_to_message_id: received"))
	nextWith := func(text string) (got recorded) { // the recording server sends no receipts, so there can be repeats
		for !strings.Contains(got.body, text) {
			got = r.next()
		}
		return got
	}
	for _, supplier := range []string{"dairy", "mill"} {
		want := &header.Correlation{MessageID: supplier + "@forge", ConversationID: "about " + supplier, RefToMessageID: "order@buyer"}
		composed, err := as4.Compose(&as4.UserMessage{
			MessageInfo: as4.MessageInfo{Timestamp: time.Now(), MessageID: want.MessageID, RefToMessageID: want.RefToMessageID},
			From:        as4.Party{ID: "urn:forge", Role: "Sender"}, To: as4.Party{ID: "urn:buyer", Role: "Receiver"},
			Collaboration: as4.CollaborationInfo{Service: "urn:edi", Action: "Deliver", ConversationID: want.ConversationID},
		}, []as4.Payload{as4.Bytes([]byte(note(strings.ToUpper(supplier), "BUYER", 1, "N-1")), "application/edifact")}, nil, nil)
		r.check(err)
		_, err = as4.Sender{}.Send(t.Context(), r.Access.Ingress+"/as4", composed, nil)
		r.check(err)

		got := nextWith("+" + strings.ToUpper(supplier) + ":ZZ")
		requireText(t, got.body, "+CONTRL:", "urn:buyer</eb:PartyId><eb:Role>Sender<", "urn:forge</eb:PartyId><eb:Role>Receiver<",
			"<eb:ConversationId>about "+supplier+"<", "<eb:RefToMessageId>"+supplier+"@forge<", `Content-Disposition: attachment; filename="CONTRL-`)
		page, err := documents.Store{Pool: r.database.Pool}.List(t.Context(), documents.Filter{Partner: supplier})
		if r.check(err); len(page.Documents) != 1 || !cmp.Equal(page.Documents[0].AS4, want) || got.header.Get("X-Route") != supplier {
			t.Errorf("%s: the documents are %+v, and the CONTRL has %v", supplier, page.Documents, got.header)
		}
	}

	r.send(submit.Request{Partner: "forge", ConversationID: "chosen", RefToMessageID: "dairy@forge"}, note("BUYER", "FORGE", 5, "N-5"))
	requireText(t, nextWith("N-5").body, "<eb:ConversationId>chosen<", "<eb:RefToMessageId>dairy@forge<")
	r.partners("cove send: {by: folder}")
	_, err := r.submissions.Submit(t.Context(), submit.Request{ConversationID: "c", Body: strings.NewReader(note("BUYER", "COVE", 6, "N-6")), Size: -1})
	if refusal, ok := errors.AsType[*outbound.Refusal](err); !ok || refusal.Code != outbound.CodeInvalid {
		t.Errorf("a ConversationId for a folder: got %v", err)
	}
}

func TestRouteNamesDocumentsAndAcknowledgementsOnEveryChannel(t *testing.T) {
	t.Parallel()
	documentDir, acknowledgementDir := t.TempDir(), t.TempDir()
	r := newRouteRig(t, func(c *Config) { c.SendDir, c.AcknowledgementDir = documentDir, acknowledgementDir })
	const route = `route: {file_name: "{partner}_{type}_{number}_{id}.txt", content_type: text/plain, subject: "{type} {number}", ` +
		`headers: {X-Route: "to {partner}"}}, types: [GENRAL], `
	const receives = `as2: {names: [%s], signature: optional, send: {url: "URL/as2", signature: none, encryption: none, mdn: none}}, `
	r.partners("dairy "+route+fmt.Sprintf(receives, "DAIRY")+"acknowledge_by: as2, send: {by: as2}",
		"mill "+route+fmt.Sprintf(receives, "MILL")+`acknowledge_by: webhook, acknowledge_url: "URL/hook", send: {by: http, http: {url: "URL/http"}}`,
		"cove "+route+fmt.Sprintf(receives, "COVE")+"acknowledge_by: folder, send: {by: folder}")
	check := func(partner, name, subject string) {
		t.Helper()
		h := r.next().header
		if !strings.HasPrefix(h.Get("Content-Disposition"), `attachment; filename="`+partner+name) || h.Get("Subject") != subject ||
			h.Get("Content-Type") != "text/plain" || h.Get("X-Route") != "to "+partner {
			t.Errorf("%s%s has the header %v", partner, name, h)
		}
	}
	for _, partner := range []string{"dairy", "mill"} {
		m := r.send(submit.Request{}, note("BUYER", strings.ToUpper(partner), 1, `../"N"`))
		check(partner, "_GENRAL_____N__"+m.ID.String()+`.txt"`, "GENRAL ../_N_")
		r.relay(strings.ToUpper(partner), note(strings.ToUpper(partner), "BUYER", 1, "N-1"))
		check(partner, "_CONTRL__", "CONTRL")
	}

	m := r.await(r.send(submit.Request{}, note("BUYER", "COVE", 1, "N-2")), sendingEnded)
	text, err := os.ReadFile(filepath.Join(documentDir, "cove", "cove_GENRAL_N-2_"+m.ID.String()+".txt"))
	if err != nil || !bytes.Contains(text, []byte("N-2")) {
		t.Errorf("got %q, %v", text, err)
	}
	r.relay("COVE", note("COVE", "BUYER", 1, "N-1"))
	wait.Until(t, "the CONTRL is written", func() bool {
		files, err := filepath.Glob(filepath.Join(acknowledgementDir, "cove", "cove_CONTRL__*.txt"))
		return err == nil && len(files) == 1
	})
}

func TestChangedRouteAppliesOnlyWhileThePartnerCanHaveNoCopy(t *testing.T) {
	t.Parallel()
	r := newRouteRig(t)
	configure := func(version string) {
		r.partners(fmt.Sprintf(`dairy send: {by: http, http: {url: "URL/in"}}, route: {file_name: "%s-{id}", subject: %[1]s}`, version))
	}
	var m *outbound.Message
	// attempt answers the next attempts with a status, and returns the file name and Subject of the first.
	attempt := func(status int32, start func()) string {
		r.status.Store(status)
		start()
		h := r.next().header
		return strings.TrimPrefix(h.Get("Content-Disposition"), `attachment; filename="`)[:2] + " " + h.Get("Subject")
	}
	resend := func() {
		_, err := r.submissions.Store.Act(t.Context(), r.await(m, sendingEnded), outbound.Request{Action: outbound.Resend, By: "test"})
		r.check(err)
	}
	configure("v1")
	got := []string{attempt(http.StatusBadRequest, func() { m = r.send(submit.Request{}, note("BUYER", "DAIRY", 1, "N-1")) })}
	configure("v2") // it was rejected
	got = append(got, attempt(http.StatusGatewayTimeout, resend))
	configure("v3") // it may have arrived, and is repeated until it is rejected
	r.status.Store(http.StatusBadRequest)
	r.await(m, sendingEnded)
	for len(r.requests) > 1 {
		r.next()
	}
	got = append(got, attempt(http.StatusOK, func() {}), attempt(http.StatusOK, resend))
	if diff := cmp.Diff([]string{"v1 v1", "v2 v2", "v2 v2", "v2 v3"}, got); diff != "" {
		t.Error(diff)
	}
}

// isa13 returns the control number of the next request, which must contain text.
func (r *routeRig) isa13(text string) string {
	r.t.Helper()
	body := r.next().body
	requireText(r.t, body, text)
	return strings.Split(body, "*")[13]
}

func TestDocumentsAndAcknowledgementsBehindAHubNeverShareANumber(t *testing.T) {
	t.Parallel()
	r := newRouteRig(t)
	r.partners("dairy", "mill send: {by: none, first_control_number: 90000}", as2Hub("van", "mdn: none", ""))
	var got []string
	acknowledge := func(reference int) {
		for _, supplier := range []string{"DAIRY", "MILL"} {
			r.relay("VAN", x12Invoice(supplier, "BUYER", reference, fmt.Sprint("D-", reference)))
			got = append(got, r.isa13("ST*997"))
		}
	}
	refused := func(reference int) {
		t.Helper()
		body := strings.NewReader(x12Invoice("BUYER", "MILL", reference, "B-0"))
		_, err := r.submissions.Submit(t.Context(), submit.Request{Partner: "van", Body: body, Size: -1})
		if refusal, ok := errors.AsType[*outbound.Refusal](err); !ok || refusal.Code != outbound.CodeNumberReused {
			t.Errorf("a finished interchange with the number %d: got %v", reference, err)
		}
	}
	assign := func(supplier, number string) {
		r.partners(as2Hub("van", "mdn: none", "send: {by: as2, renumber: true},"))
		r.send(submit.Request{Partner: "van"}, x12Invoice("BUYER", supplier, 1, number))
		got = append(got, r.isa13(number))
	}
	acknowledge(1) // each supplier leases 100 numbers
	r.partners(as2Hub("van", "mdn: none", "send: {by: as2},"))
	refused(90000)
	assign("DAIRY", "B-1")
	assign("MILL", "B-2")
	acknowledge(2)

	r.partners("mill send: {by: none, first_control_number: 700000000}", as2Hub("van", "mdn: none", "send: {by: as2},"))
	refused(900000050)
	acknowledge(3)
	assign("MILL", "B-3")
	r.partners("mill send: {by: none, first_control_number: 900000002}")
	assign("MILL", "B-4")
	want := []string{"000000001", "000090000", "000000101", "000090100", "500000001", "500000001", "500000002", "900000002",
		"700000000", "900000003"}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}
}

func TestAcknowledgementsLeaveDuringAPause(t *testing.T) {
	t.Parallel()
	r := newRouteRig(t)
	r.partners("dairy", "mill", as2Hub("van", "mdn: none", ""))
	r.status.Store(http.StatusServiceUnavailable)
	r.relay("VAN", x12Invoice("DAIRY", "BUYER", 1, "D-1"))
	r.next()
	r.partners("dairy state: paused", as2Hub("van", "mdn: none", "state: paused,"))
	r.status.Store(http.StatusOK)
	wait.Until(t, "the 997 is delivered", func() bool {
		_, err := r.database.Pool.Exec(t.Context(), `update effect set due_at = now() where state <> 3 and lease_id is null;
			update effect_pause set due_at = now()`)
		r.check(err)
		return r.count(`effect where partner_id = 'dairy' and target = 'acknowledgement-as2' and state = 3`) == 1
	})
}
