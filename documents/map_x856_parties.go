package documents

import "slices"

// An N1 loop belongs to its HL loop. The parties of an order level are listed with the document, but count as its buyer
// or supplier only if they apply to every line. Otherwise each line names its own.

// Bounds on the parties that are copied to lines, so that a small message cannot expand into a huge document.
const (
	maxLineParties   = 4
	maxCopiedParties = 200_000
)

func (m *x856) openParty(s *segment) {
	list := &m.doc.Detail.Parties
	switch {
	case m.line != nil:
		list = &m.line.detail().Parties
	case m.pkg > 0:
		list = &m.pack().detail().Parties
	case m.at > 0 && m.levels[m.at-1].kind != "S":
		if m.levelParties == nil {
			m.levelParties = map[int][]int{}
		}
		m.levelParties[m.at] = append(m.levelParties[m.at], len(*list))
	}
	*list = append(*list, m.n1(s))
	m.party, m.inN1 = &(*list)[len(*list)-1], true
}

// handDownParties gives lines the parties of their order levels where those differ, and returns the parties that apply
// to the whole document.
func (m *x856) handDownParties(parents, levelOf []int) []Party {
	all, lines := m.doc.Detail.Parties, m.doc.Lines
	if len(m.levelParties) == 0 {
		return all
	}
	within, onLevel := make([][]int, len(parents)+1), make([]bool, len(all))
	rootsFirst(parents, func(i int) {
		own, list := m.levelParties[i+1], within[parents[i]]
		if len(own) > 0 {
			inherited := list
			list = nil
			for _, at := range slices.Concat(own, inherited) {
				onLevel[at] = true
				if len(list) < maxLineParties && !slices.ContainsFunc(list, func(o int) bool { return all[o].Qualifier == all[at].Qualifier }) {
					list = append(list, at)
				}
			}
		}
		within[i+1] = list
	})
	named, varies := map[string]Name{}, map[string]bool{}
	for i := range all {
		p := &all[i]
		if first, ok := named[p.Qualifier]; !ok {
			named[p.Qualifier] = p.short()
		} else if first != p.short() {
			varies[p.Qualifier] = true
		}
	}
	count := map[string]int{}
	for i := range lines {
		for _, at := range within[levelOf[i]] {
			count[all[at].Qualifier]++
		}
	}
	for qualifier, n := range count {
		varies[qualifier] = varies[qualifier] || n < len(lines)
	}
	copied := 0
	for i := range lines {
		for _, at := range within[levelOf[i]] {
			p := &all[at]
			if !varies[p.Qualifier] {
				continue
			}
			if copied++; copied > maxCopiedParties {
				m.reportUnmapped(orderValue, "N1 of an order level", p.Name, m.inLine(i, nil)())
				return wholeDocumentParties(all, onLevel, varies)
			}
			id := Identifier{Value: repeatable(p.ID.Value), Scheme: repeatable(p.ID.Scheme), Raw: p.ID.Raw}
			d := lines[i].detail()
			d.Parties = append(d.Parties, Party{Role: p.Role, Qualifier: repeatable(p.Qualifier), ID: id, Name: repeatable(p.Name)})
		}
	}
	return wholeDocumentParties(all, onLevel, varies)
}

func wholeDocumentParties(all []Party, onLevel []bool, varies map[string]bool) (list []Party) {
	for i := range all {
		if !onLevel[i] || !varies[all[i].Qualifier] {
			list = append(list, all[i])
		}
	}
	return list
}
