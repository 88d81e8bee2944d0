package source

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/format/codec"
	"github.com/edigw/edigw/internal/format/unwrap"
	"github.com/edigw/edigw/internal/format/unwrap/email"
	"github.com/edigw/edigw/internal/store/stagekey"
)

// Reasons for which an email is kept for an operator, in addition to those of other records.
const (
	ReasonUnauthenticated  = "unauthenticated"   // nothing proves that it comes from the partner in its From field
	ReasonNoInvoice        = "no-invoice"        // it holds no structured document
	ReasonUnreadAttachment = "unread-attachment" // its documents were received, but another attachment could be an invoice
	ReasonWarning          = "warning"           // its documents were received, with a warning that none of them shows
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
	// Parts has the outcome of each part of the email.
	Parts []unwrap.File
}

// mail is an email that is being processed.
type mail struct {
	email.Header
	content *edi.Payload
	isMIME  bool          // the gateway recognises it as an email
	parts   []unwrap.File // nil until the email has been opened
	arrived time.Time     // in the mailbox; zero unless a testing stage makes it matter

	// The causes for which an accepted email is listed; see Rejected.Unread.
	causes  []byte
	unknown bool // a cause has no digest, so it cannot be recognised again
}

func newMail(content *edi.Payload) (*mail, error) {
	head, err := content.Slice(0, min(content.Size(), email.MaxHeaderBytes))
	if err != nil {
		return nil, fmt.Errorf("%w: %w", errUnread, err)
	}
	header, _ := email.ReadHeader(head) // a damaged header has no From address
	return &mail{Header: header, content: content, isMIME: email.Leads(head)}, nil
}

func (m *mail) reader() io.Reader { return m.content.Reader(0, m.content.Size()) }

// origin has no UID, so that an email that is fetched again under another UIDVALIDITY is the same record.
func (m *mail) origin() string {
	return "from=" + printable(m.From, 120) + " message-id=" + printable(m.MessageID, 200)
}

// ReceiveMail receives a stored email from the partner to which an operator has assigned it. After an error, the email
// may or may not have been received, and the call can be repeated. arrived is when the email was first stored.
func (h *Host) ReceiveMail(ctx context.Context, spec *Spec, content []byte, partner string, arrived time.Time) (MailResult, error) {
	m, err := newMail(edi.Bytes(content))
	if err != nil {
		return MailResult{}, err
	}
	m.arrived = arrived
	p := h.Gateway.Partner(partner)
	result, err := h.NewEnv(spec).receiveMail(ctx, m, partner, true)
	if err == nil && result.Unresolved == nil && p != nil && p.Testing { // it may be the first real invoice of a new supplier
		result.Unresolved = &RefusedError{stagekey.SentInTesting, partner, "the partner is in testing, so the email was received " +
			"as test data and nothing was posted. If it is a test, dismiss it. If it is real, take the partner live and assign it again"}
	}
	if result.Parts = m.listedParts(); errors.Is(err, errPartnerUnavailable) {
		return MailResult{Unresolved: &RefusedError{ReasonPartnerPaused, partner, "the partner is paused"}}, nil
	}
	return result, err
}

// storeMail receives an email from an authenticated partner. Its sender gets no response, so the email is also kept
// for an operator unless all of it was accepted.
func (e *Env) storeMail(ctx context.Context, m *mail, partner string) error {
	result, err := e.receiveMail(ctx, m, partner, false)
	switch {
	case err != nil:
		return err
	case result.Unresolved == nil: // it may have been kept before, and moved back into the folder
		digest, err := m.content.Digest(0, m.content.Size())
		if err != nil {
			return err
		}
		return e.Received(ctx, e.Spec.Name, digest, partner)
	}
	return e.saveMail(ctx, m, result.Unresolved)
}

// hasOnlyQuotedText reports whether the gateway would read an interchange from the middle of the email's text. If so,
// it marks that text as unread.
func (m *mail) hasOnlyQuotedText() (quoted bool) {
	for i := range m.parts {
		if p := &m.parts[i]; p.Reason == unwrap.ReasonInText && p.Outcome == unwrap.Found {
			quoted, p.Outcome, p.Detail = true, unwrap.Unread, quotedText
		}
	}
	return quoted
}

const quotedText = "an interchange is embedded in other text, which may be quoted from someone else; assign the email to " +
	"read it, or ask for an attachment"

// receiveMail passes an email to the gateway if it holds a document. It has no transport ID: copies of one email have
// the same Message-ID but different trace fields, which would be false drift. An interchange in the email's text is
// received only if an operator has assigned the email.
func (e *Env) receiveMail(ctx context.Context, m *mail, partner string, assigned bool) (MailResult, error) {
	documents, problems, err := e.examine(m)
	if err != nil {
		return MailResult{}, err
	}
	if !assigned && m.hasOnlyQuotedText() {
		documents, problems = false, []string{quotedText}
	}
	if !documents {
		e.Counters.record(e.Spec.Name, resultRejected)
		return MailResult{Unresolved: &RefusedError{ReasonNoInvoice, partner, strings.Join(problems, ". ")}}, nil
	}
	received, err := e.Receive(ctx, &Record{Reader: m.reader(), Size: m.content.Size(), Origin: m.origin(), Queued: m.arrived,
		partner: partner})
	if refused, ok := errors.AsType[*RefusedError](err); ok {
		return MailResult{Unresolved: &RefusedError{refused.Reason, partner, refused.Detail}}, nil
	}
	if err != nil {
		return MailResult{}, err
	}
	result := MailResult{Receipt: received.Receipt}
	m.parts = received.Receipt.Files
	findings, err := findingsOf(received.Receipt)
	if err != nil {
		return MailResult{}, err
	}
	reason := ReasonWarning
	if len(problems) > 0 {
		reason = ReasonUnreadAttachment
	}
	var warnings []string
	for _, w := range findings.unstored {
		if !slices.Contains(problems, w.Message) {
			warnings, m.causes = append(warnings, w.String()), append(m.causes, w.identity()...)
		}
	}
	problems = append(problems, firstOf(warnings)...)
	if slices.ContainsFunc(received.Receipt.Items, isRejected) || len(received.Receipt.Items) == 0 && received.Reason != "" {
		reason = rejectionReason(received)
		problems = slices.Concat([]string{fmt.Sprintf("a document of delivery %s was rejected and the sender has not been told",
			received.Receipt.Delivery)}, firstOf(findings.errors), problems)
	}
	if len(problems) > 0 {
		result.Unresolved = &RefusedError{reason, partner, strings.Join(problems, ". ")}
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
	if !m.isMIME {
		return false, []string{"the email has a malformed header, or is not a MIME message"}, nil
	}
	text, err := e.Gateway.Unwrap(m.content, codec.Reading{Undigested: true})
	if fault := edi.AsError(err); fault != nil {
		return false, []string{fault.Text}, nil
	}
	if errors.Is(err, gateway.ErrSpoolFull) {
		return false, nil, fmt.Errorf("%w: %w", errUnread, err)
	}
	if err != nil {
		return false, nil, err
	}
	defer func() { _ = text.Close() }() // unlinked files: there is nothing to recover
	m.parts = text.Files()
	err = text.Walk(func(_ *codec.Format, ic *edi.Interchange, fault *edi.Error) error {
		ofEmail := fault != nil && fault.Value == unwrap.FormatEmail
		documents = documents || !ofEmail
		if ofEmail || unwrap.IsUnreadFile(fault) {
			problems, m.causes = append(problems, fault.Text), append(m.causes, ic.PayloadSHA256[:]...)
			m.unknown = m.unknown || ic.PayloadSHA256 == sha256.Sum256(nil) || ic.PayloadSHA256 == [32]byte{}
		}
		return nil
	})
	if errors.Is(err, gateway.ErrTooMany) { // the gateway rejects that itself
		return true, nil, nil
	}
	return documents, problems, err
}

// listedParts returns the outcomes of the parts. A document that the gateway did not receive is unread.
func (m *mail) listedParts() []unwrap.File {
	for i := range m.parts {
		if p := &m.parts[i]; p.Outcome == unwrap.Found {
			p.Outcome, p.Detail = unwrap.Unread, "it has a document, but the email was not received"
		}
	}
	return m.parts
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
	content, err := m.content.Slice(0, m.content.Size())
	if err != nil {
		return fmt.Errorf("%w: %w", errUnread, err)
	}
	r := &Rejected{
		ID: e.Gateway.NewID(), Source: e.Spec.Name, Origin: m.origin(), Reason: why.Reason, Detail: printable(why.Detail, 4000),
		Partner: why.Partner, Mail: &MailHeader{printable(m.From, 254), printable(m.Subject, 300)}, Payload: content,
		Parts: m.listedParts(),
	}
	if (why.Reason == ReasonUnreadAttachment || why.Reason == ReasonWarning) && !m.unknown {
		digest := sha256.Sum256(m.causes)
		r.Unread = digest[:]
	}
	e.Log.Info("email kept for an operator", "origin", r.Origin, "reason", r.Reason)
	return e.Reject(ctx, r)
}
