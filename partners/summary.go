package partners

import (
	"context"
	"fmt"
	"slices"
	"time"
)

// Summary holds the fields of a Partner by which it is listed and found.
type Summary struct {
	ID, Name, Organisation string
	Active, Testing        bool
	Revision               int32
	Connected, LiveSince   time.Time
	Identifiers            []Identifier
	SpeaksFor              []string
	Types                  []string
	AS4To                  string // our party ID in its AS4 messages; empty if AS4 is not used
}

// Summary returns the partner's summary, which shares its slices.
func (p *Partner) Summary() Summary {
	s := Summary{ID: p.ID, Name: p.Name, Organisation: p.Organisation, Active: p.Active, Testing: p.Testing,
		Revision: p.Revision, Connected: p.Connected, LiveSince: p.LiveSince,
		Identifiers: p.Identifiers, SpeaksFor: p.SpeaksFor, Types: p.Types}
	if p.AS4 != nil {
		s.AS4To = p.AS4.To.ID
	}
	return s
}

// Summaries returns the summaries of all partners, ordered by ID. It is much cheaper than List.
func (s *Store) Summaries(ctx context.Context) ([]Summary, error) {
	d, err := s.decoded(ctx)
	if err != nil {
		return nil, fmt.Errorf("list partners: %w", err)
	}
	list := slices.Clone(d.summaries)
	for i := range list {
		p := &list[i]
		p.Identifiers = slices.Clone(p.Identifiers)
		p.SpeaksFor = slices.Clone(p.SpeaksFor)
		p.Types = slices.Clone(p.Types)
	}
	return list, nil
}
