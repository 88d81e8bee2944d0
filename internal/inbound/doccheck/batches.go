package doccheck

import "slices"

// findResentBatches finds, for each interchange of several messages, the earlier interchanges that had a document with the
// number of every one of them.
func (m *matcher) findResentBatches() error {
	m.resentBatches = map[*Interchange][]string{}
	compared := map[*Interchange]int{}
	err := m.eachMessage(func(x *message) error {
		var keys []string
		for _, c := range m.candidatesOf(x) {
			inAll := compared[x.Interchange] == 0 || slices.Contains(m.resentBatches[x.Interchange], c.messageID)
			if inAll && c.Partner == x.Owner.ID && c.Facts.Number == x.facts.Number {
				keys = append(keys, c.messageID)
			}
		}
		m.resentBatches[x.Interchange] = keys
		compared[x.Interchange]++
		return nil
	})
	for r, n := range compared {
		if n == 1 || n < len(r.Envelope.Messages) || len(m.batch) == 1 {
			delete(m.resentBatches, r)
		}
	}
	return err
}
