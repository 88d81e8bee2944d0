package apiserver

import (
	"errors"
	"net/http"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/outbound/docread"
	"github.com/edigw/edigw/internal/store/documents"
)

// reportDocument notes what the program that reads the documents did with one.
func (c *call) reportDocument() error {
	id, err := c.pathID("document_id")
	if err != nil {
		return err
	}
	var asked api.NewReport
	if err := c.decode(&asked); err != nil {
		return err
	}
	return c.report(id, asked)
}

func (c *call) report(id uuid.UUID, asked api.NewReport) error {
	found, err := c.documentByID(id)
	if err != nil {
		return err
	}
	err = c.api.Report(c.ctx(), c.who, found.Partner, id, documents.Report{Is: asked.Is, By: c.who.Person, Note: asked.Note,
		Number: asked.Number, Total: asked.Total})
	if errors.Is(err, documents.ErrReport) {
		return &api.Problem{Status: http.StatusConflict, Type: "not-decided", Detail: "nothing was changed: " + err.Error()}
	}
	if err != nil {
		return err
	}
	return c.replyDocument(id, docread.All, true) // the report is stored, so the response must not be a 503
}

// documentByID returns the columns of a document, without its detail, lines or packages.
func (c *call) documentByID(id uuid.UUID) (*documents.Stored, error) {
	partner, err := c.partnerOfDocument(id)
	if err != nil {
		return nil, err
	}
	d, err := c.api.Documents.GetPart(c.ctx(), partner, id, documents.Columns)
	if errors.Is(err, documents.ErrNotFound) {
		return nil, noDocument(id)
	}
	return d, err
}

// partnerOfDocument returns the partner of a document. If the request names a partner, only its documents are found.
func (c *call) partnerOfDocument(id uuid.UUID) (string, error) {
	partner, err := c.api.Documents.PartnerOf(c.ctx(), id)
	asked := c.text["partner"]
	ofAnotherPartner := err == nil && asked != "" && asked != partner
	if errors.Is(err, documents.ErrNotFound) || ofAnotherPartner {
		return "", noDocument(id)
	}
	return partner, err
}

func noDocument(id uuid.UUID) error {
	return &api.Problem{Status: http.StatusNotFound, Type: "not-found", Detail: "there is no document with ID " + id.String()}
}
