package as4_test

import (
	"strings"
	"testing"
	"time"

	"github.com/edigw/edigw/as4"
	"github.com/edigw/edigw/partners"
)

func TestOutgoingMessagesCarryFourCornerProperties(t *testing.T) {
	t.Parallel()
	s, a, p := newTheirSide(t)
	p.AS4.Properties = []partners.AS4Property{
		{Name: "originalSender", Type: "iso6523-actorid-upis", Value: "0088:1"},
		{Name: "finalRecipient", Value: "Müller & Söhne"},
	}
	const sender = `<eb:Property name="originalSender" type="iso6523-actorid-upis">0088:1</eb:Property>`
	for want, overrides := range map[string][]as4.Property{
		sender + `<eb:Property name="finalRecipient">Müller &amp; Söhne</eb:Property>`: nil,
		sender + `<eb:Property name="finalRecipient">C4</eb:Property>`:                 {{Name: "finalRecipient", Value: "C4"}},
	} {
		c, signers, err := as4.Pusher{Signers: a.Signers, Now: time.Now}.Compose(t.Context(), p, as4.Outgoing{
			MessageID: "1@edigw", At: time.Now(), Properties: overrides,
			Payloads: []as4.Payload{as4.Bytes([]byte("UNB"), "application/edifact")},
		})
		if err == nil {
			_, err = as4.Sender{}.Send(t.Context(), s.url, c, signers)
		}
		if err != nil || !strings.Contains(s.envelope, "<eb:MessageProperties>"+want+"</eb:MessageProperties>") {
			t.Errorf("error %v, envelope %s", err, s.envelope)
		}
	}
}
