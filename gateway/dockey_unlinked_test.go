//go:build integration

package gateway_test

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/shopspring/decimal"

	"github.com/edigw/edigw/internal/doc/identity"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/store/documents"
)

// crowdSale is invoice 1001 of supplier n, with an order, a total and an article of its own.
func crowdSale(n int) sale {
	return sale{supplier: fmt.Sprintf("V%d::92++Works %[1]d Limited", n), header: fmt.Sprintf("RFF+ON:%d'", 4500000000+n),
		lines: fmt.Sprintf("ART%d:SA=%[1]d", n)}
}

// decideCrowd delivers the interchanges after those of the first suppliers, and returns every decision and document. Without
// links, each lookup returns all documents.
func decideCrowd(t *testing.T, withLinks bool, suppliers int, interchanges [][]sale) (r *rig, decisions []string) {
	r = newSalesRig(t)
	first := [][]sale{{{supplier: "X", number: "7"}, {supplier: "Y", number: "8"}, {supplier: "Z", number: "9"}}, nil}
	for n := 1; n <= suppliers; n++ {
		first[1] = append(first[1], crowdSale(n))
	}
	for _, sales := range slices.Concat(first, interchanges) {
		decisions = append(decisions, r.sell(sales...))
		if !withLinks {
			r.exec(`update document set links = null`)
		}
	}
	return r, append(decisions,
		r.aggregate(`select string_agg(concat_ws(' ', x.message_id, x.message_index, rule, o.supplier_name), e'\n' order by x.message_id, x.message_index)
			from document_decision x left join document o on o.document_id = x.original_id`),
		r.aggregate(`select string_agg(concat_ws(' ', message_id, erp_key, revision, superseded_by is null), e'\n' order by message_id, message_index)
			from document`))
}

func TestOmittingUnlinkedInvoicesChangesNoDecision(t *testing.T) {
	t.Parallel()
	const suppliers, middle = 20, 16 // the invoice of the latter is neither among the oldest nor the newest
	changed := func(s sale, change sale) sale {
		return sale{partner: change.partner, number: change.number, function: change.function, supplier: cmp.Or(change.supplier, s.supplier),
			header: cmp.Or(change.header, s.header), lines: cmp.Or(change.lines, s.lines)}
	}
	known, newcomer := crowdSale(middle), crowdSale(50)
	sameOrder := changed(newcomer, sale{header: known.header})
	cases := map[string][][]sale{
		"a new supplier, and each value of a known one": {
			{crowdSale(40)},
			{changed(crowdSale(41), sale{supplier: known.supplier})},
			{changed(crowdSale(42), sale{supplier: "V42::92++WORKS 16"})},
			{changed(crowdSale(43), sale{header: "RFF+ON:4500000016/10'"})},
			{changed(crowdSale(44), sale{lines: known.lines})},
			{changed(crowdSale(45), sale{partner: "bolt"})},
			{changed(known, sale{partner: "bolt"})},
		},
		"another version of a held invoice": {{sameOrder}, {newcomer}},
		"a batch that is resent after a correction": {
			{changed(crowdSale(60), sale{number: "2"}), crowdSale(60)},
			{changed(crowdSale(60), sale{number: "2", function: "5", lines: "ART60:SA=61"})},
			{crowdSale(61)},
			{changed(crowdSale(60), sale{number: "2"}), newcomer},
		},
	}
	random := rand.New(rand.NewPCG(1, 1))
	for range 30 {
		s, other := crowdSale(13+random.IntN(20)), crowdSale(13+random.IntN(60))
		changes := []sale{{}, {}, {supplier: other.supplier}, {header: other.header}, {lines: other.lines},
			{header: other.header, lines: other.lines}, {function: "5", lines: other.lines}, {function: "1"}, {partner: "bolt"}}
		cases["at random"] = append(cases["at random"], []sale{changed(s, changes[random.IntN(len(changes))])})
	}
	for name, interchanges := range cases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r, got := decideCrowd(t, true, suppliers, interchanges)
			if _, want := decideCrowd(t, false, suppliers, interchanges); !slices.Equal(got, want) {
				t.Errorf("with links:\n%s\nwithout:\n%s", got, want)
			}
			if n := r.count(`select count(links) from document`); n < suppliers {
				t.Errorf("only %d documents have links", n)
			}
		})
	}
}

func TestLookupReturnsLinkedInvoicesAndASampleOfThePartners(t *testing.T) {
	t.Parallel()
	r, _ := decideCrowd(t, true, 20, nil)
	r.exec(`update document set links[1] = 0 where supplier_id = 'V15'`) // another version
	message := &model.Document{Class: model.ClassInvoice, TypeCode: "380", Number: "1001", OrderReference: "4500000017"}
	message.Supplier.Name = "Newcomer"
	message.Totals.Payable = model.NumberOf(decimal.NewFromInt(1))
	for partner, want := range map[string]int{"acme": 2 + documents.UnlinkedSample + 1, "bolt": 2} {
		var found []string
		var b pgx.Batch
		lookup := documents.NumberLookup{Form: "1001", Partner: partner, Links: identity.Summarise(message).SoughtLinks()}
		documents.QueueLookups(&b, []documents.NumberLookup{lookup}, func(_ int, c *documents.Candidate) { found = append(found, c.Supplier.ID) })
		if err := r.Pool.SendBatch(t.Context(), &b).Close(); err != nil {
			t.Fatal(err)
		}
		if len(found) != want || !slices.Contains(found, "V15") || !slices.Contains(found, "V17") {
			t.Errorf("%s finds %v, want %d documents", partner, found, want)
		}
	}
}
