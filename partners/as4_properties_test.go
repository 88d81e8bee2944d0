package partners_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/edigw/edigw/partners"
)

func withProperties(list string) string {
	return partner("acme", "as4: {profile: edelivery-1.15, from: {id: a}, to: {id: b}, properties: ["+list+"]}")
}

func TestAS4PropertiesAreStored(t *testing.T) {
	t.Parallel()
	s, _ := newStore(t)
	apply(t, s, north+withProperties(`{name: originalSender, type: urn:t, value: 0088}, {name: note, value: none}`))
	directory := &partners.Directory{Store: s}
	if err := directory.Load(t.Context()); err != nil {
		t.Fatal(err)
	}
	want := []partners.AS4Property{{Name: "originalSender", Type: "urn:t", Value: "0088"}, {Name: "note", Value: "none"}}
	if got := directory.Partner("acme").AS4.Properties; !slices.Equal(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

func TestInvalidAS4PropertiesAreRejected(t *testing.T) {
	t.Parallel()
	for _, list := range []string{
		`{name: a}`, `{value: a}`, `{name: a, value: " "}`, `{name: a b, value: c}`, `{name: a, value: "b\nc"}`,
		`{name: a, value: b}, {name: a, value: c}`,
	} {
		if _, err := reader.Read("", []byte(withProperties(list))); err == nil || !strings.Contains(err.Error(), "as4.properties[") {
			t.Errorf("%s: %v", list, err)
		}
	}
}
