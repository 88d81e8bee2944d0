package edi

import "fmt"

// Answer is the content of an inbound acknowledgement: a CONTRL, APERAK, TA1, 997, 999 or 824.
type Answer struct {
	Kind       string      `json:"kind"`       // "CONTRL", "APERAK", "TA1", "997", "999", "824"
	Message    int         `json:"message"`    // index into Interchange.Messages; -1 for TA1
	Number     string      `json:"number"`     // the acknowledgement's document number (BGM 1004, BGN02), if it has one
	Location   Location    `json:"location"`   // location of the UNH, ST or TA1 segment
	Judgements []Judgement `json:"judgements"` // in the order sent: interchange, group, messages

	// Findings are defects of the acknowledgement itself, such as inconsistent counts or a missing action code. If any
	// of them is an error, the acknowledgement is unreliable.
	Findings []*Error `json:"-"`
}

// Judgement is the reported status of one interchange, group, message or document. Fields that the acknowledgement
// does not report are zero.
type Judgement struct {
	Level       Level                `json:"level"`
	Interchange *AnsweredInterchange `json:"interchange"`     // never nil; shared by all judgements of an Answer
	Group       *AnsweredGroup       `json:"group,omitempty"` // the group concerned, or the message's group
	Type        *MessageType         `json:"type,omitempty"`  // the message's type
	Reference   string               `json:"reference"`       // 0062 or ST02; "UNO/" and 0800 for a package
	Documents   []AnsweredReference  `json:"documents,omitempty"`

	Acceptance Acceptance  `json:"acceptance"`
	Action     string      `json:"action"`         // the code as sent: 0083, 4343 or 1225, TA104, AK501, AK901, OTI01
	Text       string      `json:"text,omitempty"` // FTX and NTE text that belongs to no particular error
	Objections []Objection `json:"objections,omitempty"`
}

// AnsweredInterchange identifies the outbound interchange that is being acknowledged, so Sender is the local party. If
// the acknowledgement does not name the parties, they are taken from the acknowledgement's own envelope, with sender
// and recipient reversed.
type AnsweredInterchange struct {
	ControlReference string `json:"control_reference"` // UCI 0020, or TA101 as nine digits; "" in 997, 999, 824 and APERAK
	Sender           Party  `json:"sender"`
	Recipient        Party  `json:"recipient"`
	Date             string `json:"date,omitempty"` // TA102 as CCYYMMDD; "" elsewhere
	Time             string `json:"time,omitempty"` // TA103
}

// AnsweredGroup identifies a group of an outbound interchange.
type AnsweredGroup struct {
	FunctionalID string `json:"functional_id,omitempty"` // AK101
	Reference    string `json:"reference"`               // UCF 0048, AK102, OTI08
	Version      string `json:"version,omitempty"`       // AK103, OTI11
	Sender       Party  `json:"sender"`                  // UCF S006 or OTI04; otherwise the receiver of the acknowledgement's group
	Recipient    Party  `json:"recipient"`               // UCF S007 or OTI05; otherwise the sender of that group
	Included     int    `json:"included"`                // AK902 (the original GE01), or -1
	Received     int    `json:"received"`                // AK903, or -1
	Accepted     int    `json:"accepted"`                // AK904, or -1
}

// AnsweredReference is a reference to an outbound document or other object: RFF or DOC in APERAK; OTI02 and OTI03, or
// REF, in 824.
type AnsweredReference struct {
	Qualifier string `json:"qualifier"` // 1153 or 128; for DOC, the document name code 1001
	Number    string `json:"number"`
	Line      string `json:"line,omitempty"`     // 1156
	Version   string `json:"version,omitempty"`  // 4000, 1056
	Date      string `json:"date,omitempty"`     // CCYYMMDD, from the following DTM or OTI06
	Document  bool   `json:"document,omitempty"` // the reference came from DOC
}

// Objection is an error that the partner found in outbound data and reported in an acknowledgement. List names the data
// element that defines Code: 0085 in CONTRL; 9321 in APERAK; I18 in TA1; 716, 718, 720 or 723 in 997; 716, 618, 620 or
// 621 in 999; 647 or 1271 in 824.
type Objection struct {
	List     string              `json:"list"`
	Code     string              `json:"code"`
	Meaning  string              `json:"meaning,omitempty"`   // description of Code, if it is known
	Agency   string              `json:"agency,omitempty"`    // maintainer of the code list: ERC 3055, RED03
	Text     string              `json:"text,omitempty"`      // the partner's text: FTX, TED02, NTE, RED01
	Place    Location            `json:"place"`               // location in the outbound message (Offset is not set); zero if not reported
	Loop     string              `json:"loop,omitempty"`      // AK303
	Element  string              `json:"element,omitempty"`   // data element number: AK402, TED06
	Value    string              `json:"value,omitempty"`     // copy of the value in error: AK404, TED07
	NewValue string              `json:"new_value,omitempty"` // the value that the partner used instead: TED08
	Context  []string            `json:"context,omitempty"`   // CTX values, separated by spaces
	About    []AnsweredReference `json:"about,omitempty"`     // the RFF segments after ERC, such as an order line
	Reported Location            `json:"reported"`            // location in the acknowledgement
}

// Level is the kind of object that a Judgement is about.
type Level uint8

// The levels, outermost first. A document may span several messages or be part of one.
const (
	LevelInterchange Level = iota + 1
	LevelGroup
	LevelMessage
	LevelDocument
)

var levels = [...]string{"", "interchange", "group", "message", "document"}

// String returns "interchange", "group", "message" or "document".
func (l Level) String() string {
	if int(l) < len(levels) && l > 0 {
		return levels[l]
	}
	return fmt.Sprintf("level %d", uint8(l))
}

// MarshalText implements encoding.TextMarshaler using String.
func (l Level) MarshalText() ([]byte, error) { return []byte(l.String()), nil }

// Acceptance is the status that an acknowledgement reports.
type Acceptance uint8

// The statuses, in order of increasing severity. AcceptanceReceived confirms receipt but says nothing about the
// content. It is reported for CONTRL action code 8 and for a TA1 that does not reject the interchange.
const (
	AcceptanceUnknown Acceptance = iota // the action code is missing or unknown
	AcceptanceReceived
	Accepted
	AcceptedWithErrors
	PartlyAccepted // some of the content was rejected
	Rejected
)

var acceptances = [...]string{"unknown", "received", "accepted", "accepted with errors", "partly accepted", "rejected"}

// String returns the status in words, such as "accepted with errors".
func (a Acceptance) String() string {
	if int(a) < len(acceptances) {
		return acceptances[a]
	}
	return fmt.Sprintf("acceptance %d", uint8(a))
}

// MarshalText implements encoding.TextMarshaler using String.
func (a Acceptance) MarshalText() ([]byte, error) { return []byte(a.String()), nil }

// On returns the status of the message with the given group and message references, together with the judgement that
// determines that status. This is the judgement on the message itself if there is one, and otherwise the judgement on
// its group or interchange. The group argument is "" if the message was not in a group. The judgement is nil if the
// acknowledgement does not cover the message.
//
// The caller must check that the acknowledgement refers to the right interchange.
func (a *Answer) On(group, reference string) (Acceptance, *Judgement) {
	var around *Judgement
	for i := range a.Judgements {
		j := &a.Judgements[i]
		switch {
		case j.Level == LevelInterchange && around == nil:
			around = j
		case j.Level == LevelGroup && j.Group.Reference == group:
			around = j
		case j.Level >= LevelMessage && j.Reference != "" && j.Reference == reference && (j.Group == nil || j.Group.Reference == group):
			return j.Acceptance, j
		}
	}
	if around == nil {
		return AcceptanceUnknown, nil
	}
	if a.Kind == "TA1" && around.Acceptance != Rejected { // of the envelope alone
		return AcceptanceReceived, around
	}
	return around.Acceptance, around
}

// Worst returns the most severe status that the acknowledgement reports.
func (a *Answer) Worst() (w Acceptance) {
	for i := range a.Judgements {
		w = max(w, a.Judgements[i].Acceptance)
	}
	return w
}
