package recovery

import (
	"regexp"
	"strings"

	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/partners"
)

// settingsSubject names a setting that an audit entry changed: its first restriction, or else its first change.
func settingsSubject(e accounts.Entry) string {
	all := changesOf(e)
	var subject string
	switch restrictions := restrictionsOf(e); {
	case len(restrictions) > 0:
		subject = restrictions[0].ID + " " + summaryOf(restrictions[0].Fields[0])
	case len(all) == 0 || len(all[0].Fields) == 0 || all[0].Cause == causeCreated:
		return e.Subject
	default:
		subject = all[0].ID + " " + keywordSummary(all[0].Fields[0])
	}
	if len(all) > 1 || len(all[0].Fields) > 1 {
		subject += ", and more"
	}
	return subject
}

var keywords = regexp.MustCompile(`^["\w]*$`)

// keywordSummary quotes only the keyword of a top-level setting. Viewers can read the report, and a URL or header may have
// a credential.
func keywordSummary(f partners.FieldChange) string {
	if strings.Contains(f.Key, ".") || !keywords.MatchString(f.Before+f.After) {
		return f.Key
	}
	return summaryOf(f)
}
