package as4_test

import (
	"errors"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/as4"
	"github.com/edigw/edigw/as4/wssec"
	"github.com/edigw/edigw/internal/outbound/channel"
	"github.com/edigw/edigw/internal/protocol/mimeentity"
	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/partners"
)

func TestChannel(t *testing.T) {
	side, a, p := newTheirSide(t)
	c := &as4.Channel{Pusher: as4.Pusher{Signers: a.Signers, Now: a.Now}, Private: a.Private}
	m := &channel.Message{ID: uuid.New(), Created: time.Now(), Syntax: "xml", Type: "UBL-ORDER"}
	m.SetContent([]byte("<Order/>"))
	p.Send.AS4 = partners.AS4Service{Service: "urn:orders", Action: "Deliver"}

	t.Run("a signed rejection is final and is kept", func(t *testing.T) {
		receipt, err := c.Send(t.Context(), p, m) // the partner does not know the service
		if !errors.Is(err, outbox.ErrFinal) || receipt.Confirmed || !receipt.Signed || !strings.Contains(string(receipt.Evidence), as4.ProcessingModeMismatch) {
			t.Errorf("got %v with %s", err, receipt.Evidence)
		}
	})
	t.Run("every attempt is the same message, and its receipt can be verified again", func(t *testing.T) {
		p.Send.AS4 = p.AS4.Reply
		for range 2 {
			receipt, err := c.Send(t.Context(), p, m)
			if err != nil || !receipt.Confirmed || !receipt.Signed {
				t.Fatalf("got %+v, %v", receipt, err)
			}
			e, err := mimeentity.Parse(receipt.Evidence)
			if err != nil {
				t.Fatal(err)
			}
			envelope, err := wssec.Read(e.Body)
			if err == nil {
				_, err = envelope.Verify(nil, wssec.Verification{Signer: wssec.Pinned(talquist().cert), UnsignedBody: true})
			}
			if err != nil {
				t.Fatal(err)
			}
		}
		if side.keys[0] != side.keys[1] || side.bindings[0] != side.bindings[1] || side.got[1] != "<Order/>" || !strings.Contains(side.envelope, ">application/xml<") {
			t.Errorf("got %q as %q in %s", side.got, side.keys, side.envelope)
		}
	})
	t.Run("a duplicate error proves nothing", func(t *testing.T) {
		p.AS4.URL = answering(t, http.StatusOK, "application/soap+xml", errorSignal(`<eb:Error errorCode="EBMS:4001" severity="failure"/>`))
		if _, err := c.Send(t.Context(), p, m); !errors.Is(err, outbox.ErrInconclusive) {
			t.Errorf("got %v", err)
		}
	})
}
