package as2

import (
	"context"

	"github.com/edigw/edigw/internal/outbound/channel"
	"github.com/edigw/edigw/partners"
)

// signingKey returns the first of the keys that may sign for p, or nil if the organisation has none.
func signingKey(ctx context.Context, p *partners.Partner, keys func(context.Context, string, Purpose) ([]Key, error),
	named func(ctx context.Context, organisation, label string) (*Key, error),
) (*Key, error) {
	newest := func(ctx context.Context, organisation string) ([]*Key, error) {
		list, err := keys(ctx, organisation, ForSigning)
		if len(list) == 0 {
			return nil, err
		}
		return []*Key{&list[0]}, err
	}
	list, err := channel.SigningKeys[*Key]{All: newest, Named: named, NotConfigured: ErrNotConfigured}.For(ctx, p)
	if len(list) == 0 || err != nil {
		return nil, err
	}
	return list[0], nil
}
