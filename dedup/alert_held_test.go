package dedup_test

import (
	"slices"
	"testing"

	"github.com/google/uuid"

	"github.com/edigw/edigw/dedup"
)

func TestHeldClassDoesNotDependOnTheHeadline(t *testing.T) {
	t.Parallel()
	original := uuid.New()
	a := dedup.Alert{Class: "business", Headline: "any text"}
	a.SetHeld("despatch", map[int]uuid.UUID{3: original})
	if got, ok := a.HeldOriginal(3); a.HeldClass() != "despatch" || !ok || got != original {
		t.Errorf("class %q, original %s, %v", a.HeldClass(), got, ok)
	}
	if _, ok := a.HeldOriginal(0); ok || !slices.Equal(a.Classes(), []string{"business"}) {
		t.Errorf("message 0 has an original: %v; drift classes %v", ok, a.Classes())
	}
}

func TestHeldClassOfAnAlertFromThePreviousRelease(t *testing.T) {
	t.Parallel()
	a := dedup.Alert{Headline: "invoice R-1 came again with other content", Detail: []byte(`{"classes": ["business"]}`)}
	if got := a.HeldClass(); got != "invoice" {
		t.Errorf("class %q, want invoice", got)
	}
}
