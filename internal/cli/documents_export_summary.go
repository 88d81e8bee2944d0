package cli

import (
	"archive/zip"
	"encoding/json"
	"errors"
	"fmt"
	"io"
)

// exportSummary summarises an export: the number of documents written, the number omitted, and the document after which a
// truncated export continues.
type exportSummary struct {
	count, left int
	next        string
}

// unknownSummary is the summary of an export whose HTTP trailers were dropped by a proxy.
var unknownSummary = exportSummary{count: -1}

// summaryOf reads export.json, the last file of a UBL archive. A truncated archive is an error.
func summaryOf(r io.ReaderAt, size int64) (summary exportSummary, err error) {
	z, err := zip.NewReader(r, size)
	if err != nil {
		return unknownSummary, err
	}
	if len(z.File) == 0 || z.File[len(z.File)-1].Name != "export.json" {
		return unknownSummary, errors.New("export.json is not the last file in the archive")
	}
	f, err := z.File[len(z.File)-1].Open()
	if err != nil {
		return unknownSummary, fmt.Errorf("export.json: %w", err)
	}
	defer func() { err = errors.Join(err, f.Close()) }()
	var says struct {
		Files   int    `json:"files"`
		LeftOut int    `json:"left_out"`
		Next    string `json:"next"`
	}
	if err := json.NewDecoder(io.LimitReader(f, 1<<20)).Decode(&says); err != nil {
		return unknownSummary, fmt.Errorf("export.json: %w", err)
	}
	return exportSummary{says.Files, says.LeftOut, says.Next}, nil
}
