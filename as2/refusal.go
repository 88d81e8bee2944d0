package as2

import (
	"errors"
	"slices"
	"strings"

	"github.com/edigw/edigw/outbox"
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

// isRejection reports whether err stems from a verified MDN that does not confirm the message.
func isRejection(err error) bool {
	return errors.Is(err, ErrRefused) || errors.Is(err, ErrShut) || errors.Is(err, ErrUnexplained)
}

// ending maps the error of a send attempt to an outbox result.
func ending(err error) outbox.Ending {
	switch {
	case errors.Is(err, ErrRefused):
		return outbox.Refused
	case errors.Is(err, ErrUnexplained):
		return outbox.Unexplained
	case errors.Is(err, ErrUnproven), errors.Is(err, ErrLost):
		return outbox.Lost
	}
	return outbox.TryOn
}
