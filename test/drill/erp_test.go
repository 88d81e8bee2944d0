//go:build integration && long && linux

package drill_test

import (
	"encoding/json"
	"io"
	"net/http"
	"regexp"
	"strings"
	"sync/atomic"

	"github.com/shopspring/decimal"
)

// mockERP is an HTTP ERP that gives little protection: it books whatever is posted, even under a known key, and its lookup
// forgets withdrawn drafts and closed years.
type mockERP struct {
	*oracle                   // its lock also guards byKey
	byKey   map[string]*entry // what the lookup finds
	url     string

	unavailable atomic.Int64 // the number of bookings that will get status 503
	unanswered  atomic.Int64 // the number of bookings that will lose their response
}

// entry is an invoice in the ERP.
type entry struct {
	*invoice
	amount int // in cents; negative for a credit
	booked int // the working day
	status string
}

func (e *entry) isLive() bool { return e.status != "refused" }

func (e *mockERP) handler() http.Handler {
	mux := http.NewServeMux()
	route := func(pattern string, serve func(key string, body []byte) (int, any)) {
		mux.HandleFunc(pattern, func(w http.ResponseWriter, r *http.Request) {
			body, err := io.ReadAll(r.Body)
			if err != nil {
				panic(http.ErrAbortHandler)
			}
			key := r.PathValue("key")
			if key == "" {
				key = strings.Trim(r.Header.Get("Idempotency-Key"), `"`)
			}
			e.mu.Lock()
			defer e.mu.Unlock()
			status, answer := serve(key, body)
			w.Header().Set("Content-Type", "application/json")
			w.WriteHeader(status)
			_ = json.NewEncoder(w).Encode(answer) // fails only if the gateway has been killed
		})
	}
	route("POST /invoices", e.post)
	route("GET /invoices/{key}", func(key string, _ []byte) (int, any) { return http.StatusOK, e.answer(key) })
	route("POST /statuses", e.statuses)
	route("POST /withdrawals/{key}", e.withdraw)
	return mux
}

var (
	ublNumber = regexp.MustCompile(`<cbc:ID>([^<]+)`)
	ublAmount = regexp.MustCompile(`<cbc:PayableAmount[^>]*>(-?[0-9.]+)`)
)

func (e *mockERP) post(key string, ubl []byte) (int, any) {
	if e.unavailable.Add(-1) >= 0 {
		return http.StatusServiceUnavailable, nil
	}
	number, amount := ublNumber.FindSubmatch(ubl), ublAmount.FindSubmatch(ubl)
	if number == nil || amount == nil || e.byNumber[string(number[1])] == nil {
		e.violations = append(e.violations, "the ERP got an invoice that nobody sent: "+string(ubl))
		return http.StatusUnprocessableEntity, nil
	}
	cents := int(decimal.RequireFromString(string(amount[1])).Shift(2).IntPart())
	if strings.Contains(string(ubl), "CreditNoteTypeCode") {
		cents = -cents
	}
	e.byKey[key] = &entry{invoice: e.byNumber[string(number[1])], amount: cents, booked: e.today, status: "taken"}
	e.book(e.byKey[key])
	if e.unanswered.Add(-1) >= 0 {
		panic(http.ErrAbortHandler)
	}
	return http.StatusCreated, e.answer(key)
}

func (e *mockERP) answer(key string) map[string]any {
	answer := map[string]any{"idempotency_key": key, "found": e.byKey[key] != nil}
	if x := e.byKey[key]; x != nil {
		answer["id"] = key
		answer["status"] = x.status
	}
	return answer
}

func (e *mockERP) statuses(_ string, body []byte) (int, any) {
	var request struct {
		Keys []string `json:"idempotency_keys"`
	}
	if err := json.Unmarshal(body, &request); err != nil {
		return http.StatusBadRequest, err.Error()
	}
	answers := []any{}
	for _, key := range request.Keys {
		answers = append(answers, e.answer(key))
	}
	return http.StatusOK, map[string]any{"invoices": answers}
}

func (e *mockERP) withdraw(key string, _ []byte) (int, any) {
	x := e.byKey[key]
	if x == nil || x.status == "paid" {
		return http.StatusConflict, nil
	}
	x.status = "refused"
	return http.StatusOK, e.answer(key)
}

// tidy deletes the withdrawn drafts, and archives the entries that are over 600 days old.
func (e *mockERP) tidy() {
	e.mu.Lock()
	defer e.mu.Unlock()
	for key, x := range e.byKey {
		if !x.isLive() || e.workdays[x.booked].date.AddDate(0, 0, 600).Before(e.workdays[e.today].date) {
			delete(e.byKey, key)
		}
	}
}

// pay is the payment run at the end of a working day. A clerk first removes the entries that have ended; the oracle has
// checked that the queue asks for that.
func (e *mockERP) pay() {
	e.mu.Lock()
	defer e.mu.Unlock()
	for _, x := range e.byKey {
		if x.verdict == toReject || x.verdict == toCancel || x.amount != x.cents {
			x.status = "refused"
		} else if x.isLive() {
			x.status = "paid"
		}
	}
}
