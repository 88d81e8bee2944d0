package web

import (
	"crypto/sha256"
	"fmt"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/testkit/webtest"
)

func TestWithdrawnAcknowledgementIsNotShownAsDelivered(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.MustApply(webtest.Cove + "acknowledge_by: folder\n")
	corrected := webtest.Invoice{Reference: "1", Number: "C-1", Total: "119.00", Sender: "9520001000034"}.Text()
	rejected := strings.Replace(corrected, "UNT+", "UNT+9", 1)
	r.Receive("cove", "", rejected)
	r.Receive("cove", "", corrected)

	path := at("messages", "cove", webtest.CoveKey)
	for payload, want := range map[string]string{rejected: "withdrawn", corrected: "pending"} {
		var s api.MessageStatus
		r.Get(accounts.Viewer, fmt.Sprintf("%s/status?sha256=%x", path, sha256.Sum256([]byte(strings.TrimSpace(payload)))), &s)
		if s.Functional.State != want || s.Functional.Remedy != "" {
			t.Errorf("got %+v, want %s", s.Functional, want)
		}
	}
	for _, page := range []string{path + "?tab=acknowledgements", "/acknowledgements"} {
		if n := strings.Count(r.pageAs(accounts.Operator, page), ">Withdrawn<"); n == 0 {
			t.Errorf("%s shows no withdrawn acknowledgement", page)
		}
	}
}
