package posting_test

import (
	"fmt"
	"testing"

	"github.com/edigw/edigw/internal/doc/posting"
)

func TestNeighbouringRandomReferencesOrderNoVersions(t *testing.T) {
	t.Parallel()
	h := newHistory()
	for i, reference := range []int{8120, 3377, 9051, 1204, 6660, 2815, 7431, 4002} {
		h.take(send(invoice{number: fmt.Sprint(100 + i), stamp: fmt.Sprintf("202601%02d080000/%d/0", i+1, reference)}))
	}
	h.take(send(invoice{stamp: "20260110080000/5000/0"}))
	h.take(send(invoice{function: replacement, total: "30", stamp: "20260111080000/7120/0"}))
	if got := h.take(send(invoice{function: replacement, total: "20", stamp: "20260111080000/7900/0"})); got.Action != posting.Hold {
		t.Errorf("a correction of the same minute is decided by rule %s", got.Rule)
	}
}

func TestReissueWithASlowClockAndAHigherReferenceIsHeld(t *testing.T) {
	t.Parallel()
	h := newHistory()
	h.take(send(invoice{stamp: "20260110080000/100/0"}))
	h.take(send(invoice{function: cancellation, stamp: "20260112080000/5100/0"}))
	if got := h.take(send(invoice{stamp: "20260111090000/10100/0"})); got.Action != posting.Hold {
		t.Errorf("it is decided by rule %s", got.Rule)
	}
}

func TestOriginalThatFollowsItsCancelledCorrectionIsHeld(t *testing.T) {
	t.Parallel()
	h := newHistory()
	h.take(secondVersion)
	h.take(send(invoice{number: "816", function: cancellation, total: "90"}))
	if got := h.take(original); got.Action != posting.Hold {
		t.Errorf("it is decided by rule %s", got.Rule)
	}
}

func TestFirstOriginalOfACancelledAdviceIsHeld(t *testing.T) {
	t.Parallel()
	h := newHistory()
	h.take(announce("LS-1", replacement, 1, 2))
	h.take(announce("LS-1", cancellation, 1, 2))
	if got := h.take(announce("LS-1", "", 1)); got.Action != posting.Hold {
		t.Errorf("it is decided by rule %s", got.Rule)
	}
}
