package gateway_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/inbound/admission"
)

// storedPayload receives text, whose first interchange has the reference A, and returns a variant that spans all of it.
func (r *rig) storedPayload(text string) *dedup.Variant {
	r.t.Helper()
	r.receive("", text)
	key := dedup.Ref{Partner: "acme", ID: r.key("A")}
	keys, err := dedup.Load(r.t.Context(), r.Pool, []dedup.Ref{key})
	if err != nil {
		r.t.Fatal(err)
	}
	return &dedup.Variant{Payload: keys[key].Variants[0].Payload, Length: int64(len(text))}
}

func everyMessage(int) bool { return true }

func TestStoredPayloadsAreReadWithinTheMemoryBudget(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	long := strings.NewReplacer("UNS+", strings.Repeat("LIN+2'", 5000)+"UNS+", "UNT+15", "UNT+5015")
	v := r.storedPayload(long.Replace(interchange("A", message{number: "R-1"})))
	r.Memory, r.Wait = 4<<20, time.Millisecond
	for name, read := range map[string]func(ctx context.Context, each func()) error{
		"DescribeInvoices": func(ctx context.Context, each func()) error {
			return r.DescribeInvoices(ctx, "acme", v, everyMessage, func(int, [32]byte, *model.Document) error { each(); return nil })
		},
		"CarriedBy": func(ctx context.Context, each func()) error {
			return r.CarriedBy(ctx, "acme", v, everyMessage, func(gateway.Carried) error { each(); return nil })
		},
	} {
		mapped := 0
		count := func() { mapped++ }
		interactive := admission.WithReadMode(t.Context(), admission.InteractiveRead)
		err := read(admission.WithReadMode(t.Context(), admission.BackgroundRead), func() {
			if err := read(interactive, count); !errors.Is(err, gateway.ErrCrowded) {
				t.Errorf("%s: a second oversized read got %v, want ErrCrowded", name, err)
			}
			if err := read(t.Context(), count); err != nil {
				t.Errorf("%s: a nested read got %v", name, err)
			}
		})
		if err := errors.Join(err, read(interactive, count)); err != nil || mapped != 2 {
			t.Errorf("%s: %d messages were mapped, want the nested and the later one: %v", name, mapped, err)
		}
	}
}

func TestDescribedInvoicesAreNumberedAcrossInterchanges(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	v := r.storedPayload(interchange("A", message{number: "R-1"}, message{number: "R-2"}) + interchange("B", message{number: "R-3"}))
	var got []string
	err := r.DescribeInvoices(t.Context(), "acme", v, everyMessage, func(position int, _ [32]byte, d *model.Document) error {
		got = append(got, fmt.Sprint(position, " ", d.Number))
		return nil
	})
	if want := []string{"0 R-1", "1 R-2", "2 R-3"}; err != nil || !slices.Equal(got, want) {
		t.Errorf("got %q, %v; want %q", got, err, want)
	}
}
