package doctor

import (
	"slices"
	"testing"

	"github.com/edigw/edigw/internal/store/outbox"
)

func TestASubscriptionThatMissesPartnersIsReported(t *testing.T) {
	t.Parallel()
	north := []string{"north"}
	listing := func(types string, ids ...string) outbox.Spec {
		return outbox.Spec{Types: []string{types}, Partners: ids}
	}
	for name, c := range map[string]struct {
		subscription outbox.Subscription
		passes       []bool
	}{
		"complete":      {outbox.Subscription{Spec: listing("*", "north")}, nil},
		"unknown":       {outbox.Subscription{Spec: listing("*", "north"), UnknownPartners: north}, []bool{false}},
		"no documents":  {outbox.Subscription{Spec: listing("*", "north"), UndecidedOrganisations: north}, []bool{false}},
		"some partners": {outbox.Subscription{Spec: listing("*", "acme", "north"), UndecidedOrganisations: north}, []bool{true}},
		"only problems": {outbox.Subscription{Spec: listing("problem.*", "north"), UndecidedOrganisations: north}, []bool{true}},
	} {
		d := &doctor{}
		d.checkSelection(&c.subscription)
		if !slices.EqualFunc(d.Checks, c.passes, func(c Check, ok bool) bool { return c.OK == ok }) {
			t.Errorf("%s: %+v", name, d.Checks)
		}
	}
}
