package journal

import (
	"context"
	"encoding/json"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/internal/postgres/pgbulk"
	"github.com/edigw/edigw/internal/postgres/pgrows"
)

// Limits on the document numbers, and on the order numbers, that are stored with a row.
const (
	MaxNumbers     = 200
	maxNumberBytes = 140
)

// WithoutNumbers returns the latest rows, at most limit, of interchanges that were not accepted and for which
// SetNumbers has not been called. Deliveries that failed verification are excluded.
func (r Reader) WithoutNumbers(ctx context.Context, limit int) ([]*Delivery, error) {
	return r.withoutNumbers(ctx, "", limit)
}

// WithoutNumbersExcept is like WithoutNumbers, but omits the given deliveries. If held is set, it returns only
// interchanges that were held as drift.
func (r Reader) WithoutNumbersExcept(ctx context.Context, skipped []uuid.UUID, held bool, limit int) ([]*Delivery, error) {
	return r.withoutNumbers(ctx, ` and array_position($2::uuid[], delivery_id) is null and (not $3 or verdict || '' = 'drift')`,
		limit, skipped, held)
}

// WithoutNumbersOf is like WithoutNumbers, but returns all such rows of the given deliveries.
func (r Reader) WithoutNumbersOf(ctx context.Context, ids []uuid.UUID) ([]*Delivery, error) {
	return r.withoutNumbers(ctx, ` and delivery_id = any ($2)`, math.MaxInt32, ids)
}

func (r Reader) withoutNumbers(ctx context.Context, condition string, limit int, args ...any) ([]*Delivery, error) {
	list, err := pgbulk.Page(ctx, r.Pool, `select `+deliveryColumns+` from delivery
		where document_numbers is null and outcome not in ('accepted', 'received') and verdict <> 'refused'`+condition+`
		order by delivery_id desc limit $1`, append([]any{limit}, args...), scanDelivery)
	if err != nil {
		return nil, fmt.Errorf("list deliveries without document numbers: %w", err)
	}
	return list, nil
}

// QueueSetNumbers stores the document and order numbers in the payload of d, so that Filter.Number finds d.
func QueueSetNumbers(b *pgx.Batch, d *Delivery, documents, orders []string, natures map[string][]msgtype.Nature) {
	var text []byte
	if len(natures) > 0 {
		text, _ = json.Marshal(natures) // plain values cannot fail
	}
	b.Queue(`
		update delivery set document_numbers = $4, order_numbers = $5, document_natures = nullif($6, '')
		where partner_id = $1 and delivery_id = $2 and seq = $3`, d.Partner, d.ID, d.Seq,
		joinNumbers(documents), joinNumbers(orders), string(text))
}

func joinNumbers(numbers []string) string {
	var list []string
	for _, n := range numbers {
		n = clean(strings.TrimSpace(lineBreaks.Replace(n)), maxNumberBytes)
		if n != "" && len(list) < MaxNumbers && !slices.Contains(list, n) {
			list = append(list, n)
		}
	}
	return strings.Join(list, "\n")
}

var lineBreaks = strings.NewReplacer("\r", "", "\n", "")

// numberQuery returns the tsquery that matches f.Number. Quoting keeps the text from being parsed as operators.
func (f *Filter) numberQuery() string {
	query := `'` + strings.NewReplacer(`'`, `''`, `\`, `\\`).Replace(clean(f.Number, maxNumberBytes)) + `'`
	if f.NumberPrefix {
		return query + ":*"
	}
	return query
}

// hasNumber matches the expression of the index delivery_numbers against a numberQuery.
const hasNumber = `document_numbers is not null
	and array_to_tsvector(array_remove(string_to_array(upper(document_numbers || E'\n' || order_numbers), E'\n'), '')) @@ upper(?::text)::tsquery`

// EachHeldNumber visits the document numbers in the interchanges that were held as drift and mention one of the given
// numbers. It sees only those that QueueSetNumbers has indexed.
func EachHeldNumber(ctx context.Context, q pgrows.Querier, numbers []string, visit func(partner, number string)) error {
	terms := make([]string, len(numbers))
	for i, number := range numbers {
		terms[i] = (&Filter{Number: number}).numberQuery()
	}
	var partner, number string
	for chunk := range slices.Chunk(slices.DeleteFunc(terms, func(t string) bool { return t == "''" }), 500) {
		if err := pgrows.Each(ctx, q, []any{&partner, &number}, func() { visit(partner, number) }, `
			select partner_id, string_to_table(document_numbers, E'\n') from delivery
			where verdict || '' = 'drift' and `+strings.Replace(hasNumber, "?", "$1", 1), strings.Join(chunk, " | ")); err != nil {
			return fmt.Errorf("find the numbers in held interchanges: %w", err)
		}
	}
	return nil
}
