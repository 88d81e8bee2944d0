package api

import (
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/gateway"
)

// ImportItem is a file of keys of a former gateway, and how far it is imported.
type ImportItem struct {
	ID       uuid.UUID  `json:"import_id"`
	Name     string     `json:"name"`
	SHA256   string     `json:"file_sha256"`
	Person   string     `json:"person"`
	DryRun   bool       `json:"dry_run"`
	Started  time.Time  `json:"started_at"`
	Finished *time.Time `json:"finished_at,omitempty"`
	Rows     int64      `json:"rows_done"`
	dedup.ImportCounts
}

// NewImport starts or resumes the import of a file.
type NewImport struct {
	Name   string `json:"name"`
	SHA256 string `json:"file_sha256"`
	DryRun bool   `json:"dry_run,omitempty"`
	Again  bool   `json:"again,omitempty"`
}

// ImportRows holds the next rows of an import.
type ImportRows struct {
	First int64               `json:"first_row"`
	Rows  []gateway.ImportRow `json:"rows"`
	Last  bool                `json:"last,omitempty"`
}

// ImportedRows is the progress of an import after a batch, with the batch's invalid rows.
type ImportedRows struct {
	ImportItem
	Faults []gateway.ImportFault `json:"faults"`
}
