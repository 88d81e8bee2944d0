package partners

import "time"

// Sending holds the settings for documents that are sent to a partner.
type Sending struct {
	By string // the channel: "as2", "as4", "http", "sftp" or "folder"; empty if nothing is sent to the partner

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
}
