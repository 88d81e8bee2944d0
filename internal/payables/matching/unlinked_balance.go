package matching

import (
	"context"
	"crypto/sha256"
	"fmt"
	"slices"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/payables/matching/chain"
	"github.com/edigw/edigw/internal/postgres/pgrows"
	"github.com/edigw/edigw/internal/store/documents"
	"github.com/edigw/edigw/partners"
)

// This file adds up the invoices of one shipment, whatever their orders.

// FindAdvices finds the despatch advices of the invoices that have not been passed to it or to [Investigate] yet.
func FindAdvices(ctx context.Context, tx pgx.Tx, comparisons *Comparisons, byID map[string]*partners.Partner, list []*Unlinked) error {
	var fresh []*Unlinked
	seen := map[*Unlinked]bool{}
	for _, u := range list {
		if u.summary == nil && !seen[u] {
			seen[u] = true
			fresh = append(fresh, u)
		}
	}
	x := newInvestigation(tx, comparisons, byID, fresh)
	if err := x.run(ctx, x.readDeliveries, x.findAdvices, x.findLoads); err != nil {
		return fmt.Errorf("find the despatch advices of invoices: %w", err)
	}
	return nil
}

// ShipmentNames returns the numbers by which other invoices can cite the despatch advices that were found for u.
func (u *Unlinked) ShipmentNames() []string {
	if u.names == nil {
		return nil
	}
	names := slices.Clone(u.names)
	for number, found := range u.onRecord { // the advice may state it only in a line
		if found {
			names = append(names, number)
		}
	}
	return names
}

// SharedShipment is an invoice with the invoices and credit notes that precede it in the balance of its shipments.
type SharedShipment struct {
	Invoice *Unlinked
	Others  []*Unlinked
}

// BalanceShipments returns the balance for each element of list. It is empty if the documents have too many lines.
func BalanceShipments(ctx context.Context, tx pgx.Tx, comparisons *Comparisons, byID map[string]*partners.Partner,
	list []SharedShipment,
) ([]chain.Balance, error) {
	var others []*Unlinked
	for _, s := range list {
		others = append(others, s.Others...)
	}
	if err := FindAdvices(ctx, tx, comparisons, byID, others); err != nil {
		return nil, err
	}
	dir := directory(func(id string) *partners.Partner { return byID[id] })
	work := LineWork[balanceCase, balanceCaseKey, chain.Balance]{Key: balanceCase.key, Lines: balanceCase.lines, Do: balanceCases}
	var balances []chain.Balance
	for chunk := range slices.Chunk(list, headersAtOnce) {
		cases, err := dir.balanceCasesOf(ctx, tx, chunk)
		if err != nil {
			return nil, fmt.Errorf("read the despatch advices of invoices: %w", err)
		}
		results, err := work.Run(ctx, comparisons, tx, cases)
		if err != nil {
			return nil, fmt.Errorf("add up the invoices of shipments: %w", err)
		}
		balances = append(balances, results...)
	}
	return balances, nil
}

// balanceCase holds the inputs of one balance.
type balanceCase struct {
	invoices []*Unlinked // the assessed one last
	advices  []*documents.Stored
	options  chain.Options
	omits    bool // another invoice was left out, and may bill any of the loads
}

func (dir directory) balanceCasesOf(ctx context.Context, tx pgx.Tx, list []SharedShipment) ([]balanceCase, error) {
	cases := make([]balanceCase, len(list))
	refs := make([]documents.Refs, len(list))
	for i, s := range list {
		c := &cases[i]
		c.options = dir.optionsOf(s.Invoice.Invoice.Partner, nil)
		c.options.Released = map[uuid.UUID]bool{}
		for _, u := range append(slices.Clone(s.Others), s.Invoice) {
			// An invoice for another order on the same truck must not draw on these advices if its own is missing.
			hasAdvices := u.advices != nil || u.sameDay != nil
			if !hasAdvices && !u.Bill.IsCredit() && u != s.Invoice {
				c.omits = true
				continue
			}
			c.invoices = append(c.invoices, u)
			c.options.Released[u.Invoice.ID] = u.Released
			refs[i] = slices.Concat(refs[i], u.advices, u.sameDay)
		}
	}
	headers, err := slices.Concat(refs...).Distinct().Load(ctx, tx, documents.WithDetail)
	byID := map[uuid.UUID]*documents.Stored{}
	for i := range headers {
		byID[headers[i].ID] = &headers[i]
	}
	for i := range cases {
		for _, r := range refs[i].Distinct() {
			if header := byID[r.ID]; header != nil {
				cases[i].advices = append(cases[i].advices, header)
			}
		}
	}
	return cases, err
}

// headers returns the advices, followed by the invoices.
func (c balanceCase) headers() []*documents.Stored {
	headers := slices.Clone(c.advices)
	for _, u := range c.invoices {
		headers = append(headers, u.Invoice)
	}
	return headers
}

type balanceCaseKey digest

func (c balanceCase) key() balanceCaseKey {
	text := fmt.Appendf(nil, "%v %t", c.options, c.omits)
	for _, h := range c.headers() {
		text = fmt.Appendf(text, " %s %t", h.ID, h.Live)
	}
	return sha256.Sum256(text)
}

func (c balanceCase) lines() (n int) {
	for _, h := range c.headers() {
		n += h.LineCount
	}
	return n
}

// balanceCases reads the lines for as many cases at a time as fit.
func balanceCases(ctx context.Context, q pgrows.Querier, cases []balanceCase) (balances []chain.Balance, err error) {
	for len(cases) > 0 {
		n, lines := 1, cases[0].lines()
		for ; n < len(cases) && lines+cases[n].lines() <= maxLines; n++ {
			lines += cases[n].lines()
		}
		var all documents.Refs
		summaries := map[uuid.UUID]*chain.Document{}
		for _, c := range cases[:n] {
			for _, h := range c.headers() {
				if summaries[h.ID] == nil {
					summaries[h.ID] = summariseHeader(h)
					all = append(all, documents.Ref{Partner: h.Partner, ID: h.ID})
				}
			}
		}
		if err := addLines(ctx, q, all, summaries); err != nil {
			return nil, err
		}
		for _, c := range cases[:n] {
			balances = append(balances, c.balance(summaries))
		}
		cases = cases[n:]
	}
	return balances, nil
}

func (c balanceCase) balance(summaries map[uuid.UUID]*chain.Document) chain.Balance {
	if slices.ContainsFunc(c.headers(), func(h *documents.Stored) bool { return summaries[h.ID] == nil }) {
		return chain.Balance{Incomplete: true}
	}
	var advices, invoices []*chain.Document
	for _, h := range c.advices {
		advices = append(advices, summaries[h.ID])
	}
	for _, u := range c.invoices {
		invoices = append(invoices, u.advised(summaries[u.Invoice.ID]))
	}
	last := len(invoices) - 1
	balance := chain.BalanceShipments(invoices[last], invoices[:last], advices, c.options)
	balance.SeparateLoad = balance.SeparateLoad && !c.omits
	for i, d := range invoices {
		if len(d.Lines) == len(summaries[d.ID].Lines) {
			continue
		}
		// Nothing covers the lines that were omitted.
		balance.Beside = slices.DeleteFunc(balance.Beside, func(id uuid.UUID) bool { return id == d.ID || i == last })
	}
	return balance
}
