package as4_test

import (
	"bytes"
	"context"
	"sync"
	"testing"

	"github.com/edigw/edigw/as4"
	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/gateway"
)

func TestMessageIDWithAndWithoutBracketsIsOneMessage(t *testing.T) {
	t.Parallel()
	r := newRig(t, "")
	r.gateway.Recent = 1 << 20
	// invoice composes a message whose interchange and invoice number are ref.
	invoice := func(id, ref string) *as4.Composed {
		payload := gzipped(interchange(ref, ref, "100.00"))
		payload.ContentID = "payload@example"
		return r.compose(message(id), payload)
	}
	// storeAsSent receives a message as the previous release did: under its ID as sent.
	storeAsSent := func(c *as4.Composed) *answer {
		r.handler.Receive = func(ctx context.Context, d *gateway.Delivery) (*gateway.Receipt, error) {
			d.TransportID, d.FormerTransportIDs = dedup.TransportKey(as4.Transport, "nordhafen-ap", c.MessageID), nil
			return r.gateway.Receive(ctx, d)
		}
		defer func() { r.handler.Receive = r.gateway.Receive }()
		return r.received(c)
	}
	for _, c := range []struct {
		ref, first, other string
		receive           func(*as4.Composed) *answer
	}{
		{"NEW1", "<a@x>", "a@x", r.received},
		{"NEW2", "b@x", "<b@x>", r.received},
		{"OLD1", "<c@x>", "c@x", storeAsSent},
		{"OLD2", "d@x", "<d@x>", storeAsSent},
	} {
		posted, original := r.posted(), invoice(c.first, c.ref)
		first := c.receive(original)
		keys := r.keys()
		for _, id := range []string{c.other, c.first} {
			if got := r.received(invoice(id, c.ref)).Signal.MessageInfo.RefToMessageID; got != id {
				t.Errorf("%s: the receipt for %s refers to %s", c.ref, id, got)
			}
		}
		if again := r.received(original); !bytes.Equal(again.body, first.body) {
			t.Errorf("%s: the stored receipt is not replayed", c.ref)
		}
		if n := r.keys(); n != keys {
			t.Errorf("%s: duplicates added %d keys", c.ref, n-keys)
		}
		for _, id := range []string{c.other, c.first} {
			if got := r.refused(invoice(id, c.ref+"X"), as4.OtherError).Signal.MessageInfo.RefToMessageID; got != id {
				t.Errorf("%s: the drift error for %s refers to %s", c.ref, id, got)
			}
		}
		if n := r.posted() - posted; n != 1 {
			t.Errorf("%s: %d documents were posted, want 1", c.ref, n)
		}
	}

	t.Log("two messages that were stored under both spellings each keep their receipt")
	both := []*as4.Composed{invoice("<e@x>", "BOTH1"), invoice("e@x", "BOTH2")}
	receipts := []*answer{storeAsSent(both[0]), storeAsSent(both[1])}
	for i, c := range both {
		if again := r.received(c); !bytes.Equal(again.body, receipts[i].body) {
			t.Errorf("%s: the stored receipt is not replayed", c.MessageID)
		}
	}

	t.Log("concurrent messages under the two spellings post once")
	posted := r.posted()
	var senders sync.WaitGroup
	for _, c := range []*as4.Composed{invoice("<f@x>", "RACE1"), invoice("f@x", "RACE2")} {
		senders.Go(func() { r.send(c) })
	}
	senders.Wait()
	if n := r.posted() - posted; n != 1 {
		t.Errorf("%d documents were posted, want 1", n)
	}

	t.Log("an ID with other brackets is a different message")
	r.received(invoice("<<a@x>>", "NESTED"))
}
