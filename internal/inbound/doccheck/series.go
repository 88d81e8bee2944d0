package doccheck

import (
	"bytes"
	"context"
	"fmt"
	"hash/maphash"

	"github.com/google/uuid"

	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/internal/doc/lineage"
	"github.com/edigw/edigw/internal/doc/posting"
	"github.com/edigw/edigw/internal/postgres/pgtx"
	"github.com/edigw/edigw/internal/store/documents"
)

// This file finds the document that precedes a message in its series; see posting.Evidence.Interrupted.

// predecessor describes the previous message of a series within one check.
type predecessor uint8

const (
	noPredecessor predecessor = iota
	equalPredecessor
	otherPredecessor
)

// findPredecessors sets the predecessors of all interchanges, unless that has been done. It keeps only hashes, because an
// interchange may hold 999,999 messages.
func (ck *Check) findPredecessors() error {
	if ck.predecessors != nil {
		return nil
	}
	seed, last := maphash.MakeSeed(), map[uint64]uint64{}
	ck.predecessors = make([][]predecessor, len(ck.Interchanges))
	for n, r := range ck.Interchanges {
		ck.predecessors[n] = make([]predecessor, len(r.Posts))
		for j, i := range r.Posts {
			p := post{r, int(i)}
			if !posting.FormsSeries(p.class()) {
				continue
			}
			x, err := p.message()
			if err != nil {
				return err
			}
			series, content := maphash.Comparable(seed, x.series()), maphash.Comparable(seed, x.content)
			if before, found := last[series]; found && before == content {
				ck.predecessors[n][j] = equalPredecessor
			} else if found {
				ck.predecessors[n][j] = otherPredecessor
			}
			last[series] = content
		}
	}
	return nil
}

func (x *message) series() documents.Series {
	s := documents.Series{Partner: x.Owner.ID, Class: x.facts.Class, Number: x.facts.Number, Test: x.facts.Test}
	if s.Class == msgtype.Generic {
		s.TypeCode = x.facts.TypeCode
	}
	return s
}

// loadSeries finds the messages whose content is that of the last stored document of their series.
func (m *matcher) loadSeries(ctx context.Context, s *pgtx.Tx) error {
	var tails []documents.SeriesTail
	var refs []postRef // parallel to tails
	err := m.eachMessage(func(x *message) error {
		if !posting.InSeries(x.facts) {
			return nil
		}
		if id := lastWithContent(x.content, m.withSameContent(x), m.guards[x.separateKey()]); id != uuid.Nil {
			tails = append(tails, documents.SeriesTail{Series: x.series(), Document: id})
			refs = append(refs, x.ref)
		}
		return nil
	})
	if err != nil || len(tails) == 0 {
		return err
	}
	m.repeatsLast = map[postRef]bool{}
	documents.QueueLastInSeries(s.Batch, tails, func(i int) { m.repeatsLast[refs[i]] = true })
	if err := s.Flush(ctx); err != nil {
		return fmt.Errorf("look up series of documents: %w", err)
	}
	return nil
}

// lastWithContent returns the latest document with the given content under the keys, which may be nil.
func lastWithContent(content [32]byte, keys ...*lineage.Lineage) (last uuid.UUID) {
	for _, gd := range keys {
		if gd == nil {
			continue
		}
		for i, id := range gd.Documents {
			if gd.Contents[i] == content && bytes.Compare(id[:], last[:]) > 0 {
				last = id
			}
		}
	}
	return last
}

// interrupted returns posting.Evidence.Interrupted for a message whose content is under the key known.
func (m *matcher) interrupted(x *message, known *lineage.Lineage) (bool, error) {
	listedNumber := known != nil && known.Imported && x.facts.Numbered() // it stands for any content
	if known == nil || listedNumber || !posting.InSeries(x.facts) {
		return false, nil
	}
	if err := m.findPredecessors(); err != nil {
		return false, err
	}
	if p := m.predecessors[x.ref.interchange][x.ref.post]; p != noPredecessor {
		return p == otherPredecessor, nil
	}
	return !m.repeatsLast[x.ref], nil
}

// keysTakenInSeries returns the number of document keys that earlier documents with the content of x may have. Such
// documents are no candidates if they have no number.
func keysTakenInSeries(x *message, gd *lineage.Lineage) int {
	for i, id := range gd.Documents {
		if !x.facts.Numbered() && id != x.documentID() && gd.Stands(i) {
			return len(gd.Documents) - 1
		}
	}
	return 0
}
