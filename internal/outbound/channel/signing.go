package channel

import (
	"context"
	"fmt"

	"github.com/edigw/edigw/partners"
)

// SigningKeys finds the keys that sign messages and receipts on one transport.
type SigningKeys[K any] struct {
	// All returns an organisation's signing keys, newest first.
	All func(ctx context.Context, organisation string) ([]K, error)
	// Named returns the key with a label, or an error. If Named is nil, the error of For wraps NotConfigured.
	Named         func(ctx context.Context, organisation, label string) (K, error)
	NotConfigured error
}

// For returns the keys that may sign for p: the one in its route.key, or else all of its organisation's. A key that the
// route names is never replaced by another.
func (s SigningKeys[K]) For(ctx context.Context, p *partners.Partner) ([]K, error) {
	label := p.Route(partners.ForConnection, nil).Key
	if label == "" {
		return s.All(ctx, p.Organisation)
	}
	if s.Named == nil {
		return nil, fmt.Errorf("%w: partner %s has route.key, but keys cannot be looked up by label", s.NotConfigured, p.ID)
	}
	key, err := s.Named(ctx, p.Organisation, label)
	if err != nil {
		return nil, fmt.Errorf("route.key of partner %s: %w", p.ID, err)
	}
	return []K{key}, nil
}
