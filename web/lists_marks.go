package web

import (
	"regexp"

	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/store/stagekey"
)

// isCredit reports whether a type code is that of a credit note.
func isCredit(typeCode string) bool { return msgtype.EffectOf(typeCode) == msgtype.Credit }

// signed returns a document's total as a list shows it.
func signed(typeCode string, total model.Number) model.Number {
	return model.Signed(isCredit(typeCode), total)
}

// testKey matches the key of an interchange that has the test indicator.
var testKey = regexp.MustCompile(`^(unb|isa):test:`)

// isTestDelivery reports whether a delivery arrived in the testing stage, or is marked as a test.
func isTestDelivery(d api.JournalEntry) bool {
	return stagekey.Is(d.MessageID) || testKey.MatchString(d.MessageID) || orZero(orZero(d.Summary).Document).Test
}
