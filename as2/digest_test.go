package as2

import (
	"bytes"
	"crypto"
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"testing"

	"github.com/edigw/edigw/partners"
)

// The delivery's digest identifies duplicates. It covers the content, or the body as received if decoding fails.
func TestDeliveryDigestAndMIC(t *testing.T) {
	const askForSHA256 = "Disposition-Notification-Options: signed-receipt-protocol=optional, pkcs7-signature; " +
		"signed-receipt-micalg=optional, sha-256"
	all := known()
	encrypt := func(c Composed) Composed {
		c, _ = wrap(t, Wrapping{Envelope: envelope(all.us)}, c, crypto.SHA256)
		return c
	}
	signed := func(c Composed) Composed {
		c, err := sign(*signature(all.partner), c.bytes())
		if err != nil {
			t.Fatal(err)
		}
		return c
	}
	for place, lineBreaks := range map[string]int{"in memory": 1, "in a spool file": 40_000} {
		content, blank := edifact, edifact
		blank.Body = bytes.Repeat([]byte("\r\n"), lineBreaks)
		content.Body = append(bytes.Clone(edifact.Body), blank.Body...)
		for _, c := range []struct {
			name    string
			message Composed
			covered []byte // by the MIC; nil if the message fails
		}{
			{"plain", content, content.Body},
			{"signed", signed(content), content.bytes()},
			{"encrypted", encrypt(content), content.bytes()},
			{"signed, then encrypted", encrypt(signed(content)), content.bytes()},
			{"plain and blank", blank, nil},
			{"blank after decryption", encrypt(signed(blank)), nil},
			{"blank after decryption inside a signature", signed(encrypt(blank)), nil},
		} {
			t.Run(fmt.Sprint(c.name, " ", place), func(t *testing.T) {
				in := newIngress(t, unsigned, func(p *partners.Partner) { p.AS2.MICRequested = true })
				a := in.send(c.message, askForSHA256)
				fails := c.covered == nil
				if len(in.got) != 1 || (in.got[0].Fault != nil) != fails {
					t.Fatalf("got %d deliveries and %s", len(in.got), a.says())
				}
				payload := content.Body
				if fails {
					payload = c.message.Body
				}
				if in.payloads[0] != string(payload) {
					t.Errorf("payload is %.80q, want %.80q", in.payloads[0], payload)
				}
				if got, want := in.got[0].SHA256, sha256.Sum256(payload); got != want {
					t.Errorf("digest is %x, want %x", got, want)
				}
				if fails {
					return
				}
				sum := sha256.Sum256(c.covered)
				if got, want := a.report.MIC.String(), base64.StdEncoding.EncodeToString(sum[:])+", sha-256"; got != want {
					t.Errorf("MIC is %s, want %s", got, want)
				}
			})
		}
	}
}
