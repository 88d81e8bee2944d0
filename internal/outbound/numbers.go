package outbound

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/store/journal"
	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/partners"
)

// Slot is the place of a control number in the content: UNB and UNZ 0020, ISA13 and IEA02, or GS06 and GE02.
type Slot struct {
	Offset int64 `json:"offset"`
	Length int64 `json:"length"`
	Group  int   `json:"group"` // index into Description.Groups, or -1 for the interchange
}

const syntaxX12 = "x12"

// maxNumber returns the highest control number that a syntax can carry.
func maxNumber(syntax string) int64 {
	if syntax == syntaxX12 {
		return 999_999_999
	}
	return 99_999_999_999_999
}

// normalReference removes the leading zeros of a control number, which acknowledgements may drop or add.
func normalReference(reference string) string {
	if reference = strings.TrimSpace(reference); reference != "" && edi.Digits(reference) {
		return strings.TrimLeft(reference[:len(reference)-1], "0") + reference[len(reference)-1:]
	}
	return reference
}

func sameAddress(a, b edi.Party) bool {
	return strings.EqualFold(a.ID, b.ID) && strings.EqualFold(a.Qualifier, b.Qualifier)
}

// numberedGroups returns the groups whose references must be unique beyond their interchange. A 997 names only GS06.
func (m *Message) numberedGroups() []Group {
	if m.Syntax == syntaxX12 {
		return m.Groups
	}
	return nil
}

// withReference returns the partner's messages that have an interchange or group with one of the control numbers,
// newest first.
func withReference(ctx context.Context, q querier, partner string, references []string) ([]*Message, error) {
	rows, err := q.Query(ctx, `
		select `+messageColumns+`
		from (select distinct outbound_id from outbound_reference where partner_id = $1 and reference = any($2)) as r
			cross join lateral (select * from outbound_message where partner_id = $1 and outbound_id = r.outbound_id limit 1) as m
		order by m.outbound_id desc`, partner, references)
	if err != nil {
		return nil, fmt.Errorf("look up control numbers: %w", err)
	}
	return pgx.CollectRows(rows, scanMessage)
}

func (m *Message) references() []string {
	list := []string{normalReference(m.ControlReference)}
	for _, g := range m.numberedGroups() {
		list = append(list, normalReference(g.Reference))
	}
	slices.Sort(list)
	return slices.Compact(list)
}

// clash describes a control number of m that an earlier message between the same addresses has used. It returns "" if
// there is none. A message that never left has not used its numbers, and production may reuse those of the testing stage.
func clash(ctx context.Context, q querier, m *Message) (string, error) {
	earlier, err := withReference(ctx, q, m.Partner, m.references())
	for _, e := range earlier {
		if e.Syntax != m.Syntax || !sameAddress(e.Sender, m.Sender) || !sameAddress(e.Recipient, m.Recipient) || e.Status == Cancelled ||
			e.detail.Stage && !m.Test {
			continue
		}
		if normalReference(e.ControlReference) == normalReference(m.ControlReference) {
			return fmt.Sprintf("The control number %s was used by outbound message %s", m.ControlReference, e.ID), nil
		}
		for _, g := range m.numberedGroups() {
			if m.ExpectsAcknowledgement && e.groupIndex(g.FunctionalID, g.Reference) >= 0 {
				return fmt.Sprintf("The group control number %s (GS06) was used by outbound message %s, so a 997 could not "+
					"tell them apart", g.Reference, e.ID), nil
			}
		}
	}
	return "", err
}

// groupIndex returns the index of the group with the given reference, or -1. An empty functionalID matches any.
func (m *Message) groupIndex(functionalID, reference string) int {
	return findGroup(m.Groups, functionalID, reference)
}

func findGroup(groups []Group, functionalID, reference string) int {
	return slices.IndexFunc(groups, func(g Group) bool {
		return normalReference(g.Reference) == normalReference(reference) && (functionalID == "" || g.FunctionalID == functionalID)
	})
}

// addressee returns the partner that owns the recipient address of m, and whose acknowledgements therefore share its
// envelope addresses. It differs from m.Partner if the message was submitted for a hub.
func (s *Store) addressee(m *Message) *partners.Partner {
	p := s.Partner(m.Partner)
	if p == nil {
		return &partners.Partner{ID: m.Partner}
	}
	address := partners.Identifier{Qualifier: m.Recipient.Qualifier, ID: m.Recipient.ID}
	if slices.Contains(p.Identifiers, address) {
		return p
	}
	addressee := p
	for _, id := range p.SpeaksFor {
		if behind := s.Partner(id); behind != nil && slices.Contains(behind.Identifiers, address) {
			if addressee = behind; behind.Organisation == p.Organisation { // other organisations may know the address too
				break
			}
		}
	}
	return addressee
}

func topRange(addressee *partners.Partner, syntax string) (from int64, used bool) {
	return journal.Numbering{First: addressee.Send.FirstControlNumber, Last: maxNumber(syntax)}.TopRange()
}

// reservedForAcknowledgements names the range of the addressee's acknowledgements that contains n, or returns "".
func reservedForAcknowledgements(addressee *partners.Partner, syntax string, n int64) string {
	const text = "The control numbers from %d to %d are reserved for acknowledgements"
	if n >= journal.ReservedFrom && n < journal.ReservedUntil {
		return fmt.Sprintf(text, journal.ReservedFrom, journal.ReservedUntil-1)
	}
	if from, used := topRange(addressee, syntax); used && n >= from {
		return fmt.Sprintf(text, from, maxNumber(syntax))
	}
	return ""
}

// checkOwnNumbers returns a *Refusal if a finished interchange has a control number that is not free.
func (s *Store) checkOwnNumbers(ctx context.Context, tx querier, m *Message) error {
	if m.ControlReference == "" {
		return nil
	}
	cause, err := clash(ctx, tx, m)
	if err != nil {
		return err
	}
	if cause == "" && m.Syntax == edi.SyntaxXML {
		return nil
	}
	if m.Syntax == edi.SyntaxXML {
		return &Refusal{Code: CodeNumberReused, Detail: cause + ". Give the document a new InstanceIdentifier."}
	}
	reference := normalReference(m.ControlReference)
	addressee := s.addressee(m)
	if n, err := strconv.ParseInt(reference, 10, 64); cause == "" && err == nil {
		cause = reservedForAcknowledgements(addressee, m.Syntax, n)
	}
	if cause == "" {
		used, err := outbox.ReferenceUsed(ctx, tx, addressee.ID, reference)
		if err != nil || !used {
			return err
		}
		cause = fmt.Sprintf("The control number %s was used by an acknowledgement to this partner", m.ControlReference)
	}
	return &Refusal{Code: CodeNumberReused, Detail: cause + ". Submit the interchange with a new number, or set " +
		"send.renumber for the partner so that the gateway assigns the numbers."}
}

// assignNumbers gives m the next control numbers of its sender and recipient. It passes over numbers that finished
// interchanges or acknowledgements have used.
func (s *Store) assignNumbers(ctx context.Context, tx querier, p *partners.Partner, m *Message) error {
	pair := strings.ToUpper(fmt.Sprintf("%s %q:%q %q:%q", m.Syntax, m.Sender.ID, m.Sender.Qualifier, m.Recipient.ID, m.Recipient.Qualifier))
	addressee, lowest := s.addressee(m), int64(0)
	if addressee.ID != m.Partner {
		var err error
		if lowest, err = journal.LowestFree(ctx, tx, addressee.ID, addressee.Send.FirstControlNumber); err != nil {
			return err
		}
	}
	highest := maxNumber(m.Syntax)
	top, topInUse := topRange(addressee, m.Syntax)
	if topInUse {
		highest = top - 1
	}
	next := func(counter string) (int64, error) {
		n, err := s.Numbers.ConsecutiveFrom(ctx, tx, m.Partner, counter+" "+pair, p.Send.FirstControlNumber, lowest)
		if used, ok := errors.AsType[*journal.NumberUsedError](err); ok {
			return 0, &Refusal{Code: CodeNotConfigured, Detail: fmt.Sprintf("Acknowledgements to partner %s may have used the "+
				"control numbers below %d. Set send.first_control_number to at least that number, or remove it.", p.ID, used.Lowest)}
		}
		if err == nil && n > highest {
			return 0, &Refusal{Code: CodeNotConfigured, Detail: fmt.Sprintf("The next control number for partner %s is %d, "+
				"but documents can have at most %d. Agree on another sender identifier with the partner.", p.ID, n, highest)}
		}
		return n, err
	}
	m.Groups = slices.Clone(m.Groups)
	for {
		n, err := next("documents")
		if err != nil {
			return err
		}
		if n >= top { // acknowledgements may have used the range under a lower send.first_control_number
			used, err := outbox.ReferenceUsed(ctx, tx, addressee.ID, strconv.FormatInt(n, 10))
			if err != nil {
				return err
			}
			if used {
				continue
			}
		}
		if m.ControlReference = strconv.FormatInt(n, 10); m.Syntax == syntaxX12 {
			m.ControlReference = fmt.Sprintf("%09d", n)
		}
		for i := range m.numberedGroups() {
			if n, err = next("groups"); err != nil {
				return err
			}
			m.Groups[i].Reference = strconv.FormatInt(n, 10)
		}
		if cause, err := clash(ctx, tx, m); cause == "" || err != nil {
			return err
		}
	}
}

// fillSlots returns content with the control numbers of m in its slots, and moves the slots to their new places.
func (m *Message) fillSlots(content io.Reader) io.Reader {
	var parts []io.Reader
	var read, shift int64
	slots := slices.Clone(m.detail.Slots)
	for i, slot := range slots {
		value := m.ControlReference
		if slot.Group >= 0 {
			value = m.Groups[slot.Group].Reference
		}
		parts = append(parts, io.LimitReader(content, slot.Offset-read), skip{content, slot.Length}, strings.NewReader(value))
		read = slot.Offset + slot.Length
		slots[i].Offset, slots[i].Length = slot.Offset+shift, int64(len(value))
		shift += int64(len(value)) - slot.Length
	}
	m.detail.Slots = slots
	return io.MultiReader(append(parts, content)...)
}

// skip is an empty reader that discards n bytes of another.
type skip struct {
	from io.Reader
	n    int64
}

func (s skip) Read([]byte) (int, error) {
	if _, err := io.CopyN(io.Discard, s.from, s.n); err != nil {
		return 0, fmt.Errorf("skip a control number: %w", err)
	}
	return 0, io.EOF
}

// reserveAddressees calls reserveNumbers for the partner and for those that it speaks for.
func (s *Store) reserveAddressees(ctx context.Context, partner string) error {
	ids := []string{partner}
	if p := s.Partner(partner); p != nil {
		ids = append(ids, p.SpeaksFor...)
	}
	for _, id := range ids {
		if err := s.reserveNumbers(ctx, id); err != nil {
			return err
		}
	}
	return nil
}

// reserveNumbers moves the partner's acknowledgements out of the range of its documents, once in each process.
func (s *Store) reserveNumbers(ctx context.Context, partner string) error {
	if _, done := s.reserved.Load(partner); done {
		return nil
	}
	if err := s.Numbers.Reserve(ctx, partner); err != nil {
		return err
	}
	s.reserved.Store(partner, true)
	return nil
}
