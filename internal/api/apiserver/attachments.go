package apiserver

import (
	"bufio"
	"cmp"
	"fmt"
	"io"
	"mime"
	"net/http"
	"path"
	"strconv"
	"strings"
	"unicode"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/format/xmldoc"
	"github.com/edigw/edigw/internal/outbound/docread"
	"github.com/edigw/edigw/internal/store/documents"
)

// downloadAttachment sends a file that an XML document embeds. It decodes the file from the stored payload while
// sending it, so neither is held in memory.
func (c *call) downloadAttachment() error {
	id, err := c.pathID("document_id")
	if err != nil {
		return err
	}
	number, err := c.path("attachment")
	if err != nil {
		return err
	}
	d, err := c.documentByID(id)
	if err != nil {
		return err
	}
	file, err := c.attachmentOf(d, number)
	if err != nil {
		return err
	}
	p, err := c.payloadOf(d)
	if err != nil {
		return err
	}
	in := &payloadReader{c: c, p: p}
	if err := in.fill(); err != nil { // a purged payload is reported before the response begins
		return err
	}
	if _, err := c.recordRead(d.MessageID, p); err != nil {
		return err
	}
	h := c.w.Header()
	h.Set("Content-Type", "application/octet-stream")
	h.Set("Content-Disposition", mime.FormatMediaType("attachment", map[string]string{"filename": attachmentName(file)}))
	h.Set("Content-Length", strconv.FormatInt(file.Size, 10))
	c.w.WriteHeader(http.StatusOK)
	out := bufio.NewWriterSize(c.w, 64<<10)
	if err := cmp.Or(xmldoc.Extract(out, in, file.Attachment), out.Flush()); err != nil {
		c.api.Log.WarnContext(c.ctx(), "attachment download interrupted", "partner", d.Partner, "document", id, "err", err)
		panic(http.ErrAbortHandler) // the status has been sent, so only a broken connection shows that bytes are missing
	}
	return nil
}

// attachmentOf returns the description of an embedded file.
func (c *call) attachmentOf(d *documents.Stored, number string) (model.Supporting, error) {
	header, release, err := c.api.DocumentReader().Page(c.ctx(), d.Partner, d.ID, docread.Range{})
	if err != nil {
		return model.Supporting{}, err
	}
	defer release()
	for _, s := range header.Supporting() {
		if s.Attachment > 0 && strconv.Itoa(s.Attachment) == number {
			return s, nil
		}
	}
	return model.Supporting{}, &api.Problem{Status: http.StatusNotFound, Type: "not-found", Detail: fmt.Sprintf(
		`document %s has no attachment %q; use an "attachment" number from the document's "supporting" list`, d.ID, number)}
}

// payloadOf returns the stored payload from which d was made.
func (c *call) payloadOf(d *documents.Stored) (stored, error) {
	ref := dedup.Ref{Partner: d.Partner, ID: d.MessageID}
	k, err := c.api.Inbox.Get(c.ctx(), ref)
	if err == nil && k == nil {
		k, err = c.archive().Key(c.ctx(), ref)
	}
	if err != nil {
		return stored{}, err
	}
	if k == nil {
		return stored{}, &api.Problem{Status: http.StatusGone, Type: "no-longer-kept",
			Detail: "the payload of the document has been purged"}
	}
	v, err := c.variantOfDocument(k, d.ID)
	if err != nil {
		return stored{}, err
	}
	return storedAs(k.Partner, v), nil
}

// payloadReader reads a stored payload piece by piece.
type payloadReader struct {
	c     *call
	p     stored
	at    int64
	piece []byte
}

func (r *payloadReader) fill() (err error) {
	if r.at >= r.p.length {
		return io.EOF
	}
	r.piece, err = r.c.piece(r.p, r.at)
	r.at += int64(len(r.piece))
	return err
}

func (r *payloadReader) Read(b []byte) (int, error) {
	if len(r.piece) == 0 {
		if err := r.fill(); err != nil {
			return 0, err
		}
	}
	n := copy(b, r.piece)
	r.piece = r.piece[n:]
	return n, nil
}

// attachmentName returns a safe file name for an attachment. A name whose extension is not that of a type that
// EN 16931 or XRechnung allows gets the extension .bin, so that opening the download cannot run it.
func attachmentName(s model.Supporting) string {
	name := []rune(strings.TrimLeft(strings.Map(func(r rune) rune {
		if unicode.IsLetter(r) || unicode.IsDigit(r) || strings.ContainsRune(" .-_()", r) {
			return r
		}
		return '_'
	}, s.File[strings.LastIndexAny(s.File, `/\`)+1:]), ". "))
	safe := cmp.Or(string(name[max(0, len(name)-100):]), "attachment-"+strconv.Itoa(s.Attachment))
	switch strings.ToLower(path.Ext(safe)) {
	case ".pdf", ".png", ".jpg", ".jpeg", ".csv", ".xlsx", ".ods", ".xml":
		return safe
	}
	if s.MediaType == "application/pdf" {
		return safe + ".pdf"
	}
	return safe + ".bin"
}
