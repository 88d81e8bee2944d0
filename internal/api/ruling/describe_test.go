package ruling_test

import (
	"errors"
	"slices"
	"testing"

	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/locale"
	"github.com/edigw/edigw/internal/api/ruling"
	"github.com/edigw/edigw/internal/store/outbox"
)

func TestRejectionSaysWhetherThePartnerIsNotified(t *testing.T) {
	t.Parallel()
	relay := api.Subscription{Subscription: &outbox.Subscription{}}
	relay.Name = "relay"
	relay.State = "active"
	for _, c := range []struct {
		name    string
		advices int
		list    []api.Subscription
		err     error
		want    string
	}{
		{name: "no channel", want: locale.Say("drift.effect.untold")},
		{name: "an advice", advices: 1, want: locale.Count("drift.effect.advices", 1)},
		{name: "a subscription", list: []api.Subscription{relay}, want: locale.Say("drift.effect.subscribed", "relay")},
		{name: "unknown subscriptions", err: errors.New("forbidden"), want: locale.Say("drift.effect.no_advice")},
	} {
		got := ruling.Describe(&gateway.Ruling{Notices: 1, Advices: c.advices}, func() ([]api.Subscription, error) { return c.list, c.err })
		if want := []string{locale.Say("drift.effect.nothing"), locale.Count("drift.effect.notices", 1), c.want}; !slices.Equal(got, want) {
			t.Errorf("%s: got %q, want %q", c.name, got, want)
		}
	}
}
