package as4

import "time"

// UserMessage is an eb:UserMessage (core §5.2.2).
type UserMessage struct {
	MPC           string // DefaultMPC if the message has none
	MessageInfo   MessageInfo
	From, To      Party
	Collaboration CollaborationInfo
	Properties    []Property // eb:MessageProperties
	Parts         []PartInfo // in processing order
}

// MessageInfo is eb:MessageInfo (core §5.2.2.1).
type MessageInfo struct {
	Timestamp      time.Time // UTC if the message gives no time zone
	MessageID      string
	RefToMessageID string
}

// Party is eb:From or eb:To (core §5.2.2.3).
type Party struct {
	ID   string
	Type string // the type attribute of PartyId; may be empty
	Role string
}

// CollaborationInfo is eb:CollaborationInfo (core §5.2.2.7).
type CollaborationInfo struct {
	Agreement      Agreement
	Service        string
	ServiceType    string
	Action         string
	ConversationID string // may be empty
}

// Agreement is eb:AgreementRef. It is zero if the element is absent.
type Agreement struct {
	Value, Type, PMode string
}

// Property is an eb:Property of a message or a part (core §5.2.2.11 and §5.2.2.13).
type Property struct {
	Name, Type, Value string
}

// PartInfo is eb:PartInfo (core §5.2.2.12) with the part properties defined in §3.1 of the AS4 profile.
type PartInfo struct {
	Href            string // as received
	MimeType        string // media type of the payload before compression
	CharacterSet    string
	CompressionType string // "" or GZIP
	Properties      []Property
}

// GZIP is the only CompressionType that AS4 defines (AS4 profile §3.1).
const GZIP = "application/gzip"

// The names of a part's properties: AS4 profile §3.1.
const (
	mimeTypeProperty        = "MimeType"
	characterSetProperty    = "CharacterSet"
	compressionTypeProperty = "CompressionType"
)

// IsTest reports whether the message is addressed to the test service (core §5.2.2.8). Test messages are acknowledged
// but not processed.
func (u *UserMessage) IsTest() bool {
	return u.Collaboration.Service == TestService && u.Collaboration.Action == TestAction
}

// SignalMessage is an eb:SignalMessage (core §5.2.3).
type SignalMessage struct {
	MessageInfo MessageInfo
	Pull        *string        // the MPC of an eb:PullRequest
	Receipt     *ReceiptSignal // an eb:Receipt
	Errors      []ErrorSignal  // the eb:Error elements
}

// ErrorSignal is an eb:Error received from a partner (core §6.2).
type ErrorSignal struct {
	Code, Severity, Category, Origin, Short string
	RefToMessage                            string
	Description, Detail                     string
}
