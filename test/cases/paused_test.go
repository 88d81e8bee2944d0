package cases_test

import (
	"bytes"
	"io"
	"net/http"
	"strings"
	"testing"

	"github.com/edigw/edigw/as2"
)

// pausedTransport sends a payload as talquist, always under the same message ID.
type pausedTransport struct {
	settings string
	send     func(r *rig, payload string) (status int, header http.Header, body string)
	positive string // occurs in a positive response
}

func (r *rig) postTo(path string, body io.Reader, fields ...string) (int, http.Header, string) {
	r.t.Helper()
	request, err := http.NewRequestWithContext(r.t.Context(), http.MethodPost, r.url+path, body)
	if err != nil {
		r.t.Fatal(err)
	}
	for i := 0; i < len(fields); i += 2 {
		request.Header.Set(fields[i], fields[i+1])
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		r.t.Fatal(err)
	}
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	if err != nil {
		r.t.Fatal(err)
	}
	return response.StatusCode, response.Header, string(text)
}

func TestPausedPartnerIsAskedToRetry(t *testing.T) {
	t.Parallel()
	key := newSigner(t, "talquist")
	transports := map[string]pausedTransport{
		"HTTP": {positive: `"accepted"`, send: func(r *rig, payload string) (int, http.Header, string) {
			return r.postTo("/in/talquist", strings.NewReader(payload), "Authorization", "Bearer "+token("talquist"), "Idempotency-Key", "m1")
		}},
		"AS2": {settings: key.settings(), positive: "; processed\r\n", send: func(r *rig, payload string) (int, http.Header, string) {
			m := r.composed("m1", asksSigned, key.wrap(as2.Wrapping{Signature: key.signature(), Envelope: toUs(r.t)}, payload))
			return m.status, m.header, string(m.body)
		}},
		"AS4": {settings: signedAS4(), positive: "<eb:Receipt", send: func(r *rig, payload string) (int, http.Header, string) {
			c := composeAS4(r.t, "m1", zipped(payload), talquistAP(), oursAP())
			return r.postTo("/as4", c.Body(), "Content-Type", c.ContentType)
		}},
	}
	const supplier = "kind: Partner\nid: second\norganisation: nordhafen\nidentifiers: [{qualifier: \"14\", id: \"9520001000027\"}]\n"
	own := invoic("1", "RE-1", "100.00")
	relayed := strings.ReplaceAll(invoic("2", "RE-2", "100.00"), "9520001000010", "9520001000027")
	for name, over := range transports {
		for situation, c := range map[string]struct {
			carrier, supplier, payload string
			meanwhile, documents       int
		}{
			"partner":  {carrier: "state: paused\n", payload: own, documents: 1},
			"hub":      {carrier: "state: paused\n", payload: relayed, documents: 1},
			"supplier": {supplier: "state: paused\n", payload: own + relayed, meanwhile: 1, documents: 2},
		} {
			t.Run(name+", paused "+situation, func(t *testing.T) {
				t.Parallel()
				hub := over.settings + "speaks_for: [second]\n"
				r := newRig(t, hub+c.carrier)
				r.apply(supplier + c.supplier)
				status, header, body := over.send(r, c.payload)
				if status != http.StatusServiceUnavailable || header.Get("Retry-After") == "" ||
					strings.Contains(body, "Disposition") || strings.Contains(body, "EBMS") {
					t.Errorf("got %d, %v: %s", status, header, body)
				}
				if n := r.count(`select (select count(*) from inbox) + (select count(*) from acknowledgement)`); n != 2*c.meanwhile {
					t.Errorf("%d keys or responses are stored", n)
				}
				if n := r.count(`select count(*) from document`); n != c.meanwhile || strings.Contains(body, "Nothing was stored") != (n == 0) {
					t.Errorf("%d documents are posted: %s", n, body)
				}
				r.settings(hub + "state: active\n")
				r.apply(supplier + "state: active\n")
				if _, _, body := over.send(r, c.payload); !strings.Contains(body, over.positive) || r.count(`select count(*) from document`) != c.documents {
					t.Errorf("after resuming: %s", body)
				}
			})
		}
		t.Run(name+", open for the same company in another organisation", func(t *testing.T) {
			t.Parallel()
			r := newRig(t, over.settings)
			r.apply(`{kind: Organisation, id: sister, identifiers: [{qualifier: "14", id: "9520002000033"}]}`)
			r.apply(`{kind: Partner, id: second, organisation: sister, identifiers: [{qualifier: "14", id: "9520001000010"}]}`)
			r.settings(over.settings + "speaks_for: [second]\nstate: paused\n")
			if status, _, body := over.send(r, own); status != http.StatusServiceUnavailable {
				t.Errorf("its own invoice: %d, %s", status, body)
			}
			if _, _, body := over.send(r, strings.ReplaceAll(own, "9520002000019", "9520002000033")); !strings.Contains(body, over.positive) {
				t.Errorf("the other organisation's invoice: %s", body)
			}
			if all, others := r.count(`select count(*) from document`), r.count(`select count(*) from document where partner_id = 'second'`); all != 1 || others != 1 {
				t.Errorf("%d documents, %d of them in the other organisation", all, others)
			}
		})
	}

	t.Run("a forgery cannot tell a paused AS2 partner from an unknown one", func(t *testing.T) {
		t.Parallel()
		r := newRig(t, key.settings()+"state: paused\n")
		forged := newSigner(t, "somebody else").signed(own)
		unknown := r.rawBytes(posting("NOBODY", "m1", asksSigned, forged))
		for _, c := range []as2.Composed{forged, {ContentType: "application/EDIFACT", Body: []byte(own)}} {
			if got := r.composed("m1", asksSigned, c); got.String() != unknown.String() || bytes.Contains(got.body, []byte("paused")) {
				t.Errorf("got %s, want %s", got, unknown)
			}
		}
		if n := r.count(`select count(*) from delivery`); n != 0 {
			t.Errorf("%d requests are in the journal", n)
		}
	})

	t.Run("a partner that is not its hub does not learn that a supplier is paused", func(t *testing.T) {
		t.Parallel()
		r := newRig(t, "")
		r.apply(supplier + "state: paused\n")
		if status, _, body := transports["HTTP"].send(r, relayed); status != http.StatusForbidden {
			t.Errorf("got %d: %s", status, body)
		}
	})
}
