package apiserver

import (
	"encoding/hex"
	"fmt"
	"net/http"
	"unicode/utf8"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/store/accounts"
)

var importRoutes = []Route{{
	Method: http.MethodGet, Path: "/imports", Role: accounts.Admin, amounts: redactsAmounts,
	id: "listImports", do: (*call).listImports, Query: importFilters,
	summary: "List imports of deduplication keys, newest first",
	response: ok[api.Page[api.ImportItem]]("A page").
		linked("item", "showImport", "import_id", "/items/0/import_id"),
}, {
	Method: http.MethodPost, Path: "/imports", Role: accounts.Admin, amounts: redactsAmounts,
	id: "beginImport", do: (*call).beginImport,
	summary: "Start or resume importing deduplication keys from a file",
	description: "Files are identified by digest, not by name. Submitting the same content again resumes the " +
		"existing import at row rows_done + 1. A dry run always starts a new import and stores no keys.",
	request: jsonBody[api.NewImport](`{"name": "keys.csv",
			"file_sha256": "0f0f0f0f0f0f0f0f0f0f0f0f0f0f0f0f0f0f0f0f0f0f0f0f0f0f0f0f0f0f0f0f",
			"dry_run": true}`),
	response: ok[api.ImportItem]("An import of this file already exists. If it is unfinished, "+
		"continue at row rows_done + 1").
		or(http.StatusCreated, "The import was started"),
}, {
	Method: http.MethodGet, Path: "/imports/{import_id}", Role: accounts.Admin, amounts: redactsAmounts,
	id: "showImport", do: (*call).showImport,
	summary:  "Get the progress of an import",
	response: ok[api.ImportItem]("The import"),
}, {
	Method: http.MethodPost, Path: "/imports/{import_id}/rows", Role: accounts.Admin, amounts: redactsAmounts,
	id: "importRows", do: (*call).importRows,
	summary: "Import the next rows of a file",
	description: "The rows are imported in one transaction. If they are not the next rows expected, nothing is " +
		"changed and the request fails with a not-the-next-row error that includes rows_done. If a response is " +
		"lost, use rows_done to find where to continue.",
	request: jsonBody[api.ImportRows](`{"first_row": 1, "rows": [{"partner": "acme", "kind": "interchange",
			"syntax": "edifact", "sender": "9520001000010", "sender_qualifier": "14",
			"recipient": "9520002000019", "recipient_qualifier": "14", "reference": "000708"}],
			"last": true}`),
	response: ok[api.ImportedRows]("The progress of the import, with a list of any invalid rows"),
}, {
	Method: http.MethodPost, Path: "/imports/{import_id}/files", Role: accounts.Admin, amounts: revealsAmounts,
	id: "importFiles", do: (*call).importFiles,
	Query: []Parameter{
		{"first_row", Whole, nil, "The number of the first file in this request. Must equal rows_done + 1; the default is 1"},
		{"last", Text, []string{"true", "false"}, "Whether these are the last files of the import"},
		{"partner", Text, nil, "The partner that delivered XML documents and unparsed files which name no configured sender"},
	},
	summary: "Import the next payloads that a previous gateway received",
	description: "The body is a tar archive of up to 5,000 files. Their keys, digests and document identities are " +
		"stored, and nothing is posted. Each entry other than a directory counts as one row. Batches must be sent " +
		"in order, as for rows.",
	request:  fileBody("(a tar archive)"),
	response: ok[api.ImportedFiles]("The progress of the import, with notes on files that were ignored or not fully imported"),
}}

// maxImportRows bounds a chunk of rows, in bytes of JSON.
const maxImportRows = 4 << 20

func importOf(im dedup.Import) api.ImportItem {
	item := api.ImportItem{ID: im.ID, Name: im.Name, SHA256: hexOf(im.FileSHA256), Person: im.Person,
		DryRun: im.DryRun, Started: im.Started, Rows: im.Rows, ImportCounts: im.Counts}
	if !im.Finished.IsZero() {
		item.Finished = &im.Finished
	}
	return item
}

var importFilters = append([]Parameter{
	{"person", Text, nil, "Filter by the user who started the import"},
	{"state", Text, []string{"unfinished", "finished"}, ""},
	{"file_sha256", Digest, nil, "Filter by the SHA-256 digest of the imported file"},
}, paging...)

// listImports gives imports, the latest first.
func (c *call) listImports() error {
	before, err := c.cursorID()
	if err != nil {
		return err
	}
	list, err := c.api.Inbox.Imports(c.ctx(), dedup.ImportFilter{Person: c.text["person"], State: c.text["state"], FileSHA256: c.digest, Before: before, Limit: c.limit + 1})
	if err != nil {
		return err
	}
	items := make([]api.ImportItem, len(list))
	for i, im := range list {
		items[i] = importOf(im)
	}
	return c.reply(http.StatusOK, pageOf(&c.query, items, func(i api.ImportItem) string { return i.ID.String() }))
}

func (c *call) showImport() error {
	id, err := c.pathID("import_id")
	if err != nil {
		return err
	}
	im, err := c.api.Inbox.GetImport(c.ctx(), id)
	if err != nil {
		return err
	}
	return c.reply(http.StatusOK, importOf(im))
}

// beginImport begins the import of a file, or gives the one that knows it.
func (c *call) beginImport() error {
	var asked api.NewImport
	if err := c.decode(&asked); err != nil {
		return err
	}
	sum, err := hex.DecodeString(asked.SHA256)
	switch {
	case err != nil || len(sum) != 32:
		return &api.Problem{Status: http.StatusUnprocessableEntity, Type: "not-as-asked",
			Detail: "file_sha256 must be the SHA-256 digest of the file, as 64 hex digits"}
	case asked.Name == "" || utf8.RuneCountInString(asked.Name) > 200 || !printableText(asked.Name):
		return &api.Problem{Status: http.StatusUnprocessableEntity, Type: "not-as-asked",
			Detail: "name must be the name of the imported file (1 to 200 printable characters)"}
	}
	im, opened, err := c.api.BeginImport(c.ctx(), c.who, dedup.Import{FileSHA256: [32]byte(sum), Name: asked.Name, DryRun: asked.DryRun}, asked.Again)
	if err != nil {
		return err
	}
	status := http.StatusOK
	if opened {
		status = http.StatusCreated
	}
	return c.reply(status, importOf(im))
}

func printableText(s string) bool {
	for _, r := range s {
		if r < 0x20 || r == 0x7f || r == utf8.RuneError {
			return false
		}
	}
	return true
}

// importRows imports the next rows of a file, all of them in one transaction.
func (c *call) importRows() error {
	id, err := c.pathID("import_id")
	if err != nil {
		return err
	}
	var asked api.ImportRows
	if err := c.decodeUpTo(maxImportRows, &asked); err != nil {
		return err
	}
	if len(asked.Rows) > gateway.MaxImportRows {
		return &api.Problem{Status: http.StatusUnprocessableEntity, Type: "not-as-asked",
			Detail: fmt.Sprintf("the request has %d rows; the limit is %d", len(asked.Rows), gateway.MaxImportRows)}
	}
	im, faults, err := c.api.ImportRows(c.ctx(), c.who, id, gateway.ImportRows{First: asked.First, Rows: asked.Rows, Last: asked.Last})
	if err != nil {
		return err
	}
	if faults == nil {
		faults = []gateway.ImportFault{}
	}
	return c.reply(http.StatusOK, api.ImportedRows{ImportItem: importOf(im), Faults: faults})
}
