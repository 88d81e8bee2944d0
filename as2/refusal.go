package as2

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/edigw/edigw/internal/outbound/channel"
	"github.com/edigw/edigw/partners"
)

// configurationErrors lists the modifiers that concern the sender, keys or configuration rather than one message's content. It
// includes integrity failures, because a retry is signed again.
var configurationErrors = []string{authenticationFailed, integrityFailed, decryptionFailed, insufficientSecurity, unknownPartner, senderIsReceiver}

// refusal classifies a negative MDN as ErrRefused, ErrShut or ErrUnexplained (RFC 4130 §7.4.3 and §7.5.3).
func (d Disposition) refusal() error {
	kind, word, _ := strings.Cut(d.Modifier, ": ")
	switch {
	case word == decompressionFailed:
		return ErrRefused
	case kind == "failure", slices.Contains(configurationErrors, word):
		return ErrShut
	}
	return ErrUnexplained
}

// explain prefixes the error of a negative MDN with its likely cause and remedy, if it reports a configuration error.
func explain(p *partners.Partner, n *Notification, err error) error {
	var cause string
	switch _, word, _ := strings.Cut(n.Disposition.Modifier, ": "); word {
	case unknownPartner, "unknown-trading-relationship":
		cause = fmt.Sprintf("The partner does not recognise our AS2 ID %q, or its own ID %q. Send it the connection sheet, and ask "+
			"it to register us", p.AS2.Send.From, p.AS2.Send.To)
	case authenticationFailed:
		cause = "The partner does not recognise our signature. Ask it to install the signing certificate from the connection sheet"
	case integrityFailed:
		cause = "The partner could not verify our signature. Ask it to compare its copy of our certificate with the connection sheet"
	case decryptionFailed:
		cause = "The partner could not decrypt our message. Ask it for its current encryption certificate"
	case insufficientSecurity:
		cause = "The partner requires stronger protection. Ask it which signature and encryption it expects"
	default:
		return err
	}
	return fmt.Errorf("%s (%w)", cause, err)
}

// isRejection reports whether err stems from a verified MDN that does not confirm the message.
func isRejection(err error) bool {
	return errors.Is(err, ErrRefused) || errors.Is(err, ErrShut) || errors.Is(err, ErrUnexplained)
}

// failureOf describes a failed attempt for the table of results. n is the MDN, and may be nil unless err stems from it.
func failureOf(n *Notification, err error) channel.Failure {
	f := channel.Failure{Err: err, Ambiguous: isRejection(err) && !provesRejection(n)}
	switch {
	case errors.Is(err, ErrRefused):
		f.Cause = channel.ContentRejected
	case errors.Is(err, ErrShut):
		f.Cause = channel.SettingsRejected
	case errors.Is(err, ErrUnexplained):
		f.Cause = channel.RejectedVaguely
	case errors.Is(err, ErrUnproven):
		f.Cause = channel.Unconfirmed
		f.Declined = n != nil && provesRejection(n)
	}
	return f
}

// provesRejection reports whether an MDN shows that the partner has not processed the message. Only an error or a
// failure does (RFC 4130 §7.5.3): "denied" withholds the result, a "deleted" message may have been seen (RFC 2298
// §3.2.6.2), and a positive MDN with another MIC reports processing.
func provesRejection(n *Notification) bool {
	d := n.Disposition
	failed := d.Kind == "failed" || strings.HasPrefix(d.Modifier, "error") || strings.HasPrefix(d.Modifier, "failure")
	return failed && !channel.MentionsDuplicate(d.Modifier+" "+strings.Join(n.Errors, " ")+" "+n.Text)
}
