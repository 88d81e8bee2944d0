package gateway

import (
	"strconv"
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/edigw/edigw/internal/inbound/refusals"
	"github.com/edigw/edigw/internal/store/journal"
)

func TestUnknownSendersAreBounded(t *testing.T) {
	t.Parallel()
	m, err := NewMetrics(prometheus.NewRegistry(), "test")
	if err != nil {
		t.Fatal(err)
	}
	refuse := func(remote, from string) {
		m.Count(&Line{Transport: "as2", Partner: UnknownPartner, Remote: remote, Reason: "unknown-trading-partner",
			Diagnosis: &journal.Diagnosis{From: from, To: "NORTH"}, Request: refusals.Request{HasContent: true}}, time.Now())
	}
	refuse("192.0.2.1", "ACNE")
	refuse("192.0.2.1", "ACNE")
	for i := range 10 * MaxUnknownSenders {
		refuse("192.0.2.2", strconv.Itoa(i)+strings.Repeat("\xff\x00x", 1000))
	}
	list := m.UnknownSenders()
	if len(list) != MaxUnknownSenders {
		t.Fatalf("%d entries, want %d", len(list), MaxUnknownSenders)
	}
	if oldest := list[len(list)-1]; oldest.From != "ACNE" || oldest.To != "NORTH" || oldest.Count != 2 {
		t.Errorf("another client displaced the mistyped ID: %+v", oldest)
	}
	if id := list[0].From; len(id) > 255 || !utf8.ValidString(id) || !strings.HasPrefix(id, "999") {
		t.Errorf("the latest ID is %q", id)
	}
	for i := range 10 * MaxUnknownSenders {
		refuse("2001:db8::"+strconv.Itoa(i), strconv.Itoa(i))
	}
	if n, counters := len(m.UnknownSenders()), len(m.TurnedAway(UnknownPartner)); n != MaxUnknownSenders || counters != 1 {
		t.Errorf("%d entries and %d counters after requests from many addresses", n, counters)
	}
}
