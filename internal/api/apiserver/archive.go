package apiserver

import (
	"bufio"
	"cmp"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/outbound"
	"github.com/edigw/edigw/internal/projection/archive"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/store/journal"
)

var archiveCursor = Parameter{"cursor", Cursor, nil, `The value of "next" from the previous response`}

var archiveRoutes = []Route{{
	Method: http.MethodGet, Path: "/archive", Role: accounts.Viewer, amounts: noAmounts,
	id: "showArchive", do: (*call).showArchive,
	summary:  "Get the status of the archive of originals",
	response: ok[api.ArchiveStatus]("The status"),
}, {
	Method: http.MethodPost, Path: "/archive/verify", Role: accounts.Operator, amounts: noAmounts,
	id: "verifyArchive", do: (*call).verifyArchive, Query: []Parameter{partnerFilter, archiveCursor},
	summary: "Read packs back from the archive and compare their digests",
	description: "One request reads up to 100 packs. Repeat it with the returned cursor until there is none. " +
		"A missing or altered object is listed in the response and recorded in the archive's status.",
	response: ok[api.ArchiveCheck]("The result for these packs"),
}, {
	Method: http.MethodPost, Path: "/archive/reindex", Role: accounts.Admin, amounts: noAmounts,
	id: "reindexArchive", do: (*call).reindexArchive, Query: []Parameter{archiveCursor},
	summary:     "Add the packs in the archive that the database does not list",
	description: "Use it after a restore. Repeat the request with the returned cursor until there is none.",
	response:    ok[api.ArchiveCheck]("The packs that were added"),
}, {
	Method: http.MethodGet, Path: "/archive/export", Role: accounts.Operator, amounts: revealsAmounts, exposes: wholePayloads,
	id: "exportOriginals", do: (*call).exportOriginals,
	Query: []Parameter{partnerFilter,
		{"from", Day, nil, "The first day of receipt or submission, in UTC"},
		{"to", Day, nil, "The last day of receipt or submission, in UTC"},
	},
	summary: "Download originals with their evidence, acknowledgements and a manifest",
	description: "The tar file has the originals in the archive and those that are only in the database. Requires " +
		"permission to view payloads. The download is recorded in the audit log.",
	response: file("The originals", "application/x-tar"),
}}

// archive returns the reader of payloads, evidence and acknowledgements, wherever they are stored.
func (c *call) archive() *archive.Archive {
	if c.api.Archive == nil {
		return &archive.Archive{Pool: c.api.Journal.Pool}
	}
	return c.api.Archive
}

// keyOrArchived is like key, but rebuilds a purged key from the archive.
func (c *call) keyOrArchived() (*dedup.Key, error) {
	k, notFound := c.key()
	if notFound == nil || AsProblem(notFound).Status != http.StatusNotFound {
		return k, notFound
	}
	partner, err1 := c.path("partner")
	id, err2 := c.path("message_id")
	if err1 != nil || err2 != nil {
		return nil, notFound
	}
	k, err := c.archive().Key(c.ctx(), dedup.Ref{Partner: partner, ID: id})
	if k == nil {
		return nil, cmp.Or(err, notFound)
	}
	return k, nil
}

// variantOfDocument returns the variant that contains a document. If k lacks it, the key has been purged and its
// message ID used again, so the archive is searched.
func (c *call) variantOfDocument(k *dedup.Key, id uuid.UUID) (*dedup.Variant, error) {
	digest, notFound := c.digestOfDocument(k, id)
	if notFound == nil {
		return chosen(k, digest)
	}
	k, err := c.archive().Key(c.ctx(), k.Ref)
	if k == nil {
		return nil, cmp.Or(err, notFound)
	}
	if digest, err = c.digestOfDocument(k, id); err != nil {
		return nil, err
	}
	return chosen(k, digest)
}

// acknowledgementsToShow reads acknowledgements for a page, which a failure of the archive must not break.
func (c *call) acknowledgementsToShow(refs []journal.AckRef) (map[uuid.UUID]*journal.Acknowledgement, error) {
	acks, err := c.archive().Acknowledgements(c.ctx(), refs)
	return acks, c.tolerateArchive(err)
}

// tolerateArchive logs a failure of the archive and returns nil. It returns any other error.
func (c *call) tolerateArchive(err error) error {
	if !archive.IsFailure(err) {
		return err
	}
	c.api.Log.WarnContext(c.ctx(), "the response omits archived data", "path", c.r.URL.Path, "err", err)
	return nil
}

// addArchivedEvidence marks the entries of a purged message whose evidence is in the archive, and reports whether the
// message is.
func (c *call) addArchivedEvidence(m *outbound.Message, history []outbound.Entry) (archived bool, err error) {
	entries, err := c.archive().SentEntries(c.ctx(), m)
	if isPurged(err) {
		return false, nil
	}
	for i := range history {
		history[i].HasEvidence = slices.Contains(entries, history[i].ID)
	}
	return true, c.tolerateArchive(err)
}

func (c *call) showArchive() (err error) {
	var s api.ArchiveStatus
	if s.Status, err = c.archive().Status(c.ctx()); err != nil {
		return err
	}
	if s.Totals, err = c.archive().Totals(c.ctx()); err != nil {
		return err
	}
	all, err := c.api.Partners.Retentions(c.ctx())
	if err != nil {
		return err
	}
	s.Deletions = archive.Deletions(all)
	return c.reply(http.StatusOK, s)
}

// selectedPartners returns the partner in the query, or else all present and former partners.
func (c *call) selectedPartners() ([]string, error) {
	all, err := c.api.Partners.Retentions(c.ctx())
	if err != nil {
		return nil, err
	}
	archived, err := archive.Partners(c.ctx(), c.archive().Pool) // after a restore, some may have no settings
	switch partner := c.text["partner"]; {
	case err != nil:
		return nil, err
	case partner == "":
		return slices.Compact(slices.Sorted(slices.Values(slices.AppendSeq(archived, maps.Keys(all.Partners))))), nil
	case all.Partners[partner] == nil && !slices.Contains(archived, partner):
		return nil, &api.Problem{Status: http.StatusNotFound, Type: "not-found", Detail: fmt.Sprintf("there is no partner %q", partner)}
	default:
		return []string{partner}, nil
	}
}

func (c *call) verifyArchive() error {
	if _, err := c.selectedPartners(); err != nil {
		return err
	}
	return c.replyChecked(c.archive().Verify(c.ctx(), c.text["partner"], c.cursor))
}

func (c *call) reindexArchive() error {
	if c.cursor == "" {
		entry := accounts.Entry{Who: c.who.Person, Role: c.who.Role, Action: "archive.reindexed", Subject: "archive"}
		if err := c.api.Record(c.ctx(), entry); err != nil {
			return err
		}
	}
	return c.replyChecked(c.archive().Reindex(c.ctx(), c.cursor))
}

func (c *call) replyChecked(checked archive.Checked, err error) error {
	if err != nil {
		return err
	}
	if checked.Next != "" {
		checked.Next = c.after(checked.Next)
	}
	return c.reply(http.StatusOK, api.ArchiveCheck{Checked: checked})
}

func (c *call) exportOriginals() (err error) {
	s := archive.Selection{To: time.Date(9999, 1, 1, 0, 0, 0, 0, time.UTC)}
	if from, err := time.Parse(time.DateOnly, c.text["from"]); err == nil { // otherwise it is absent
		s.From = from
	}
	if to, err := time.Parse(time.DateOnly, c.text["to"]); err == nil {
		if to.Before(s.From) {
			return unfitParameter(`"to" must not be before "from"`)
		}
		s.To = to.AddDate(0, 0, 1)
	}
	if s.Partners, err = c.selectedPartners(); err != nil {
		return err
	}
	if err := c.recordPayloadRead("archive", c.text["partner"], map[string]any{"export": true, "from": c.text["from"], "to": c.text["to"]}); err != nil {
		return err
	}
	return c.sendExport("originals.tar", s)
}

func (c *call) sendExport(filename string, s archive.Selection) (err error) {
	out := &outflow{w: c.w, pace: cmp.Or(c.api.pace, DefaultPace), begin: func() {
		c.w.Header().Set("Content-Type", "application/x-tar")
		c.w.Header().Set("Content-Disposition", `attachment; filename="`+filename+`"`)
	}}
	if c.r.Method == http.MethodHead {
		return out.end()
	}
	buffered := bufio.NewWriterSize(out, 64<<10)
	if err = c.archive().Export(c.ctx(), buffered, s); err == nil {
		err = buffered.Flush()
	}
	if err == nil {
		err = out.end()
	}
	if err != nil && out.begun {
		c.api.Log.WarnContext(c.ctx(), "export of originals interrupted", "err", err)
		panic(http.ErrAbortHandler) // the status has been sent, so only a broken connection shows that bytes are missing
	}
	return err
}
