package doccheck

import (
	"context"
	"slices"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/doc/identity"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/postgres/pgrows"
)

// In EANCOM, an INVOIC of type 393 totals the invoices that cite it in RFF+ABO. Such an invoice list has a number range of
// its own, so it is not compared with invoices. Elsewhere the type is that of a payable invoice, which may come again as
// type 380. Only a citation from its own interchange shows that a document is a list.

const (
	listType      = "393" // UNTDID 1001
	listQualifier = "ABO" // UNTDID 1153
)

func hasListType(f *identity.Facts) bool { return f.TypeCode == listType }

// withoutOtherRange omits the invoices from the candidates of an invoice list, and the lists from those of an invoice.
func (m *matcher) withoutOtherRange(x *message, all []*candidate) []*candidate {
	if len(m.invoiceLists) == 0 {
		return all
	}
	return slices.DeleteFunc(slices.Clone(all), func(c *candidate) bool {
		hasList := m.invoiceLists[c.ID] || m.invoiceLists[x.documentID()]
		return hasList && hasListType(c.Facts) != hasListType(x.facts)
	})
}

// findInvoiceLists sets m.invoiceLists to the lists among the given messages and the stored candidates.
func (m *matcher) findInvoiceLists(ctx context.Context, q pgrows.Querier, messages []post) error {
	lists, err := m.storedLists(ctx, q)
	if err != nil {
		return wrap("look for invoice lists", err)
	}
	cited := map[*Interchange]map[issuedNumber]bool{}
	for _, p := range messages {
		d, err := p.document()
		if err != nil {
			return err
		}
		if !model.LooksLikeInvoiceList(d) {
			continue
		}
		if cited[p.Interchange] == nil {
			if cited[p.Interchange], err = p.citedLists(); err != nil {
				return err
			}
		}
		if cited[p.Interchange][issuedNumber{d.Issuer.Value, d.Number}] {
			lists = append(lists, p.documentID())
		}
	}
	m.invoiceLists = map[uuid.UUID]bool{}
	for _, id := range lists {
		m.invoiceLists[id] = true
	}
	return nil
}

type issuedNumber struct{ issuer, number string }

// citedLists returns the invoice lists that the interchange's invoices cite.
func (r *Interchange) citedLists() (map[issuedNumber]bool, error) {
	cited := map[issuedNumber]bool{}
	for _, i := range r.Posts {
		d, err := post{r, int(i)}.document()
		if err != nil {
			return nil, err
		}
		if d.Class != model.ClassInvoice || d.TypeCode == listType {
			continue
		}
		for _, reference := range d.Detail.References {
			if reference.Qualifier == listQualifier {
				cited[issuedNumber{d.Issuer.Value, reference.Number}] = true
			}
		}
	}
	return cited, nil
}

// storedLists returns the stored candidates that are invoice lists.
func (m *matcher) storedLists(ctx context.Context, q pgrows.Querier) ([]uuid.UUID, error) {
	var partners []string
	var ids []uuid.UUID
	for _, list := range m.candidates {
		for _, c := range list {
			if c.looksLikeList {
				partners, ids = append(partners, c.Partner), append(ids, c.ID)
			}
		}
	}
	if len(ids) == 0 {
		return nil, nil
	}
	return pgrows.All(ctx, q, pgx.RowTo[uuid.UUID], `
		select list.document_id from unnest($1::text[], $2::uuid[]) as k (partner_id, document_id) cross join lateral (
			select * from document where partner_id = k.partner_id collate "C" and document_id = k.document_id offset 0) as list
		where exists (
			select from document d
			where d.partner_id = list.partner_id and d.message_id = list.message_id and d.epoch = list.epoch
				and d.issuer_id = list.issuer_id and d.class = 'invoice' and d.type_code <> $3
				and d.detail -> 'references' @> jsonb_build_array(jsonb_build_object('qualifier', $4::text, 'number', list.number))
			offset 0)`, partners, ids, listType, listQualifier)
}
