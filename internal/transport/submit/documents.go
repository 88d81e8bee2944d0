package submit

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"os"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/format/codec"
	"github.com/edigw/edigw/internal/inbound/admission"
	"github.com/edigw/edigw/internal/outbound"
	"github.com/edigw/edigw/internal/store/journal"
)

// batchSize is the number of documents that are kept in memory and stored in one statement.
const batchSize = 1000

// documentList collects the documents of a submission. Full batches go to a temporary file.
type documentList struct {
	dir   string
	file  *os.File
	batch []outbound.Document
}

func (l *documentList) add(d outbound.Document) (err error) {
	if l.batch = append(l.batch, d); len(l.batch) < batchSize {
		return nil
	}
	if l.file == nil {
		if l.file, err = admission.TempFile(l.dir); err != nil {
			return err
		}
	}
	err = json.NewEncoder(l.file).Encode(l.batch)
	l.batch = l.batch[:0]
	return err
}

// each implements outbound.Prepared.Documents.
func (l *documentList) each(do func([]outbound.Document) error) error {
	if l.file != nil {
		if _, err := l.file.Seek(0, io.SeekStart); err != nil {
			return err
		}
		for in := json.NewDecoder(bufio.NewReader(l.file)); in.More(); {
			var batch []outbound.Document
			if err := in.Decode(&batch); err != nil {
				return fmt.Errorf("read the spooled documents: %w", err)
			}
			if err := do(batch); err != nil {
				return err
			}
		}
	}
	if len(l.batch) == 0 {
		return nil
	}
	return do(l.batch)
}

// Close deletes the temporary file.
func (l *documentList) Close() error {
	if l.file == nil {
		return nil
	}
	return l.file.Close()
}

// Read maps the stored content of m again, and calls each with every whole document and its index. It returns
// journal.ErrPurged if the content has been purged. The caller must not hold a memory reservation.
func (s *Service) Read(ctx context.Context, m *outbound.Message, each func(index int, d *model.Document) error) error {
	if m.Purged() {
		return journal.ErrPurged
	}
	p := s.Directory.Partner(m.Partner)
	text, err := s.Spool.Take(p, s.Store.Content(ctx, m), m.Size, m.Size)
	if err != nil {
		return err
	}
	defer func() { _ = text.Close() }() // an unnamed temporary file: there is nothing to recover
	read := codec.Reading{Undigested: true}
	return gateway.Walk(text.Payload, s.Formats, read, func(f *codec.Format, ic *edi.Interchange, fault *edi.Error) error {
		if fault != nil {
			return fault
		}
		release, err := s.reserve(ctx, f, text.Payload, ic)
		if err != nil {
			return err
		}
		defer release()
		return f.Scan(text.Payload, ic, read, func(i int, b *edi.Body) error {
			if d, _ := mapMessage(p, ic, i, b); d != nil { // the findings were reported when it was submitted
				return each(i, d)
			}
			return nil
		})
	})
}
