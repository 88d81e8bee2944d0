package identity

import (
	"crypto/sha256"
	"encoding/json"
	"path"
	"slices"
	"strings"

	"github.com/google/uuid"

	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/doc/notation"
)

// statement separates the values of a document from its declarations, which say only how it was sent: the specification
// (BT-24), the business process (BT-23), and a function such as "confirmation" that still makes it an original.
type statement struct {
	values       [32]byte // a digest of everything else, mapped or not, except the time of issue and the UUID; zero if unknown
	declarations string
}

// purposePaths are the places of X12 element 353, where a confirmation (06) remains as an unmapped value.
var purposePaths = []string{"BIG.8.1", "BSN.1.1", "BEG.1.1", "BAK.1.1"}

// statementOf returns the statement of a document that was just mapped. A stored one may lack values, so it has none.
func statementOf(d *model.Document) (s statement) {
	f := msgtype.FunctionOf(d.Function)
	if d.ContentWithoutNumberAndDate() == [32]byte{} || d.Class == msgtype.Generic || f.Stage != msgtype.Final ||
		f.Revision != msgtype.Original && f.Revision != msgtype.Copy {
		return s
	}
	var declared []string
	if !notation.IsOriginalOrCopy(d.Function) {
		declared = append(declared, d.Function)
	}
	rest := *d
	rest.ID, rest.Function, rest.MessageType, rest.Lines, rest.Detail.Findings = uuid.Nil, "", "", nil, nil
	rest.Detail.Validation = nil
	rest.IssueDate = ""
	rest.Detail.Dates = slices.DeleteFunc(slices.Clone(d.Detail.Dates), func(date model.Date) bool {
		return date.Role == "issue" || date.Role == "invoice"
	})
	rest.Detail.Texts = slices.DeleteFunc(slices.Clone(d.Detail.Texts), func(t model.Text) bool {
		if t.Role == "specification" {
			declared = append(declared, t.Text, t.Code)
		}
		return t.Role == "specification"
	})
	rest.Detail.Unmapped = slices.DeleteFunc(slices.Clone(d.Detail.Unmapped), func(u model.Unmapped) bool {
		confirms := u.Value == "06" && slices.Contains(purposePaths, u.Path)
		if confirms {
			declared = append(declared, u.Value)
		}
		return confirms || isRegenerated(u.Path)
	})
	rest.Detail.Other = slices.DeleteFunc(slices.Clone(d.Detail.Other), func(text json.RawMessage) bool {
		var element [2]string // its path and value, if it is XML
		return json.Unmarshal(text, &element) == nil && isRegenerated(element[0])
	})
	h := sha256.New()
	encoder := json.NewEncoder(h)
	err := encoder.Encode(&rest)
	for i := 0; i < len(d.Lines) && err == nil; i++ {
		err = encoder.Encode(&d.Lines[i])
	}
	if err == nil {
		h.Sum(s.values[:0])
	}
	s.declarations = strings.Join(declared, "\x00")
	return s
}

// isRegenerated reports whether a sender gives an XML element a new value each time it generates a document.
func isRegenerated(element string) bool {
	name := path.Base(element)
	return name == "UUID" || name == "IssueTime"
}

// sameValues reports whether two whole documents of one format differ at most in their declarations and issue dates.
func (p *pair) sameValues() bool {
	e, l := p.e.body.statement, p.l.body.statement
	return p.supplier.relation == sameParty && e.values == l.values && e.values != [32]byte{}
}

// redeclares reports whether their declarations differ, and their issue dates do not.
func (p *pair) redeclares() bool {
	return p.e.body.statement.declarations != p.l.body.statement.declarations && p.e.Date == p.l.Date
}
