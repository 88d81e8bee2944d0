package gateway

import (
	"bytes"
	"slices"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/format/unwrap/filekind"
	"github.com/edigw/edigw/internal/platform/display"
)

// ImportNote says why a file, or an interchange in it, was ignored or not fully imported, or warns about it.
type ImportNote struct {
	Row     int64  `json:"row"` // the file, counted from 1
	Code    string `json:"code"`
	Ignored bool   `json:"ignored,omitempty"` // the content needs no import
	Warning bool   `json:"warning,omitempty"` // the content was imported, but a delivery like it would not be posted
	Address string `json:"address,omitempty"`
	Detail  string `json:"detail,omitempty"`
	Remedy  string `json:"remedy,omitempty"`
}

// IsFault reports whether the note makes its file count as faulty.
func (n ImportNote) IsFault() bool { return !n.Ignored && !n.Warning }

// The kinds of note.
var (
	noteOutbound = ImportNote{Code: "outbound", Ignored: true}
	noteReceipt  = ImportNote{Code: "receipt", Ignored: true}
	noteMetadata = ImportNote{Code: "metadata", Ignored: true}
	noteEmpty    = ImportNote{Code: "empty", Ignored: true}

	noteTypeNotAllowed = ImportNote{Code: "type-not-allowed", Warning: true,
		Remedy: "New messages of this type would be rejected. If the partner still sends it, add it to the partner's types."}
	noteTestFlagged = ImportNote{Code: "test-flagged", Warning: true,
		Remedy: "New interchanges with the test indicator would be acknowledged, but reach no ERP or translator. If these are " +
			"real documents, ask the partner to send ISA15 as P, or to omit UNB 0035."}

	noteUnknownSender = ImportNote{Code: "unknown-sender",
		Remedy: "Add a partner with this identifier, or add the identifier to its partner."}
	noteUnknownRecipient = ImportNote{Code: "unknown-recipient",
		Remedy: "Add this identifier to the organisation of the sending partner."}
	noteNoSender = ImportNote{Code: "no-sender",
		Remedy: "These XML documents have no envelope. Import each partner's files separately, with --partner."}
	noteInvalid = ImportNote{Code: "invalid",
		Remedy: "A correction will be held for review. If the previous gateway accepted these files, adjust " +
			"the partner's reading and checks settings; `edigw validate` lists all findings."}
	noteUnreadable = ImportNote{Code: "unreadable",
		Remedy: "If these files have documents, decrypt, unpack or restore them, or import their numbers from CSV. " +
			"If a partner sends files such as CSV, add FILE to its types and import them with --partner."}
	noteNotOpened = ImportNote{Code: "not-opened",
		Remedy: "Make these files readable, or remove them."}
	noteRepeatedReference = ImportNote{Code: "repeated-reference",
		Remedy: "The partner's control references do not identify its interchanges: set its control_reference to " +
			"unique_per_day or unreliable."}
)

// identifierOf returns an address as `edigw partners add --identifier` takes it.
func identifierOf(p edi.Party) string { return p.Qualifier + ":" + p.ID }

// Bounds on the notes about one file.
const (
	maxNotesPerFile = 10
	maxNoteDetail   = 300
)

// resultRanks orders the results of a file's interchanges. The file has the last one that occurs.
var resultRanks = []rowResult{rowEmpty, rowExpired, rowKnown, rowAdded, rowDiffers, rowFaulty}

// record adds the result of an interchange to that of its file.
func (x *FileImport) record(file int, r rowResult) {
	if slices.Index(resultRanks, r) > slices.Index(resultRanks, x.files[file]) {
		x.files[file] = r
	}
}

// note adds a note about the file that is being read.
func (x *FileImport) note(kind ImportNote, address, detail string) {
	x.noteOn(len(x.files)-1, kind, address, detail)
}

// noteOn adds a note about a file, unless its latest notes have one of the same kind and address.
func (x *FileImport) noteOn(file int, n ImportNote, address, detail string) {
	if n.IsFault() {
		x.record(file, rowFaulty)
	}
	n.Row = x.first + int64(file)
	n.Address = display.Shorten(display.Printable(address), maxNoteDetail)
	n.Detail = display.Shorten(display.Printable(detail), maxNoteDetail)
	for count, i := 0, len(x.notes)-1; i >= 0 && x.notes[i].Row == n.Row; i-- {
		if x.notes[i].Warning == n.Warning { // warnings must not displace faults
			count++
		}
		if count == maxNotesPerFile || x.notes[i].Code == n.Code && x.notes[i].Address == n.Address {
			return
		}
	}
	x.notes = append(x.notes, n)
}

// noteForbiddenTypes warns of the message types in p that a delivery from its owner could not have.
func (x *FileImport) noteForbiddenTypes(p *part) {
	seen := map[string]bool{"": true}
	for i := range p.ic.Messages {
		name := p.ic.Messages[i].Type.Type
		if !seen[name] && !p.accepts(name) && !p.owner.Accepts(name, p.owner.Via) {
			x.note(noteTypeNotAllowed, p.owner.ID+" "+name, "")
		}
		seen[name] = true
	}
}

// noteTransportFile notes a file without an interchange if it cannot be a partner's unparsed file, and reports whether
// it did. It ignores a file only if that is known to have no documents.
func (x *FileImport) noteTransportFile(file *edi.Payload) (noted bool, err error) {
	head, err := file.Slice(0, min(file.Size(), filekind.MaxTransportRecord))
	if err != nil {
		return false, err
	}
	whole := int64(len(head)) == file.Size()
	switch {
	case whole && len(bytes.TrimSpace(head)) == 0:
		x.note(noteEmpty, "", "")
	case whole && filekind.IsReceipt(head):
		x.note(noteReceipt, "", "")
	case whole && filekind.IsTransportHeader(head), filekind.Of(head) == filekind.Metadata:
		x.note(noteMetadata, "", "")
	case filekind.Of(head) == filekind.Encrypted:
		x.note(noteUnreadable, "", "it is "+string(filekind.Encrypted))
	case filekind.IsTransportMessage(head):
		x.note(noteUnreadable, "", "its payload is still inside an AS2 or AS4 message")
	default:
		return false, nil
	}
	return true, nil
}
