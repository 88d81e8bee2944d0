package partners

import "time"

// Sending holds the settings for documents that are sent to a partner.
type Sending struct {
	By string // the channel: "as2", "as4", "http", "sftp", "folder" or SendVia; empty if nothing is sent. See Partner.Route

	// The envelope that the gateway writes around bare messages.
	From, To             Identifier // zero selects the first suitable identifier of the organisation and of the partner
	ApplicationSender    string     // GS02; empty means the ID of From
	ApplicationRecipient string     // GS03; empty means the ID of To
	Charset              string     // EDIFACT syntax identifier (0001); empty means UNOC
	Test                 bool       // marks the envelope as test data

	// Format is the format in which JSON documents are written: "eancom-d96a", "eancom-d01b", "x12-004010",
	// "x12-005010" or "peppol-ubl". It also sets the version of X12 envelopes. It is empty if it has not been chosen.
	Format string

	FirstControlNumber int64 // the lowest control number to assign; 0 means the lowest free number
	Renumber           bool  // replace the control numbers of finished interchanges too

	// ExpectAcknowledgement is "always", "never", or "" to expect a functional acknowledgement for X12, and for EDIFACT
	// interchanges that request one.
	ExpectAcknowledgement string
	AcknowledgeWithin     time.Duration // 0 means 24 hours

	// HoldUnknown leaves a message for an operator if an attempt may have arrived, instead of repeating it under the
	// same identifiers.
	HoldUnknown bool
	// RepeatWithin is the time for which the partner recognises a repeat. 0 selects the default for the channel and
	// the syntax.
	RepeatWithin time.Duration

	// DuplicateCodes lists the partner's own error codes for a duplicate document, separated by commas or spaces.
	DuplicateCodes string

	// NotifyRejection sends the partner a response when an operator or the ERP rejects one of its invoices.
	NotifyRejection bool

	InFlight    int  // messages that may be in flight at once; 0 means 1
	StrictOrder bool // no message overtakes another, even if they are unrelated

	// Bare messages are collected into one interchange until it has BatchDocuments documents, for at most BatchWait.
	// Both are 0 if every submission is sent by itself.
	BatchDocuments int
	BatchWait      time.Duration

	AS4  AS4Service // send.as4; Partner.Route has the values in effect
	HTTP *HTTPSend  // nil if not configured
	SFTP *SFTPSend  // nil if not configured
}

// HTTPSend holds the settings of the HTTP channel. An empty secret name disables that credential.
type HTTPSend struct {
	URL           string `yaml:"url" json:"url"`
	TokenSecret   string `yaml:"token_secret,omitempty" json:"token_secret,omitempty"`     // bearer token
	SigningSecret string `yaml:"signing_secret,omitempty" json:"signing_secret,omitempty"` // Standard Webhooks secret
}

// SFTPSend holds the settings of the SFTP channel.
type SFTPSend struct {
	Host     string   `yaml:"host" json:"host"` // host:port
	HostKeys []string `yaml:"host_keys" json:"host_keys"`

	User             string `yaml:"user" json:"user"`
	PrivateKeySecret string `yaml:"private_key_secret,omitempty" json:"private_key_secret,omitempty"`
	PassphraseSecret string `yaml:"passphrase_secret,omitempty" json:"passphrase_secret,omitempty"`
	PasswordSecret   string `yaml:"password_secret,omitempty" json:"password_secret,omitempty"`

	Directory string `yaml:"directory" json:"directory"`
	Upload    string `yaml:"upload" json:"upload"` // "rename" or "direct"
}
