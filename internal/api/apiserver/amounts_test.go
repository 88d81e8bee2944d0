package apiserver

import (
	"encoding/json"
	"errors"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/store/accounts"
)

func TestARouteCannotBypassRedaction(t *testing.T) {
	t.Parallel()
	write := func(c *call) error { _, _ = c.w.Write([]byte("119.00")); return nil }
	for name, rt := range map[string]Route{
		"undeclared":          {Method: "GET", Path: "/new", do: write},
		"writes its own body": {Method: "GET", Path: "/documents", amounts: redactsAmounts, do: write},
	} {
		w := httptest.NewRecorder()
		err := (&call{route: &rt, w: w, who: accounts.Identity{Role: accounts.Admin, AmountsWithheld: true}}).run()
		if p, ok := errors.AsType[*api.Problem](err); !ok || p.Status != http.StatusForbidden || w.Body.Len() > 0 {
			t.Errorf("%s: %v, body %q", name, err, w.Body)
		}
	}
}

func TestRedactionCopiesAndMasks(t *testing.T) {
	t.Parallel()
	type item struct {
		Number string          `json:"number"`
		Cause  string          `json:"cause"`
		Quote  string          `json:"quote,omitempty" amounts:"omit"`
		Stored json.RawMessage `json:"stored"`
	}
	shared := []*item{{"RE 17", "AS2 total 1 234,50 is not EUR99", "7", json.RawMessage(`{"net_amount":5,"lines":2,"note":"5.00"}`)}}
	before, _ := json.Marshal(shared) // cannot fail
	redacted, err := withoutAmounts(shared)
	got, _ := json.Marshal(redacted)
	if want := `[{"number":"RE 17","cause":"AS2 total ••• is not EUR•••","stored":{"lines":2,"note":"•••"}}]`; err != nil || string(got) != want {
		t.Errorf("got %s, %v; want %s", got, err, want)
	}
	if after, _ := json.Marshal(shared); string(after) != string(before) {
		t.Errorf("the original changed to %s", after)
	}
}
