//go:build integration

package stops_test

import (
	"fmt"
	"testing"

	"github.com/edigw/edigw/internal/testkit/wait"
)

func (r *rig) wantCounted(want int) {
	r.t.Helper()
	if counted, rows := r.counted(); counted != want {
		r.t.Fatalf("the rows count %d, want %d\n%s", counted, want, rows)
	}
}

func (r *rig) awaitRowsOf(want int) {
	r.t.Helper()
	wait.Progress(r.t, fmt.Sprint("the rows count ", want), func() (string, bool) {
		counted, rows := r.counted()
		return rows, counted == want
	})
}

func TestAnAS2RequestIsAnonymousUntilItsSignatureIsVerified(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	useAS2(r)
	r.do(r.as2Request(1, func(m *as2Message) {
		m.Signature = nil
		m.header.Set("Content-Encoding", "gzip")
	}))
	r.awaitSQL("the refusal is stored", `exists (select from refusal)`)
	var authenticated bool
	if must(t, r.db.QueryRow(t.Context(), `select authenticated from refusal`).Scan(&authenticated)); authenticated {
		t.Error("an unsigned request counts as authenticated")
	}
}

// OpenAS2 gives each attempt a new Message-ID.
func TestAnAS2ResendIsRecognisedUnderANewMessageID(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	useAS2(r)
	send := func(attempt, n int) {
		r.do(r.as2Request(n, func(m *as2Message) { m.header.Set("Message-Id", fmt.Sprintf("<%d.%d@acme.example>", attempt, n)) }))
	}
	pausePartner(r)
	send(1, 1)
	send(2, 1)
	send(1, 2)
	r.restart() // it stores the refusals
	r.wantCounted(2)
	resumePartner(r)
	send(3, 1)
	r.awaitRowsOf(1)
	send(2, 2)
	r.awaitRowsOf(0)
}

func TestUnreadRequestsOfEqualLengthUnderOneKeyAreAllCounted(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	send := func(key string, n int, expect bool) {
		request := r.requestWith(n, padded(64<<10)(invoice(n)))
		request.Header.Set("Idempotency-Key", key)
		if expect {
			r.offer(request)
		} else {
			r.do(request)
		}
	}
	pausePartner(r)
	for n := range 6 { // each is retried
		send("file.edi", 1+n%3, false)
		send("unique", 4, false)
	}
	send("other.edi", 5, true)
	send("other.edi", 6, true)
	resumePartner(r)
	send("file.edi", 8, false)
	send("other.edi", 9, false)
	send("unique", 4, false)
	r.restart() // it stores the refusals and the journal
	r.wantCounted(5)
}

func TestFailedAuthenticationsUnderOneKeyAreCountedByTheirContent(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	restartWith("EDIGW_TRUSTED_PROXIES=127.0.0.1", "EDIGW_CLIENT_CERT_HEADER=X-Client-Cert")(r)
	for n := range 6 { // each is retried
		request := r.request(1 + n%3)
		request.Header.Set("Idempotency-Key", "file.edi")
		request.Header.Set("X-Client-Cert", "damaged")
		r.do(request)
	}
	withHeader("Idempotency-Key", "file.edi")(r, 1)
	r.restart() // it stores the refusals and the journal
	r.wantCounted(2)
}
