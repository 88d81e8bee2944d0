package identity

import (
	"cmp"
	"encoding/json"
	"path"
	"strings"
	"time"

	"github.com/edigw/edigw/internal/doc/model"
)

// Issued returns the document's date in ISO 8601, with the time of day if it states one, or "".
func (f *Facts) Issued() string { return f.issued }

// CompareIssued compares Issued with that of another document, as far as both state it. The result is positive if f is the
// later one, and zero if they are equal or either is unknown.
func (f *Facts) CompareIssued(other string) int {
	n := min(len(f.issued), len(other))
	return cmp.Compare(f.issued[:n], other[:n])
}

// issuedOf returns the date of d in ISO 8601, with the time of day if d states it. The summary of a stored XML document
// has only the day.
func issuedOf(d *model.Document) string {
	issued := d.IssueDate
	for _, date := range d.Detail.Dates {
		if date.Role == "issue" && date.Day() != "" {
			issued = date.Value
			break
		}
	}
	if len(issued) != len(time.DateOnly) {
		return issued
	}
	clock := xmlIssueTime(d)
	if _, err := time.Parse(time.TimeOnly, clock[:min(len(clock), len(time.TimeOnly))]); err != nil {
		return issued
	}
	return issued + "T" + clock[:len(time.TimeOnly)]
}

// xmlIssueTime returns the IssueTime of a UBL document, which is not mapped, or "".
func xmlIssueTime(d *model.Document) string {
	isIssueTime := func(element string) bool { return path.Clean("/"+element) == "/IssueTime" }
	for _, u := range d.Detail.Unmapped {
		if isIssueTime(u.Path) {
			return u.Value
		}
	}
	for _, text := range d.Detail.Other {
		var element [2]string // its path and value
		if strings.Contains(string(text), "IssueTime") && json.Unmarshal(text, &element) == nil && isIssueTime(element[0]) {
			return element[1]
		}
	}
	return ""
}
