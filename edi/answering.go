package edi

import "fmt"

// Answering builds an Answer while its segments are read. Errors are attached to the most recent judgement.
type Answering struct {
	Answer     Answer
	objections int
	full       bool
}

// Limits on the size of one Answer, which is held in memory. Anything beyond them is dropped, and an AnswerTooLarge
// finding is recorded.
const (
	MaxJudgements = 100_000
	MaxObjections = 50_000
	maxSaid       = 50 // findings
)

// Codes of findings about the acknowledgement itself.
const (
	AnswerRefused         = "answer-refused"
	AnswerSubjectMissing  = "answer-subject-missing"
	AnswerVerdictMissing  = "answer-verdict-missing"
	AnswerVerdictUnknown  = "answer-verdict-unknown"
	AnswerContradicts     = "answer-contradicts-itself"
	AnswerCountsDiffer    = "answer-counts-differ"
	AnswerPartiesDiffer   = "answer-parties-differ"
	AnswerPositionInvalid = "answer-position-invalid"
	AnswerOutOfOrder      = "answer-out-of-order"
	AnswerTooLarge        = "answer-too-large"
)

// Find records a defect of the acknowledgement itself. It does nothing once a limit has been exceeded.
func (a *Answering) Find(severity Severity, code string, at Location, text string, args ...any) {
	if a.full && code != AnswerTooLarge {
		return
	}
	if len(a.Answer.Findings) < maxSaid || severity == SeverityError && Worst(a.Answer.Findings) < SeverityError {
		a.Answer.Findings = append(a.Answer.Findings, &Error{Code: code, Severity: severity, Location: at, Text: fmt.Sprintf(text, args...)})
	}
}

// Judge adds a judgement.
func (a *Answering) Judge(j Judgement, at Location) {
	if a.full || len(a.Answer.Judgements) >= MaxJudgements {
		a.tooLarge(at)
		return
	}
	a.Answer.Judgements = append(a.Answer.Judgements, j)
}

// Last returns the most recent judgement, or nil. The pointer is valid until the next call to Judge.
func (a *Answering) Last() *Judgement {
	if n := len(a.Answer.Judgements); n > 0 && !a.full {
		return &a.Answer.Judgements[n-1]
	}
	return nil
}

// Object adds an objection to the most recent judgement.
func (a *Answering) Object(o Objection) {
	j := a.Last()
	switch {
	case j == nil:
	case a.objections >= MaxObjections:
		a.tooLarge(o.Reported)
	default:
		a.objections++
		j.Objections = append(j.Objections, o)
	}
}

// Objection returns the last objection of the most recent judgement, or nil.
func (a *Answering) Objection() *Objection {
	if j := a.Last(); j != nil && len(j.Objections) > 0 {
		return &j.Objections[len(j.Objections)-1]
	}
	return nil
}

func (a *Answering) tooLarge(at Location) {
	if !a.full {
		a.full = true
		a.Find(SeverityError, AnswerTooLarge, at, "the acknowledgement has more than %d results or %d errors; the remainder of the acknowledgement is ignored", MaxJudgements, MaxObjections)
	}
}
