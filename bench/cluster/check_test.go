//go:build integration && long

package main

import (
	"errors"
	"testing"
)

func TestCheckDetectsEachViolation(t *testing.T) {
	t.Parallel()
	one, two, twoAgain := document{"RE1", "d1"}, document{"RE2", "d2"}, document{"RE2", "d3"}
	acks := []acknowledgement{{document: one}, {document: two}, {document: one}}
	e1, e2, e3 := arrival{event: "e1", document: "d1"}, arrival{event: "e2", document: "d2"}, arrival{event: "e3", document: "d3"}
	for _, c := range []struct {
		name     string
		stored   []document
		arrivals []arrival
		want     error
	}{
		{"repeated deliveries and events are allowed", []document{one, two}, []arrival{e1, e2, e1}, nil},
		{"lost document", []document{one}, []arrival{e1}, errLostDocument},
		{"lost document that a repeat stored again", []document{one, twoAgain}, []arrival{e1, e3}, errLostDocument},
		{"doubled document", []document{one, two, twoAgain}, []arrival{e1, e2, e3}, errDoubledDocument},
		{"lost event", []document{one, two}, []arrival{e1, e1}, errLostEvent},
		{"second event", []document{one, two}, []arrival{e1, e2, {event: "e3", document: "d2"}}, errDoubledEvent},
		{"event of a transaction that did not survive", []document{one, two}, []arrival{e1, e2, e3}, errStrayEvent},
	} {
		err := check(acks, c.stored, c.arrivals)
		for _, kind := range []error{errLostDocument, errDoubledDocument, errLostEvent, errDoubledEvent, errStrayEvent} {
			if errors.Is(err, kind) != (kind == c.want) {
				t.Errorf("%s: got %v, want %v", c.name, err, c.want)
			}
		}
	}
}
