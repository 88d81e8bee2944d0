package outbound

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/outbound/channel"
	"github.com/edigw/edigw/internal/postgres/pgrows"
)

// TransportMessageID returns the AS2 Message-ID, without angle brackets, or the AS4 MessageId. It is empty for other
// channels, and before the first attempt.
func (m *Message) TransportMessageID() string {
	if m.Channel != "as2" && m.Channel != "as4" {
		return ""
	}
	return m.ID.String() + channel.MessageIDSuffix
}

// queueExhibits stores those of the exhibits that m does not have yet.
func queueExhibits(b *pgx.Batch, m *Message, list []channel.Exhibit) {
	for _, x := range list {
		b.Queue(`
			insert into outbound_exhibit (partner_id, outbound_id, name, sha256, body) values ($1, $2, $3, sha256($4), $4)
			on conflict do nothing`, m.Partner, m.ID, x.Name, x.Body)
	}
}

func (s *Store) keepExhibits(ctx context.Context, m *Message, list []channel.Exhibit) error {
	var b pgx.Batch
	queueExhibits(&b, m, list)
	if err := s.Pool.SendBatch(ctx, &b).Close(); err != nil {
		return fmt.Errorf("store the evidence of outbound message %s: %w", m.ID, err)
	}
	return nil
}

// StoredExhibit identifies an exhibit of a message. If attempts differed, for example after a change of settings, all but
// one of the files with a name get a prefix, as in 2-content.header.
type StoredExhibit struct {
	FileName string
	Name     string
	SHA256   []byte
}

// Exhibits lists the exhibits of m.
func (s *Store) Exhibits(ctx context.Context, m *Message) ([]StoredExhibit, error) {
	list, err := pgrows.All(ctx, s.Pool, pgx.RowToStructByPos[StoredExhibit], `
		select coalesce(nullif(row_number() over (partition by name order by sha256), 1) || '-', '') || name, name, sha256
		from outbound_exhibit where partner_id = $1 and outbound_id = $2 order by name, sha256`, m.Partner, m.ID)
	if err != nil {
		return nil, fmt.Errorf("list the evidence of outbound message %s: %w", m.ID, err)
	}
	return list, nil
}

// ReadExhibit returns the content of an exhibit of m.
func (s *Store) ReadExhibit(ctx context.Context, m *Message, x StoredExhibit) (body []byte, err error) {
	err = s.Pool.QueryRow(ctx, `select body from outbound_exhibit where partner_id = $1 and outbound_id = $2 and name = $3 and sha256 = $4`,
		m.Partner, m.ID, x.Name, x.SHA256).Scan(&body)
	if err != nil {
		return nil, fmt.Errorf("read %s of outbound message %s: %w", x.Name, m.ID, err)
	}
	return body, nil
}
