//go:build integration

package scenarios_test

import (
	"crypto/sha256"
	"fmt"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/outbound"
	"github.com/edigw/edigw/test/eventschema"
)

func TestSubmissionsAreCollectedByCount(t *testing.T) {
	const size = 120 // needs several chunks, and counts of one to three digits
	for syntax, document := range map[string]func(n int) string{
		"edifact": func(n int) string { return invoic(fmt.Sprint("REF-", n%2), fmt.Sprint("RE-", n)) },
		"x12":     func(n int) string { return x850(fmt.Sprint("00012", n%2), fmt.Sprint("PO-", n)) },
	} {
		t.Run(syntax, func(t *testing.T) {
			r := newRig(t, fmt.Sprintf("first_control_number: 99, batch: {max_documents: %d, max_wait: 1h}", size))
			first := r.submit("1", document(1)+document(2), outbound.Queued)
			before := r.content(first)
			for n := 3; n <= size; n++ {
				if r.take() != nil {
					t.Fatalf("the interchange leaves before document %d", n)
				}
				m := r.submit(fmt.Sprint(n), document(n), outbound.Queued)
				if m.ID != first.ID || m.ControlReference != first.ControlReference || m.Key != fmt.Sprint(n) || m.DocumentCount != n {
					t.Fatalf("submission %d gives %+v", n, m)
				}
			}
			if r.content(first) != before {
				t.Error("the content changed for a reader that had loaded the message earlier")
			}
			if next := r.submit("next", document(size+1), outbound.Queued); next.ID == first.ID || !strings.HasSuffix(next.ControlReference, "100") {
				t.Errorf("the next submission gives %+v", next)
			}
			if r.runFor(0); len(r.channel.sent) != 1 {
				t.Fatalf("%d interchanges were sent", len(r.channel.sent))
			}
			m, sent := r.is(first, outbound.Delivered), r.channel.sent[0].Content
			if r.valid(sent, size); m.SHA256 != fmt.Sprintf("%x", sha256.Sum256([]byte(sent))) || m.Submissions != size-1 {
				t.Errorf("the message is %+v", m.Description)
			}
			var stored string // as an earlier release reads it
			r.check(r.pool.QueryRow(t.Context(), `
				select convert_from(string_agg(body, '' order by seq), 'UTF8') from outbound_chunk join outbound_message using (content_id)
				where outbound_id = $1`, m.ID).Scan(&stored))
			if stored != sent {
				t.Error("the chunks differ from what was sent")
			}
			r.valid(r.content(r.must(m, outbound.Reissue)), size)
			eventschema.Check(t, r.pool, "outbound.queued")
		})
	}
}
