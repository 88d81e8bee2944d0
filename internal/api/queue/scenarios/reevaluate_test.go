package scenarios_test

import (
	"encoding/json"
	"testing"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/queue"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/testkit/webtest"
)

// reevaluate does what `edigw messages re-evaluate` does, and returns the numbers of all stored documents.
func (r *rig) reevaluate(query string) string {
	r.T.Helper()
	var list api.Page[api.RefusedLetter]
	r.Get(accounts.Operator, "/messages/refused"+query, &list)
	for _, l := range list.Items {
		body, err := json.Marshal(api.Letters{Letters: []api.LetterRef{{Partner: l.Partner, MessageID: l.MessageID, SHA256: l.SHA256}}})
		r.must(err)
		r.ask("POST", "/messages/re-evaluate", string(body))
	}
	return r.One(`select coalesce(string_agg(number, ' ' order by number), '') from document`)
}

func TestReevaluationPostsADismissedInterchangeOnlyIfItIsNamed(t *testing.T) {
	t.Parallel()
	const hub = webtest.Configuration + "speaks_for: [acme]\n"
	for name, c := range map[string]struct {
		sender, before, after string
		batch                 bool
	}{
		"unsupported type":            {"acme", withSettings("types: [DESADV]", ""), webtest.Configuration, false},
		"sender not allowed":          {"bolt", webtest.Configuration, hub, false},
		"sender not allowed, a batch": {"bolt", webtest.Configuration, hub, true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := newRig(t)
			r.MustApply(c.before)
			r.Receive(c.sender, "first", invoice("acme", 1))
			dismissed := r.wantRowOfRejections()
			r.dismiss(dismissed)
			if c.batch {
				r.Receive(c.sender, "second", invoice("acme", 1)+invoice("acme", 2))
			} else {
				r.Receive(c.sender, "second", invoice("acme", 2))
			}
			r.MustApply(c.after)
			if got := r.reevaluate(""); got != "RE-2" {
				t.Errorf("re-evaluating everything has posted %q, want RE-2", got)
			}
			if got := r.reevaluate("?partner=" + c.sender + "&message_id=" + dismissed.Members[0].Letter.MessageID); got != "RE-1 RE-2" {
				t.Errorf("naming the dismissed message has led to %q", got)
			}
		})
	}
}

func (r *rig) wantRowOfRejections() queue.Item {
	r.T.Helper()
	rows := r.rows("rejection")
	if len(rows) != 1 {
		r.T.Fatalf("%d rows of rejections, want 1", len(rows))
	}
	return rows[0]
}
