// Package pdf extracts the XML invoices that a hybrid PDF (Factur-X, ZUGFeRD, XRechnung) embeds. It does not read the
// pages.
//
// pdfcpu parses the file. Go can neither stop a goroutine nor recover from a stack overflow or exhausted memory, so the
// edigw program calls Isolate, which moves parsing into child processes. Without that call, parsing runs in the calling
// process, with pdfcpu's own limits and with panics recovered.
package pdf

import (
	"context"
	"fmt"
	"io"
	"time"

	"github.com/edigw/edigw/edi"
)

// Codes of findings.
const (
	CodeNoInvoice  = "pdf-without-invoice"
	CodeUnreadable = "pdf-unreadable" // damaged, truncated or protected by a password
	CodeLimit      = "pdf-limit-exceeded"
)

// Limits of one PDF.
const (
	maxSize        = 64 << 20
	maxAttachments = 100
	maxTreeDepth   = 32
	maxTreeNodes   = 1_000
	maxDecoded     = 16 << 20 // bytes of one decompressed stream, and of all invoices together
	maxObjects     = 500_000
	maxNesting     = 100 // of arrays and dictionaries

	maxCPU = 5 * time.Second
	// A worker may use baseMemory plus twice the size of the PDF: it holds a copy of each stream, and at worst the file.
	baseMemory = 96 << 20

	// timeout bounds the waits that do not depend on the content, such as for a worker on an overloaded machine.
	timeout = 45 * time.Second
)

// Invoice is an embedded file whose root element is that of an invoice.
type Invoice struct {
	Name string // as the PDF gives it, shortened
	XML  []byte
}

// Content describes the attachments of a PDF.
type Content struct {
	Invoices []Invoice // distinct, the most informative first
	Unread   []Unread  // also set with CodeNoInvoice
}

// Read returns the content of the PDF at the given range of p. It returns an *edi.Error if there is no invoice or the
// PDF is refused. Any other error is a local failure that says nothing about the PDF.
func Read(p *edi.Payload, offset, length int64) (Content, error) {
	if length > maxSize {
		return Content{}, Refusal(CodeLimit, fmt.Sprintf("the PDF has %d bytes, and the limit is %d; %s", length, maxSize, sendXML))
	}
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	if pool := workers.Load(); pool != nil {
		return pool.read(ctx, p, offset, length)
	}
	return read(ctx, io.NewSectionReader(p, offset, length))
}

const sendXML = "send a smaller or simpler PDF, or the XML invoice on its own"

// Refusal returns the finding for a PDF that yields no invoice.
func Refusal(code, text string) *edi.Error {
	return &edi.Error{Code: code, Severity: edi.SeverityError, Value: edi.FormatPDF, Text: text}
}

func exceeds(format string, args ...any) *edi.Error {
	return Refusal(CodeLimit, fmt.Sprintf(format, args...)+"; "+sendXML)
}

func damaged(cause any) *edi.Error {
	return Refusal(CodeUnreadable, fmt.Sprintf("the PDF is damaged (%.200q); create it again and send it in binary mode, "+
		"or send the XML invoice on its own", fmt.Sprint(cause)))
}
