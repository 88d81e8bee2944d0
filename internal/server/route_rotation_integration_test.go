//go:build integration

package server

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/outbound"
	"github.com/edigw/edigw/internal/transport/submit"
	"github.com/edigw/edigw/partners"
	"github.com/edigw/edigw/partners/keys"
)

// rotation is our gateway and a peer gateway that hosts its partners early and late. Documents flow both ways, so that our
// signatures on messages and on receipts are verified.
type rotation struct {
	ours, peer channelRig
	transport  string
	sent       []sentBy
}

type sentBy struct {
	gateway channelRig
	message *outbound.Message
}

var allPurposes = []string{keys.AS2Sign, keys.AS2Decrypt, keys.AS4Sign, keys.AS4Decrypt}

// connect configures, on one gateway, the partner that is hosted by the other. It trusts only the given keys.
func (r *rotation) connect(on, other channelRig, id, organisation, us, them, route string, trusted ...*keys.Key) {
	var certificates []string
	for _, k := range trusted {
		certificates = append(certificates, fmt.Sprintf("{label: %s, certificate: %q, purposes: [%s_sign, %[3]s_encrypt]}",
			k.Label, partners.EncodeCertificate(k.Certificates[0].Leaf()), r.transport))
	}
	settings := fmt.Sprintf("as2: {names: [%s], encryption: required, send: {url: %q, from: %s}}\nroute: {%s}", them, other.Access.Ingress+"/as2", us, route)
	if r.transport == "as4" {
		settings = fmt.Sprintf("as4: {profile: edelivery-1.15, from: {id: %s}, to: {id: %s}, url: %q}\nroute: {as4: {service: s, action: a}%s}",
			them, us, other.Access.Ingress+"/as4", strings.TrimSuffix(", "+route, ", "))
	}
	on.apply(fmt.Sprintf("kind: Partner\nid: %s\norganisation: %s\nidentifiers: [{qualifier: ZZ, id: %s}]\ntypes: [GENRAL]\nacknowledge_by: none\n"+
		"send: {by: %s, in_flight: 2, expect_acknowledgement: never}\ncertificates: [%s]\n%s\n",
		id, organisation, them, r.transport, strings.Join(certificates, ", "), settings))
}

// during makes a change while documents are under way in all four directions, and then waits for them.
func (r *rotation) during(change func()) {
	first := len(r.sent)
	burst := func() {
		for range 5 {
			for _, name := range []string{"EARLY", "LATE"} {
				n := len(r.sent) + 1
				r.sent = append(r.sent, sentBy{r.ours, r.ours.send(submit.Request{}, note("TO"+name, name, n, fmt.Sprint("N-", n)))},
					sentBy{r.peer, r.peer.send(submit.Request{}, note(name, "TO"+name, n, fmt.Sprint("N-", n)))})
			}
		}
	}
	burst()
	change()
	burst()
	for _, s := range r.sent[first:] {
		m := s.gateway.await(s.message, func(m *outbound.Message) bool { return m.Attempts > 0 })
		if m.Status != outbound.Delivered || m.Attempts != 1 {
			r.ours.t.Fatalf("%s to %s: %+v", m.Number, m.Recipient.ID, m.Progress)
		}
	}
}

func TestKeyIsRotatedForOneOfTwoPartnersWithoutAFailure(t *testing.T) {
	t.Parallel()
	for _, transport := range []string{"as2", "as4"} {
		t.Run(transport, func(t *testing.T) {
			r := &rotation{transport: transport,
				ours: newChannelRig(t, "{by: none}", "", withMasterKey), peer: newChannelRig(t, "{by: none}", "", withMasterKey)}
			r.ours.apply("{kind: Organisation, id: buyer, as2: {names: [TOEARLY, TOLATE]}}")
			r.peer.apply("{kind: Organisation, id: sellers, as2: {names: [EARLY, LATE]}}")
			old, theirs := r.ours.createKey("buyer", "old", "rsa-2048", allPurposes...), r.peer.createKey("sellers", "theirs", "rsa-2048", allPurposes...)
			signFor := func(name, route string) {
				r.connect(r.ours, r.peer, strings.ToLower(name), "buyer", "TO"+name, name, route, theirs)
			}
			trust := func(name string, trusted ...*keys.Key) {
				r.connect(r.peer, r.ours, "to"+strings.ToLower(name), "sellers", name, "TO"+name, "", trusted...)
			}
			signFor("EARLY", "")
			signFor("LATE", "key: old")
			trust("EARLY", old)
			trust("LATE", old) // for the whole test

			var successor *keys.Key
			r.during(func() { // the new key signs for one partner before its start time
				var err error
				successor, err = r.ours.changeKeys(func(s *keys.Store, tx pgx.Tx) (*keys.Key, error) {
					return s.RotateTx(t.Context(), tx, keys.Rotation{Organisation: "buyer", Label: "old", Successor: "new",
						SignFrom: time.Now().Add(48 * time.Hour), Overlap: 48 * time.Hour})
				})
				r.ours.check(err)
				trust("EARLY", old, successor)
				signFor("EARLY", "key: new")
			})
			r.during(func() { trust("EARLY", successor) })
			r.during(func() { // it becomes the default
				_, err := r.ours.changeKeys(func(s *keys.Store, tx pgx.Tx) (*keys.Key, error) {
					return s.SignFromTx(t.Context(), tx, "buyer", "new", time.Time{})
				})
				r.ours.check(err)
				signFor("EARLY", "")
			})

			for _, gateway := range []channelRig{r.ours, r.peer} {
				var posted int
				gateway.check(gateway.database.Pool.QueryRow(t.Context(), `select count(*) from document`).Scan(&posted))
				if posted != len(r.sent)/2 {
					t.Errorf("%d documents were posted, want %d", posted, len(r.sent)/2)
				}
			}
		})
	}
}
