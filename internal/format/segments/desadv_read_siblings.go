package segments

import (
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/doc/shipment"
	"github.com/edigw/edigw/internal/format/mapping"
)

// A CPS may have several PAC groups. A further PAC is inside the one before it, as cartons are on a pallet, unless both
// describe the same kind of package. The CPS then becomes a package without a type that contains both.

// besideOuter reports whether the PAC in s describes packages beside those of m.outer rather than inside them.
func (m *desadv) besideOuter(s *segment) bool {
	if m.outer == 0 {
		return false
	}
	p, level, kind := &m.Doc.Packages[m.outer-1], s.peek(2, 1), s.peek(3, 1)
	if level != "" && p.Level != "" && level != p.Level {
		return false
	}
	return kind == p.Type || shipment.IsPallet(kind) && shipment.IsPallet(p.Type)
}

// openSibling adds a package beside m.outer, and makes it the current one. If lines precede it, the following lines are
// in the new package. Otherwise they may be in any package of the CPS.
func (m *desadv) openSibling() {
	afterLines := m.Line != nil
	m.closeLine()
	if m.group == 0 {
		first := m.outer
		p := m.Doc.Packages[first-1]
		m.group = m.AddPackage(model.Package{HierarchyID: p.HierarchyID, HierarchyParent: p.HierarchyParent, Level: p.Level})
		m.Places.Packs[m.group-1] = m.Places.Packs[first-1]
		own := &m.Doc.Packages[first-1]
		own.HierarchyID, own.HierarchyParent, own.Parent = "", "", m.group
		if n := len(m.nodes); n > 0 {
			m.nodes[n-1] = m.group
		}
		if marks := m.markings[first]; marks != nil && !afterLines {
			m.markings[m.group] = marks
			delete(m.markings, first)
		}
		m.groups = append(m.groups, m.group)
	}
	m.inside(m.group)
	if m.outer, m.cps = m.PackageAt, m.group; afterLines {
		m.cps = m.PackageAt
	}
}

// groupOrders returns, by position, the order of each group whose packages cite exactly one.
func (m *desadv) groupOrders() map[int]string {
	if m.groups == nil {
		return nil
	}
	orders := make(map[int]string, len(m.groups))
	for _, at := range m.groups {
		orders[at] = ""
	}
	for i := range m.Doc.Packages {
		p := &m.Doc.Packages[i]
		before, ok := orders[p.Parent]
		if !ok || p.Detail == nil || p.HierarchyID != "" {
			continue
		}
		if order := mapping.OrderIn(p.Detail.References); before == "" {
			orders[p.Parent] = order
		} else if order != "" && order != before {
			delete(orders, p.Parent)
		}
	}
	return orders
}
