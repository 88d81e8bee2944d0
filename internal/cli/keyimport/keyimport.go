// Package keyimport sends a previous gateway's history to a gateway: deduplication keys from a CSV file, or payloads from
// a folder or ZIP archive. An interrupted import resumes after its last imported row or file.
package keyimport

import (
	"context"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"path/filepath"
	"strings"
	"time"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/platform/display"
	"github.com/edigw/edigw/internal/transport/client"
)

// Limits of one request, in rows and in bytes of JSON. Both are within the limits of the API.
const (
	maxChunkRows  = gateway.MaxImportRows
	maxChunkBytes = 3 << 20
)

// Options describe an import.
type Options struct {
	File       string // for messages; "-" is standard input
	DryRun     bool
	Again      bool // process a file that has already been imported
	KeepFaults bool // also return the invalid rows, which are always logged

	Partner string // for payloads: the partner that delivered XML documents which name no configured sender

	// Connect returns a client. It is called again before a retry, because a restarted gateway may have another address.
	Connect func() (*client.Client, error)
	// Logf prints a line about an invalid row, a retry or a resumed import.
	Logf func(format string, args ...any)
	// Progress returns the display for the given number of rows or files.
	Progress func(rows int) Progress
}

// Progress displays how many rows have been imported.
type Progress interface {
	Skip(rows int) // rows that an earlier run imported
	Advance(rows, invalid int)
	End()
}

// Run reads a CSV file twice: first for the digest that identifies the import, then to send the remaining rows.
func Run(ctx context.Context, file *edi.Payload, o Options) (api.ImportedRows, error) {
	s := &rowSender{sender: sender{Options: o, ctx: ctx, unit: "row"}}
	sum, total, err := countRows(o.File, file.Reader(0, file.Size()))
	if err == nil {
		err = s.start(sum, total)
	}
	if err == nil && s.at.Finished == nil {
		if s.rows, err = readRows(o.File, file.Reader(0, file.Size())); err == nil {
			for _, warning := range s.rows.warnings() {
				s.Logf("warning: %s", warning)
			}
			err = s.all(o.Progress(int(total)))
		}
	}
	return api.ImportedRows{ImportItem: s.at, Faults: s.faults}, err
}

// sender sends the batches of one import.
type sender struct {
	Options
	ctx  context.Context
	unit string // "row" or "file"
	gw   *client.Client
	at   api.ImportItem // from the latest response
}

// rowSender sends the rows of a file that have not been imported yet.
type rowSender struct {
	sender
	rows   *rowFile
	read   int64 // rows read from the file
	faults []gateway.ImportFault
}

// start connects, and starts or resumes the import of the input with the given digest and number of rows or files.
func (s *sender) start(sum [32]byte, total int64) (err error) {
	if s.gw, err = s.Connect(); err != nil {
		return err
	}
	asked := api.NewImport{Name: s.name(), SHA256: hex.EncodeToString(sum[:]), DryRun: s.DryRun, Again: s.Again}
	if err := s.begin(asked); err != nil {
		return err
	}
	if s.at.Finished != nil {
		s.Logf("%s was already imported on %s; use --again to process it again", asked.Name, display.Time(*s.at.Finished))
	} else if s.at.Rows > 0 {
		s.Logf("resuming after %s %d of %d", s.unit, s.at.Rows, total)
	}
	return nil
}

// name returns the name under which the import is listed.
func (s *sender) name() string {
	if s.File == "-" {
		return "standard input"
	}
	path, _ := filepath.Abs(s.File) // it only gives "." a name
	return display.Shorten(strings.ReplaceAll(display.Printable(filepath.Base(path)), "\uFFFD", "?"), 200)
}

// retryDelays lists the delays between retries of a failed request. After the last one the command fails, and the
// next run resumes the import.
var retryDelays = []time.Duration{time.Second, 2 * time.Second, 4 * time.Second, 8 * time.Second, 15 * time.Second}

// begin starts the import or finds its position. A request from an interrupted run may still hold the import's lock,
// so it retries while the gateway is busy. It fails at once if the gateway is unreachable.
func (s *sender) begin(asked api.NewImport) error {
	for try := 0; ; try++ {
		_, err := s.gw.Call(s.ctx, http.MethodPost, "/imports", nil, asked, &s.at)
		var p *client.Problem
		if err == nil || !errors.As(err, &p) || !s.waitToRetry(err, try) {
			return err
		}
	}
}

// all sends the remaining rows.
func (s *rowSender) all(progress Progress) error {
	defer progress.End()
	for s.read < s.at.Rows {
		if _, _, err := s.rows.next(); err != nil {
			return s.shorter(err)
		}
		s.read++
	}
	progress.Skip(int(s.at.Rows))
	for s.at.Finished == nil {
		chunk, lines, err := s.chunk()
		if err != nil {
			return err
		}
		before := s.at
		faults, err := s.sendRows(chunk)
		if err != nil {
			return err
		}
		for _, f := range faults {
			s.print(f, lines[f.Row-chunk.First])
		}
		if s.KeepFaults {
			s.faults = append(s.faults, faults...)
		}
		progress.Advance(int(s.at.Rows-before.Rows), int(s.at.Faulty-before.Faulty))
	}
	return nil
}

// shorter describes a file that ended, or could not be read, before the position of the import.
func (s *rowSender) shorter(err error) error {
	if errors.Is(err, io.EOF) {
		return fmt.Errorf("the import is at row %d, but the file has only %d rows; the file may have changed while it was being read", s.at.Rows, s.read)
	}
	return err
}

// chunk reads the next rows and the lines on which they start.
func (s *rowSender) chunk() (c api.ImportRows, lines []int, err error) {
	c = api.ImportRows{First: s.read + 1, Rows: []gateway.ImportRow{}}
	for size := 0; len(c.Rows) < maxChunkRows && size < maxChunkBytes; {
		row, line, err := s.rows.next()
		if errors.Is(err, io.EOF) {
			c.Last = true
			break
		}
		if err != nil {
			return c, nil, err
		}
		text, err := json.Marshal(row)
		if err != nil {
			return c, nil, err
		}
		if len(text) > maxRowBytes {
			row = gateway.ImportRow{Unread: fmt.Sprintf("the row is %d bytes long, which exceeds the size limit", len(text))}
			if text, err = json.Marshal(row); err != nil {
				return c, nil, err
			}
		}
		c.Rows, lines = append(c.Rows, row), append(lines, line)
		size += len(text) + 1
		s.read++
	}
	return c, lines, nil
}

// maxRowBytes exceeds the size of any valid row.
const maxRowBytes = 32 << 10

// sendRows imports a chunk and returns its invalid rows.
func (s *rowSender) sendRows(c api.ImportRows) ([]gateway.ImportFault, error) {
	var result api.ImportedRows
	err := s.send(int64(len(c.Rows)), c.Last, func(path string) (api.ImportItem, error) {
		_, err := s.gw.Call(s.ctx, http.MethodPost, path+"/rows", nil, c, &result)
		return result.ImportItem, err
	})
	return result.Faults, err
}

// send imports the next n rows or files by calling post with the path of the import. If the response is lost, the
// position of the import shows whether the batch was stored.
func (s *sender) send(n int64, last bool, post func(path string) (api.ImportItem, error)) error {
	path, first, end := "/imports/"+s.at.ID.String(), s.at.Rows+1, s.at.Rows+n
	for try := 0; ; try++ {
		at, err := post(path)
		var p *client.Problem
		switch {
		case err == nil:
			s.at = at
			return nil
		case errors.As(err, &p) && p.HasType("not-the-next-row"):
			if _, err := s.gw.Call(s.ctx, http.MethodGet, path, nil, nil, &s.at); err != nil {
				return err
			}
			if s.at.Rows == end && (s.at.Finished != nil) == last {
				s.Logf("%[1]ss %[2]d to %[3]d were imported, but the response was lost: errors in those %[1]ss are counted but cannot be shown",
					s.unit, first, end)
				return nil
			}
			return fmt.Errorf("another run is importing %s and has reached %s %d: wait for it to finish, then run this command again",
				s.name(), s.unit, s.at.Rows)
		case !s.waitToRetry(err, try):
			return fmt.Errorf("%w; %s has been imported up to %s %d: run this command again to resume", err, s.name(), s.unit, s.at.Rows)
		}
	}
}

// waitToRetry waits before a retry and returns true, if the gateway was busy, not ready or unreachable.
func (s *sender) waitToRetry(err error, try int) bool {
	var p *client.Problem
	if errors.As(err, &p) && !p.HasType("busy") && !p.HasType("unavailable") || s.ctx.Err() != nil || try == len(retryDelays) {
		return false
	}
	s.Logf("%v; retrying in %s", err, retryDelays[try])
	select {
	case <-time.After(retryDelays[try]):
	case <-s.ctx.Done():
		return false
	}
	if gw, err := s.Connect(); err == nil {
		s.gw = gw
	}
	return true
}

// print writes a fault to standard error as FILE:LINE: COLUMN: TEXT.
func (s *rowSender) print(f gateway.ImportFault, line int) {
	column := ""
	if f.Column != "" {
		column = f.Column + ": "
	}
	s.Logf("%s:%d: %s%s", s.rows.name, line, column, display.Printable(f.Detail))
}
