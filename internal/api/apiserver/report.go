package apiserver

import (
	"errors"
	"net/http"

	"github.com/google/uuid"

	"github.com/edigw/edigw/documents"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/doc/docread"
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

// documentByID returns the columns of a document, without its detail, lines or packages. The partner leads the key, so
// one statement first tries them all.
func (c *call) documentByID(id uuid.UUID) (*documents.Stored, error) {
	partners, err := c.partners()
	if err != nil {
		return nil, err
	}
	candidates := make(documents.Refs, len(partners))
	for i, partner := range partners {
		candidates[i] = documents.Ref{Partner: partner, ID: id}
	}
	found, err := candidates.States(c.ctx(), c.api.Documents.Pool)
	if err != nil {
		return nil, err
	}
	if len(found) > 0 {
		d, err := c.api.Documents.GetPart(c.ctx(), found[0].Partner, id, documents.Columns)
		if !errors.Is(err, documents.ErrNotFound) {
			return d, err
		}
	}
	return nil, &api.Problem{Status: http.StatusNotFound, Type: "not-found", Detail: "there is no document with ID " + id.String()}
}
