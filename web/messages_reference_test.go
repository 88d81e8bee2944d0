package web

import (
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/testkit/webtest"
)

func TestMessagesAreFoundByWhatIsQuoted(t *testing.T) {
	t.Parallel()
	r := serve(webtest.WithVAN(t))
	webtest.Quarantined(t, r.Rig)
	bare := webtest.Invoice{Reference: "410", Number: "41", Total: "119.00"}.Text()
	r.Receive("acme", "", bare+"\n")
	r.Receive("acme", "again", bare)
	r.Receive("bolt", "", webtest.Invoice{Reference: "41", Number: "B-1", Total: "119.00", Sender: "9520001000027"}.Text())
	const carried, refused, own, daily = "acme [RE-1] delivered", "acme [] delivered", "acme [41] delivered", "bolt [B-1] delivered"

	r.FindsLines("message_id=as2:NORTH:forged", refused)
	r.FindsLines("message_id=as2:NORTH:forged&partner=bolt")
	r.FindsLines("message_id=as2:NORTH:other")
	r.FindsLines("message_id=http:north:v%5C:1&partner=acme", carried)
	r.FindsLines("reference=v:1&partner=acme", carried)
	r.FindsLines("reference=again", own)
	r.FindsLines("reference=41", daily, own, own, carried)
	r.FindsLines("reference=41&document=RE-1", carried)
	r.FindsLines("reference=4")

	session := r.sessionOf(accounts.Viewer, 0, 0)
	for typed, want := range map[string]string{
		"<forged>": `data-result="unverified"`, "v:1": "RE-1", "41": "B-1", "RE-9": say("messages.none_by_number"),
		fmt.Sprintf("%x", webtest.SHA256(bare)): ":14:410", fmt.Sprintf("%x", webtest.SHA256(bare+"\n")): say("messages.none_by_digest"),
	} {
		to := "/messages?q=" + url.QueryEscape(typed)
		if a := r.browse(session, http.MethodGet, to, nil); !strings.Contains(a.Body, want) {
			t.Errorf("%s: %d, without %q", to, a.Status, want)
		}
	}
}
