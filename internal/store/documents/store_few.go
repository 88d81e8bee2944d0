package documents

import (
	"context"
	"fmt"
	"strconv"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/postgres/pgbulk"
)

// numbered adds that the number begins so: a range is served by the index whatever the
// plan was made for.
func (c *conditions) numbered(prefix string, ignoreCase bool) {
	if ignoreCase {
		number, sought := folded("d.number"), folded("?::text")
		c.add(number+" >= "+sought+" and "+number+" < "+sought+" || ?", prefix, prefix, "\U0010ffff")
		return
	}
	c.add("d.number >= ? and d.number < ?", prefix, prefix+"\U0010ffff")
}

// ordered adds that an order is named of which the index has the documents: those whose
// reference has at most MaxIndexed bytes.
func (c *conditions) ordered(reference string, ignoreCase bool) {
	if ignoreCase { // through the index document_order_key
		const key = `regexp_replace(upper(%s collate "C"), '[^A-Z1-9]+', '', 'g')`
		c.add(fmt.Sprintf(key+" = "+key, "d.order_reference", "?::text")+
			" and upper(d.order_reference) = upper(?::text) and octet_length(d.order_reference) <= 140", reference, reference)
		return
	}
	c.add("d.order_reference = ? and octet_length(d.order_reference) <= 140", reference)
}

// few reports whether an index finds at most look documents by a condition of f. Any
// number of them may have a number that begins so, as most of a partner's do, name an
// order, as all those of a frame contract do, or name an SSCC, as those do whose sender
// has none and writes zeros. A number, and an interchange, are of few.
func (s Store) few(ctx context.Context, f *Filter, look int) (bool, error) {
	if f.Number != "" || f.MessageID != "" {
		return true, nil
	}
	if few, err := s.fewGoods(ctx, f, look); few || err != nil {
		return few, err
	}
	for _, by := range []struct {
		asked bool
		table string
		add   func(c *conditions)
	}{
		{f.ofAnOrder(), "document", func(c *conditions) { c.ordered(f.OrderReference, f.IgnoreCase) }},
		{f.NumberPrefix != "", "document", func(c *conditions) { c.numbered(f.NumberPrefix, f.IgnoreCase) }},
	} {
		if !by.asked {
			continue
		}
		c := &conditions{}
		c.add("d.partner_id = ?", f.Partner)
		by.add(c)
		var found int
		// The index alone is read, and not past look.
		if err := s.Pool.QueryRow(ctx, `select count(*) from (
  select from `+by.table+` d
  where `+c.String()+`
  limit $`+strconv.Itoa(len(c.args)+1)+`) found`, append(c.args, look+1)...).Scan(&found); err != nil {
			return false, err
		}
		if found <= look {
			return true, nil
		}
	}
	return false, nil
}

// Bringer identifies the interchange that contained a document.
type Bringer struct{ Partner, MessageID string }

// Bringers returns the interchanges that contained the partners' latest documents with the given number. The last
// argument limits the number of results.
func (s Store) Bringers(ctx context.Context, partners []string, number string, most int) ([]Bringer, error) {
	var q pgbulk.Search
	order := latestOf(&q, partners, number)
	sql := `select partner_id, message_id from document d` + q.Where() + q.Bind(order+` limit ?`, most)
	list, err := pgbulk.Page(ctx, s.Pool, sql, q.Args, pgx.RowToStructByPos[Bringer])
	if err != nil {
		return nil, fmt.Errorf("find document %q: %w", number, err)
	}
	return list, nil
}
