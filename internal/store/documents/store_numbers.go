package documents

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"
)

// Origin is an interchange key and epoch. A negative Epoch matches every epoch.
type Origin struct {
	Partner, MessageID string
	Epoch              int32
}

// Numbers returns document numbers for each origin, in one statement. The last argument limits how many are returned
// for each origin. The selection is arbitrary, because sorting the numbers would require reading all of the origin's
// documents.
func (s Store) Numbers(ctx context.Context, origins []Origin, most int) ([][]string, error) {
	var partners, ids []string
	var epochs []int32
	for _, o := range origins {
		partners, ids, epochs = append(partners, o.Partner), append(ids, o.MessageID), append(epochs, o.Epoch)
	}
	rows, err := s.Pool.Query(ctx, `
		select array(
			select distinct number from (
				select number from document d
				where d.partner_id = k.partner_id collate "C" and d.message_id = k.message_id collate "C" and (k.epoch < 0 or d.epoch = k.epoch)
				limit $4) as few
			where number <> '' order by number)
		from unnest($1::text[], $2::text[], $3::int4[]) with ordinality as k (partner_id, message_id, epoch, n)
		order by k.n`, partners, ids, epochs, most)
	if err != nil {
		return nil, fmt.Errorf("read document numbers: %w", err)
	}
	numbers, err := pgx.CollectRows(rows, pgx.RowTo[[]string])
	if err != nil {
		return nil, fmt.Errorf("read document numbers: %w", err)
	}
	return numbers, nil
}
