package archive

import (
	"archive/tar"
	"bufio"
	"bytes"
	"context"
	"crypto/sha256"
	_ "embed"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/inbound/admission"
	"github.com/edigw/edigw/internal/outbound"
)

// Selection selects the originals of some partners that were received or submitted from From up to, but excluding, To.
type Selection struct {
	Partners []string
	From, To time.Time

	only uuid.UUID // if not zero, the one sent message to export
}

// OfSent returns the selection of one sent message. Its export includes instructions for verifying the receipt.
func OfSent(m *outbound.Message) Selection {
	at := idTime(m.ID)
	return Selection{Partners: []string{m.Partner}, From: at, To: at.Add(time.Millisecond), only: m.ID}
}

//go:embed sent_readme.txt
var sentReadme string

// exporter writes a tar file, whose size, unlike that of a ZIP file, does not affect the memory needed to write it.
type exporter struct {
	*Archive
	Selection
	tar            *tar.Writer
	manifest, sums *os.File
	written        map[uuid.UUID]bool // of the present partner
	omitted        bytes.Buffer       // the lines of MissingName
}

// MissingName is the file that only an incomplete export has. Each line names an original and its damaged object.
const MissingName = "MISSING.txt"

// Export writes the selected originals to w as a tar file, whether they are in the archive or only in the database. The
// file ends with the manifest and SHA256SUMS. The originals of a damaged pack are left out, and listed in MissingName.
func (a *Archive) Export(ctx context.Context, w io.Writer, s Selection) (err error) {
	e := &exporter{Archive: a, Selection: s, tar: tar.NewWriter(w)}
	for _, f := range []**os.File{&e.manifest, &e.sums} {
		if *f, err = admission.TempFile(a.TempDir); err != nil {
			return err
		}
		defer func() { _ = (*f).Close() }() // an unnamed temporary file
	}
	for _, partner := range s.Partners {
		e.written = map[uuid.UUID]bool{}
		// The database comes first: whatever a purge removes meanwhile is then in a pack.
		for _, part := range []func(context.Context, string) error{e.received, e.sent, e.packs} {
			if err := part(ctx, partner); err != nil {
				return err
			}
		}
	}
	if e.omitted.Len() > 0 {
		if _, err := fmt.Fprintf(e.sums, "%x  %s\n", sha256.Sum256(e.omitted.Bytes()), MissingName); err != nil {
			return err
		}
		if err := e.addFile(MissingName, time.Now(), int64(e.omitted.Len()), &e.omitted); err != nil {
			return err
		}
	}
	if s.only != uuid.Nil {
		if err := e.addFile("README.txt", time.Now(), int64(len(sentReadme)), strings.NewReader(sentReadme)); err != nil {
			return err
		}
	}
	if err := e.addTemporary(manifestName, e.manifest); err != nil {
		return err
	}
	if err := e.addTemporary(sumsName, e.sums); err != nil {
		return err
	}
	return e.tar.Close()
}

func (e *exporter) selects(id uuid.UUID, at time.Time) bool {
	if e.only != uuid.Nil {
		return id == e.only
	}
	return !at.Before(e.From) && at.Before(e.To)
}

func (e *exporter) received(ctx context.Context, partner string) error {
	for after := firstID(e.From); ; {
		ids, err := e.journal().PayloadsBetween(ctx, partner, after, firstID(e.To), PackSize)
		if err != nil || len(ids) == 0 {
			return err
		}
		after = ids[len(ids)-1]
		if ids, err = e.missing(ctx, partner, ids); err != nil {
			return err
		}
		if err := e.eachReceived(ctx, partner, ids, e.addRecords(ctx)); err != nil {
			return err
		}
	}
}

func (e *exporter) sent(ctx context.Context, partner string) error {
	filter := outbound.Filter{Partner: partner, OldestFirst: true, After: firstID(e.From), Until: firstID(e.To), Limit: PackSize}
	for {
		list, err := e.outbound().List(ctx, filter)
		if err != nil || len(list) == 0 {
			return err
		}
		var ids []uuid.UUID
		for _, m := range list {
			if filter.After = m.ID; m.Status != outbound.Held && m.Status != outbound.Queued {
				ids = append(ids, m.ID)
			}
		}
		if err := e.eachSent(ctx, ids, e.addRecords(ctx)); err != nil {
			return err
		}
	}
}

func (e *exporter) packs(ctx context.Context, partner string) error {
	for after := ""; ; {
		list, err := e.entries(ctx, `partner_id = $1 and name > $2 and last_id >= $3 and first_id < $4 and not expired order by name limit 100`,
			partner, after, firstID(e.From), firstID(e.To))
		if err != nil || len(list) == 0 {
			return err
		}
		for _, entry := range list {
			after = entry.Name
			p, err := e.fetch(ctx, entry, false)
			if damage, ok := errors.AsType[*Damage](err); ok {
				if err := e.salvage(ctx, entry, damage); err != nil {
					return err
				}
				continue
			}
			if err != nil {
				return err
			}
			items := setOf(entry.Items)
			err = e.add(ctx, p, slices.DeleteFunc(slices.Clone(p.records), func(r *record) bool { return !items[r.ID] }))
			if p.close(); err != nil {
				return err
			}
		}
	}
}

// salvage adds the originals of a damaged pack that are still in the database, and notes the others.
func (e *exporter) salvage(ctx context.Context, pack entry, damage *Damage) error {
	ids := slices.DeleteFunc(slices.Clone(pack.Items), func(id uuid.UUID) bool { return e.written[id] || !e.selects(id, idTime(id)) })
	if len(ids) == 0 {
		return nil
	}
	if err := e.eachReceived(ctx, pack.Partner, ids, e.addRecords(ctx)); err != nil {
		return err
	}
	for _, id := range ids {
		if !e.written[id] {
			fmt.Fprintf(&e.omitted, "%s\t%s\t%s\n", id, damage.Reason, damage.Object)
		}
	}
	return nil
}

// addRecords returns a function that adds originals from the database. Packing them gives the sizes for the tar headers.
func (e *exporter) addRecords(ctx context.Context) func([]*record) error {
	return func(records []*record) error {
		p, err := build(e.TempDir, records)
		if err != nil {
			return err
		}
		defer p.close()
		if err := p.index(); err != nil {
			return err
		}
		return e.add(ctx, p, p.records)
	}
}

func (e *exporter) add(ctx context.Context, p *pack, records []*record) (err error) {
	var manifest, sums bytes.Buffer
	lines := json.NewEncoder(&manifest)
	lines.SetEscapeHTML(false)
	for _, r := range records {
		if e.written[r.ID] || !e.selects(r.ID, r.At) {
			continue
		}
		e.written[r.ID] = true
		line := *r
		line.Files = nil
		if line.Documents, err = e.allDocuments(ctx, p, r); err != nil {
			return err
		}
		for _, f := range r.Files {
			content, err := f.content()
			if err != nil {
				return err
			}
			moved := *f
			if f.Role == roleOriginal {
				buffered := bufio.NewReader(content)
				head, err := buffered.Peek(int(min(f.Bytes, sniffLength)))
				if err != nil {
					return err
				}
				content = buffered
				moved.Path = path.Join(path.Dir(f.Path), line.exportName(head))
			}
			moved.Path = r.Partner + r.At.UTC().Format("/2006/01/") + moved.Path
			if err := e.addFile(moved.Path, r.At, f.Bytes, content); err != nil {
				return err
			}
			line.Files = append(line.Files, &moved)
			fmt.Fprintf(&sums, "%s  %s\n", f.SHA256, moved.Path)
		}
		if err := lines.Encode(line); err != nil {
			return err
		}
	}
	if _, err := manifest.WriteTo(e.manifest); err != nil {
		return err
	}
	_, err = sums.WriteTo(e.sums)
	return err
}

func (e *exporter) addFile(name string, at time.Time, size int64, content io.Reader) error {
	if err := e.tar.WriteHeader(&tar.Header{Name: name, Mode: 0o644, Size: size, ModTime: at.Truncate(time.Second)}); err != nil {
		return err
	}
	_, err := io.Copy(e.tar, content)
	return err
}

// addTemporary adds what has been written to f, and then notes its digest.
func (e *exporter) addTemporary(name string, f *os.File) error {
	size, err := f.Seek(0, io.SeekCurrent)
	if err != nil {
		return err
	}
	digest := sha256.New()
	if err := e.addFile(name, time.Now(), size, io.TeeReader(io.NewSectionReader(f, 0, size), digest)); err != nil {
		return err
	}
	_, err = fmt.Fprintf(e.sums, "%x  %s\n", digest.Sum(nil), name)
	return err
}
