package scenarios_test

import (
	"testing"

	"github.com/edigw/edigw/internal/payables/respond"
	"github.com/edigw/edigw/internal/testkit/webtest"
)

func TestAFailingResponseIsSetAside(t *testing.T) {
	webtest.EachFault(t, func(t *testing.T, fault func() error) {
		r := newRig(t, notify)
		first, second := r.add(invoice{number: "A-17"}), r.add(invoice{number: "B-42"})
		r.decide("reject", first, privateNote)
		r.decide("reject", second, privateNote)
		r.RunUntilSetAside(r.Plant(respond.Job, "A-17", fault), r.Services.Responses.Pass)
		r.elapse()
		r.expect(second, "submitted")
		r.sent(1)
		r.RetrySetAside("A-17")
		r.elapse()
		r.expect(first, "submitted")
		r.sent(2)
	})
}
