package shipment_test

import (
	"crypto/sha256"
	"encoding/binary"
	"slices"
	"testing"

	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/doc/shipment"
	"github.com/edigw/edigw/internal/testkit/advice"
)

func TestStoredKeysDoNotChange(t *testing.T) {
	sum := sha256.Sum256([]byte("DN50"))
	for i, kind := range []shipment.Kind{shipment.Note, shipment.SSCC, shipment.Label} {
		want := shipment.Key(uint64(i)<<61 | binary.BigEndian.Uint64(sum[:])>>3)
		if got := shipment.KeyOf(kind, "dn-0050"); got != want || got.Kind() != kind {
			t.Errorf("kind %d: got %d, want %d", kind, got, want)
		}
	}
}

func TestShareOfALineInOnePackage(t *testing.T) {
	type packages = []model.Package
	wanted, other := advice.SSCC(2), advice.SSCC(9)
	ofLine := &model.PackageDetail{Line: 1}
	for _, c := range []struct {
		name     string
		packages packages
		in       int // the line's package
		want     int64
	}{
		{"its own", packages{{SSCC: wanted}, {SSCC: other}}, 1, 60},
		{"another", packages{{SSCC: wanted}, {SSCC: other}}, 2, 0},
		{"the pallet of its carton", packages{{SSCC: wanted}, {SSCC: other, Parent: 1}}, 2, 60},
		{"one of its cartons", packages{{}, {SSCC: wanted, Parent: 1}, {SSCC: other, Parent: 1}}, 1, 30},
		{"the first of two UBL units", packages{{SSCC: wanted}, {SSCC: other, Detail: ofLine}}, 1, 30},
		{"unassigned packages", packages{{SSCC: wanted}, {SSCC: other}}, 0, 30},
		{"inside a range", packages{{SSCC: advice.SSCC(1), Detail: &model.PackageDetail{SSCCTo: advice.SSCC(4)}}}, 1, 15},
	} {
		s := shipment.Of(&model.Document{Class: model.ClassDespatch, Number: "1", Packages: c.packages,
			Lines: []model.Line{{Package: c.in, Quantity: model.NewNumber(60, 0)}}})
		key := shipment.KeyOf(shipment.SSCC, wanted)
		got := s.Shares([]shipment.Key{key})[0].Of(s.Lines[0].Quantity)
		if got.IntPart() != c.want || !slices.Contains(s.Keys, key) {
			t.Errorf("%s: %s of 60, want %d; keys %v", c.name, got, c.want, s.Keys)
		}
	}
}
