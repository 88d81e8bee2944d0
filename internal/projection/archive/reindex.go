package archive

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/platform/objects"
	"github.com/edigw/edigw/internal/store/documents"
)

// packObject matches the name of a pack's ZIP file or manifest, and captures the name and the start of its digest.
var packObject = regexp.MustCompile(`^([^/]+/\d{4}/\d\d/\d{8}T\d{6}Z-([0-9a-f]{24}))\.(?:zip|jsonl)$`)

// maxUnlisted bounds the size of a pack whose size is not recorded.
const maxUnlisted = 64 << 30

// Reindex adds the packs in the store that the catalogue lacks, as it does after a restore. It begins after the given
// name.
func (a *Archive) Reindex(ctx context.Context, after string) (Checked, error) {
	c := Checked{Problems: []Problem{}}
	unlisted, err := a.unlisted(ctx, after)
	if err != nil {
		return c, err
	}
	began := time.Now()
	for i, e := range unlisted {
		if i > 0 && time.Since(began) > checkTime {
			c.Next = unlisted[i-1].Name
			break
		}
		if err := a.reindexPack(ctx, e, &c); err != nil {
			return c, err
		}
	}
	return c, nil
}

// reindexPack enters one pack, and adds the result to c.
func (a *Archive) reindexPack(ctx context.Context, e entry, c *Checked) error {
	p, err := a.download(ctx, a.location(), e, false)
	originals := 0
	if err == nil {
		originals = len(p.records)
		if err = a.adopt(ctx, e, p); err != nil {
			p.close()
		}
	} else if isDamage(err) {
		originals, err = a.adoptDamaged(ctx, e, err)
	}
	return c.add(p, originals, err)
}

func (a *Archive) unlisted(ctx context.Context, after string) (list []entry, err error) {
	if err := a.checkLocation(ctx); err != nil {
		return nil, err
	}
	store, err := a.store(a.location())
	if err != nil {
		return nil, err
	}
	digests := map[string]string{}
	if err := store.List(ctx, func(object string) error {
		if m := packObject.FindStringSubmatch(object); m != nil && m[1] > after {
			digests[m[1]] = m[2]
		}
		return nil
	}); err != nil {
		return nil, unavailable(a.location(), err)
	}
	for names := range slices.Chunk(slices.Sorted(maps.Keys(digests)), 1000) {
		var unknown []string
		if err := a.Pool.QueryRow(ctx, `
			select array(select n from unnest($1::text[]) with ordinality as u (n, i) where not exists (
				select from archive_pack where partner_id = split_part(n, '/', 1) collate "C" and name = n collate "C"
					and (bytes > 0 or expired)) order by i)`,
			names).Scan(&unknown); err != nil {
			return nil, fmt.Errorf("read the archive's catalogue: %w", err)
		}
		for _, name := range unknown {
			digest, _ := hex.DecodeString(digests[name]) // packObject has matched it
			list = append(list, entry{Partner: partnerOf(name), Name: name, SHA256: digest})
		}
	}
	return list, nil
}

// checkIndexed fails if a database that has never archived anything uses a store that has packs.
func (a *Archive) checkIndexed(ctx context.Context) error {
	var used bool
	err := a.Pool.QueryRow(ctx, `select exists (select from archive_pack) or exists (select from archive_cursor)`).Scan(&used)
	if err != nil || used || !a.external() {
		return err
	}
	unlisted, err := a.unlisted(ctx, "")
	if len(unlisted) == 0 {
		return err
	}
	return fmt.Errorf("%w: the database does not list its packs; run `edigw archive reindex`", ErrUnavailable)
}

// adopt enters a pack that was found in the store. A crash may have left it without its other objects. If one of them
// is altered, the pack is entered all the same, and the damage is returned.
func (a *Archive) adopt(ctx context.Context, e entry, p *pack) error {
	if slices.ContainsFunc(p.records, func(r *record) bool { return r.Partner != e.Partner }) {
		return &Damage{p.name + extZip, "altered"}
	}
	store, err := a.store(a.location())
	if err != nil {
		return err
	}
	problem := compare(ctx, store, p, extensionsAt(a.location())[1:])
	if damage, ok := errors.AsType[*Damage](problem); ok && damage.Reason == "missing" {
		_, problem = a.upload(ctx, p, objects.Protection{})
	}
	if problem != nil && !isDamage(problem) {
		return problem
	}
	if err := a.reportInvoices(ctx, p); err != nil {
		return err
	}
	return a.enterFound(ctx, e, p, problem)
}

// enterFound enters a pack with its damage, which may be nil, and returns that damage. The Worker renews its lock.
func (a *Archive) enterFound(ctx context.Context, e entry, p *pack, damage error) error {
	if err := a.enter(ctx, p, nil, false, false); err != nil {
		return err
	}
	if err := a.setProblem(ctx, e, damage); err != nil {
		return err
	}
	return damage
}

// maxManifest bounds the memory for the copy of a manifest.
const maxManifest = 64 << 20

// adoptDamaged uses the copy of the manifest in place of a damaged ZIP file, so that its invoices block their copies and
// an export lists them as missing. It returns their number and damage. The entry has size 0, for which Reindex tries again.
func (a *Archive) adoptDamaged(ctx context.Context, e entry, damage error) (originals int, err error) {
	store, err := a.store(a.location())
	if err != nil {
		return 0, err
	}
	readCtx, cancel := withTimeout(ctx, maxManifest)
	defer cancel()
	var manifest, sums bytes.Buffer
	for name, to := range map[string]*bytes.Buffer{e.Name + extManifest: &manifest, e.Name + extSums: &sums} {
		err := store.Get(readCtx, name, &limitedWriter{to, maxManifest})
		if err != nil && !errors.Is(err, objects.ErrNotFound) && !errors.Is(err, errTooLong) {
			return 0, unavailable(name, err)
		}
	}
	p := &pack{name: e.Name, sha256: e.SHA256}
	for line := range bytes.Lines(manifest.Bytes()) {
		if r := (&record{}); json.Unmarshal(line, r) == nil && r.Partner == e.Partner {
			p.records = append(p.records, r)
		}
	}
	if err := a.reportInvoices(ctx, p); err != nil {
		return 0, err
	}
	// The dates in an unverified manifest must not decide when objects are deleted.
	if len(p.records) == 0 || !bytes.Contains(sums.Bytes(), fmt.Appendf(nil, "%x", sha256.Sum256(manifest.Bytes()))) {
		return 0, damage
	}
	return len(p.records), a.enterFound(ctx, e, p, damage)
}

// reportInvoices passes the received invoices of a pack to a.Reindexed.
func (a *Archive) reportInvoices(ctx context.Context, p *pack) error {
	if a.Reindexed == nil {
		return nil
	}
	var ids []uuid.UUID
	for _, r := range p.records {
		ids = append(ids, r.ID)
	}
	stored, err := a.journal().PayloadSizes(ctx, partnerOf(p.name), ids)
	if err != nil {
		return err
	}
	var list []documents.Stored
	for _, r := range p.records {
		found := r.Documents
		if _, isStored := stored[r.ID]; !isStored && p.files != nil {
			if found, err = a.allDocuments(ctx, p, r); err != nil {
				return err
			}
		}
		for _, d := range found {
			if r.Direction != received || !msgtype.ClassOf(d.Class).Payable {
				continue
			}
			if d.ID == uuid.Nil { // a stable ID with the original's timestamp
				d.ID = r.ID
				digest := sha256.Sum256([]byte(r.ID.String() + d.identity()))
				copy(d.ID[9:], digest[:])
			}
			header := model.Document{ID: d.ID, Number: d.Number, IssueDate: d.IssueDate,
				Totals: model.Totals{Payable: d.Payable}}
			list = append(list, documents.Stored{Partner: r.Partner, ReceivedAt: r.At, Document: header})
		}
	}
	return a.Reindexed(ctx, list)
}
