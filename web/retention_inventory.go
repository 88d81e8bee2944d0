package web

import "github.com/edigw/edigw/internal/retention/inventory"

func (v *visit) retentionInventory() error {
	stored, err := get[*inventory.Inventory](v, at("partners", v.param("partner"), "retention", "inventory"))
	if err != nil {
		return err
	}
	return v.show("retention_inventory", stored)
}
