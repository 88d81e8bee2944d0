package archive

import (
	"encoding/binary"
	"hash/fnv"
	"io"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/protocol/header"
)

// record is a line of a manifest: one original. docs/reference/archive.md describes the fields, which readers outside
// edigw depend on.
type record struct {
	Version   int       `json:"version"`
	ID        uuid.UUID `json:"id"`
	Partner   string    `json:"partner"`
	Direction string    `json:"direction"`
	At        time.Time `json:"at"`
	Transport string    `json:"transport,omitempty"`
	Filename  string    `json:"filename,omitempty"`
	Signer    string    `json:"signer,omitempty"`
	Status    string    `json:"status,omitempty"`

	TransportMessageID string `json:"transport_message_id,omitempty"`

	DeliveredBy string              `json:"delivered_by,omitempty"`
	Charset     string              `json:"charset,omitempty"`
	AS4         *header.Correlation `json:"as4,omitempty"`

	Documents        []document        `json:"documents,omitempty"`
	Files            []*file           `json:"files"`
	Messages         []message         `json:"messages,omitempty"`
	Acknowledgements []acknowledgement `json:"acknowledgements,omitempty"`
}

const manifestVersion = 1

const (
	received = "received"
	sent     = "sent"
)

type document struct {
	ID        uuid.UUID    `json:"document_id,omitzero"`
	Class     string       `json:"class"`
	Number    string       `json:"number"`
	IssueDate string       `json:"issue_date,omitempty"`
	Currency  string       `json:"currency,omitempty"`
	Payable   model.Number `json:"payable,omitzero"`

	Supplier model.Name `json:"supplier,omitzero"`
}

func documentOf(id uuid.UUID, d *model.Document) document {
	return document{id, d.Class, d.Number, d.IssueDate, d.Currency, d.Totals.Due(), d.Supplier}
}

// The roles of files.
const (
	roleOriginal   = "original"
	roleDecoded    = "decoded" // the text unwrapped from the original; offsets count it as its continuation
	roleEvidence   = "evidence"
	roleHistory    = "history"
	roleReceipt    = "receipt"
	roleAnswer     = "answer"
	roleFunctional = "functional"
)

type file struct {
	Path      string    `json:"path"`
	Role      string    `json:"role"`
	Name      string    `json:"name,omitempty"`
	MediaType string    `json:"media_type,omitempty"`
	Of        uuid.UUID `json:"of,omitzero"` // the acknowledgement or history entry
	Bytes     int64     `json:"bytes"`
	SHA256    string    `json:"sha256"`

	content func() (io.Reader, error) // while a pack is being written
}

// message is a deduplication key that refers to the original. Without a digest, the key stores another copy.
type message struct {
	ID        string    `json:"message_id"`
	Transport bool      `json:"transport_key,omitempty"`
	SHA256    string    `json:"sha256,omitempty"`
	Offset    int64     `json:"offset,omitempty"`
	Length    int64     `json:"length,omitempty"`
	State     int16     `json:"state,omitempty"`
	Epoch     int32     `json:"epoch,omitempty"`
	Answer    int16     `json:"answer,omitempty"`
	Ack       uuid.UUID `json:"acknowledgement_id,omitzero"`
	States    []byte    `json:"message_states,omitempty"` // dedup.PackMessages
}

type acknowledgement struct {
	ID          uuid.UUID `json:"acknowledgement_id"`
	Status      int16     `json:"status,omitempty"`
	ContentType string    `json:"content_type,omitempty"`
	Headers     string    `json:"headers,omitempty"`
	Binding     []byte    `json:"binding,omitempty"`
}

// find returns the file with a role and owner, or nil.
func (r *record) find(role string, of uuid.UUID) *file {
	i := slices.IndexFunc(r.Files, func(f *file) bool { return f.Role == role && f.Of == of })
	if i < 0 {
		return nil
	}
	return r.Files[i]
}

func (r *record) hasMessage(ids []string) bool {
	return slices.ContainsFunc(r.Messages, func(m message) bool { return slices.Contains(ids, m.ID) })
}

// keys returns the hashes under which the catalogue finds the record.
func (r *record) keys() (keys []int64) {
	for _, m := range r.Messages {
		keys = append(keys, keyOf(r.Partner, m.ID))
	}
	for _, a := range r.Acknowledgements {
		keys = append(keys, keyOf(r.Partner, a.ID.String()))
	}
	return keys
}

// keyOf hashes an identifier. A collision only causes a pack to be read, or kept, in vain.
func keyOf(partner, id string) int64 {
	h := fnv.New64a()
	_, _ = io.WriteString(h, partner+"\x00"+id) // a hash never fails
	return int64(h.Sum64())
}

// idTime returns the timestamp of a UUIDv7.
func idTime(id uuid.UUID) time.Time {
	return time.UnixMilli(int64(binary.BigEndian.Uint64(id[:8]) >> 16)).UTC()
}

// firstID returns an ID below every UUIDv7 of the given time.
func firstID(t time.Time) (id uuid.UUID) {
	binary.BigEndian.PutUint64(id[:8], uint64(max(t.UnixMilli(), 0))<<16)
	return id
}

func compareIDs(a, b uuid.UUID) int { return slices.Compare(a[:], b[:]) }
