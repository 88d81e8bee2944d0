package httpapi_test

import (
	"errors"
	"io"
	"net/http"
	"testing"

	"github.com/edigw/edigw/internal/payables/erp/adapter"
	"github.com/edigw/edigw/internal/payables/erp/httpapi"
	"github.com/edigw/edigw/internal/store/outbox"
)

func TestAChangeOfAnEntryMustShowInTheAnswer(t *testing.T) {
	retried := errors.New("retried")
	for _, c := range []struct {
		action string
		status int
		body   string
		want   error
	}{
		{"withdraw", 200, echo + `, "status": "refused"}`, nil},
		{"withdraw", 200, echo + `, "status": "posted"}`, outbox.ErrInconclusive},
		{"withdraw", 200, echo + `, "found": false}`, outbox.ErrInconclusive},
		{"withdraw", 200, `{"status": "refused"}`, outbox.ErrInconclusive},
		{"withdraw", 204, "", outbox.ErrInconclusive},
		{"withdraw", 404, "", adapter.ErrFinal},
		{"withdraw", 409, "posted", adapter.ErrFinal},
		{"withdraw", 200, maintenance, retried},
		{"withdraw", 0, "", retried},
		{"block", 200, echo + `, "blocked": true}`, nil},
		{"block", 200, echo + `, "blocked": true, "status": "paid"}`, outbox.ErrInconclusive},
		{"block", 200, echo + `, "blocked": false}`, outbox.ErrInconclusive},
		{"block", 429, "", retried},
		{"block", 503, "", retried},
		{"unblock", 200, echo + `, "blocked": false}`, nil},
		{"unblock", 200, echo + `}`, outbox.ErrInconclusive},
	} {
		a, _ := open(t, env, func(w http.ResponseWriter, r *http.Request) {
			body := string(must(io.ReadAll(r.Body)))
			if r.URL.Path != "/change/"+id || body != `{"action":"`+c.action+`","idempotency_key":"`+id+`"}` {
				t.Errorf("%s received %s", r.URL, body)
			}
			reply(c.status, c.body)(w, r)
		}, "withdraw_url=/change/{id}", "block_url=/change/{id}")
		var err error
		if c.action == "withdraw" {
			err = a.(adapter.Withdrawer).Withdraw(t.Context(), &invoice().Ref)
		} else {
			err = a.(adapter.Blocker).SetBlock(t.Context(), &invoice().Ref, c.action == "block")
		}
		if err != nil && !errors.Is(err, adapter.ErrFinal) && !errors.Is(err, outbox.ErrInconclusive) {
			err = retried
		}
		if !errors.Is(err, c.want) {
			t.Errorf("%s answered with %d %s gives %v, want %v", c.action, c.status, c.body, err, c.want)
		}
	}
}

func TestInvalidEntryURLsAreRefused(t *testing.T) {
	const base = "https://127.0.0.1/in"
	for field, value := range map[string]string{"status_url": base + "/all", "block_url": base + "/{number}", "withdraw_url": base} {
		kind := httpapi.Kind()
		_, err := kind.Complete(adapter.Settings{"url": base, field: value}, env)
		if fault, ok := errors.AsType[*adapter.SettingError](err); !ok || fault.Field != field {
			t.Errorf("%s=%s gives %v", field, value, err)
		}
	}
}
