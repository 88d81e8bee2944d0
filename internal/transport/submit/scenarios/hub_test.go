package scenarios_test

import (
	"strings"
	"sync"
	"testing"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/outbound"
	"github.com/edigw/edigw/partners"
)

// newHubRig returns a rig in which the hub van speaks for acme and bolt. acme has the given send settings.
func newHubRig(t *testing.T, route string) *rig {
	r := newRig(t, "")
	text := strings.Replace(configuration, "send: {by: folder, %s}", route, 1) + `---
kind: Partner
id: van
organisation: north
identifiers: [{qualifier: ZZ, id: VAN}]
speaks_for: [acme, bolt]
send: {by: folder}
`
	specs, err := partners.Reader{}.Read("", []byte(text))
	r.check(err)
	r.check(pgx.BeginFunc(t.Context(), r.pool, func(tx pgx.Tx) error {
		_, err := r.directory.Store.Apply(t.Context(), tx, specs)
		return err
	}))
	r.check(r.directory.Load(t.Context()))
	return r
}

const viaHub = "route: {via: van}"

func (r *rig) submitFor(partner, key, text string, want outbound.Status) *outbound.Message {
	r.t.Helper()
	result, err := r.try(partner, key, text)
	r.check(err)
	if result.Message.Status != want {
		r.t.Fatalf("submission %s for %s is %s (hold: %+v), want %s", key, partner, result.Message.Status, result.Message.Hold, want)
	}
	return result.Message
}

func TestDocumentForASupplierAndForItsHubIsHeldTheSecondTime(t *testing.T) {
	t.Parallel()
	for name, route := range map[string]string{"through the hub": viaHub, "own channel": "send: {by: folder}"} {
		for _, order := range [][2]string{{"van", "acme"}, {"acme", "van"}} {
			t.Run(name+"/"+order[0]+" first", func(t *testing.T) {
				r := newHubRig(t, route)
				for class, texts := range map[string][2]string{
					"order":   {isa(1, 1, x850("0001", "PO-1")), isa(2, 2, x850("0001", "PO-1"))},
					"invoice": {unb("3", invoic("1", "RE-1")), unb("4", invoic("1", "RE-1"))},
				} {
					first := r.submitFor(order[0], class, texts[0], outbound.Queued)
					if second := r.submitFor(order[1], class, texts[1], outbound.Held); second.Hold.Earlier != first.ID {
						t.Errorf("the hold of the %s names %s, want %s", class, second.Hold.Earlier, first.ID)
					}
				}
			})
		}
	}
}

func TestDocumentForAnotherSupplierOfTheHubIsSent(t *testing.T) {
	r := newHubRig(t, viaHub)
	toBolt := func(text string) string { return strings.ReplaceAll(text, "ACME", "BOLT") }
	r.submitFor("van", "1", toBolt(isa(1, 1, x850("0001", "PO-1"))), outbound.Queued)
	r.submitFor("acme", "2", isa(2, 2, x850("0001", "PO-1")), outbound.Queued)
	r.submitFor("acme", "3", isa(3, 3, x850("0001", "PO-2")), outbound.Queued)
	r.submitFor("van", "4", toBolt(isa(4, 4, x850("0001", "PO-2"))), outbound.Queued)
}

func TestCancelledDocumentOfAHubCanBeSubmittedForTheSupplierInstead(t *testing.T) {
	r := newHubRig(t, viaHub)
	first := r.submitFor("van", "1", isa(1, 1, x850("0001", "PO-1")), outbound.Queued)
	r.must(first, outbound.Cancel)
	r.submitFor("acme", "2", isa(2, 2, x850("0001", "PO-1")), outbound.Queued)
}

func TestRejectedDocumentOfAHubIsNotResentAfterItsCorrectionForTheSupplier(t *testing.T) {
	r := newHubRig(t, viaHub)
	r.channel.script = []error{errRejected}
	first := r.submitFor("van", "1", isa(1, 1, x850("0001", "PO-1")), outbound.Queued)
	r.attempt("van")
	r.is(first, outbound.Rejected)
	second := r.submitFor("acme", "2", isa(2, 2, x850("0001", "PO-1")), outbound.Queued)
	if by := r.is(first, outbound.Rejected).ReplacedBy; by == nil || *by != second.ID {
		t.Errorf("it is replaced by %v, want %s", by, second.ID)
	}
	if _, err := r.act(first, outbound.Resend); err == nil {
		t.Error("the rejected message was resent")
	}
}

func TestConcurrentSubmissionsForASupplierAndItsHubSendOneCopy(t *testing.T) {
	r := newHubRig(t, viaHub)
	for n, number := range []string{"A", "B", "C", "D", "E", "F", "G", "H"} {
		var wg sync.WaitGroup
		var statuses [2]outbound.Status
		for i, partner := range []string{"van", "acme"} {
			wg.Go(func() {
				result, err := r.try(partner, number, isa(2*n+i+1, 2*n+i+1, x850("0001", number)))
				if err != nil {
					t.Error(err)
					return
				}
				statuses[i] = result.Message.Status
			})
		}
		if wg.Wait(); statuses[0] == statuses[1] {
			t.Errorf("both copies of order %s are %s", number, statuses[0])
		}
	}
}

func TestTwoOrganisationsSendOneOrderNumberToTheirSharedSupplier(t *testing.T) {
	r := newRig(t, "")
	text := strings.Replace(configuration, "send: {by: folder, %s}", "send: {by: folder}\nspeaks_for: [acme-south]", 1) + `---
kind: Organisation
id: south
identifiers: [{qualifier: ZZ, id: SOUTH}]
---
kind: Partner
id: acme-south
organisation: south
identifiers: [{qualifier: ZZ, id: ACME}]
send: {by: folder}
`
	specs, err := partners.Reader{}.Read("", []byte(text))
	r.check(err)
	r.check(pgx.BeginFunc(t.Context(), r.pool, func(tx pgx.Tx) error {
		_, err := r.directory.Store.Apply(t.Context(), tx, specs)
		return err
	}))
	r.check(r.directory.Load(t.Context()))
	ofSouth := func(text string) string { return strings.ReplaceAll(text, "NORTH", "SOUTH") }
	r.submitFor("acme", "1", isa(1, 1, x850("0001", "PO-1")), outbound.Queued)
	r.submitFor("acme-south", "2", ofSouth(isa(2, 2, x850("0001", "PO-1"))), outbound.Queued)
	r.submitFor("acme-south", "3", ofSouth(isa(3, 3, x850("0001", "PO-2"))), outbound.Queued)
	r.submitFor("acme", "4", isa(4, 4, x850("0001", "PO-2")), outbound.Queued)
	r.submitFor("acme-south", "5", ofSouth(isa(5, 5, x850("0001", "PO-2"))), outbound.Held)
}
