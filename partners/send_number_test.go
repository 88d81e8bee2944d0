package partners_test

import (
	"testing"

	"github.com/edigw/edigw/internal/testkit/pgtest"
	"github.com/edigw/edigw/partners"
)

func TestFirstControlNumberAloneKeepsTheChannel(t *testing.T) {
	t.Parallel()
	s := &partners.Store{Pool: pgtest.New(t)}
	const number = "send: {first_control_number: 90000}"
	apply(t, s, north+partner("van", "speaks_for: [routed]", "send: {by: folder}")+
		partner("receiving", number)+partner("routed", "route: {via: van}", number))
	for id, sends := range map[string]bool{"receiving": false, "routed": true} {
		p := get(t, s, id)
		if got := p.Route(partners.ForDocuments, nil).Sends(); got != sends || p.Send.FirstControlNumber != 90000 {
			t.Errorf("%s: sends %t from number %d, want %t from 90000", id, got, p.Send.FirstControlNumber, sends)
		}
	}
	_, err := reader.Read("p.yaml", []byte(partner("acme", "send: {first_control_number: 7, format: x12-004010}")))
	if keys := faultKeys(err); len(keys) != 1 || keys[0] != "send.by" {
		t.Errorf("other settings without a channel: %v", err)
	}
}
