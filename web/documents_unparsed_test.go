package web

import (
	"net/url"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/format/formats"
	"github.com/edigw/edigw/internal/store/accounts"
)

func TestUnparsedFileAndItsDriftAreShown(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.Gateway.Formats = formats.All(nil)
	r.MustApply("kind: Partner\nid: depot\norganisation: north\nidentifiers: [{id: DEPOT}]\ntypes: [FILE]\n")
	const stock = "item;quantity\n4711;12\n"
	key := r.Receive("depot", "monday", stock).Keys[0]
	alert := r.Receive("depot", "monday", stock+"4712;3\n").AlertID
	document := r.One(`select document_id::text from document where partner_id = 'depot'`)
	for path, want := range map[string]string{
		"/documents?partner=depot":               document,
		"/documents/" + document:                 "FILE",
		"/messages?q=" + url.QueryEscape(key):    key[len("file:"):][:64],
		"/messages/depot/" + url.PathEscape(key): document,
		"/drift/" + alert.String():               "it has 22 bytes, and the new payload has 29",
	} {
		if page := r.pageAs(accounts.Admin, path); !strings.Contains(page, want) {
			_, main, _ := strings.Cut(page, "<main")
			t.Errorf("%s lacks %q:\n%s", path, want, main)
		}
	}
}
