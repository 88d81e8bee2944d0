package as4_test

import (
	"bytes"
	"fmt"
	"io"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/as4"
	"github.com/edigw/edigw/edifact"
	"github.com/edigw/edigw/internal/store/journal"
)

var bitmap = "BM" + strings.Repeat("\x01\x02\x80\xfe", 50)

func TestAttachmentsRemainInTheEvidence(t *testing.T) {
	t.Parallel()
	invoice := interchange("REF1", "R-1", "1.00")
	large := bitmap + strings.Repeat("\x01\x80", 1<<20)
	for name, parts := range map[string][]string{"before": {bitmap, invoice}, "after": {invoice, bitmap}, "spooled": {large, invoice, bitmap}} {
		t.Run(name, func(t *testing.T) {
			r := newRig(t, "")
			r.handler.Leads = edifact.Leads
			r.handler.Spool.Threshold = 64 << 10
			var payloads []as4.Payload
			for _, text := range parts {
				payloads = append(payloads, as4.Bytes([]byte(text), "application/octet-stream"))
			}
			r.received(r.compose(message("m1"), payloads...))
			var payload uuid.UUID
			var month time.Time
			if err := r.pool.QueryRow(t.Context(), `select distinct payload_id, purge_month from evidence`).Scan(&payload, &month); err != nil {
				t.Fatal(err)
			}
			exhibits, err := journal.ReadEvidence(t.Context(), r.pool, "talquist", payload, month)
			if err != nil {
				t.Fatal(err)
			}
			stored := map[string][]byte{}
			for _, x := range exhibits {
				if stored[x.Name], err = io.ReadAll(x); err != nil {
					t.Fatal(err)
				}
			}
			for i, want := range parts {
				if got := stored[fmt.Sprint("part-", i+1)]; string(got) != want {
					t.Errorf("part %d is stored as %.40q", i+1, got)
				}
			}
			if r.posted() != 1 {
				t.Errorf("%d documents, want 1", r.posted())
			}
		})
	}
}

// Without Leads, the handler treats attachments as release 0.7 did.
func TestMessageRejectedForItsAttachmentKeepsItsResponse(t *testing.T) {
	t.Parallel()
	r := newRig(t, "")
	c := r.compose(message("m1"), gzipped(interchange("REF1", "R-1", "1.00")), as4.Bytes([]byte(bitmap), "image/bmp"))
	first := r.refused(c, "EBMS:0004")
	r.serving.Lock()
	r.handler.Leads = edifact.Leads
	r.serving.Unlock()
	for range 2 {
		if retry := r.send(c); !bytes.Equal(retry.body, first.body) || r.posted() != 0 {
			t.Fatalf("%d documents after the response\n%s\nwant none after\n%s", r.posted(), retry.body, first.body)
		}
	}
	r.settings("---\nattempts: 7\n")
	r.received(c)
	if r.posted() != 1 {
		t.Errorf("%d documents after a change of settings, want 1", r.posted())
	}
}
