//go:build integration && linux

package crash_test

import (
	"bytes"
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"sync/atomic"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/testkit"
	"github.com/edigw/edigw/partners"
	ourkeys "github.com/edigw/edigw/partners/keys"
)

// drillNetwork is two companies with a database each. North runs two gateways and sends to south's one, in collected
// interchanges by signed and encrypted AS2 with functional acknowledgements, by HTTP with eight messages in flight, and
// by HTTP in strict order.
type drillNetwork struct {
	senders, receiver *drillSide
	link, back        *faultyLink // to the receiver, and to the senders
	token             string      // for the senders' API
	asynchronous      bool
	batchWait         string
}

// drillSide is the database and the gateways of one company.
type drillSide struct {
	*site
	gateways    []atomic.Pointer[program]
	dirs        []string
	env         []string
	certificate string
	turn        atomic.Int64
}

var drillMasterKey = base64.StdEncoding.EncodeToString(bytes.Repeat([]byte("drill-send"), 4)[:32])

const drillPartnerToken = "edigw_p_drill"

func newDrillNetwork(t *testing.T) *drillNetwork {
	n := &drillNetwork{senders: newDrillSide(t, "north", "NORTH", 2), receiver: newDrillSide(t, "south", "SOUTH", 1), batchWait: "1s"}
	n.link, n.back = newFaultyLink(t, n.receiver), newFaultyLink(t, n.senders)
	n.configureSenders(t)
	n.receiver.apply(t, fmt.Sprintf(`kind: Partner
id: north-as2
organisation: south
identifiers: [{qualifier: ZZ, id: NORTH1}]
acknowledge_by: as2
as2: {names: [NORTH], encryption: required, mdn_hosts: [%q], send: {url: %q}}
certificates: [{label: as2, purposes: [as2_sign, as2_encrypt], certificate: %q}]
---
kind: Partner
id: north-http
organisation: south
identifiers: [{qualifier: ZZ, id: NORTH2}, {qualifier: ZZ, id: NORTH3}]
http: {tokens: [{label: drill, sha256: "%x"}]}
`, n.back.Listener.Addr(), n.back.URL+"/as2", n.senders.certificate, sha256.Sum256([]byte(drillPartnerToken))))

	var err error
	admin := accounts.Identity{Person: "drill", Role: accounts.Admin}
	n.token, _, err = (&accounts.Store{Pool: n.senders.pool}).FirstToken(t.Context(), admin, accounts.NewToken{Person: "erp", Role: accounts.Admin, Label: "drill"})
	if err != nil {
		t.Fatal(err)
	}
	n.receiver.restart(t, 0)
	n.senders.restart(t, 0)
	n.senders.restart(t, 1)
	return n
}

func (n *drillNetwork) configureSenders(t *testing.T) {
	mdnTo := "response"
	if n.asynchronous {
		mdnTo = n.back.URL + "/as2"
	}
	yaml := fmt.Sprintf(`kind: Partner
id: by-as2
organisation: north
identifiers: [{qualifier: ZZ, id: SOUTH1}]
as2: {names: [SOUTH], send: {url: %q, mdn_to: %q}}
certificates: [{label: as2, purposes: [as2_sign, as2_encrypt], certificate: %q}]
send: {by: as2, from: {qualifier: ZZ, id: NORTH1}, expect_acknowledgement: always, in_flight: 4, batch: {max_documents: 5, max_wait: %s}}
---
kind: Partner
id: by-http
organisation: north
identifiers: [{qualifier: ZZ, id: SOUTH2}]
send: {by: http, from: {qualifier: ZZ, id: NORTH2}, expect_acknowledgement: never, http: {url: %q, token_secret: token}, in_flight: 8}
---
kind: Partner
id: in-order
organisation: north
identifiers: [{qualifier: ZZ, id: SOUTH3}]
send: {by: http, from: {qualifier: ZZ, id: NORTH3}, expect_acknowledgement: never, http: {url: %[5]q, token_secret: token}, order: strict}
`, n.link.URL+"/as2", mdnTo, n.receiver.certificate, n.batchWait, n.link.URL+"/in/north-http")
	n.senders.apply(t, yaml)
}

func (n *drillNetwork) toggleAsynchronousMDNs(t *testing.T) {
	n.asynchronous = !n.asynchronous
	n.configureSenders(t)
}

func newDrillSide(t *testing.T, organisation, name string, gateways int) *drillSide {
	s := &drillSide{site: newSite(t, 0), gateways: make([]atomic.Pointer[program], gateways)}
	s.apply(t, fmt.Sprintf("kind: Organisation\nid: %s\nidentifiers: [{qualifier: ZZ, id: %s1}, {qualifier: ZZ, id: %[2]s2}, {qualifier: ZZ, id: %[2]s3}]\nas2: {names: [%[2]s]}\n", organisation, name))
	master, err := ourkeys.ParseMaster(drillMasterKey)
	if err != nil {
		t.Fatal(err)
	}
	if err := pgx.BeginFunc(t.Context(), s.pool, func(tx pgx.Tx) error {
		k, err := (&ourkeys.Store{Pool: s.pool, Master: master}).CreateTx(t.Context(), tx, ourkeys.New{Organisation: organisation, Label: "drill",
			Purposes: []string{ourkeys.AS2Sign, ourkeys.AS2Decrypt}, Algorithm: "rsa-2048", Valid: 365 * 24 * time.Hour, By: "drill"})
		if err == nil {
			s.certificate = partners.EncodeCertificate(k.Certificates[0].Leaf())
		}
		return err
	}); err != nil {
		t.Fatal(err)
	}
	secrets := t.TempDir()
	testkit.WriteFile(t, filepath.Join(secrets, "token"), []byte(drillPartnerToken))
	s.env = []string{"EDIGW_DATABASE_URL=" + s.url, "EDIGW_MASTER_KEY=" + drillMasterKey, "EDIGW_ALLOW_TARGETS=127.0.0.1",
		"EDIGW_SECRETS_DIR=" + secrets, "EDIGW_WORK_LEASE=2s"}
	for range gateways {
		s.dirs = append(s.dirs, t.TempDir())
	}
	return s
}

// restart kills gateway i if it runs, and starts it on the same data directory.
func (s *drillSide) restart(t *testing.T, i int, env ...string) {
	if old := s.gateways[i].Load(); old != nil {
		old.kill(t)
		old.noPanic(t)
		if err := old.process.DiscardLog(); err != nil { // a long drill has many logs
			t.Fatal(err)
		}
	}
	s.gateways[i].Store(startIn(t, s.dirs[i], append(env, s.env...)...))
}

// any returns the gateways in turn, even one that is down.
func (s *drillSide) any() *program {
	for {
		if p := s.gateways[int(s.turn.Add(1))%len(s.gateways)].Load(); p != nil {
			return p
		}
		time.Sleep(10 * time.Millisecond) // it is starting for the first time
	}
}

// faultyLink is a load balancer that loses some requests and responses.
type faultyLink struct {
	*httptest.Server
	requests, lost, failed atomic.Int64
	inFlight, mostInFlight atomic.Int64
	closed                 atomic.Bool // it forwards nothing
}

func newFaultyLink(t *testing.T, to *drillSide) *faultyLink {
	l := &faultyLink{}
	l.Server = httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if l.closed.Load() {
			http.NotFound(w, r)
			return
		}
		n := l.requests.Add(1)
		if now := l.inFlight.Add(1); now > l.mostInFlight.Load() {
			l.mostInFlight.Store(now) // a lost update only lowers it
		}
		defer l.inFlight.Add(-1)
		fault := n % 200
		if n > 1000 { // each fault delays its partner for up to a second
			fault = n % 1000
		}
		switch fault {
		case 30:
			l.failed.Add(1)
			http.Error(w, "no backend", http.StatusServiceUnavailable)
			return
		case 70:
			l.failed.Add(1)
			panic(http.ErrAbortHandler)
		}
		forward, err := http.NewRequestWithContext(r.Context(), r.Method, to.any().ingress+r.URL.Path, r.Body)
		if err != nil {
			panic(http.ErrAbortHandler)
		}
		forward.Header, forward.ContentLength = r.Header, r.ContentLength
		response, err := http.DefaultClient.Do(forward)
		if err != nil {
			http.Error(w, err.Error(), http.StatusBadGateway)
			return
		}
		defer response.Body.Close()
		body, err := io.ReadAll(response.Body)
		// A document whose MDN is cut off stays unknown until an operator decides, so it loses the whole response.
		isAS2Document := r.Header.Get("AS2-To") == "SOUTH"
		if err != nil || fault == 10 || fault == 110 || fault == 150 && isAS2Document {
			l.lost.Add(1)
			panic(http.ErrAbortHandler)
		}
		maps.Copy(w.Header(), response.Header)
		w.WriteHeader(response.StatusCode)
		if fault == 150 && len(body) > 1 {
			l.lost.Add(1)
			body = body[:len(body)/2]
		}
		_, _ = w.Write(body) // the gateway may have been killed
	}))
	t.Cleanup(l.Close)
	return l
}
