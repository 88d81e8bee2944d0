package as4_test

import (
	"context"
	"fmt"
	"log"
	"log/slog"
	"net/http/httptest"
	"time"

	"github.com/edigw/edigw/as4"
	"github.com/edigw/edigw/as4/wssec"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/partners"
)

// This example pushes a compressed message to a Handler and checks the receipt. For brevity the partner may send
// unsigned and unencrypted messages; pass a wssec.Signing and a wssec.Encrypting to Compose to secure them.
func Example() {
	pmode := partners.AS4DefaultsOf("edelivery-1.15")
	pmode.Unsigned, pmode.Unencrypted = partners.AS4Accept, partners.AS4Accept
	pmode.From.Role, pmode.To.Role, pmode.MPC, pmode.Agreement = "", "", "", "" // not restricted
	supplier := &partners.Partner{ID: "supplier", Active: true, AS4: &partners.AS4{AS4Spec: pmode}}

	server := httptest.NewServer(&as4.Handler{
		ByParties: func(from, _, to, _ string) *partners.Partner {
			if from == "supplier-ap" && to == "buyer-ap" {
				return supplier
			}
			return nil
		},
		Signers:    func(context.Context, string) ([]*wssec.Signing, error) { return nil, nil },
		Decrypters: func(context.Context, string) ([]wssec.DecryptionKey, error) { return nil, nil },
		// A real server uses gateway.Gateway.Receive, which deduplicates and stores the delivery.
		Receive: func(_ context.Context, d *gateway.Delivery) (*gateway.Receipt, error) {
			if d.Fault != nil {
				return nil, d.Fault
			}
			fmt.Printf("received %s: %d bytes\n", d.TransportID, d.Payload.Size())
			receipt := &gateway.Receipt{Items: []gateway.Item{{Answer: gateway.ToldAccepted}}}
			var err error
			receipt.Rendered, err = d.Render(receipt)
			return receipt, err
		},
		Spool: &gateway.Spool{},
		Log:   slog.New(slog.DiscardHandler),
	})
	defer server.Close()

	payload := as4.Bytes([]byte("UNB+UNOC:3+SUPPLIER+BUYER+261129:1015+1'UNZ+0+1'"), "application/edifact")
	payload.Compress = true
	message, err := as4.Compose(&as4.UserMessage{
		MessageInfo:   as4.MessageInfo{MessageID: "1@supplier.example", Timestamp: time.Now()},
		From:          as4.Party{ID: "supplier-ap", Type: "urn:example:party", Role: as4.InitiatorRole},
		To:            as4.Party{ID: "buyer-ap", Type: "urn:example:party", Role: as4.ResponderRole},
		Collaboration: as4.CollaborationInfo{Service: "urn:example:edi", Action: "Submit", ConversationID: "1"},
	}, []as4.Payload{payload}, nil, nil)
	if err != nil {
		log.Fatal(err)
	}
	response, err := as4.Sender{}.Send(context.Background(), server.URL, message, nil)
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println("receipt for", response.Signal.MessageInfo.RefToMessageID)
	// Output:
	// received as4:buyer-ap:1@supplier.example: 48 bytes
	// receipt for 1@supplier.example
}
