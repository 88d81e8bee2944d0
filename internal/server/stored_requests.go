package server

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"slices"
	"time"

	"github.com/edigw/edigw/as2"
	"github.com/edigw/edigw/as4"
	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/api/locale"
	"github.com/edigw/edigw/internal/outbound/channel"
	"github.com/edigw/edigw/internal/store/journal"
	"github.com/edigw/edigw/partners"
)

// A request that failed verification is stored as it arrived. To re-evaluate it, it is passed to the handler of its transport
// again, with the partner's present settings and a clock that shows the time of its arrival. From there it takes the path of any
// delivery, so the ordinary keys make it take effect once, and the receipt log covers it after a restore.

// maxAttempts limits the refused requests under one transport ID that are read. It equals a partner's daily quota.
const maxAttempts = 1000

// journalKeyLength is the number of characters of a transport ID by which the journal finds its rows.
const journalKeyLength = 200

// reauthentication is the re-evaluation of one refused message.
type reauthentication struct {
	*Server
	receive receiveFunc
	by      gateway.Person
	dryRun  bool
	partner *partners.Partner
	result  gateway.Replayed
}

// reauthenticate returns the implementation of backend.Services.Reauthenticate.
func (s *Server) reauthenticate(receive receiveFunc) func(context.Context, gateway.Person, *journal.Delivery, bool) (*gateway.Replayed, error) {
	return func(ctx context.Context, by gateway.Person, row *journal.Delivery, dryRun bool) (*gateway.Replayed, error) {
		x := &reauthentication{Server: s, receive: receive, by: by, dryRun: dryRun, partner: s.Admin.directory.Partner(row.Partner),
			result: gateway.Replayed{Partner: row.Partner, MessageID: row.ID.String(), SHA256: fmt.Sprintf("%x", row.SHA256),
				Verdict: string(gateway.Reevaluation), Dry: dryRun}}
		return x.run(context.WithoutCancel(ctx), row)
	}
}

func notReauthenticated(code gateway.RefusalCode, key string, args ...any) error {
	return &gateway.Refusal{Code: code, Why: []string{locale.Say("reauthenticate."+key, args...)}}
}

// run tries every stored attempt of the message, because anyone can send a request under the ID of a genuine one.
func (x *reauthentication) run(ctx context.Context, latest *journal.Delivery) (*gateway.Replayed, error) {
	if x.partner == nil || !x.partner.CanDeliver() {
		return nil, notReauthenticated(gateway.NotApplicable, "inactive", latest.Partner)
	}
	attempts, err := x.attemptsOf(ctx, latest)
	if err != nil {
		return nil, err
	}
	var obstacle error
	processed := false
	for _, row := range attempts {
		switch err := x.replay(ctx, row); {
		case err == nil:
			processed = true
		case errors.As(err, new(*gateway.Refusal)), errors.As(err, new(*stillRefused)):
			obstacle = err
		default:
			return nil, err
		}
		if processed && x.dryRun { // it would count the documents of each copy
			break
		}
	}
	if processed {
		return &x.result, nil
	}
	if still, ok := errors.AsType[*stillRefused](obstacle); ok {
		x.result.State = dedup.Refused.String()
		x.result.Refused = 1
		x.result.Diagnosis = still.diagnosis
		return &x.result, nil
	}
	return nil, obstacle
}

// attemptsOf returns the refused requests with the transport ID of a row, oldest first.
func (x *reauthentication) attemptsOf(ctx context.Context, latest *journal.Delivery) ([]*journal.Delivery, error) {
	if latest.TransportID == "" {
		return []*journal.Delivery{latest}, nil
	}
	key := journal.Key{Partner: latest.Partner, ID: fmt.Sprintf("%.*s", journalKeyLength, latest.TransportID)}
	rows, err := journal.Reader{Pool: x.database.Pool}.List(ctx, journal.Filter{Partners: []string{latest.Partner},
		Keys: []journal.Key{key}, Under: latest.TransportID, Verdict: latest.Verdict, Limit: maxAttempts})
	rows = slices.DeleteFunc(rows, func(d *journal.Delivery) bool { return d.ID == latest.ID || d.Rule == journal.Reauthenticated })
	rows = append(rows, latest)
	slices.SortStableFunc(rows, func(a, b *journal.Delivery) int { return bytes.Compare(a.ID[:], b.ID[:]) })
	return rows, err
}

// stillRefused reports that the transport or the gateway has refused a stored request again.
type stillRefused struct{ diagnosis *journal.Diagnosis }

// Error implements error.
func (r *stillRefused) Error() string { return r.diagnosis.Cause }

// replay authenticates and processes one stored request.
func (x *reauthentication) replay(ctx context.Context, row *journal.Delivery) error {
	if x.clock.Now().Sub(row.Received) >= x.partner.Retention.DedupWindow {
		return notReauthenticated(gateway.NoLongerKept, "too_old")
	}
	request, err := x.storedRequest(ctx, row)
	if err != nil {
		return err
	}
	var response storedResponse
	var result error
	reached := false // the transport has passed on a message, an MDN or a fault
	x.handlerAsOf(row, func(err error) {
		reached = true
		result = err
	}).ServeHTTP(&response, request)
	switch {
	case reached:
	case response.status >= http.StatusInternalServerError:
		result = gateway.ErrBusy
	case row.Transport == as4.Transport && response.isReceipt(): // a message to the test service, which has no effect
		x.result.State = dedup.Accepted.String()
	default:
		result = notReauthenticated(gateway.NotApplicable, "no_agreement")
	}
	if result != nil || x.dryRun {
		return result
	}
	return journal.Reader{Pool: x.database.Pool}.SetReauthenticated(ctx, row)
}

// storedRequest rebuilds the request of a journal row. A TLS client certificate is not part of it.
func (x *reauthentication) storedRequest(ctx context.Context, row *journal.Delivery) (*http.Request, error) {
	notKept := notReauthenticated(gateway.NoLongerKept, "not_kept")
	if row.Payload == nil || row.Transport != as2.Transport && row.Transport != as4.Transport {
		return nil, notKept
	}
	exhibits, err := journal.ReadEvidence(ctx, x.database.Pool, row.Partner, *row.Payload, *row.PayloadIn)
	if err != nil {
		return nil, err
	}
	i := slices.IndexFunc(exhibits, func(e journal.ExhibitReader) bool { return e.Name == gateway.RequestExhibit })
	if i < 0 {
		return nil, notKept
	}
	entity, err := io.ReadAll(exhibits[i])
	if errors.Is(err, journal.ErrPurged) {
		return nil, notKept
	} else if err != nil {
		return nil, err
	}
	header, body, err := channel.ReadEntity(entity)
	if err != nil {
		return nil, err
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, "/"+row.Transport, bytes.NewReader(body))
	if err != nil {
		return nil, err
	}
	request.Header = header
	return request, nil
}

// handlerAsOf returns a handler for the stored request of a row, which reports its result to done. It counts and logs no request.
// Validity periods and decryption keys are those of the arrival; a response is signed with the present key.
func (x *reauthentication) handlerAsOf(row *journal.Delivery, done func(error)) http.Handler {
	arrival := func() time.Time { return row.Received }
	then, quiet := Keyring{x.Admin.ring, arrival}, slog.New(slog.DiscardHandler)
	same := func(p *partners.Partner) *partners.Partner { // the names may belong to another partner by now
		if p == nil || p.ID != row.Partner {
			return nil
		}
		return p
	}
	receive := func(ctx context.Context, d *gateway.Delivery) (*gateway.Receipt, error) {
		r, err := x.process(ctx, row, d)
		done(err)
		return r, err
	}
	if row.Transport == as4.Transport {
		h := x.newAS4Handler(receive)
		h.ByParties = func(from, fromType, to, toType string) *partners.Partner {
			return same(x.Admin.directory.ByAS4(from, fromType, to, toType))
		}
		h.Decrypters = then.as4Decrypters
		h.Now = arrival
		h.Log = quiet
		h.Client, h.Admit, h.Reserve, h.Metrics = nil, nil, nil, nil
		return h
	}
	h := x.newAS2Handler(receive)
	h.ByName = func(from, to string) *partners.Partner { return same(x.Admin.directory.ByAS2(from, to)) }
	h.Keys = func(ctx context.Context, organisation string, purpose as2.Purpose) ([]as2.Key, error) {
		if purpose == as2.ForDecryption {
			return then.AS2Keys(ctx, organisation, purpose)
		}
		return x.keyring().AS2Keys(ctx, organisation, purpose)
	}
	notify := h.Notify
	h.Notify = func(ctx context.Context, p *partners.Partner, n *as2.Notification, m *as2.Opened) (awaited bool, why, err error) {
		if err = x.admit(ctx, row, m.Signed); err == nil && !x.dryRun {
			awaited, why, err = notify(ctx, p, n, m)
		}
		if err == nil {
			x.result.State = dedup.Accepted.String()
		}
		done(err)
		return awaited, why, err
	}
	h.Now = arrival
	h.Log = quiet
	h.Client, h.Admit, h.Reserve, h.Metrics = nil, nil, nil, nil
	return h
}

// admit requires a verified signature, even of a partner that need not sign: a stored request may be anyone's. It writes the
// audit entry before the request can take effect.
func (x *reauthentication) admit(ctx context.Context, row *journal.Delivery, signed bool) error {
	switch {
	case !signed:
		return notReauthenticated(gateway.NotApplicable, "unsigned")
	case x.dryRun:
		return nil
	}
	return x.Admin.recordAct(ctx, x.database.Pool, gateway.Act{By: x.by, Action: "message.re-evaluated", Subject: row.ID.String(),
		Partner: row.Partner, Detail: map[string]any{"transport_id": row.TransportID, "arrived_at": row.Received}})
}

// process receives the delivery that a transport has made of a stored request.
func (x *reauthentication) process(ctx context.Context, row *journal.Delivery, d *gateway.Delivery) (*gateway.Receipt, error) {
	if d.Fault != nil {
		return nil, &stillRefused{d.Diagnosis}
	}
	if err := x.admit(ctx, row, d.Signer != ""); err != nil {
		return nil, err
	}
	d.StoredAt = row.Received
	d.Queued = row.Received
	d.Received = x.clock.Now()
	d.Remote = row.Remote
	// The sender has had its MDN, and gets no second one unless it repeats the request (RFC 2298).
	d.Elsewhere = nil
	d.UnsentReceipt = ""
	receive := x.receive
	if x.dryRun {
		receive = x.gateway.Foresee
	}
	r, err := receive(ctx, d)
	if rejection, ok := errors.AsType[*gateway.Rejection](err); ok {
		return nil, &stillRefused{&journal.Diagnosis{Cause: rejection.Reason, Detail: rejection.Detail}}
	}
	paused, isPaused := errors.AsType[*gateway.Paused](err)
	switch {
	case isPaused && paused.Others != nil:
		return nil, notReauthenticated(gateway.NotApplicable, "partly_paused", paused.Partner)
	case isPaused:
		return nil, notReauthenticated(gateway.NotApplicable, "inactive", paused.Partner)
	case errors.Is(err, gateway.ErrCrowded):
		return nil, gateway.ErrBusy
	case err != nil:
		return nil, err
	}
	x.count(r)
	return r, nil
}

// count adds the documents of a receipt to the result.
func (x *reauthentication) count(r *gateway.Receipt) {
	x.result.State = r.Outcome()
	if r.Repeat {
		return
	}
	x.result.Posted += r.Posted
	for _, item := range r.Items {
		var ic gateway.InterchangeReceipt
		if json.Unmarshal(item.JSON, &ic) != nil {
			continue
		}
		if ic.Alert != "" && len(ic.Documents) == 0 { // the whole interchange is held as a drift
			x.result.Held++
		}
		for _, d := range ic.Documents {
			switch d.State {
			case dedup.Held.String():
				x.result.Held++
			case dedup.RefusedMsg.String():
				x.result.Refused++
			case dedup.DeadMsg.String():
				x.result.Dead++
			}
		}
	}
}

// storedResponse takes the response to a stored request, which is sent nowhere.
type storedResponse struct {
	bytes.Buffer
	status int
}

func (r *storedResponse) Header() http.Header              { return http.Header{} }
func (r *storedResponse) WriteHeader(status int)           { r.status = status }
func (r *storedResponse) SetReadDeadline(time.Time) error  { return nil }
func (r *storedResponse) SetWriteDeadline(time.Time) error { return nil }
func (r *storedResponse) Flush()                           {}

// isReceipt reports whether the response is an AS4 receipt. An error signal has the same HTTP status.
func (r *storedResponse) isReceipt() bool { return bytes.Contains(r.Bytes(), []byte("<eb:Receipt")) }
