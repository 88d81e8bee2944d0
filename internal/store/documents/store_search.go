package documents

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/postgres/pgbulk"
)

// Comparison says how Store.Search compares a text with document and order numbers.
type Comparison int

// The kinds of Comparison.
const (
	MatchExact  Comparison = iota
	MatchFolded            // in any letter case
	MatchPrefix            // the start of the number, in any letter case
)

// folded is the expression of the index document_folded_number.
func folded(operand string) string {
	return `(upper(left(` + operand + `, 140) collate "default") collate "C")`
}

// Search returns the interchanges that contained the partners' documents whose number or header order reference
// matches text, or that have text as an SSCC or batch number. The result has at most limit entries, and complete
// matches come first.
//
// Order references and batch numbers are indexed as sent, so they are looked up as text is written, in upper case and
// in lower case.
func (s Store) Search(ctx context.Context, partners []string, text string, match Comparison, limit int) ([]Bringer, error) {
	spellings := []string{text}
	if match != MatchExact {
		spellings = append(spellings, strings.ToUpper(text), strings.ToLower(text))
		slices.Sort(spellings)
		spellings = slices.Compact(spellings)
	}
	const (
		each     = `select d.* from unnest($1::text[]) as p (id), `
		spelled  = each + `unnest($3::text[]) as s (text), `
		found    = `select partner_id, message_id from document where partner_id = p.id`
		hasOrder = ` and octet_length(order_reference) <= 140`
	)
	number, sought := folded(`number`), folded(`$2::text`)
	sameNumber := ` and ` + number + ` = ` + sought
	if match == MatchExact {
		sameNumber += ` and number || '' = $2`
	}
	// A backward scan of a range tends to reach the latest documents of an order first.
	branches := []string{
		each + `lateral (` + found + sameNumber + ` limit $4) d`,
		spelled + `lateral (` + found + hasOrder + ` and order_reference between s.text and s.text order by order_reference desc limit $4) d`,
	}
	if match == MatchPrefix {
		// In the collation of the order index, a prefix has no upper bound. One probe shows whether to read further.
		const following = ` from document where partner_id = p.id` + hasOrder + ` and order_reference > s.text order by order_reference limit `
		branches = append(branches,
			each+`lateral (`+found+` and `+number+` > `+sought+` and `+number+` < `+sought+` || $5 order by `+number+` desc limit $4) d`,
			spelled+`lateral (select partner_id, message_id from (select partner_id, message_id, order_reference`+following+`$4) o
				where starts_with(upper(order_reference), upper($2)) and (select starts_with(upper(order_reference), upper($2))`+following+`1) offset 0) d`)
	}
	args := []any{partners, text, spellings, limit}
	if match == MatchPrefix {
		args = append(args, "\U0010ffff")
	}
	list, err := pgbulk.Page(ctx, s.Pool, `(`+strings.Join(branches, `) union all (`)+`) limit $4`, args, pgx.RowToStructByPos[Bringer])
	if err != nil {
		return nil, fmt.Errorf("search documents for %q: %w", text, err)
	}
	goods, err := s.searchGoods(ctx, partners, model.TrimSSCC(text), spellings, limit)
	if err != nil {
		return nil, fmt.Errorf("search packages and batches for %q: %w", text, err)
	}
	if list = append(goods, list...); len(list) > limit {
		list = list[:limit]
	}
	return list, nil
}

// searchGoods returns the interchanges that contained the partners' documents with the SSCC or one of the batch numbers.
func (s Store) searchGoods(ctx context.Context, partners []string, sscc string, batches []string, limit int) ([]Bringer, error) {
	carrying := func(source string) string {
		return `lateral (select c.partner_id, c.message_id
			from (select distinct document_id from (select document_id from ` + source + ` limit $4) some_rows) g,
			lateral (select partner_id, message_id from document where partner_id = p.id and document_id = g.document_id offset 0) c) d`
	}
	const each = `select d.* from unnest($1::text[]) as p (id), `
	sql := `(` + each + carrying(withSSCC(`p.id`, `$2::text`)) + `) union all (` +
		each + `unnest($3::text[]) as s (text), ` + carrying(withBatch(`p.id`, `s.text`)) + `) limit $4`
	return pgbulk.PageWithBitmaps(ctx, s.Pool, sql, []any{partners, sscc, batches, limit}, pgx.RowToStructByPos[Bringer])
}
