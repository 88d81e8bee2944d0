package dedup

import (
	"context"
	"fmt"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/postgres/pgbulk"
)

// UnseenOriginal returns the imported variant of k if this gateway has never had its bytes, and nil otherwise. The
// variant may have an imported digest. k may be nil.
func (k *Key) UnseenOriginal() *Variant {
	if k == nil || len(k.Variants) == 0 {
		return nil
	}
	v := k.Variants[0]
	if v.NoDigest || v.State == Accepted && v.Payload.ID == uuid.Nil && v.Length == 0 && v.ContentVersion == 0 && len(v.Messages) == 0 {
		return v
	}
	return nil
}

// UncheckedAdoption returns the variant that an earlier release took for the original of an imported interchange key
// without parsing it, or nil if there is none.
func (k *Key) UncheckedAdoption() *Variant {
	if len(k.Variants) == 0 {
		return nil
	}
	v := k.Variants[0]
	if k.Kind == Interchange && v.State == Accepted && v.ContentVersion == 0 && v.Payload.ID != uuid.Nil && len(v.Messages) == 0 {
		return v
	}
	return nil
}

// uncheckedAdoption is the condition of Key.UncheckedAdoption. It uses the index inbox_unchecked_adoption.
const uncheckedAdoption = `kind = 2 and state = 2 and content_version = 0 and payload_id is not null and messages = ''`

// UncheckedAdoptions returns the keys that have an UncheckedAdoption, ordered by partner and key.
func (s Inbox) UncheckedAdoptions(ctx context.Context, f LetterFilter) ([]*Key, error) {
	var q pgbulk.Search
	list, err := s.keys(ctx, `select `+keyColumns+` from inbox i`+f.where(&q)+` and `+uncheckedAdoption+f.order(&q), &q)
	if err != nil {
		return nil, fmt.Errorf("list unchecked duplicates of imported keys: %w", err)
	}
	return list, nil
}
