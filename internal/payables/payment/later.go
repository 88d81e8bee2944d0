package payment

import (
	"slices"

	"github.com/edigw/edigw/internal/postgres/rollback"
)

// This file keeps the reasons of a later release in force after a rollback. Only an operator can overrule them.

// LaterEvidence stands in for the checks of a later release, which this one cannot repeat.
type LaterEvidence struct {
	LaterReasons    []Reason
	RejectedByLater bool // the invoice is rejected, and not by an operator
}

// fromLaterRelease reports whether r has an unknown code, or comes from a later check with a known code.
func (r Reason) fromLaterRelease() bool {
	return r.Level > rollback.Level || !slices.Contains(Codes, r.Code)
}

func laterEvidenceOf(x *Payment) LaterEvidence {
	return LaterEvidence{
		LaterReasons:    slices.DeleteFunc(slices.Clone(x.Reasons), func(r Reason) bool { return !r.fromLaterRelease() }),
		RejectedByLater: x.Status == Rejected && !x.rejectedByOperator(),
	}
}

func checkLaterReasons(e *Evidence) []Reason { return e.LaterReasons }
