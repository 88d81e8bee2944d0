package partners

import "slices"

// CanDeliver reports whether p's connection is open: p is active, or it delivers for an active partner that its pause spares.
func (p *Partner) CanDeliver() bool { return p.Active || len(p.OpenFor) > 0 }

// Carries reports whether p's state lets the documents of a partner pass its connection. That partner may be p.
func (p *Partner) Carries(partner string) bool {
	return p.Active || slices.Contains(p.OpenFor, partner)
}

// markOpenConnections sets Partner.OpenFor.
func (v *view) markOpenConnections() {
	for _, p := range v.partners {
		if len(p.SpeaksFor) == 0 {
			continue
		}
		for _, other := range v.counterparts(p) {
			if other != p && other.Active && slices.Contains(p.SpeaksFor, other.ID) {
				p.OpenFor = append(p.OpenFor, other.ID)
			}
		}
	}
}
