package apiserver

import (
	"slices"
	"strings"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/store/documents"
	"github.com/edigw/edigw/internal/store/journal"
)

// standIn returns the version that stands for d in a grouped list: its replacement, or the document that it cancels.
// needed is false if d stands for itself.
func standIn(d *documents.Stored) (id uuid.UUID, needed bool) {
	if d.SupersededBy != nil {
		return *d.SupersededBy, true
	}
	return orZero(d.Supersedes), orZero(d.CancelledBy) == d.ID
}

// selectsByContent reports whether the request's filters can match one version of a document and not another.
func (c *call) selectsByContent(f documents.Filter) bool {
	return c.text["q"] != "" || f != documents.Filter{Partner: f.Partner, Class: f.Class, WithoutTests: f.WithoutTests,
		After: f.After, Limit: f.Limit, Look: f.Look}
}

// otherVersions returns the IDs that the parameter grouped omits from a list of documents that match f. These are the
// replaced versions and cancellation messages for which another version stands, on whichever page. A version stays if it
// alone leads to an open drift.
func (c *call) otherVersions(list []documents.Stored, f documents.Filter) (map[uuid.UUID]bool, error) {
	var ended []documents.Stored
	var wanted documents.Refs
	for i := range list {
		if id, needed := standIn(&list[i]); needed {
			ended = append(ended, list[i])
			wanted = append(wanted, documents.Ref{Partner: list[i].Partner, ID: id})
		}
	}
	if c.text["grouped"] == "" || len(ended) == 0 {
		return nil, nil
	}
	matching, err := c.api.Documents.Among(c.ctx(), wanted, f)
	if err != nil {
		return nil, err
	}
	versions := documentItems(slices.Concat(ended, matching))
	if err := c.status().AddOpenDrifts(c.ctx(), versions); err != nil {
		return nil, err
	}
	alerts, listed := map[uuid.UUID]uuid.UUID{}, map[uuid.UUID]bool{}
	for _, d := range versions {
		alerts[d.ID] = orZero(d.OpenAlert)
	}
	searched := strings.TrimSpace(c.text["q"]) != "" // f does not tell whether a search finds a version
	for _, d := range matching {
		listed[d.ID] = !searched || slices.ContainsFunc(list, func(found documents.Stored) bool { return found.ID == d.ID })
	}
	omitted := map[uuid.UUID]bool{}
	for i, d := range ended {
		id, _ := standIn(&ended[i])
		hasOwnDrift := alerts[d.ID] != uuid.Nil && alerts[d.ID] != alerts[id]
		omitted[d.ID] = !hasOwnDrift && (listed[id] || !c.selectsByContent(f))
	}
	return omitted, nil
}

// withoutOtherVersions applies the parameter grouped to the IDs of documents of f.Partner that match f. A document that is
// replaced during the export stays, because the export lacks its replacement.
func (e *export) withoutOtherVersions(ids []uuid.UUID, f documents.Filter) ([]uuid.UUID, error) {
	if e.text["grouped"] == "" {
		return ids, nil
	}
	refs := make(documents.Refs, len(ids))
	for i, id := range ids {
		refs[i] = documents.Ref{Partner: f.Partner, ID: id}
	}
	list, err := e.api.Documents.Among(e.ctx(), refs, documents.Filter{})
	if err != nil {
		return nil, err
	}
	list = slices.DeleteFunc(list, func(d documents.Stored) bool {
		return d.SupersededBy != nil && journal.TimeOf(*d.SupersededBy).After(e.at)
	})
	omitted, err := e.otherVersions(list, f)
	return slices.DeleteFunc(slices.Clone(ids), func(id uuid.UUID) bool { return omitted[id] }), err
}
