package apiserver

import (
	"archive/zip"
	"bytes"
	"compress/gzip"
	"encoding/json"
	"errors"
	"io"
	"strings"
	"time"

	"github.com/edigw/edigw/internal/format/docwrite/ubl"
	"github.com/edigw/edigw/internal/outbound/docread"
	"github.com/edigw/edigw/internal/store/documents"
)

// What a zip takes, since the names of its files and its manifest are held until its end:
// so many invoices, be there a file of them or not, until the manifest has so many bytes,
// packed.
const (
	maxUBL      = 100_000
	maxManifest = 32 << 20
)

// ublExport writes a zip with a file for each invoice, and manifest.jsonl with a line for
// each: its file and what has to be known of it, or why there is none.
type ublExport struct {
	e        *export
	zip      *zip.Writer
	manifest bytes.Buffer // packed: it has a line for each
	packer   *gzip.Writer
	lines    *json.Encoder
	most     int    // invoices
	room     int    // bytes of the manifest
	before   string // id of the invoice that was written last
}

// ublLine is a line of the manifest.
type ublLine struct {
	File     string       `json:"file,omitempty"`
	Partner  string       `json:"partner"`
	Document string       `json:"document_id"`
	Number   string       `json:"number"`
	Live     bool         `json:"live"`
	Test     bool         `json:"test,omitempty"`
	Status   string       `json:"invoice_status,omitempty"`
	Remarks  []ubl.Remark `json:"remarks,omitempty"`
	LeftOut  string       `json:"left_out,omitempty"` // why there is no file
}

// ublSummary is export.json, the last file of the zip.
type ublSummary struct {
	At      time.Time `json:"exported_at"`
	By      string    `json:"exported_by"`
	Gateway string    `json:"gateway_version"`
	Asked   string    `json:"asked"` // the query
	Files   int       `json:"files"`
	LeftOut int       `json:"left_out"`
	Next    string    `json:"next,omitempty"` // where there is more: what to give as after
}

func newUBLExport(e *export) exportWriter {
	w := &ublExport{e: e, zip: zip.NewWriter(e.out), most: maxUBL, room: maxManifest}
	w.packer = gzip.NewWriter(&w.manifest)
	w.lines = json.NewEncoder(w.packer)
	w.lines.SetEscapeHTML(false)
	return w
}

func (w *ublExport) write(d *documents.Stored) error {
	line := ublLine{Partner: d.Partner, Document: d.ID.String(), Number: d.Number, Live: d.Live, Test: d.Test}
	if w.e.count+w.e.leftOut >= w.most || w.manifest.Len() >= w.room {
		w.e.next = w.before
		line.LeftOut = "export limit reached: to export this invoice and the remaining ones, repeat the request with after=" + w.before
		if err := w.lines.Encode(line); err != nil {
			return err
		}
		return docread.ErrFull
	}
	w.before = line.Document
	line.Status = w.e.statuses[d.ID]
	void := VoidReason(d, line.Status)
	if void != "" && w.e.text["include_void"] == "" { // not counted, because the export is still complete
		line.LeftOut = void + "; to include void invoices, export with include_void"
		return w.lines.Encode(line)
	}
	name := ublName(d, void != "")
	remarks, err := WriteUBL(&ublFile{export: w, name: name}, d, line.Status)
	var unfit *ubl.Unfit
	switch {
	case errors.As(err, &unfit):
		line.LeftOut = unfit.Reason
		w.e.leftOut++
		return w.lines.Encode(line)
	case err != nil:
		return err
	}
	line.File, line.Remarks = name, remarks
	w.e.count++
	return w.lines.Encode(line)
}

// FileSafeNumber returns the start of the document's number with only characters that are safe in any file name.
func FileSafeNumber(d *documents.Stored) string {
	number := strings.Map(func(r rune) rune {
		if r >= 'a' && r <= 'z' || r >= 'A' && r <= 'Z' || r >= '0' && r <= '9' || r == '-' {
			return r
		}
		return '_'
	}, d.Number)
	return number[:min(len(number), 40)]
}

// ublName returns the path of an invoice in the archive.
func ublName(d *documents.Stored, void bool) string {
	folder := d.Partner + "/"
	if d.Test {
		folder += "test/"
	} else if void {
		folder += "void/"
	}
	return folder + FileSafeNumber(d) + "." + d.ID.String() + ".xml"
}

// ublFile is a file in the archive. The first write creates it, so an invoice that UBL cannot express leaves no file.
type ublFile struct {
	export *ublExport
	name   string
	entry  io.Writer
}

func (f *ublFile) Write(b []byte) (n int, err error) {
	if f.entry == nil {
		f.entry, err = f.export.zip.CreateHeader(&zip.FileHeader{Name: f.name, Method: zip.Deflate, Modified: f.export.e.at})
		if err != nil {
			return 0, err
		}
	}
	return f.entry.Write(b)
}

func (w *ublExport) file(name string, r io.Reader) error {
	f := &ublFile{export: w, name: name}
	if _, err := f.Write(nil); err != nil { // even if r is empty
		return err
	}
	_, err := io.Copy(f, r)
	return err
}

func (w *ublExport) last() error {
	if err := w.packer.Close(); err != nil {
		return err
	}
	r, err := gzip.NewReader(&w.manifest)
	if err != nil {
		return err
	}
	if err := w.file("manifest.jsonl", r); err != nil {
		return err
	}
	text, err := json.MarshalIndent(ublSummary{w.e.at.Truncate(time.Second), w.e.who.Person, w.e.api.Version, w.e.r.URL.RawQuery, w.e.count, w.e.leftOut, w.e.next}, "", "  ")
	if err != nil {
		return err
	}
	return w.file("export.json", bytes.NewReader(append(text, '\n')))
}

func (w *ublExport) close() error { return w.zip.Close() }
