package apiserver

import (
	"cmp"
	"io"
	"net/http"
	"slices"
	"strconv"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/outbound/docread"
)

// documentRange selects some of the lines, packages and segments of a document.
var documentRange = []Parameter{
	{"offset", Whole, nil, "The number of lines, packages and segments to skip"},
	{"count", Whole, nil, "The most lines, packages and segments to return, of each. The default is all of them."},
}

// apiStyle is the JSON that API.write produces.
var apiStyle = docread.Style{Indent: "  ", EscapeHTML: true}

// DocumentReader returns a reader of stored documents that keeps within the gateway's memory budget.
func (a *Server) DocumentReader() docread.Reader {
	return docread.Reader{Store: a.Documents, Budget: a.Gateway}
}

func (a *Server) documentOutput(to io.Writer) *docread.Output {
	return &docread.Output{To: to, Dir: a.Gateway.SpoolDir}
}

func (c *call) showDocument() error {
	id, err := c.pathID("document_id")
	if err != nil {
		return err
	}
	rows := docread.All
	for name, into := range map[string]*int{"offset": &rows.Offset, "count": &rows.Count} {
		if n, err := strconv.ParseInt(c.text[name], 10, 64); err == nil { // otherwise it is absent
			*into = int(min(n, int64(docread.All.Count-1)))
		}
	}
	return c.replyDocument(id, rows, false)
}

// replyDocument streams a document to a client, or passes a docread.Page to the console. patient is as in
// docread.Reader.
func (c *call) replyDocument(id uuid.UUID, rows docread.Range, patient bool) error {
	partner, err := c.partnerOfDocument(id)
	if err != nil {
		return err
	}
	reader := c.api.DocumentReader()
	reader.Patient = patient
	if to := c.recorder(); to != nil {
		page, release, err := reader.Page(c.ctx(), partner, id, rows)
		if err != nil {
			return err
		}
		to.Releases = append(to.Releases, release)
		return c.reply(http.StatusOK, page)
	}
	invoices, err := c.status().Invoices().Of(c.ctx(), id)
	if err != nil {
		return err
	}
	style := apiStyle
	if invoice := invoices[id]; invoice != nil {
		style.InvoiceStatus = StoppedStatus(invoice.Status)
	}
	return c.api.SendDocument(c.w, c.r, func(out *docread.Output) error {
		return reader.JSON(c.ctx(), out, partner, id, rows, style)
	}, "Content-Type", "application/json", "Link", "<"+api.Prefix+schemaPath+`>; rel="describedby"`) // JSON Schema core §9.5.1.1
}

// maxBuffered is the size of the largest document that is sent with a Content-Length.
const maxBuffered = 256 << 10

// SendDocument responds with the output of write, and with the given headers as names and values in turn. It returns an
// error only if the response has not begun. After that, a failure breaks the connection, which is the only way left to
// show that bytes are missing.
func (a *Server) SendDocument(w http.ResponseWriter, r *http.Request, write func(*docread.Output) error, headers ...string) error {
	body := &bufferedStart{flow: &outflow{w: w, pace: cmp.Or(a.pace, DefaultPace), begin: func() {
		for pair := range slices.Chunk(headers, 2) {
			w.Header().Set(pair[0], pair[1])
		}
	}}}
	err := write(a.documentOutput(body))
	if !body.flow.begun {
		if err != nil {
			return err
		}
		w.Header().Set("Content-Length", strconv.Itoa(len(body.start)))
		_, err = body.flow.Write(body.start)
	}
	if err == nil {
		err = body.flow.end()
	}
	if err == nil {
		return nil
	}
	if body.flow.err == nil && r.Context().Err() == nil {
		a.Log.ErrorContext(r.Context(), "document download interrupted", "request_id", RequestID(r), "path", r.URL.Path, "err", err)
	}
	panic(http.ErrAbortHandler)
}

// bufferedStart holds a response back until it exceeds maxBuffered.
type bufferedStart struct {
	flow  *outflow
	start []byte
}

func (b *bufferedStart) Write(p []byte) (int, error) {
	if !b.flow.begun {
		if len(b.start)+len(p) <= maxBuffered {
			b.start = append(b.start, p...)
			return len(p), nil
		}
		if _, err := b.flow.Write(b.start); err != nil {
			return 0, err
		}
		b.start = nil
	}
	return b.flow.Write(p)
}
