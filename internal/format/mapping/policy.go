package mapping

import (
	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/doc/checks"
	"github.com/edigw/edigw/internal/doc/model"
)

// Judge applies a partner's policy, which maps finding codes to actions, to the findings of a document. It returns the
// document and the findings to report. If a finding causes the document to be rejected, the returned document is nil.
// An empty policy changes nothing.
func Judge(policy map[string]string, syntax string, d *model.Document, errs []*edi.Error) (*model.Document, []*edi.Error) {
	if len(policy) == 0 || len(errs) == 0 {
		return d, errs
	}
	told := make([]*edi.Error, 0, len(errs))
	for _, e := range errs {
		switch consequence := checks.Of(policy, e.Code); {
		case e.Severity >= edi.SeverityError:
		case consequence == checks.Off:
			continue
		case consequence == checks.Refuse:
			e = Refuse(syntax, e)
			d = nil
		}
		told = append(told, e)
	}
	if d != nil {
		d.Detail.Findings = model.Findings(told)
	}
	return d, told
}

// Refuse returns a copy of a finding with its severity raised to error, and with the error code that a CONTRL or 997
// reports for it.
func Refuse(syntax string, e *edi.Error) *edi.Error {
	x := *e
	x.Severity = edi.SeverityError
	if x.Tag == "UNH" { // what the message lacks stands behind UNH, which is not at fault; see missingBGM
		x.Tag = ""
	}
	if x.Standard != "" || syntax == edi.SyntaxXML {
		return &x
	}
	if c, ok := checks.Find(e.Code); ok && len(c.EDIFACT) >= 2 {
		x.Standard = c.EDIFACT[:2]
	}
	if syntax == "x12" {
		x.Standard = StandardX12(x.Code, x.Standard, x.Location)
	}
	return &x
}

// StandardX12 gives what 0085 says in the words of X12: 723 for an element, 720 for a
// segment.
func StandardX12(code, standard string, at edi.Location) string {
	switch standard {
	case "13": // missing
		if at.Element > 0 {
			return "1"
		}
		return "3"
	case "12", "29": // invalid value, count
		if code == "invalid-date" || at.Element == 0 { // of a segment: that its elements are in error
			return "8"
		}
		return "7"
	case "26": // duplicate
		if at.Element == 0 {
			return "5"
		}
		return "7"
	case "18": // too many lines or packages: a loop occurs too often
		return "4"
	case "35": // segment repeated too often
		return "5"
	case "39":
		return "5"
	case "40":
		return "4"
	case "19", "21", "37", "38":
		return "6"
	}
	return standard
}
