package channel

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"

	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/partners"
)

// End returns the error with which Channel.Send reports a failure of the given class; see outbox.Step.End. For a
// document it describes this attempt alone. A rejection that mentions a duplicate is inconclusive, because the partner
// then has a copy.
func (m *Message) End(err error, class outbox.Ending) error {
	if err != nil && !m.Acknowledgement && (class == outbox.Refused || class == outbox.Unexplained) && MentionsDuplicate(err.Error()) {
		return Inconclusive(err)
	}
	return (&outbox.Step{Doubtful: m.Doubtful && m.Acknowledgement}).End(err, class)
}

var duplicateWords = regexp.MustCompile(`(?i)dupli[ck]|\bdupe?\b|dubb?let|doppelt|doublon|dubbel|already|bereits|schon\b|d[ée]j[àa]|` +
	`reeds|già|\bya (?:exist|fue|ha)|(?:not|non|be)[ -]unique|unique (?:constraint|key|index)|` +
	`\bexists\b|on file|previously|(?:came|sent|received|processed|submitted|used) before|twice`)

// MentionsDuplicate reports whether a partner's text suggests that it has seen a message before. Few protocols have a
// code for that. A false match only makes an operator ask the partner.
func MentionsDuplicate(text string) bool { return duplicateWords.MatchString(text) }

// Rejection returns err for an HTTP response that rejects a request. err quotes only the start of the body, so Rejection
// adds a note if the rest mentions a duplicate; see [Message.End].
func Rejection(err error, body []byte) error {
	if duplicateWords.Match(body) && !MentionsDuplicate(err.Error()) {
		return fmt.Errorf("%w (the rest of the response suggests a duplicate)", err)
	}
	return err
}

var webPage = regexp.MustCompile(`(?is)^\x{feff}?\s*(?:<\?xml.*?\?>\s*)?(?:<!--.*?-->\s*)*<(?:!doctype\s+html|html|head|body)\b`)

// IsWebPage reports whether a response body is an HTML document, such as a login or maintenance page. Content-Type is no
// guide, because many servers label any text as text/html.
func IsWebPage(body []byte) bool { return webPage.Match(body) }

// Inconclusive returns the error for a response that proves neither delivery nor rejection, and that a repeat would
// not improve.
func Inconclusive(err error) error { return fmt.Errorf("%w: %w", outbox.ErrInconclusive, err) }

// RejectsRequest reports whether an HTTP status rejects the content of a request. The other 4xx statuses can follow
// processing (see httpbody.Taken), or concern the address, the credentials or the moment, so that the same request can
// succeed later (RFC 9110 §15.5, RFC 6585 §4).
func RejectsRequest(status int) bool {
	return status/100 == 4 &&
		!slices.Contains([]int{401, 403, 404, 405, 406, 407, 408, 409, 410, 421, 424, 425, 426, 429, 499}, status)
}

func notDone(err error) error {
	if errors.Is(err, outbox.ErrNotDone) {
		return err
	}
	return fmt.Errorf("%w: %w", outbox.ErrNotDone, err)
}

// Repeatable implements Channel.Ask for protocols in which the partner can recognise a repeat by its ID.
type Repeatable struct{}

// Ask allows a repeat. It proves nothing, so the caller limits the time in which a document is repeated.
func (Repeatable) Ask(context.Context, *partners.Partner, *Message) (outbox.Outcome, error) {
	return outbox.NotDone, nil
}
