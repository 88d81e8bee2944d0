package edi

// Party is the sender or recipient of an interchange: S002 0004/0007, S003 0010/0007, ISA05/06 or ISA07/08. Trailing
// spaces are removed and case is preserved.
type Party struct {
	ID        string `json:"id"`
	Qualifier string `json:"qualifier"`
}

// Interchange describes an EDIFACT interchange (UNB to UNZ) or an X12 interchange (ISA to IEA), or an XML document
// with its optional SBDH. Split sets the envelope fields, the bounds and PayloadSHA256. Scan adds
// the messages, the content digest and the findings.
type Interchange struct {
	Syntax        string // "edifact", "x12" or SyntaxXML
	SyntaxID      string // 0001: UNOA…UNOY; empty in X12
	SyntaxVersion string // 0002, or ISA12
	Encoding      string // 0133, if present
	Delimiters    Delimiters

	Sender, Recipient    Party
	SenderRouting        [2]string // S002 0008 and 0042: the address for reverse routing
	RecipientRouting     [2]string // S003 0014 and 0046: the routing address
	ControlReference     string    // 0020, ISA13 as nine digits
	ApplicationReference string    // 0026
	Agreement            string    // 0032
	Date                 string    // S004 or ISA09 as CCYYMMDD in the sender's time zone; "" if invalid
	Time                 string    // HHMM or HHMMSS as sent
	Test                 bool      // 0035 = 1, ISA15 = T
	AckRequested         bool      // 0031 = 1, ISA14 = 1
	ReceiptRequested     bool      // 0031 = 2 (syntax version 4)

	Offset, Length int64 // byte range in the payload, from UNA, UNB or ISA through the last terminator
	PayloadSHA256  [32]byte

	Wrap            Wrap // how the line breaks inside segments are classified
	TooManyMessages bool // Split counted more messages than the limit, so Scan rejects the interchange without reading it

	// Set by Scan.
	ContentSHA256 [32]byte // see ContentDigest
	Groups        []Group
	Messages      []Message
	Errors        []*Error // interchange-level findings; an error rejects every message
	MessageErrors map[int][]*Error
	DroppedErrors int // number of findings that were dropped because of the limits

	DroppedRefusals int // number of dropped findings that are errors
	Segments        int
	Complete        bool // the trailer was found
}

// ContentVersion is the version of the algorithm that computes ContentSHA256. Digests of different versions are not
// comparable.
const ContentVersion = 2

// Group describes a functional group (UNG to UNE, or GS to GE).
type Group struct {
	FunctionalID      string // 0038, GS01
	Sender, Recipient Party
	Reference         string // 0048, GS06
	Date, Time        string
	Agency, Version   string // GS07, GS08; 0051, S008
	Offset            int64
	Messages          int // number of messages found
	Included          int // X12 only: GE01, or -1 if it is missing

	Errors []*Error // group-level findings; an error rejects the group's messages
}

// MessageType identifies the type of a message. It comes from UNH S009 in EDIFACT, and from ST01 and GS08 in X12.
// Messages of the same type share one value. For a package, Version and Release hold 0813 and 0802 of the first S020.
type MessageType struct {
	Type            string `json:"type"`             // INVOIC, 810
	Version         string `json:"version"`          // D, or empty
	Release         string `json:"release"`          // 96A, 004010
	Agency          string `json:"agency"`           // UN
	AssociationCode string `json:"association_code"` // EAN008
	Convention      string `json:"-"`                // ST03 as sent, which AK203 repeats
}

// Package is the message type of an EDIFACT package (UNO…UNP), which is counted and acknowledged like a message.
const Package = "UNO"

// Message describes an EDIFACT message (UNH to UNT), an X12 transaction set (ST to SE) or an EDIFACT package. The
// Reference of a package is "UNO/" followed by 0800. The struct is kept small because an interchange may hold 999,999
// messages.
type Message struct {
	Type      *MessageType
	Reference string // 0062, ST02
	Offset    int64
	Length    int64 // through the terminator
	SHA256    [32]byte
	Segments  int32
	Group     int32 // index into Interchange.Groups, or -1 if there are no groups
}

// Delimiters are the service characters of an interchange. A zero byte means that the delimiter is not used.
type Delimiters struct {
	Component, Element, Decimal, Release, Repetition, Terminator byte
	Explicit                                                     bool // UNA was sent
}

// Refused reports whether message i is rejected by an error in the message, its group or the interchange.
func (ic *Interchange) Refused(i int) bool {
	if i < len(ic.Messages) {
		if g := ic.Messages[i].Group; g >= 0 && Worst(ic.Groups[g].Errors) >= SeverityError {
			return true
		}
	}
	return Worst(ic.Errors) >= SeverityError || Worst(ic.MessageErrors[i]) >= SeverityError
}

// MessageReference returns the reference that identifies message i in the interchange: "group/message", or the message
// reference alone if there are no groups.
func (ic *Interchange) MessageReference(i int) string {
	m := &ic.Messages[i]
	if m.Group < 0 {
		return m.Reference
	}
	return ic.Groups[m.Group].Reference + "/" + m.Reference
}
