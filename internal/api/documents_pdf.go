package api

import "time"

// DocumentPDF is a hybrid PDF that embeds the XML of a document.
type DocumentPDF struct {
	SHA256   string    `json:"sha256"` // The digest of the PDF
	Received time.Time `json:"received_at"`
}
