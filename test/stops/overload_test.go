//go:build integration

package stops_test

import (
	"bufio"
	"bytes"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"

	"github.com/edigw/edigw/internal/testkit/wait"
)

// spooled is a length of padding with which a body goes to a spool file, and reserves its transport ID.
const spooled = 1200 << 10

// upload is a request whose body is sent in steps.
type upload struct {
	*rig
	conn      net.Conn
	responses *bufio.Reader
	rest      []byte
	accepted  bool // the gateway has begun to read the body
}

// begin sends a request without its last bytes, unless the gateway refuses it unread.
func (r *rig) begin(request *http.Request) *upload {
	request.Header.Set("Expect", "100-continue")
	var text bytes.Buffer
	must(r.t, request.Write(&text))
	conn, err := net.Dial("tcp", request.URL.Host)
	must(r.t, err)
	r.t.Cleanup(func() { _ = conn.Close() }) // it may be closed
	start, end := text.Len()-int(request.ContentLength), text.Len()-100
	u := &upload{rig: r, conn: conn, responses: bufio.NewReader(conn), rest: text.Bytes()[end:]}
	u.write(text.Bytes()[:start])
	if u.accepted = u.status() == http.StatusContinue; u.accepted {
		u.write(text.Bytes()[start:end])
	}
	return u
}

func (u *upload) write(data []byte) {
	_, err := u.conn.Write(data)
	must(u.t, err)
}

// status waits for the next response.
func (u *upload) status() int {
	response, err := http.ReadResponse(u.responses, nil)
	must(u.t, err)
	_, err = io.Copy(io.Discard, response.Body)
	must(u.t, err)
	return response.StatusCode
}

// succeed waits for a positive response, so that the request leaves no refusal that the oracle could take for a document's.
func (u *upload) succeed() {
	if status := u.status(); status >= http.StatusMultipleChoices {
		u.t.Fatalf("a request that only occupies the gateway got status %d", status)
	}
}

func (u *upload) finish() {
	u.write(u.rest)
	u.succeed()
}

// offer sends a request that the gateway must refuse unread.
func (r *rig) offer(request *http.Request) {
	u := r.begin(request)
	must(r.t, u.conn.Close())
	if u.accepted {
		r.t.Fatal("the gateway has read a request for which it should have no room")
	}
}

// stalling sends each request without its last bytes, and then waits until all have timed out.
func stalling(request func(r *rig, n int) *http.Request) func(*rig, int) {
	var uploads []*upload
	return func(r *rig, n int) {
		if uploads = append(uploads, r.begin(request(r, n))); n == stopped {
			for _, u := range uploads {
				u.status()
				must(r.t, u.conn.Close())
			}
		}
	}
}

// while sends the documents of the stop while occupy holds a resource.
func while(occupy func(*rig) (release func()), send func(*rig, int)) func(*rig, int) {
	var release func()
	return func(r *rig, n int) {
		if n == 1 {
			release = occupy(r)
		}
		if send(r, n); n == stopped {
			release()
		}
	}
}

// paddedRequest returns a request for document n, with padding. For document 0 it is a duplicate under another transport ID.
type paddedRequest func(r *rig, n, padding int) *http.Request

func paddedHTTP(r *rig, n, padding int) *http.Request {
	request := r.requestWith(n, padded(padding)(invoice(n)))
	if n == 0 {
		request.Header.Del("Idempotency-Key")
	}
	return request
}

func paddedAS2(r *rig, n, padding int) *http.Request {
	return r.as2Request(n, func(m *as2Message) {
		m.text = padded(padding)(m.text)
		if n == 0 {
			m.header.Set("Message-Id", "<copy@acme.example>")
		}
	})
}

// overloads has the refusals for an exhausted resource.
func overloads() []scenario {
	const held = 3 << 20 // of 8 MB, of which the partner may use half
	large := func(request paddedRequest) func(*rig, int) {
		return func(r *rig, n int) { r.offer(request(r, n, spooled)) }
	}
	fillShare := func(request paddedRequest, size int) func(*rig) func() {
		return func(r *rig) func() {
			u := r.begin(request(r, 0, size))
			wait.Until(r.t, "the upload is in the spool", func() bool { return r.metric("edigw_spool_bytes") > float64(size-100_000) })
			return u.finish
		}
	}
	fillSlots := func(r *rig) func() {
		var uploads []*upload
		for range 11 { // 1% of 1,024
			uploads = append(uploads, r.begin(paddedHTTP(r, 0, 0)))
		}
		return func() {
			for _, u := range uploads {
				u.finish()
			}
		}
	}
	// A message keeps its memory until it is committed.
	fillMemory := func(r *rig) func() {
		conn, err := r.db.Acquire(r.t.Context())
		must(r.t, err)
		r.t.Cleanup(conn.Release)
		_, err = conn.Exec(r.t.Context(), `select pg_advisory_lock(1);
			create function waits() returns trigger language plpgsql as $$ begin
				while not pg_try_advisory_xact_lock(1) loop perform pg_sleep(0.05); end loop; -- waiting for a lock would time out
				return new; end $$;
			create trigger waits before insert on inbox for each row execute function waits()`)
		must(r.t, err)
		u := r.begin(paddedAS2(r, 0, held))
		u.write(u.rest)
		r.awaitSQL("the message waits for its commit", `exists (select from pg_stat_activity where datname = current_database() and wait_event = 'PgSleep')`)
		return func() {
			_, err := conn.Exec(r.t.Context(), `select pg_advisory_unlock(1)`)
			must(r.t, err)
			u.succeed()
		}
	}
	var filler strings.Builder // it compresses within the allowed ratio
	for line := range spooled / 100 {
		fmt.Fprintf(&filler, "%99d\n", line)
	}
	smallSpool, tinySpool := restartWith("EDIGW_SPOOL_CAP=8000000"), restartWith("EDIGW_SPOOL_CAP=1100000")
	return []scenario{
		{name: "http/in-progress", send: func(r *rig, n int) {
			first := r.begin(paddedHTTP(r, n, spooled))
			large(paddedHTTP)(r, n)
			must(r.t, first.conn.Close()) // the sender has given it up
		}},
		{name: "http/too-many-at-once", stop: set("share=1"), send: while(fillSlots, func(r *rig, n int) { r.send(n) })},
		{name: "http/spool-share", stop: smallSpool, send: while(fillShare(paddedHTTP, held), large(paddedHTTP))},
		{name: "http/spool-full", stop: tinySpool, send: large(paddedHTTP)},
		// Before authentication, a partner's share is a quarter of the spool, and the larger upload is refused as it grows.
		{name: "as2/spool-share", setUp: useAS2, stop: restartWith("EDIGW_SPOOL_CAP=12000000"),
			send: while(fillShare(paddedAS2, spooled), func(r *rig, n int) {
				if response, err := http.DefaultClient.Do(paddedAS2(r, n, 2<<20)); err == nil { // or the connection is reset
					must(r.t, response.Body.Close())
				}
			})},
		{name: "as2/spool-full", setUp: useAS2, stop: tinySpool, send: large(paddedAS2)},
		{name: "as2/memory", setUp: useAS2, stop: restartWith("EDIGW_AS2_MEMORY=8000000"),
			send: while(fillMemory, func(r *rig, n int) {
				r.do(r.as2Request(n, func(m *as2Message) {
					m.Compress = true // it then needs memory only while it expands, and does not wait for it
					m.text += filler.String()
				}))
			})},
	}
}
