package partners_test

import (
	"slices"
	"testing"

	"github.com/edigw/edigw/edi"
)

func TestOnlyTheFormerDefaultTypesGainXML(t *testing.T) {
	t.Parallel()
	s, _ := newStore(t)
	apply(t, s, north+partner("acme", "types: [INVOIC, DESADV, 810, 856]"))
	acceptsUBL := func() bool { return slices.Contains(load(t, s).Partner("acme").Types, edi.UBLInvoice) }
	if acceptsUBL() {
		t.Error("an explicit list accepts UBL")
	}
	if _, err := s.Pool.Exec(t.Context(), `update partner set spec = spec::jsonb - 'without_xml'`); err != nil {
		t.Fatal(err)
	}
	if !acceptsUBL() {
		t.Error("the default of an earlier release does not accept UBL")
	}
}

func TestDefaultTypesAreStoredAsThePreviousReleaseKnowsThem(t *testing.T) {
	t.Parallel()
	s, _ := newStore(t)
	apply(t, s, north+partner("acme", "state: active"))
	var stored []string
	if err := s.Pool.QueryRow(t.Context(), `select spec::jsonb -> 'types' from partner`).Scan(&stored); err != nil {
		t.Fatal(err)
	}
	loaded := load(t, s).Partner("acme").Types
	if !slices.Equal(stored, []string{"810", "856", "DESADV", "INVOIC"}) || !slices.Contains(loaded, edi.UBLInvoice) {
		t.Errorf("stored %v, loaded %v", stored, loaded)
	}
}
