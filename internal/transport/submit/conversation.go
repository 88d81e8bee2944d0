package submit

import (
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/edigw/edigw/internal/outbound"
	"github.com/edigw/edigw/partners"
)

// Limits on the identifiers in a request, in bytes.
const (
	maxConversationID = 255 // Domibus cannot store a longer one
	maxRefToMessageID = 1000
)

// chooseConversation gives a submission the ebMS identifiers that its request names, if any.
func chooseConversation(in *outbound.Prepared, r Request) error {
	both := r.ConversationID + r.RefToMessageID
	switch {
	case both == "":
		return nil
	case in.Partner.Route(partners.ForDocuments, nil).Channel != "as4":
		return invalid("Partner %s does not receive documents over AS4. Remove conversation_id and ref_to_message_id.", in.Partner.ID)
	case len(r.ConversationID) > maxConversationID, len(r.RefToMessageID) > maxRefToMessageID:
		return invalid("conversation_id may have up to %d bytes, and ref_to_message_id up to %d.", maxConversationID, maxRefToMessageID)
	case !utf8.ValidString(r.ConversationID), !utf8.ValidString(r.RefToMessageID),
		strings.ContainsFunc(both, func(c rune) bool { return !unicode.IsPrint(c) }):
		return invalid("conversation_id and ref_to_message_id must be printable text.")
	case strings.Contains(r.RefToMessageID, " "):
		return invalid("ref_to_message_id must be an eb:MessageId, which has no spaces.")
	}
	if r.ConversationID != "" {
		in.Chosen.ConversationID = &r.ConversationID
	}
	in.Chosen.RefToMessageID = r.RefToMessageID
	in.Part = nil // other submissions belong to other conversations
	return nil
}
