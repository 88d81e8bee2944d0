// Package mailpreview reads the documents of an email that waits for an operator, and compares them with a partner's
// earlier invoices. It stores nothing.
package mailpreview

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"reflect"
	"slices"

	"github.com/google/uuid"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/doc/guideset"
	"github.com/edigw/edigw/internal/doc/identity"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/format/codec"
	"github.com/edigw/edigw/internal/format/guide"
	"github.com/edigw/edigw/internal/format/mapping"
	"github.com/edigw/edigw/internal/format/readers"
	"github.com/edigw/edigw/internal/store/documents"
	"github.com/edigw/edigw/partners"
)

const (
	maxDocuments = 100 // that are listed
	maxHistory   = 200 // earlier invoices that are compared
)

// The values of MailDocument.SupplierFit and MailDocument.AccountFit.
const (
	Known   = "known"
	Other   = "other"   // a supplier that is not the partner's
	New     = "new"     // an account that is not known for the supplier
	Unknown = "unknown" // a supplier that cannot be compared
)

// MailDocument summarises a document of an email. The sender chose its values.
type MailDocument struct {
	Type        string       `json:"message_type"`
	Number      string       `json:"number"`
	IssueDate   string       `json:"issue_date,omitempty"`
	Supplier    string       `json:"supplier,omitempty"`
	Payee       string       `json:"payee,omitempty"`
	Amount      model.Number `json:"amount,omitzero"`
	Currency    string       `json:"currency,omitempty"`
	Accounts    []string     `json:"accounts,omitempty"`
	SupplierFit string       `json:"supplier_fit,omitempty"`
	AccountFit  string       `json:"account_fit,omitempty"`
}

// Doubtful reports whether the document should be confirmed with the partner before it is assigned.
func (d MailDocument) Doubtful() bool {
	return d.SupplierFit != "" && d.SupplierFit != Known || d.AccountFit == New
}

// Contents are the documents of an email.
type Contents struct {
	Documents []MailDocument
	// Unlisted counts the documents that are invalid, have no mapping or exceed the length of the list.
	Unlisted int
	// MayHoldInvoice is false only if every message is known to be of another type.
	MayHoldInvoice bool

	invoices map[int]*model.Document // by index in Documents
}

// Read returns the documents that the gateway would find in an email from a partner, which may be nil.
func Read(g *gateway.Gateway, email []byte, p *partners.Partner) (_ *Contents, err error) {
	c := &Contents{Documents: []MailDocument{}, invoices: map[int]*model.Document{}}
	reading, mapping := codec.Reading{}, mapping.Reading{CheckOnly: true}
	if p != nil {
		reading.Tolerance, reading.Guides, mapping.Roles = p.Policy.Reading, p.Policy.Guides, p.Policy.Roles
		reading.UnreliableMessageReferences = p.Policy.MessageReference == "unreliable"
	}
	text, err := g.Unwrap(edi.Bytes(email), reading)
	if err == nil {
		defer func() { _ = text.Close() }() // unlinked files: there is nothing to recover
		err = text.Walk(func(f *codec.Format, ic *edi.Interchange, fault *edi.Error) error {
			if fault != nil {
				if ic.Sender.ID != "" || len(ic.Messages) > 0 { // a damaged interchange, not just another attachment
					c.Unlisted, c.MayHoldInvoice = c.Unlisted+1, true
				}
				return nil
			}
			return f.Scan(text.Payload, ic, reading, func(i int, b *edi.Body) error {
				c.add(ic, i, b, reading.Guides, mapping)
				return nil
			})
		})
	}
	switch {
	case edi.AsError(err) != nil || errors.Is(err, gateway.ErrTooMany):
		c.MayHoldInvoice = true
	case err != nil:
		return nil, fmt.Errorf("read the documents of an email: %w", err)
	}
	return c, nil
}

func (c *Contents) add(ic *edi.Interchange, i int, b *edi.Body, guides *guideset.Set, mapping mapping.Reading) {
	t := ic.Messages[i].Type
	c.MayHoldInvoice = c.MayHoldInvoice || t == nil
	var d *model.Document
	for _, h := range readers.Handlers() {
		if t == nil || t.Type != h.Type {
			continue
		}
		c.MayHoldInvoice = c.MayHoldInvoice || h.Class == model.ClassInvoice
		if len(c.Documents) < maxDocuments {
			d, _ = guide.Map(guides, ic, i, b, mapping, h.Map) // the dry run reports the findings
		}
	}
	if d == nil {
		c.Unlisted++
		return
	}
	facts := identity.Summarise(d)
	row := MailDocument{Type: t.Type, Number: d.Number, IssueDate: d.IssueDate, Supplier: cmp.Or(d.Supplier.Name, d.Supplier.ID),
		Payee: facts.Payee(), Amount: d.Owed(), Currency: d.Currency, Accounts: facts.Accounts()}
	if slices.ContainsFunc(c.Documents, func(other MailDocument) bool { return reflect.DeepEqual(other, row) }) {
		return // such as a PDF with its XML beside it
	}
	if d.Class == model.ClassInvoice {
		d.Lines = nil
		c.invoices[len(c.Documents)] = d
	}
	c.Documents = append(c.Documents, row)
}

// Compare sets the fit of each invoice, from the partner's latest live invoices. If the partner has none, the supplier
// is compared with the partner's name and identifiers. knownAccounts is payment.Store.KnownAccounts.
func (c *Contents) Compare(ctx context.Context, store documents.Store, p *partners.Partner,
	knownAccounts func(context.Context, *partners.Partner, *model.Document) (bool, error),
) error {
	if len(c.invoices) == 0 {
		return nil
	}
	history, err := earlierInvoices(ctx, store, p.ID)
	if err != nil {
		return err
	}
	for i, d := range c.invoices {
		invoice := identity.Summarise(d)
		row := &c.Documents[i]
		row.SupplierFit = Unknown
		weigh := func(same, known bool) {
			if same {
				row.SupplierFit = Known
			} else if known && row.SupplierFit == Unknown {
				row.SupplierFit = Other
			}
		}
		for _, earlier := range history {
			weigh(identity.SameSupplier(invoice, earlier))
		}
		if row.SupplierFit == Unknown {
			weigh(invoice.IssuedBy(p.Name, ""))
			for _, id := range p.Identifiers {
				weigh(invoice.IssuedBy("", id.ID))
			}
		}
		if len(row.Accounts) == 0 {
			continue
		}
		known, err := knownAccounts(ctx, p, d)
		if err != nil {
			return err
		}
		if row.AccountFit = New; known {
			row.AccountFit = Known
		}
	}
	return nil
}

func earlierInvoices(ctx context.Context, store documents.Store, partner string) ([]*identity.Facts, error) {
	page, err := store.List(ctx, documents.Filter{Partner: partner, Class: model.ClassInvoice, Live: true, WithoutTests: true, Limit: maxHistory})
	if err != nil {
		return nil, err
	}
	var ids []uuid.UUID
	for _, d := range page.Documents {
		ids = append(ids, d.ID)
	}
	headers, err := documents.LoadHeaders(ctx, store.Pool, partner, ids)
	facts := make([]*identity.Facts, len(headers))
	for i := range headers {
		facts[i] = identity.Summarise(&headers[i].Document)
	}
	return facts, err
}
