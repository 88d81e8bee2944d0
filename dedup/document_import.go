package dedup

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/postgres/pgrows"
)

// ImportedFor returns the partners for which each of the document keys was imported from a former gateway.
func ImportedFor(ctx context.Context, tx pgx.Tx, keys [][32]byte) (map[[32]byte][]string, error) {
	return Importers(ctx, tx, keys)
}

// Importers is ImportedFor on any connection.
func Importers(ctx context.Context, q pgrows.Querier, keys [][32]byte) (map[[32]byte][]string, error) {
	if len(keys) == 0 {
		return nil, nil
	}
	wanted := make([][]byte, len(keys))
	for i := range keys {
		wanted[i] = keys[i][:]
	}
	found := map[[32]byte][]string{}
	var key []byte
	var partner string
	// The index is on an expression, so that the receive path never prefers it to the one with the partner.
	if err := pgrows.Each(ctx, q, []any{&key, &partner}, func() { found[[32]byte(key)] = append(found[[32]byte(key)], partner) }, `
		select k, g.partner_id from unnest($1::bytea[]) as k cross join lateral (
			select partner_id from document_key where document_key || ''::bytea = k and imported offset 0) as g`, wanted); err != nil {
		return nil, fmt.Errorf("find imported document keys: %w", err)
	}
	return found, nil
}
