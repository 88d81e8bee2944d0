package gateway

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/partners"
)

func TestTurns(t *testing.T) {
	drain := func(q *turns[string]) (got []string) {
		for {
			x, ok := q.next(everyone)
			if !ok {
				return got
			}
			got = append(got, x)
		}
	}
	filled := func() *turns[string] {
		q := &turns[string]{}
		for _, x := range []string{"a1", "a2", "a3", "a4", "b1", "c1", "c2"} {
			q.push(x[:1], x)
		}
		return q
	}
	t.Run("partners take turns, and each one's go in the order of arrival", func(t *testing.T) {
		if diff := cmp.Diff([]string{"a1", "b1", "c1", "a2", "c2", "a3", "a4"}, drain(filled())); diff != "" {
			t.Error(diff)
		}
	})
	t.Run("who may not have a turn keeps its place", func(t *testing.T) {
		q := filled()
		x, ok := q.next(func(partner string) bool { return partner != "a" })
		if x != "b1" || !ok {
			t.Errorf("got %s, %v", x, ok)
		}
		if diff := cmp.Diff([]string{"a1", "c1", "a2", "c2", "a3", "a4"}, drain(q)); diff != "" {
			t.Error(diff)
		}
	})
	t.Run("who gave up is left out, once", func(t *testing.T) {
		q := filled()
		for _, x := range []string{"a2", "b1"} {
			if !q.remove(x[:1], x) || q.remove(x[:1], x) {
				t.Errorf("%s was there once", x)
			}
		}
		if q.size != 5 {
			t.Errorf("%d wait", q.size)
		}
		if diff := cmp.Diff([]string{"a1", "c1", "a3", "c2", "a4"}, drain(q)); diff != "" {
			t.Error(diff)
		}
		if q.size != 0 {
			t.Errorf("%d wait in an empty queue", q.size)
		}
	})
}

func TestGroupsTakeTurns(t *testing.T) {
	q := &committers{running: committersAtOnce}
	add := func(partner string, bytes int) {
		q.add(&member{in: &intake{Delivery: &Delivery{Partner: &partners.Partner{ID: partner}, Payload: edi.Bytes(make([]byte, bytes))}}})
	}
	by := func(ms []*member) map[string]int {
		n := map[string]int{}
		for _, m := range ms {
			n[m.in.Partner.ID]++
		}
		return n
	}
	t.Run("who waits behind a hundred of another partner goes with the next group", func(t *testing.T) {
		for range 100 {
			add("acme", 4000)
		}
		add("bolt", 4000)
		add("bolt", 4000)
		for _, want := range []map[string]int{{"acme": groupBeside, "bolt": 2}, {"acme": groupMembers}, {"acme": 100 - groupBeside - groupMembers}} {
			if diff := cmp.Diff(want, by(q.take())); diff != "" {
				t.Error(diff)
			}
		}
	})
	t.Run("two that both have many waiting go half and half", func(t *testing.T) {
		for range 40 {
			add("acme", 4000)
			add("bolt", 4000)
		}
		for _, n := range []int{groupMembers / 2, 40 - groupMembers/2} {
			if diff := cmp.Diff(map[string]int{"acme": n, "bolt": n}, by(q.take())); diff != "" {
				t.Error(diff)
			}
		}
	})
	t.Run("large ones do not make a group that keeps the others waiting", func(t *testing.T) {
		for range 20 {
			add("acme", groupPayload)
		}
		if diff := cmp.Diff(map[string]int{"acme": groupBytes / groupPayload}, by(q.take())); diff != "" {
			t.Error(diff)
		}
	})
}

func TestSpoilers(t *testing.T) {
	q := &committers{}
	t.Run("who sends what is known once stays in groups, who goes on goes alone", func(t *testing.T) {
		for _, want := range []bool{false, true, true} {
			q.suspect("acme")
			if got := q.goesAlone("acme"); got != want {
				t.Errorf("goes alone: %v, want %v", got, want)
			}
		}
	})
	t.Run("who has a group fail at its end goes alone at once", func(t *testing.T) {
		q.avoid("bolt")
		if !q.goesAlone("bolt") {
			t.Error("it stays in groups")
		}
	})
	t.Run("others do not", func(t *testing.T) {
		if q.goesAlone("cord") {
			t.Error("it goes alone")
		}
	})
}
