package httpapi_test

import (
	"errors"
	"fmt"
	"net/http"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/edigw/edigw/internal/payables/erp/adapter"
	"github.com/edigw/edigw/internal/payables/erp/httpapi"
)

func TestOnlyAFailureThatNoInvoiceCanCauseConcernsTheDestination(t *testing.T) {
	for status, want := range map[int]bool{
		200: true, 302: true, 401: true, 429: true, 503: true, 400: false, 403: false, 409: false, 500: false, 504: false,
	} {
		a, _ := open(t, env, func(w http.ResponseWriter, _ *http.Request) {
			w.WriteHeader(status)
			fmt.Fprint(w, maintenance)
		})
		_, err := a.Deliver(t.Context(), invoice())
		if errors.Is(err, adapter.ErrUnavailable) != want || errors.Is(err, adapter.ErrLoginRefused) != (status == 401) {
			t.Errorf("status %d has the wrong class: %v", status, err)
		}
	}
}

func TestConcurrentDeliveriesShareATokenAndKeepTheirConnections(t *testing.T) {
	const concurrent, rounds = 32, 8
	var issued, connections, arrived atomic.Int32
	var seen sync.Map
	var full [rounds]chan struct{}
	for i := range full {
		full[i] = make(chan struct{})
	}
	a, _ := open(t, env, func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/token" {
			issued.Add(1)
			if r.FormValue("audience") != "https://erp.example/api" {
				t.Errorf("token request: %v", r.Form)
			}
			w.Header().Set("Content-Type", "application/json")
			fmt.Fprint(w, `{"access_token": "abc", "token_type": "BearerToken", "expires_in": "3599"}`) // as from Apigee
			return
		}
		if r.Header.Get("Authorization") != "Bearer abc" {
			t.Errorf("headers: %v", r.Header)
		}
		if _, known := seen.LoadOrStore(r.RemoteAddr, true); !known {
			connections.Add(1)
		}
		n := arrived.Add(1)
		if n%concurrent == 0 {
			close(full[(n-1)/concurrent])
		}
		<-full[(n-1)/concurrent]
		reply(201, "")(w, r)
	}, "auth=oauth2", "token_url=/token", "client_id=edigw", "client_secret=stored:client_secret",
		"token_parameters=audience=https://erp.example/api")
	for range rounds {
		var running sync.WaitGroup
		for range concurrent {
			running.Go(func() {
				if _, err := a.Deliver(t.Context(), invoice()); err != nil {
					t.Error(err)
				}
			})
		}
		running.Wait()
	}
	// A stalled test can lose its idle connections.
	if issued.Load() != 1 || connections.Load() > 3*concurrent {
		t.Errorf("%d tokens and %d connections for %d requests", issued.Load(), connections.Load(), arrived.Load())
	}
}

func TestInvalidTokenParametersAreRefused(t *testing.T) {
	for _, parameters := range []string{"https://erp.example/api", "a=%zz", "grant_type=password", "client_secret=x"} {
		kind := httpapi.Kind()
		_, err := kind.Complete(adapter.Settings{"url": "https://erp.example/in", "auth": "oauth2", "client_id": "edigw",
			"token_url": "https://erp.example/token", "client_secret": "stored:client_secret", "token_parameters": parameters}, env)
		if e, ok := errors.AsType[*adapter.SettingError](err); !ok || e.Field != "token_parameters" {
			t.Errorf("%s: %v", parameters, err)
		}
	}
}
