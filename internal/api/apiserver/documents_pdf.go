package apiserver

import (
	"bufio"
	"cmp"
	"encoding/hex"
	"io"
	"net/http"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/store/documents"
	"github.com/edigw/edigw/internal/store/journal"
)

// pdfDeliveries is the number of a message's latest deliveries that are searched for further PDFs.
const pdfDeliveries = 20

// storedPDF is a PDF that embeds a document's XML.
type storedPDF struct {
	api.DocumentPDF
	digest  []byte
	content io.Reader
}

// pdfsOf returns the distinct PDFs in which d arrived, oldest first. The error is an *api.Problem with status 410 if
// the message has been purged.
func (c *call) pdfsOf(d *documents.Stored) (list []storedPDF, err error) {
	original, err := c.payloadOf(d)
	if err != nil {
		return nil, err
	}
	add := func(payload uuid.UUID, month, received time.Time) error {
		exhibits, err := c.archive().Evidence(c.ctx(), d.Partner, payload, month)
		for _, x := range exhibits {
			digest, ok := gateway.PDFOf(x.Name, [32]byte(original.sha256))
			if sum := hex.EncodeToString(digest); ok && !slices.ContainsFunc(list, func(p storedPDF) bool { return p.SHA256 == sum }) {
				list = append(list, storedPDF{api.DocumentPDF{SHA256: sum, Received: received.UTC()}, digest, x})
			}
		}
		return err
	}
	if err := add(original.id, original.month, d.ReceivedAt); err != nil {
		return nil, err
	}
	deliveries, err := c.api.Journal.List(c.ctx(),
		journal.Filter{Partners: []string{d.Partner}, MessageIDs: []string{d.MessageID}, Limit: pdfDeliveries})
	for _, row := range slices.Backward(deliveries) {
		if err == nil && row.Payload != nil && row.PayloadIn != nil && *row.Payload != original.id {
			err = add(*row.Payload, *row.PayloadIn, row.Received)
		}
	}
	return list, err
}

func (c *call) documentInPath() (*documents.Stored, error) {
	id, err := c.pathID("document_id")
	if err != nil {
		return nil, err
	}
	return c.documentByID(id)
}

func (c *call) listDocumentPDFs() error {
	d, err := c.documentInPath()
	if err != nil {
		return err
	}
	list, err := c.pdfsOf(d)
	if err != nil {
		return err
	}
	page := api.Page[api.DocumentPDF]{Items: []api.DocumentPDF{}}
	for _, p := range list {
		page.Items = append(page.Items, p.DocumentPDF)
	}
	return c.reply(http.StatusOK, page)
}

// downloadDocumentPDF sends a PDF as an attachment of a type that browsers do not display, because a PDF can contain
// scripts and the console shares the API's origin.
func (c *call) downloadDocumentPDF() error {
	d, err := c.documentInPath()
	if err != nil {
		return err
	}
	list, err := c.pdfsOf(d)
	if err != nil {
		return err
	}
	i := slices.IndexFunc(list, func(p storedPDF) bool { return c.digest == nil || slices.Equal(p.digest, c.digest) })
	if i < 0 {
		return &api.Problem{Status: http.StatusNotFound, Type: "not-found", Detail: "no such PDF is stored for document " +
			d.ID.String() + ": the document did not arrive in that PDF, or the payload has been purged. " +
			"If a PDF was absorbed as a duplicate of this document, export its own message with `edigw messages evidence`"}
	}
	content := bufio.NewReaderSize(list[i].content, 64<<10)
	if _, err := content.Peek(1); err != nil { // a purged payload is reported before the response begins
		return err
	}
	if err := c.recordPayloadRead(d.MessageID, d.Partner, map[string]any{"pdf_sha256": list[i].SHA256}); err != nil {
		return err
	}
	h := c.w.Header()
	h.Set("Content-Type", "application/octet-stream")
	h.Set("Content-Disposition", `attachment; filename="`+d.Partner+"-"+cmp.Or(FileSafeNumber(d), d.ID.String())+`.pdf"`)
	c.w.WriteHeader(http.StatusOK)
	if _, err := content.WriteTo(c.w); err != nil {
		c.api.Log.WarnContext(c.ctx(), "PDF download interrupted", "partner", d.Partner, "document", d.ID, "err", err)
		panic(http.ErrAbortHandler) // the status has been sent, so only a broken connection shows that bytes are missing
	}
	return nil
}
