package reporting_test

import (
	"github.com/edigw/edigw/internal/api"
)

// figures are those of one day, partner and currency, with amounts in cents.
type figures struct {
	Retries, Invoices, InvoiceCents, Credits, CreditCents, Changes, IncreaseCents, BankAccounts int64
}

func figuresOf(c api.PreventedCurrency) figures {
	return figures{c.Retries, c.Invoices, cents(c.InvoiceAmount), c.CreditNotes, cents(c.CreditNoteAmount), c.Changes,
		cents(c.IncreaseAmount), c.BankAccountChanges}
}
