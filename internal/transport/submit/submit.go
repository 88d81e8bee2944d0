// Package submit turns a submitted file into an outbound message. It recognises the content, writes the envelope of
// bare messages, validates the result and hands it to outbound.Store.
package submit

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/format/codec"
	"github.com/edigw/edigw/internal/outbound"
	"github.com/edigw/edigw/partners"
)

// MaxSize is the size of the largest submission, in bytes.
const MaxSize = 2 << 30

// maxKeyLength is the length of the longest idempotency key, in bytes.
const maxKeyLength = 255

// Directory is the part of partners.Directory that submission needs.
type Directory interface {
	Partner(id string) *partners.Partner
	BySender(address edi.Party) []*partners.Partner
	IsOurs(organisation string, address edi.Party) bool
	Addresses(organisation string) []partners.Identifier
	Addressed(forms ...edi.Party) []string
}

// Service accepts submissions. It is safe for concurrent use.
type Service struct {
	Store     *outbound.Store
	Directory Directory
	Formats   []codec.Format
	Spool     *gateway.Spool
	// Reserve grants the memory for validation; see gateway.Gateway.ReserveRead. It may be nil.
	Reserve func(ctx context.Context, bytes int64, patient bool) (release func(), err error)
	// NoRoom returns an error while nothing can be stored durably; see gateway.Gateway.NoRoom. It may be nil.
	NoRoom func() error
	// Observe is called with the partner and the result of each submission: queued, held, repeated or refused.
	// It may be nil.
	Observe func(partner, result string)
}

// Request is one submission.
type Request struct {
	// Partner is the recipient's ID. If it is empty, the recipient in the envelope selects the partner.
	Partner string
	// Among, if not empty, lists the partners that the envelope may select.
	Among []string
	// Key is the idempotency key. If it is empty, the digest of the content is the key.
	Key  string
	Body io.Reader
	Size int64 // of Body, or -1 if unknown

	// Inspect, if not nil, may decline Body once it has been read. Submit returns its error.
	Inspect func(*edi.Payload) error

	// Queued is the timestamp of the broker message that holds Body, or zero.
	Queued time.Time

	Test bool // marks the envelope that the gateway writes as test data

	// ConversationID and RefToMessageID, if not empty, are sent in the header of the AS4 message.
	ConversationID, RefToMessageID string

	Origin, By string // see outbound.Description

	// Preview, if not nil, makes the submission a dry run: it receives the final bytes, and nothing is stored.
	Preview io.Writer
}

// Result is the outcome of an accepted submission.
type Result struct {
	Message  *outbound.Message
	Repeated bool         // the key was known, and Message is the stored one
	Warnings []*edi.Error // empty for a repeat
}

// Submit validates and stores a submission. The error is an *outbound.Refusal if the submission must be corrected, or
// one of those of gateway.Spool.Take. After any other error, the same request can safely be made again.
func (s *Service) Submit(ctx context.Context, r Request) (*Result, error) {
	result, err := s.submit(ctx, r)
	if s.Observe != nil && r.Preview == nil {
		switch _, refused := errors.AsType[*outbound.Refusal](err); {
		case refused && s.Directory.Partner(r.Partner) == nil:
			s.Observe(gateway.UnknownPartner, "refused")
		case refused:
			s.Observe(r.Partner, "refused")
		case err != nil:
		case result.Repeated:
			s.Observe(result.Message.Partner, "repeated")
		default:
			s.Observe(result.Message.Partner, string(result.Message.Status))
		}
	}
	return result, err
}

func (s *Service) submit(ctx context.Context, r Request) (*Result, error) {
	if err := checkKey(r.Key); err != nil {
		return nil, err
	}
	p := s.Directory.Partner(r.Partner)
	if p == nil && r.Partner != "" {
		return nil, notConfigured("Unknown partner %q. Run `edigw partners list` to see the configured partners.", r.Partner)
	}
	if s.NoRoom != nil {
		if err := s.NoRoom(); err != nil {
			return nil, err
		}
	}
	body, err := s.Spool.Take(p, r.Body, r.Size, MaxSize)
	if err != nil {
		return nil, err
	}
	job := &job{Service: s, partner: p, test: r.Test, open: []io.Closer{body}, spooled: []*gateway.Spooled{body}}
	defer job.close()
	if r.Inspect != nil {
		if err := r.Inspect(body.Payload); err != nil {
			return nil, err
		}
	}

	if p != nil && r.Key != "" && r.Preview == nil {
		if m, err := s.Store.Repeated(ctx, p.ID, r.Key, p.Send.Test || p.Testing || r.Test, body.SHA256); m != nil || err != nil {
			return &Result{Message: m, Repeated: true}, err
		}
	}
	in, err := job.prepare(ctx, body)
	if err != nil {
		return nil, err
	}
	if len(r.Among) > 0 && !slices.Contains(r.Among, in.Partner.ID) {
		return nil, invalid("The recipient is partner %s, which is not one of the partners of %s.", in.Partner.ID, r.Origin)
	}
	if err := job.checkStage(ctx, in, r); err != nil {
		return nil, err
	}
	if err := chooseConversation(in, r); err != nil {
		return nil, err
	}
	in.Origin, in.By, in.Key = r.Origin, r.By, r.Key
	if r.Key == "" {
		in.Key = fmt.Sprintf("sha256:%x", in.ContentSHA256)
	}

	result := &Result{}
	if r.Preview != nil {
		in.Part = nil // the interchange that is collecting has the documents of other submitters
		result.Message, result.Repeated, err = s.Store.Preview(ctx, in, r.Preview)
	} else {
		result.Message, result.Repeated, err = s.Store.Accept(ctx, in)
	}
	if err != nil {
		return nil, err
	}
	if !result.Repeated {
		result.Warnings = job.findings
	}
	return result, nil
}

func checkKey(key string) error {
	switch {
	case len(key) > maxKeyLength, !utf8.ValidString(key), strings.ContainsFunc(key, unicode.IsControl):
		return invalid("The idempotency key must be text of at most %d bytes, without control characters.", maxKeyLength)
	case strings.HasPrefix(key, "reissue:"):
		return invalid(`Idempotency keys that start with "reissue:" are reserved. Choose another key.`)
	}
	return nil
}

func invalid(format string, args ...any) *outbound.Refusal {
	return &outbound.Refusal{Code: outbound.CodeInvalid, Detail: fmt.Sprintf(format, args...)}
}

func notConfigured(format string, args ...any) *outbound.Refusal {
	return &outbound.Refusal{Code: outbound.CodeNotConfigured, Detail: fmt.Sprintf(format, args...)}
}
