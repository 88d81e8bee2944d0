package chain

import (
	"cmp"
	"slices"

	"github.com/edigw/edigw/edi/msgtype"
)

// setReleases sets the release of each member: the one that its lines for this order have in common, or else the one
// of the documents that it cites.
func setReleases(members []*member) {
	bySelf := map[Reference]*member{}
	for _, m := range members {
		m.release, bySelf[m.Self()] = m.Release, m
		for i, l := range m.lines {
			if release := cmp.Or(l.Release, m.Release); i == 0 {
				m.release = release
			} else if release != m.release {
				m.release = ""
				break
			}
		}
	}
	for _, m := range members {
		if m.release == "" && len(m.Cites) == 1 && bySelf[m.Cites[0]] != nil {
			m.release = bySelf[m.Cites[0]].release
		}
	}
}

// families joins the groups that are releases of one order, or are that order itself.
func families(groups [][]*member) (list [][][]*member) {
	related := func(a, b *member) bool { return a.Sent() == b.Sent() && a.Buyer == b.Buyer }
	for _, g := range groups {
		released := slices.ContainsFunc(groups, func(h []*member) bool { return h[0].release != "" && related(g[0], h[0]) })
		if i := slices.IndexFunc(list, func(f [][]*member) bool { return related(f[0][0], g[0]) }); released && i >= 0 {
			list[i] = append(list[i], g)
		} else {
			list = append(list, [][]*member{g})
		}
	}
	return list
}

// compareFamily compares each release with the documents that cite it. If a despatch advice or an invoice cites no
// single release, it also compares all documents with the sum of the releases.
func compareFamily(family [][]*member, options Options) {
	var all []*member
	loose := map[*member]bool{}
	looseDespatch := false
	for i, g := range family {
		head := g[0]
		family[i] = slices.DeleteFunc(slices.Clone(g), func(m *member) bool {
			switch {
			case m.state != Live && m.Change == "":
				return false
			case m.release != "" && m.release != head.release && (head.release != "" || len(family) > 1):
				m.fail(nil, OrderNotCompared, "release %s of order %s is not on record", m.release, head.Number)
				return true
			case m.Class != msgtype.Despatch && m.Class != msgtype.Invoice:
				return false
			}
			if all = append(all, m); m.release == "" && len(family) > 1 && !options.TooLarge {
				loose[m], looseDespatch = true, looseDespatch || m.despatches()
			}
			return loose[m]
		})
	}
	sum := newOrder(&member{Document: &Document{Number: family[0][0].Number, Currency: family[0][0].Currency}}, options)
	for _, g := range family {
		o := prepare(g, options)
		if o == nil {
			continue
		}
		if len(loose) > 0 && (g[0].release != "" || !g[0].isBlanketOrder()) {
			sum.include(o)
		}
		if looseDespatch { // only the sum shows what has been despatched
			o.Reviews = Reviews{}
			g = slices.DeleteFunc(g, func(m *member) bool { return m.Class == msgtype.Despatch })
		}
		g[0].totals = o.compare(g)
	}
	if len(loose) == 0 {
		return
	}
	slices.SortFunc(all, func(a, b *member) int { return Sequence(a.Document, b.Document) })
	again := slices.Clone(all)
	for i, m := range all {
		if !loose[m] {
			again[i] = &member{Document: m.Document, index: m.index, state: m.state, lines: m.lines}
		}
	}
	sum.learnPackSizes(again)
	sum.compare(again)
	for i, m := range all {
		if !loose[m] && !Exceeds(m.findings) {
			m.findings = append(m.findings, slices.DeleteFunc(again[i].findings, func(f Finding) bool { return !Exceeds([]Finding{f}) })...)
		}
	}
}

// include adds the lines of a release to the sum of releases. Their line numbers mean nothing there.
func (o *order) include(release *order) {
	o.unapplied, o.charges = cmp.Or(o.unapplied, release.unapplied), o.charges.Add(release.charges)
	o.allowances = o.allowances.Add(release.allowances)
	o.rate = release.rate
	for _, line := range release.lines {
		copied := *line
		copied.known, copied.descriptions = nil, nil
		o.lines = append(o.lines, &copied)
		o.index(&copied, &Line{Item: Item{Description: line.Description}, Numbers: line.known})
	}
}
