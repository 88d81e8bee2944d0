package webtest

import (
	"context"
	"net/http"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/transport/source"
	"github.com/edigw/edigw/internal/transport/source/store"
)

// MailSubject is the subject of the emails that KeepMail stores.
const MailSubject = "<b>Invoice</b> over 119.00 EUR"

// KeepMail creates the source "mail" for the partners acme and bolt, stores an unauthenticated email with the given
// body, and returns the record's ID.
func (r *Rig) KeepMail(body string) string {
	r.T.Helper()
	ctx := r.T.Context()
	spec := source.Spec{Name: "mail", Partners: []string{"acme", "bolt"}, Blocks: source.Blocks{IMAP: &source.IMAPSpec{
		Host: "imap.example", User: "invoices", PasswordSecret: "imap", Senders: map[string]string{"acme.example": "acme"},
	}}}
	if err := pgx.BeginFunc(ctx, r.Pool, func(tx pgx.Tx) error { return store.PutTx(ctx, tx, spec) }); err != nil {
		r.T.Fatal(err)
	}
	record := &source.Rejected{
		ID: uuid.Must(uuid.NewV7()), Source: spec.Name, Origin: "from=billing@acme.example message-id=<1@acme.example>",
		Reason: source.ReasonUnauthenticated, Detail: "the email has no DKIM signature of acme.example",
		Mail:    &source.MailHeader{From: "billing@acme.example", Subject: MailSubject},
		Payload: []byte("From: billing@acme.example\r\nContent-Type: application/edifact\r\n\r\n" + body),
	}
	if r.Gateway.Spool == nil {
		r.Gateway.Spool = &gateway.Spool{}
	}
	if err := r.Services.Sources.Reject(ctx, record); err != nil {
		r.T.Fatal(err)
	}
	return record.ID.String()
}

// receiveMail implements backend.Services.ReceiveMail.
func (r *Rig) receiveMail(ctx context.Context, spec *source.Spec, content []byte, partner string, arrived time.Time) (source.MailResult, error) {
	host := &source.Host{Gateway: r.Gateway, Receive: r.Gateway.Receive, MaxBody: 1 << 20, Log: r.Gateway.Log}
	return host.ReceiveMail(ctx, spec, content, partner, arrived)
}

// ProposeMail is like KeepMail for an invoice, and has the operator propose to assign it to acme.
func (r *Rig) ProposeMail(invoice string) string {
	r.T.Helper()
	id := r.KeepMail(invoice)
	a := r.Ask(r.Tokens[accounts.Operator], "POST", "/sources/mail/rejected/"+id+"/assign", `{"partner":"acme"}`, "Content-Type", "application/json")
	if a.Status != http.StatusAccepted {
		r.T.Fatalf("propose an assignment: %d %s", a.Status, a.Body)
	}
	return id
}
