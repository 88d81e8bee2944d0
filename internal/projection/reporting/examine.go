package reporting

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"
	"github.com/shopspring/decimal"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/doc/docnumber"
	"github.com/edigw/edigw/internal/doc/identity"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/inbound/admission"
	"github.com/edigw/edigw/internal/inbound/held"
	"github.com/edigw/edigw/internal/store/documents"
	"github.com/edigw/edigw/internal/store/journal"
)

// examination reads the descriptions of the invoices in a payload that were not posted, and finds their originals.
type examination struct {
	*gateway.Gateway
	key        *dedup.Key
	variant    *dedup.Variant
	at         time.Time // of the delivery or the decision
	reason     Reason    // for an absorbed invoice
	alert      *dedup.Alert
	suspicions []dedup.Suspicion
	originals  map[int]*dedup.Earlier // as recorded, by message

	contents map[dedup.Ref]map[[32]byte][32]byte // the content digests of originals, by key and message digest
}

// stopped is an invoice that was not posted.
type stopped struct {
	index              int // in its interchange
	facts              *identity.Facts
	function           string
	supplier, currency string
	due                decimal.Decimal
	storedKey          [32]byte

	suspicion dedup.Suspicion        // zero unless one was recorded
	matches   []*documents.Candidate // the stored documents that it may repeat or change
	original  *documents.Candidate   // the best of them, or nil
}

// invoicesPerLookup bounds the memory for an interchange with very many invoices.
const invoicesPerLookup = 200

// run passes the wanted invoices of the variant to classify, and stores the entries that it returns. If wanted is nil,
// the payload is not described.
func (x *examination) run(ctx context.Context, wanted func(int) bool, classify func(context.Context, *stopped) (*Entry, error)) error {
	if wanted == nil {
		return nil
	}
	var batch []*stopped
	flush := func() error {
		if err := x.findOriginals(ctx, batch); err != nil {
			return err
		}
		var entries []*Entry
		for _, s := range batch {
			e, err := classify(ctx, s)
			if err != nil {
				return err
			}
			if e != nil {
				entries = append(entries, e)
			}
		}
		batch = nil
		return record(ctx, x.Pool, entries)
	}
	if err := x.read(ctx, x.key.Ref, x.variant, wanted, func(c *held.Message) error {
		d := c.Document
		if d.Test || d.Class != model.ClassInvoice {
			return nil
		}
		s := &stopped{index: c.Index, facts: identity.Summarise(d), function: d.Function, supplier: d.Supplier.Name, currency: d.Currency,
			due: dueOf(d), storedKey: d.GuardKey()}
		if i := slices.IndexFunc(x.suspicions, func(s dedup.Suspicion) bool { return s.Message == c.Index }); i >= 0 {
			s.suspicion = x.suspicions[i]
		}
		s.suspicion.Earlier = cmp.Or(x.originals[c.Index], s.suspicion.Earlier)
		if batch = append(batch, s); len(batch) < invoicesPerLookup {
			return nil
		}
		return flush()
	}); err != nil {
		return err
	}
	return flush()
}

// read passes the descriptions of a variant's wanted messages to each, except those that could not be mapped.
func (x *examination) read(ctx context.Context, key dedup.Ref, v *dedup.Variant, wanted func(int) bool, each func(*held.Message) error) error {
	description, err := x.DescribePayload(admission.WithReadMode(ctx, admission.BackgroundRead), key, v)
	if err != nil {
		return err
	}
	return description.EachInDetail(ctx, x.Pool, func(m *held.Message) error {
		if m.Document == nil || !wanted(m.Index) {
			return nil
		}
		return each(m)
	})
}

// messagesThat selects messages of the variant by their state. It returns nil if there are none.
func (x *examination) messagesThat(selected func(dedup.MessageState) bool) func(int) bool {
	messages := x.variant.Messages
	if !slices.ContainsFunc(messages, selected) {
		return nil
	}
	return func(i int) bool { return i < len(messages) && selected(messages[i]) }
}

// absorbedMessages selects the messages of the variant that may be duplicate invoices.
func (x *examination) absorbedMessages() func(int) bool {
	wasHeld := map[[32]byte]bool{} // the repeat of a held message is absorbed too, but the review decides about it
	for _, v := range x.key.Variants {
		for _, m := range v.Messages {
			if m.Fate == dedup.Held || m.Fate == dedup.HeldClosed {
				wasHeld[m.SHA256] = true
			}
		}
	}
	return x.messagesThat(func(m dedup.MessageState) bool {
		return m.Fate == dedup.Absorbed && !wasHeld[m.SHA256] || m.Fate == dedup.Posted && x.reason == OtherChannel
	})
}

// findOriginals sets the matches and the original of each invoice. Unless a decision or a review has recorded the original,
// it is estimated.
func (x *examination) findOriginals(ctx context.Context, batch []*stopped) error {
	var forms []string
	var owners []*stopped
	for _, s := range batch {
		lookups := s.facts.Lookups()
		if e := s.suspicion.Earlier; e != nil && e.Number != s.facts.Number {
			lookups = slices.Concat(lookups, docnumber.IndexForms(e.Number))
		}
		for _, form := range lookups {
			forms, owners = append(forms, form), append(owners, s)
		}
	}
	if len(forms) == 0 {
		return nil
	}
	var b pgx.Batch
	documents.QueueCandidates(&b, forms, func(i int, c *documents.Candidate) {
		if s := owners[i]; s.suspects(c) || x.compare(c, s).Verdict != identity.Different {
			s.matches = append(s.matches, c)
		}
	})
	if err := x.Pool.SendBatch(ctx, &b).Close(); err != nil {
		return fmt.Errorf("find the originals of invoices: %w", err)
	}
	for _, s := range batch {
		if len(s.matches) > 0 {
			s.original = slices.MaxFunc(s.matches, func(a, b *documents.Candidate) int {
				return cmp.Or(cmp.Compare(x.rank(a, s), x.rank(b, s)), bytes.Compare(a.ID[:], b.ID[:]))
			})
		}
	}
	return nil
}

// suspects reports whether the review named c as the earlier document.
func (s *stopped) suspects(c *documents.Candidate) bool {
	return s.suspicion.Earlier != nil && s.suspicion.Earlier.ID == c.ID
}

func (x *examination) compare(c *documents.Candidate, s *stopped) identity.Result {
	scope := identity.OwnPartner
	if c.Partner != x.key.Partner {
		scope = identity.OtherPartner
		switch own, other := x.Partner(x.key.Partner), x.Partner(c.Partner); {
		case own != nil && slices.Contains(own.Predecessors, c.Partner):
			scope = identity.FormerPartner
		case own != nil && other != nil && own.Organisation != other.Organisation:
			return identity.Result{Verdict: identity.Different}
		}
	}
	return identity.CompareHeaders(identity.Summarise(&c.Document), s.facts, scope)
}

// rank orders the matches of an invoice. Among equals, the latest is the version that was in force.
func (x *examination) rank(c *documents.Candidate, s *stopped) (rank int) {
	for _, holds := range []bool{s.suspects(c), x.existed(c), x.sameMessage(c, s), c.Partner == x.key.Partner,
		c.Revision() != model.RevisionCancel} {
		if rank <<= 1; holds {
			rank++
		}
	}
	return rank
}

// existed reports whether c was posted before the delivery or the decision.
func (x *examination) existed(c *documents.Candidate) bool { return !journal.TimeOf(c.ID).After(x.at) }

func (x *examination) sameMessage(c *documents.Candidate, s *stopped) bool {
	return s.index < len(x.variant.Messages) && x.variant.Messages[s.index].SHA256 == c.MessageSHA256
}

// underSameKey reports whether c arrived under the interchange key that is being examined.
func (x *examination) underSameKey(c *documents.Candidate) bool {
	return c.Partner == x.key.Partner && c.MessageID == x.key.ID
}

// contentOf returns the content digest of a stored document, which only the description of its payload has. It is zero
// if the payload has been purged.
func (x *examination) contentOf(ctx context.Context, c *documents.Candidate) ([32]byte, error) {
	ref := dedup.Ref{Partner: c.Partner, ID: c.MessageID}
	if contents, ok := x.contents[ref]; ok {
		return contents[c.MessageSHA256], nil
	}
	keys, err := dedup.Inbox{Pool: x.Pool}.Several(ctx, []dedup.Ref{ref}, nil)
	if err != nil || keys[ref] == nil {
		return [32]byte{}, err
	}
	contents := map[[32]byte][32]byte{}
	for _, v := range keys[ref].Variants {
		posted := func(i int) bool { return i < len(v.Messages) && v.Messages[i].Fate == dedup.Posted }
		if err := x.read(ctx, ref, v, posted, func(m *held.Message) error {
			contents[v.Messages[m.Index].SHA256] = m.Document.GuardContent()
			return nil
		}); err != nil {
			return [32]byte{}, err
		}
	}
	if x.contents == nil {
		x.contents = map[dedup.Ref]map[[32]byte][32]byte{}
	}
	x.contents[ref] = contents
	return contents[c.MessageSHA256], nil
}

// invoiceKey identifies the invoice across its revisions, formats and copies.
func (s *stopped) invoiceKey() uuid.UUID {
	first := s.original
	if first == nil {
		return uuid.UUID(s.storedKey[:16])
	}
	for _, c := range s.matches { // in the documents of early releases, each revision has a key of its own
		if c.Key == c.ID && c.Partner == first.Partner && c.Number == first.Number && c.TypeCode == first.TypeCode &&
			bytes.Compare(c.ID[:], first.ID[:]) < 0 {
			first = c
		}
	}
	return first.Key
}
