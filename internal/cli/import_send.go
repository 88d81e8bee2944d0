package cli

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"time"

	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/client"
	"github.com/edigw/edigw/internal/display"
)

// Limits of one request, in rows and in bytes of JSON. Both are within the limits of the API.
const (
	importRowsAtATime  = gateway.MaxImportRows
	importBytesAtATime = 3 << 20
)

// importSender sends the rows of a file that have not been imported yet.
type importSender struct {
	app        *app
	gw         *client.Client
	connection connection
	rows       *rowFile
	at         api.ImportedRows // from the latest response
	keepFaults bool
	progress   *progress

	read int64 // rows read from the file
}

// importRetryDelays lists the delays between retries of a failed request. After the last one the command fails, and the
// next run resumes the import.
var importRetryDelays = []time.Duration{time.Second, 2 * time.Second, 4 * time.Second, 8 * time.Second, 15 * time.Second}

// begin starts the import or finds its position. A request from an interrupted run may still hold the import's lock,
// so it retries while the gateway is busy. It fails at once if the gateway is unreachable.
func (s *importSender) begin(asked api.NewImport) error {
	for try := 0; ; try++ {
		_, err := s.gw.Call(s.app.ctx, http.MethodPost, "/imports", nil, asked, &s.at)
		var p *client.Problem
		if err == nil || !errors.As(err, &p) || !s.again(err, try) {
			return err
		}
	}
}

// all sends the remaining rows.
func (s *importSender) all() error {
	s.progress.word = "faulty"
	defer s.progress.end()
	for s.read < s.at.Rows {
		if _, _, err := s.rows.next(); err != nil {
			return s.shorter(err)
		}
		s.read++
	}
	s.progress.skip(int(s.at.Rows))
	var faults []gateway.ImportFault
	for s.at.Finished == nil {
		chunk, lines, err := s.chunk()
		if err != nil {
			return err
		}
		before := s.at
		if err := s.send(chunk); err != nil {
			return err
		}
		for _, f := range s.at.Faults {
			s.print(f, lines[f.Row-chunk.First])
		}
		if s.keepFaults {
			faults = append(faults, s.at.Faults...)
		}
		s.progress.advance(int(s.at.Rows-before.Rows), int(s.at.Faulty-before.Faulty))
	}
	s.at.Faults = faults
	return nil
}

// shorter describes a file that ended, or could not be read, before the position of the import.
func (s *importSender) shorter(err error) error {
	if errors.Is(err, io.EOF) {
		return fmt.Errorf("the import is at row %d, but the file has only %d rows; the file may have changed while it was being read", s.at.Rows, s.read)
	}
	return err
}

// chunk reads the next rows and the lines on which they start.
func (s *importSender) chunk() (c api.ImportRows, lines []int, err error) {
	c = api.ImportRows{First: s.read + 1, Rows: []gateway.ImportRow{}}
	for size := 0; len(c.Rows) < importRowsAtATime && size < importBytesAtATime; {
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

// send imports a chunk. If the response is lost, the position of the import shows whether the chunk was stored.
func (s *importSender) send(c api.ImportRows) error {
	body, err := json.Marshal(c)
	if err != nil {
		return err
	}
	end := c.First + int64(len(c.Rows)) - 1
	for try := 0; ; try++ {
		s.at.Faults = nil
		_, err = s.gw.CallBody(s.app.ctx, http.MethodPost, "/imports/"+s.at.ID.String()+"/rows", nil, "application/json", bytes.NewReader(body), &s.at)
		var p *client.Problem
		switch {
		case err == nil:
			return nil
		case errors.As(err, &p) && p.HasType("not-the-next-row"):
			if _, err := s.gw.Call(s.app.ctx, http.MethodGet, "/imports/"+s.at.ID.String(), nil, nil, &s.at); err != nil {
				return err
			}
			if s.at.Rows == end && (s.at.Finished != nil) == c.Last {
				s.app.progress("rows %d to %d were imported, but the response was lost: errors in those rows are counted but cannot be shown", c.First, end)
				return nil
			}
			return fmt.Errorf("another run is importing this file and has reached row %d: wait for it to finish, then run this command again", s.at.Rows)
		case !s.again(err, try):
			return fmt.Errorf("%w; the file has been imported up to row %d: run this command again to resume", err, s.at.Rows)
		}
	}
}

// again waits before a retry and returns true, if the gateway was busy, not ready or unreachable.
func (s *importSender) again(err error, try int) bool {
	var p *client.Problem
	if errors.As(err, &p) && !p.HasType("busy") && !p.HasType("unavailable") || s.app.ctx.Err() != nil || try == len(importRetryDelays) {
		return false
	}
	s.app.progress("%v; retrying in %s", err, importRetryDelays[try])
	select {
	case <-time.After(importRetryDelays[try]):
	case <-s.app.ctx.Done():
		return false
	}
	if gw, err := s.app.client(s.connection); err == nil { // a restarted gateway may have another address
		s.gw = gw
	}
	return true
}

// print writes a fault to standard error as FILE:LINE: COLUMN: TEXT.
func (s *importSender) print(f gateway.ImportFault, line int) {
	column := ""
	if f.Column != "" {
		column = f.Column + ": "
	}
	s.app.progress("%s:%d: %s%s", s.rows.name, line, column, display.Printable(f.Detail))
}
