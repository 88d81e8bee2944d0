package web

import (
	"cmp"
	"net/http"
	"slices"
	"time"

	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/status"
	"github.com/edigw/edigw/internal/store/journal"
	"github.com/edigw/edigw/partners"
)

// How many deliveries the status shows, and for how long what strangers tried.
const (
	partnersRecent       = 8
	partnersStrangersFor = time.Hour
)

// partnersAttempt is a row of the journal, or requests that left none.
type partnersAttempt struct {
	Entry             *api.JournalEntry // nil if the requests left no row
	At                time.Time
	Transport, Remote string
	Detail            string
	Diagnosis         *api.Diagnosis
	Count             int64
	Over              bool // it failed, and the queue no longer has its cause
}

type partnersConnection struct {
	Sheet               api.Sheet
	OwnOrganisation     bool // it is not kept in a file
	Arrived             bool // something of the partner's was taken
	Attempts, Strangers []partnersAttempt
	Checklist           *checklistView // of a live partner, only for its outbound connection
}

func (v *visit) partnersStatus() error {
	return v.partnersTab("status", func(p partnersView) (any, error) { return v.partnersConnection(p) })
}

func (v *visit) partnersConnection(p partnersView) (c partnersConnection, err error) {
	if v.part == nil { // these are not in the live part
		if c.OwnOrganisation, err = v.partnersOwnOrganisation(p); err != nil {
			return c, err
		}
		if c.Sheet, err = get[api.Sheet](v, at("partners", p.ID, "sheet")); err != nil {
			return c, err
		}
	}
	if p.Testing() || v.part == nil && p.Sends() {
		if c.Checklist, err = v.checklist(p); err != nil {
			return c, err
		}
	}
	recent, err := get[api.Page[api.JournalEntry]](v, link("/messages?with=summary", "partner", p.ID, "limit", partnersRecent))
	if err != nil {
		return c, err
	}
	for _, d := range recent.Items {
		c.Attempts, c.Arrived = append(c.Attempts, partnersJournalled(d)), c.Arrived || !status.NotAccepted(d.Delivery)
	}
	if err := v.markPastFailures(p.ID, c.Attempts); err != nil {
		return c, err
	}
	if !c.Arrived && recent.Next != "" {
		earlier, err := get[api.Page[api.JournalEntry]](v, link("/messages", "partner", p.ID, "outcome", "accepted", "limit", 1))
		if err != nil {
			return c, err
		}
		c.Arrived = len(earlier.Items) > 0
	}
	for _, a := range p.Health.TurnedAway {
		if !slices.ContainsFunc(recent.Items, func(d api.JournalEntry) bool { return d.Transport == a.Transport && d.Outcome == a.Reason }) {
			c.Attempts = append(c.Attempts, partnersTurnedAway(a))
		}
	}
	slices.SortStableFunc(c.Attempts, func(a, b partnersAttempt) int { return b.At.Compare(a.At) })
	for _, a := range p.Health.Strangers {
		if !c.Arrived && time.Since(a.Last) < partnersStrangersFor {
			if a.Transport == "http" { // whatever it showed, the address had no partner's id
				a.Reason, a.Diagnosis = "unknown-address", nil
			}
			c.Strangers = append(c.Strangers, partnersTurnedAway(a))
		}
	}
	return c, nil
}

// markPastFailures sets Over in attempts from the journal.
func (v *visit) markPastFailures(partner string, attempts []partnersAttempt) error {
	failed := func(a partnersAttempt) bool { return a.Diagnosis != nil && status.NotAccepted(a.Entry.Delivery) }
	if !slices.ContainsFunc(attempts, failed) {
		return nil
	}
	rows, err := v.allItems(link(queueSource, "partner", partner, "kind", api.QueueFailure))
	open := map[string]bool{}
	for _, row := range rows {
		for _, d := range row.Diagnoses {
			open[d.Cause] = true
		}
	}
	for i, a := range attempts {
		attempts[i].Over = failed(a) && !open[a.Diagnosis.Cause]
	}
	return err
}

func partnersJournalled(d api.JournalEntry) partnersAttempt {
	return partnersAttempt{Entry: &d, At: d.Received, Transport: d.Transport, Remote: d.Remote, Detail: d.Detail, Diagnosis: d.Diagnosed}
}

func partnersTurnedAway(a gateway.TurnedAway) partnersAttempt {
	return partnersAttempt{At: a.Last, Transport: a.Transport, Remote: a.Remote, Count: a.Count,
		Diagnosis: status.DiagnosisOf(cmp.Or(a.Diagnosis, &journal.Diagnosis{Cause: a.Reason}))}
}

// partnersTrial is the result of either form of the Test tab.
type partnersTrial struct {
	api.TrialResult
	Preview *documentPreview
}

func (v *visit) partnersTest() error { return v.partnersTab("test", nil) }

// partnersTry shows what would happen with a payload or a certificate.
func (v *visit) partnersTry() error {
	asked := map[string]any{}
	cert, err := v.partnersCertificate("certificates")
	if err != nil {
		return err
	}
	if cert != nil {
		asked["certificate"] = partners.EncodeCertificate(cert)
	}
	payload, err := v.partnersGiven("payload")
	if err != nil {
		return err
	}
	if len(payload) > 0 {
		asked["payload"] = payload
	}
	if len(asked) == 0 {
		return objection(http.StatusUnprocessableEntity, "partners.test.nothing").About("payload", "certificates")
	}
	return v.partnersTab("test", func(p partnersView) (any, error) {
		result, err := post[api.TrialResult](v, at("partners", p.ID, "test"), asked)
		return partnersTrial{TrialResult: result}, err
	})
}
