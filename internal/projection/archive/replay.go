package archive

import (
	"context"
	"encoding/hex"
	"fmt"
	"io"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/internal/inbound/recorded"
	"github.com/edigw/edigw/internal/store/journal"
)

// EachReceived calls each with the originals that were received in a period, whether or not the catalogue lists their
// packs. A partner's originals are in order, and the packs of different partners are in the order of their first originals.
// It skips damaged packs, and finds nothing without a bucket or folder.
func (a *Archive) EachReceived(ctx context.Context, since, until time.Time, each func(*recorded.Delivery) error) error {
	if !a.external() {
		return nil
	}
	store, err := a.store(a.location())
	if err != nil {
		return err
	}
	if err := a.recognise(ctx, store); err != nil { // an empty mount point must not pass for an archive without originals
		return err
	}
	packs, err := a.unlistedSince(ctx, since)
	if err != nil {
		return err
	}
	listed, err := a.entries(ctx, `newest_at >= $1 and bytes > 0 and not expired`, since)
	if err != nil {
		return err
	}
	packs = slices.DeleteFunc(append(packs, listed...), func(e entry) bool { return e.begins() > until.UTC().Format(nameTime) })
	slices.SortFunc(packs, func(a, b entry) int { return strings.Compare(a.begins(), b.begins()) })
	// A late original can lie between those of an earlier pack, so each waits until its partner's next pack begins after it.
	next := make([]string, len(packs))
	following := map[string]string{}
	for i, e := range slices.Backward(packs) {
		next[i], following[e.Partner] = following[e.Partner], e.begins()
	}
	queues := map[string]*originalQueue{}
	defer func() {
		for _, q := range queues {
			q.close()
		}
	}()
	for i, e := range packs {
		if queues[e.Partner] == nil {
			queues[e.Partner] = &originalQueue{}
		}
		q := queues[e.Partner]
		if err := a.enqueue(ctx, q, e, since, until); err != nil {
			return err
		}
		if err := q.release(next[i], each); err != nil {
			return err
		}
	}
	return nil
}

// ListedUntil returns the time of the newest original in the catalogue's packs from before a time, or the epoch.
func (a *Archive) ListedUntil(ctx context.Context, before time.Time) (newest time.Time, err error) {
	if err := a.Pool.QueryRow(ctx, `select coalesce(max(newest_at), 'epoch') from archive_pack where newest_at < $1`,
		before).Scan(&newest); err != nil {
		return newest, fmt.Errorf("read the archive's catalogue: %w", err)
	}
	return newest, nil
}

// nameTime is the layout of the time in a pack's name.
const nameTime = "20060102T150405Z"

func (e entry) begins() string {
	at, _, _ := strings.Cut(path.Base(e.Name), "-")
	return at
}

// unlistedSince returns the packs that the catalogue lacks, from the month of a time on. No pack spans two months.
func (a *Archive) unlistedSince(ctx context.Context, since time.Time) ([]entry, error) {
	list, err := a.unlisted(ctx, "")
	return slices.DeleteFunc(list, func(e entry) bool { return e.begins() < since.UTC().Format("200601") }), err
}

// ReindexSince is Reindex for the packs that may have originals from after a time. It records damage in the catalogue.
func (a *Archive) ReindexSince(ctx context.Context, since time.Time) error {
	if !a.external() {
		return nil
	}
	packs, err := a.unlistedSince(ctx, since)
	if err != nil {
		return err
	}
	var c Checked
	for _, e := range packs {
		if err := a.reindexPack(ctx, e, &c); err != nil {
			return err
		}
	}
	return nil
}

// originalQueue orders the originals of a partner's overlapping packs, which stay open until it is empty.
type originalQueue struct {
	packs   []*pack
	waiting []*recorded.Delivery
}

func (a *Archive) enqueue(ctx context.Context, q *originalQueue, e entry, since, until time.Time) error {
	if e.Location == "" {
		e.Location = a.location()
	}
	p, err := a.fetch(ctx, e, false)
	if isDamage(err) {
		return nil
	}
	if err != nil {
		return err
	}
	q.packs = append(q.packs, p)
	for _, r := range p.records {
		if r.Direction != received || r.Partner != e.Partner || r.At.Before(since) || r.At.After(until) {
			continue
		}
		d, err := p.delivery(r)
		if err != nil {
			return fmt.Errorf("read original %s in pack %s: %w", r.ID, e.Name, err)
		}
		q.waiting = append(q.waiting, d)
	}
	slices.SortFunc(q.waiting, func(a, b *recorded.Delivery) int { return compareIDs(a.Payload, b.Payload) })
	return nil
}

// release passes on the originals from before the second in which the next pack begins, or all if next is "".
func (q *originalQueue) release(next string, each func(*recorded.Delivery) error) error {
	for ; len(q.waiting) > 0; q.waiting = q.waiting[1:] {
		if next != "" && q.waiting[0].At.UTC().Format(nameTime) >= next {
			return nil
		}
		if err := each(q.waiting[0]); err != nil {
			return err
		}
	}
	q.close()
	return nil
}

func (q *originalQueue) close() {
	for _, p := range q.packs {
		p.close()
	}
	q.packs = nil
}

// delivery returns what a record says about the receipt of its original. The files can be read while p is open.
func (p *pack) delivery(r *record) (*recorded.Delivery, error) {
	fileOf := func(f *file) recorded.File {
		return recorded.File{Name: f.Name, MediaType: f.MediaType, Size: f.Bytes, Open: func() (io.Reader, error) { return p.open(f) }}
	}
	d := &recorded.Delivery{Payload: r.ID, Partner: r.Partner, At: r.At, Transport: r.Transport, Filename: r.Filename,
		Signer: r.Signer, DeliveredBy: r.DeliveredBy, AS4: r.AS4, Charset: r.Charset,
		Body: fileOf(r.find(roleOriginal, uuid.Nil))}
	for _, f := range r.Files {
		if f.Role == roleEvidence {
			d.Evidence = append(d.Evidence, fileOf(f))
		}
	}
	for _, x := range r.Documents {
		d.Documents = append(d.Documents, x.ID)
		d.Classes = append(d.Classes, x.Class)
	}
	for _, m := range r.Messages {
		if m.SHA256 == "" {
			continue
		}
		k := recorded.Key{ID: m.ID, Transport: m.Transport, State: dedup.State(m.State), Answer: m.Answer}
		digest, err := hex.DecodeString(m.SHA256)
		if err != nil {
			return nil, err
		}
		copy(k.SHA256[:], digest)
		if k.Messages, err = dedup.UnpackMessages(m.States); err != nil {
			return nil, err
		}
		if k.Ack, err = p.acknowledgement(r, m.Ack); err != nil {
			return nil, err
		}
		d.Keys = append(d.Keys, k)
	}
	return d, nil
}

// acknowledgement returns one of a record's acknowledgements, without its month, or nil.
func (p *pack) acknowledgement(r *record, id uuid.UUID) (ack *journal.Acknowledgement, err error) {
	i := slices.IndexFunc(r.Acknowledgements, func(k acknowledgement) bool { return k.ID == id })
	if i < 0 {
		return nil, nil
	}
	k := r.Acknowledgements[i]
	ack = &journal.Acknowledgement{Partner: r.Partner, ID: id, Status: k.Status, ContentType: k.ContentType,
		Fields: journal.ParseFields(k.Headers), Binding: k.Binding}
	for role, text := range map[string]*[]byte{roleReceipt: &ack.Receipt, roleAnswer: &ack.Answer, roleFunctional: &ack.Functional} {
		if *text, err = p.readAll(r.find(role, id)); err != nil {
			return nil, err
		}
	}
	return ack, nil
}
