package as4_test

import (
	"context"
	"crypto/sha256"
	"fmt"
	"testing"

	"github.com/edigw/edigw/as4"
	"github.com/edigw/edigw/as4/wssec"
	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/gateway"
)

// The delivery's digest identifies duplicates, so it must not depend on how the attachments are encoded or buffered.
func TestDeliveryDigestCoversTheDecodedAttachments(t *testing.T) {
	r := newRig(t, "unencrypted: accept\n")
	digests := make(chan [32]byte, 1)
	r.handler.Receive = func(ctx context.Context, d *gateway.Delivery) (*gateway.Receipt, error) {
		digests <- d.SHA256
		return r.gateway.Receive(ctx, d)
	}
	texts := []string{interchange("1", "RE-1", "100.00") + "\r\n", interchange("2", "RE-2", "100.00")}
	sent := 0
	for _, threshold := range []int64{0, 100} { // in memory, and in a spool file
		r.handler.Spool = &gateway.Spool{Dir: t.TempDir(), Threshold: threshold}
		for _, c := range []struct {
			attachments int
			compress    bool
			encrypting  *wssec.Encrypting
		}{
			{1, false, nil}, {1, true, nil}, {1, false, encryptedTo(nordhafen())}, {2, true, encryptedTo(nordhafen())},
		} {
			var payloads []as4.Payload
			var sums [][32]byte
			for _, text := range texts[:c.attachments] {
				p := as4.Bytes([]byte(text), "application/edifact")
				p.Compress = c.compress
				payloads = append(payloads, p)
				sums = append(sums, sha256.Sum256([]byte(text)))
			}
			sent++
			composed, err := as4.Compose(message(fmt.Sprint(sent, "@talquist")), payloads, signedBy(talquist()), c.encrypting)
			if err != nil {
				t.Fatal(err)
			}
			r.received(composed)
			want := dedup.PartsDigest(sums, "urn:example:edi", "SubmitInterchange", "talquist-ap", "nordhafen-ap")
			if got := <-digests; got != want {
				t.Errorf("threshold %d, %+v: digest is %x, want %x", threshold, c, got, want)
			}
		}
	}
}
