package source

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/unwrap"
	"github.com/edigw/edigw/internal/unwrap/email"
)

// Reasons for which an email is kept for an operator, in addition to those of other records.
const (
	ReasonUnauthenticated  = "unauthenticated"   // nothing proves that it comes from the partner in its From field
	ReasonNoInvoice        = "no-invoice"        // it holds no structured document
	ReasonUnreadAttachment = "unread-attachment" // its documents were received, but another attachment could be an invoice
)

// MailHeader describes a rejected record that is an email. Its sender chose the values.
type MailHeader struct {
	From    string `json:"from"`
	Subject string `json:"subject,omitempty"`
}

// MailResult is the result of receiving an email from a partner.
type MailResult struct {
	Receipt *gateway.Receipt // nil if the email was not passed to the gateway
	// Unresolved is why the email still needs an operator, or nil.
	Unresolved *RefusedError
}

// mail is an email that is being processed.
type mail struct {
	email.Header
	content []byte
	unread  []byte // see Rejected.Unread
}

func newMail(content []byte) *mail {
	header, _ := email.ReadHeader(content) // a damaged header has no From address
	return &mail{Header: header, content: content}
}

// origin has no UID, so that an email that is fetched again under another UIDVALIDITY is the same record.
func (m *mail) origin() string {
	return "from=" + printable(m.From, 120) + " message-id=" + printable(m.MessageID, 200)
}

// ReceiveMail receives a stored email from the partner to which an operator has assigned it. After an error, the email
// may or may not have been received, and the call can be repeated.
func (h *Host) ReceiveMail(ctx context.Context, spec *Spec, content []byte, partner string) (MailResult, error) {
	result, err := h.NewEnv(spec).receiveMail(ctx, newMail(content), partner)
	if errors.Is(err, errPartnerUnavailable) {
		return MailResult{Unresolved: &RefusedError{ReasonPartnerPaused, partner, "the partner is paused"}}, nil
	}
	return result, err
}

// storeMail receives an email from an authenticated partner. Its sender gets no response, so the email is also kept
// for an operator unless all of it was accepted.
func (e *Env) storeMail(ctx context.Context, m *mail, partner string) error {
	if m.hasOnlyQuotedText() {
		return e.keepMail(ctx, m, &RefusedError{ReasonNoInvoice, partner, "an interchange or file is embedded in other text, " +
			"which may be quoted from someone else; assign the email to read it, or ask for an attachment"})
	}
	result, err := e.receiveMail(ctx, m, partner)
	switch {
	case err != nil:
		return err
	case result.Unresolved == nil: // it may have been kept before, and moved back into the folder
		return e.Received(ctx, e.Spec.Name, m.content, partner)
	}
	return e.saveMail(ctx, m, result.Unresolved)
}

// hasOnlyQuotedText reports whether the gateway would look for an interchange in the middle of the email's text.
func (m *mail) hasOnlyQuotedText() bool {
	attachments, _ := email.Attachments(bytes.NewReader(m.content), int64(len(m.content))) // receiveMail reports the error
	return email.OnlyEncoded(attachments)
}

// receiveMail passes an email to the gateway if it holds a document. It has no transport ID: copies of one email have
// the same Message-ID but different trace fields, which would be false drift.
func (e *Env) receiveMail(ctx context.Context, m *mail, partner string) (MailResult, error) {
	documents, problems, err := e.examine(m)
	if err != nil {
		return MailResult{}, err
	}
	if !documents {
		e.Counters.record(e.Spec.Name, resultRejected)
		return MailResult{Unresolved: &RefusedError{ReasonNoInvoice, partner, strings.Join(problems, ". ")}}, nil
	}
	received, err := e.Receive(ctx, &Record{Body: m.content, Origin: m.origin(), partner: partner})
	if refused, ok := errors.AsType[*RefusedError](err); ok {
		return MailResult{Unresolved: &RefusedError{refused.Reason, partner, refused.Detail}}, nil
	}
	if err != nil {
		return MailResult{}, err
	}
	result := MailResult{Receipt: received.Receipt}
	switch {
	case slices.ContainsFunc(received.Receipt.Items, isRejected) || len(received.Receipt.Items) == 0 && received.Reason != "":
		problems = slices.Insert(problems, 0, fmt.Sprintf("a document was rejected and the sender has not been told; "+
			"delivery %s has the findings", received.Receipt.Delivery))
		result.Unresolved = &RefusedError{rejectionReason(received), partner, strings.Join(problems, ". ")}
	case len(problems) > 0:
		result.Unresolved = &RefusedError{ReasonUnreadAttachment, partner, strings.Join(problems, ". ")}
	}
	return result, nil
}

// isRejected reports whether an interchange was rejected in a way that opens no drift alert.
func isRejected(item gateway.Item) bool {
	problem := item.Answer.Told().Problem
	return item.Answer == gateway.ToldPartly || problem != "" && problem != gateway.ToldDrift.Told().Problem
}

func rejectionReason(r Result) string {
	if r.Reason == "" || r.Receipt.Partial() {
		return ReasonPartlyRejected
	}
	return r.Reason
}

// examine reports whether the gateway will find a document in an email, and what it will leave unread. The receipt
// cannot show that, because a duplicate gets the findings of the original.
func (e *Env) examine(m *mail) (documents bool, problems []string, err error) {
	// Otherwise the gateway would search all of the text for interchanges, including fields that no signature covers.
	if !email.Leads(m.content) {
		return false, []string{"the email has a malformed header, or is not a MIME message"}, nil
	}
	text, err := gateway.Unwrap(edi.Bytes(m.content), e.Gateway.Formats, gateway.Reading{Undigested: true})
	if fault := edi.AsError(err); fault != nil {
		return false, []string{fault.Text}, nil
	}
	if err != nil {
		return false, nil, err
	}
	defer func() { _ = text.Close() }() // unlinked files: there is nothing to recover
	unread, known := sha256.New(), true
	err = text.Walk(func(_ *gateway.Format, ic *edi.Interchange, fault *edi.Error) error {
		if fault == nil || fault.Value != unwrap.FormatEmail {
			documents = true
			return nil
		}
		problems = append(problems, fault.Text)
		unread.Write(ic.PayloadSHA256[:])
		known = known && ic.PayloadSHA256 != sha256.Sum256(nil)
		return nil
	})
	if known && len(problems) > 0 {
		m.unread = unread.Sum(nil)
	}
	if errors.Is(err, gateway.ErrTooMany) { // the gateway rejects that itself
		return true, nil, nil
	}
	return documents, problems, err
}

// keepMail stores an email that was not passed to the gateway, for an operator.
func (e *Env) keepMail(ctx context.Context, m *mail, why *RefusedError) error {
	err := e.saveMail(ctx, m, why)
	if err == nil {
		e.Counters.record(e.Spec.Name, resultRejected)
	}
	return err
}

// saveMail stores an email as a rejected record.
func (e *Env) saveMail(ctx context.Context, m *mail, why *RefusedError) error {
	if noRoom := e.Gateway.NoRoom; noRoom != nil {
		if err := noRoom(); err != nil {
			return err
		}
	}
	r := &Rejected{
		ID: e.Gateway.NewID(), Source: e.Spec.Name, Origin: m.origin(), Reason: why.Reason, Detail: printable(why.Detail, 4000),
		Partner: why.Partner, Mail: &MailHeader{printable(m.From, 254), printable(m.Subject, 300)}, Payload: m.content,
	}
	if why.Reason == ReasonUnreadAttachment {
		r.Unread = m.unread
	}
	e.Log.Info("email kept for an operator", "origin", r.Origin, "reason", r.Reason)
	return e.Reject(ctx, r)
}
