package shipment

import (
	"cmp"
	"slices"
	"strings"

	"github.com/edigw/edigw/internal/doc/docnumber"
	"github.com/edigw/edigw/internal/doc/model"
)

// ShipTo returns the ID of the place of delivery, or "".
func ShipTo(d *model.Document) (id string) {
	for _, party := range d.Detail.Parties {
		if party.Role == "delivery" || party.Role == "ship_to" {
			id = cmp.Or(id, party.ID.Value)
		}
	}
	return id
}

func otherPlace(a, b *Shipment) bool { return OtherPlaceID(a.ShipTo, b.ShipTo) }

// OtherPlaceID reports whether two places of delivery differ. A GLN and a store number may name the same place.
func OtherPlaceID(a, b string) bool {
	prefix := func(id string) string { return strings.TrimRight(id, "0123456789") }
	sameList := len(a) == len(b) || schemeOf(a) == schemeOf(b) && prefix(a) == prefix(b)
	return a != "" && b != "" && sameList && docnumber.Joined(a) != docnumber.Joined(b)
}

// schemeOf tells the IDs that can be compared by their form: a GLN, a DUNS number, or a number from a list of stores.
func schemeOf(id string) string {
	switch len(id) {
	case 13:
		return "GLN"
	case 9:
		return "DUNS"
	}
	return "number"
}

// storeRoles are the roles of the parties for which goods are meant. An 856 for cross-docking names each store as a buyer.
var storeRoles = []string{"store", "ultimate_consignee", "consignee", "delivery", "ship_to", "buyer"}

// storesOf returns those parties at any level of d, by role and scheme. A place without an ID counts by its postcode, because
// names and streets are often respelled.
func storesOf(d *model.Document) (stores map[string][]string) {
	add := func(parties []model.Party) {
		for i := range parties {
			p := &parties[i]
			scheme, id := schemeOf(p.ID.Value), p.ID.Value
			if id == "" && p.Role != "buyer" {
				scheme, id = "postcode", p.Postcode[:min(len(p.Postcode), len("12345"))] // without the extension of a ZIP code
			}
			if id == "" || !slices.Contains(storeRoles, p.Role) {
				continue
			}
			if stores == nil {
				stores = map[string][]string{}
			}
			stores[p.Role+" "+scheme] = append(stores[p.Role+" "+scheme], docnumber.Joined(id))
		}
	}
	add(d.Detail.Parties)
	for i := range d.Packages {
		if detail := d.Packages[i].Detail; detail != nil {
			add(detail.Parties)
		}
	}
	for i := range d.Lines {
		if detail := d.Lines[i].Detail; detail != nil {
			add(detail.Parties)
		}
	}
	for key, ids := range stores {
		stores[key] = slices.Compact(slices.Sorted(slices.Values(ids)))
	}
	return stores
}

// otherStores reports whether both shipments name stores in the same way, and share none of them.
func otherStores(a, b *Shipment) bool {
	for key, ids := range a.Stores {
		inBoth := func(id string) bool {
			_, found := slices.BinarySearch(ids, id)
			return found
		}
		if others := b.Stores[key]; len(others) > 0 && !slices.ContainsFunc(others, inBoth) {
			return true
		}
	}
	return false
}
