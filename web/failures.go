package web

import (
	"cmp"
	"maps"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/source"
	"github.com/edigw/edigw/journal"
	"github.com/edigw/edigw/outbox"
	"github.com/edigw/edigw/partners"
)

// failureKinds lists the kinds of failure in display order.
var failureKinds = []string{"partner", "unknown_sender", "rejection", "unsent_acknowledgement", "acknowledgement", "subscription", "source"}

var failureFilters = []Parameter{{"kind", Text, failureKinds}}

const (
	maxFailures   = 100            // of each kind
	failureWindow = 24 * time.Hour // for rejections and unknown senders, which have no state that could clear them
	sourceStartup = time.Minute    // how long a new or changed source may take to connect
)

// No index lists unsent acknowledgements, so the search examines the latest journal rows of each partner.
const (
	unsentBudget   = 5000 // rows, divided among the partners
	minUnsentDepth = 10
	maxUnsentDepth = 1000
)

// failure is something that is not working, with its cause and remedy.
type failure struct {
	Kind      string     `json:"kind"`
	Partner   string     `json:"partner,omitempty"`
	Name      string     `json:"name,omitempty"` // of the source or subscription, or the type of the acknowledgement
	MessageID string     `json:"message_id,omitempty"`
	Transport string     `json:"transport,omitempty"`
	Remote    string     `json:"remote,omitempty"`
	At        time.Time  `json:"at,omitzero"`
	Count     int64      `json:"count,omitempty"` // of requests or attempts
	Diagnosis *diagnosis `json:"diagnosis"`
	Page      string     `json:"console_path,omitempty"`

	sendable bool // the partner has a channel for its unsent acknowledgements
}

// failureList holds up to maxFailures of each kind.
type failureList struct {
	Items  []failure      `json:"items"`
	Counts map[string]int `json:"counts"` // by kind; includes failures that were found but are not listed
}

func (l *failureList) add(f failure) {
	if l.Counts[f.Kind]++; l.Counts[f.Kind] <= maxFailures {
		f.At = f.At.UTC()
		l.Items = append(l.Items, f)
	}
}

func (c *call) listFailures() error {
	list, err := c.failures(c.text["kind"])
	if err != nil {
		return err
	}
	return c.reply(http.StatusOK, *list)
}

// failures finds the failures of one kind, or of all kinds if kind is empty.
func (c *call) failures(kind string) (*failureList, error) {
	all, err := c.api.Partners.List(c.ctx())
	if err != nil {
		return nil, err
	}
	s := &failureSearch{call: c, now: time.Now(), partners: map[string]*partners.Partner{},
		failureList: failureList{Items: []failure{}, Counts: map[string]int{}}}
	for _, p := range all {
		s.partners[p.ID], s.ids = p, append(s.ids, p.ID)
	}
	find := map[string]func() error{
		"partner": s.failingPartners, "unknown_sender": s.unknownSenders, "rejection": s.rejections,
		"unsent_acknowledgement": s.unsentAcknowledgements, "acknowledgement": s.failingAcknowledgements,
		"subscription": s.failingSubscriptions, "source": s.stalledSources,
	}
	for _, k := range failureKinds {
		if kind != "" && kind != k {
			continue
		}
		s.Counts[k] = 0
		if err := find[k](); err != nil {
			return nil, err
		}
	}
	return &s.failureList, nil
}

// failureSearch is the state of one call of failures.
type failureSearch struct {
	*call
	failureList
	now      time.Time
	partners map[string]*partners.Partner
	ids      []string
}

// withStates returns the first maxFailures rows with their states and diagnoses.
func (s *failureSearch) withStates(rows []*journal.Delivery) ([]delivery, error) {
	var lines []delivery
	for _, d := range rows[:min(len(rows), maxFailures)] {
		lines = append(lines, deliveryOf(d))
	}
	return lines, s.addStates(lines)
}

func deliveryFailure(kind string, d delivery) failure {
	return failure{Kind: kind, Partner: d.Partner, MessageID: cmp.Or(d.MessageID, d.TransportID), Transport: d.Transport,
		Remote: d.Remote, At: d.Received, Diagnosis: d.Diagnosed, Page: cmp.Or(d.MessagePage(), d.ReceptionPage())}
}

// failingPartners finds the active partners whose latest attempt failed.
func (s *failureSearch) failingPartners() error {
	active := slices.DeleteFunc(slices.Clone(s.ids), func(id string) bool { return !s.partners[id].Active })
	latest, err := s.api.Journal.Latest(s.ctx(), active)
	if err != nil {
		return err
	}
	failed, last := map[string]*journal.Delivery{}, map[string]time.Time{}
	for _, d := range latest {
		if last[d.Partner] = d.Received; notTaken(d) {
			failed[d.Partner] = d
		}
	}
	for _, id := range s.ids {
		refused := s.api.Receiving.TurnedAway(id)
		if len(refused) == 0 || !s.partners[id].Active || !refused[0].Last.After(last[id]) {
			continue
		}
		a := refused[0]
		if d := failed[id]; d != nil && d.Outcome == a.Reason { // the same request, with a page of its own
			continue
		}
		delete(failed, id)
		s.add(failure{Kind: "partner", Partner: id, Transport: a.Transport, Remote: a.Remote, At: a.Last, Count: a.Count,
			Diagnosis: s.diagnoseTurnedAway(a), Page: at("partners", id)})
	}
	lines, err := s.withStates(slices.SortedFunc(maps.Values(failed), newestFirst))
	s.Counts["partner"] += len(failed) - len(lines)
	for _, d := range lines {
		if d.States.Validation != "valid" { // otherwise it has been re-evaluated since
			s.add(deliveryFailure("partner", d))
		}
	}
	return err
}

func newestFirst(a, b *journal.Delivery) int { return b.Received.Compare(a.Received) }

// rejections finds the deliveries of the last day that failed verification or were rejected, wholly or in part.
func (s *failureSearch) rejections() error {
	var rows []*journal.Delivery
	for _, f := range []journal.Filter{{Verdict: "refused"}, {Outcome: "rejected"}, {Outcome: "partly"}} {
		f.Partners, f.After, f.Limit = s.ids, s.now.Add(-failureWindow), maxFailures
		some, err := s.api.Journal.List(s.ctx(), f)
		if err != nil {
			return err
		}
		rows = append(rows, some...)
	}
	slices.SortStableFunc(rows, newestFirst)
	lines, err := s.withStates(rows)
	for _, d := range lines {
		s.add(deliveryFailure("rejection", d))
	}
	s.Counts["rejection"] = len(rows)
	return err
}

// unknownSenders finds the AS2 and AS4 IDs of the last day that matched no active partner.
func (s *failureSearch) unknownSenders() error {
	senders := s.api.Receiving.UnknownSenders()
	if len(senders) == 0 {
		return nil
	}
	organisations, err := s.api.Partners.Organisations(s.ctx())
	if err != nil {
		return err
	}
	ourAS2Names := map[string][]string{}
	for _, o := range organisations {
		ourAS2Names[o.ID] = o.AS2.Names
	}
	for _, u := range senders {
		if s.now.Sub(u.Last) > failureWindow {
			break
		}
		d := &journal.Diagnosis{Cause: "unknown-trading-partner", From: u.From, To: u.To}
		if u.Transport == "as4" {
			d.Cause = "unknown-sender"
		}
		f := failure{Kind: "unknown_sender", Transport: u.Transport, Remote: u.Remote, At: u.Last, Count: u.Count}
		remedy := ""
		if p, id, exact := s.resembling(u); p != nil {
			f.Partner, f.Page = p.ID, at("partners", p.ID)
			switch {
			case !exact:
				d.Detail = say("failures.similar", p.ID, id)
			case !p.Active:
				d.Cause = "paused"
			default:
				d.Detail, remedy = explainKnownSender(u, p, ourAS2Names[p.Organisation])
			}
		}
		f.Diagnosis = diagnosisOf(d)
		f.Diagnosis.Remedy = cmp.Or(remedy, f.Diagnosis.Remedy)
		s.add(f)
	}
	return nil
}

// explainKnownSender says why a request with the sender ID of the active partner p matched no partner.
func explainKnownSender(u gateway.UnknownSender, p *partners.Partner, ourAS2Names []string) (detail, remedy string) {
	party := func(id, kind string) string { // as in the diagnosis of an AS4 request
		if kind == "" {
			return id
		}
		return id + " (" + kind + ")"
	}
	if u.Transport == "as4" {
		switch from, to := party(p.AS4.From.ID, p.AS4.From.Type), party(p.AS4.To.ID, p.AS4.To.Type); {
		case u.From != from:
			return say("failures.sender_type", p.ID, from), say("remedy.as4-sender-type")
		case u.To != to:
			return say("failures.wrong_recipient", p.ID, to), say("remedy.as4-recipient")
		}
	} else if len(ourAS2Names) == 0 {
		return say("failures.no_as2_name", p.ID), say("remedy.as2-recipient")
	} else if !slices.Contains(ourAS2Names, u.To) {
		return say("failures.wrong_recipient", p.ID, strings.Join(ourAS2Names, "”, “")), say("remedy.as2-recipient")
	}
	return say("failures.known_sender", p.ID), say("remedy.now-known")
}

// resembling returns the partner whose ID equals or resembles the one that u names, with that ID. It may return nil.
func (s *failureSearch) resembling(u gateway.UnknownSender) (p *partners.Partner, id string, exact bool) {
	from := u.From
	if u.Transport == "as4" {
		from, _, _ = strings.Cut(from, " (") // the type follows
	}
	for _, partner := range s.ids {
		candidate := s.partners[partner]
		ids := candidate.AS2.Names
		if u.Transport == "as4" {
			if ids = nil; candidate.AS4 != nil {
				ids = []string{candidate.AS4.From.ID}
			}
		}
		for _, known := range ids {
			if known == from {
				return candidate, known, true
			}
			if p == nil && isTypoOf(from, known) {
				p, id = candidate, known
			}
		}
	}
	return p, id, false
}

// isTypoOf reports whether a and b differ only in letter case or in at most two adjacent characters.
func isTypoOf(a, b string) bool {
	if strings.EqualFold(a, b) {
		return true
	}
	same := 0
	for ; a != "" && b != "" && a[0] == b[0]; same++ {
		a, b = a[1:], b[1:]
	}
	for ; a != "" && b != "" && a[len(a)-1] == b[len(b)-1]; same++ {
		a, b = a[:len(a)-1], b[:len(b)-1]
	}
	return same >= 3 && len(a) <= 2 && len(b) <= 2
}

// unsentAcknowledgements finds the partners that have a recent interchange whose functional acknowledgement was not
// sent, because it came over a transport whose response cannot carry one. It reports the latest for each partner.
func (s *failureSearch) unsentAcknowledgements() error {
	ids := slices.DeleteFunc(slices.Clone(s.ids), func(id string) bool {
		return !s.partners[id].Active || s.partners[id].Policy.Acknowledge == "none"
	})
	depth := min(max(unsentBudget/max(len(ids), 1), minUnsentDepth), maxUnsentDepth)
	rows, err := s.api.Journal.PossiblyUnacknowledged(s.ctx(), ids, depth)
	if err != nil {
		return err
	}
	found := map[string]bool{}
	for len(rows) > 0 {
		lines, err := s.withStates(rows)
		if err != nil {
			return err
		}
		for _, d := range lines {
			hasChannel := outbox.AcknowledgementTargets[s.partners[d.Partner].Policy.Acknowledge] != ""
			if found[d.Partner] || !d.awaitsAcknowledgement() || d.Transport == "worker" && !hasChannel && !s.usesAS(d.Partner) {
				continue
			}
			f := deliveryFailure("unsent_acknowledgement", d)
			f.Name, f.Diagnosis = d.functionalType, diagnosisOf(&journal.Diagnosis{Cause: "acknowledgement-not-sent"})
			if f.sendable = hasChannel; hasChannel {
				f.Diagnosis.Remedy = say("status.functional.sendable")
			}
			found[d.Partner] = true
			s.add(f)
		}
		rows = slices.DeleteFunc(rows[len(lines):], func(d *journal.Delivery) bool { return found[d.Partner] })
	}
	return nil
}

// awaitsAcknowledgement reports whether d has a functional acknowledgement that was not sent and is still current.
func (d delivery) awaitsAcknowledgement() bool {
	return d.States.Functional == "not_sent" && d.States.Processing != "superseded"
}

// usesAS reports whether a partner can deliver over AS2 or AS4. An HTTP partner fetches the acknowledgement of deferred
// processing by repeating its request.
func (s *failureSearch) usesAS(id string) bool {
	return len(s.partners[id].AS2.Names) > 0 || s.partners[id].AS4 != nil
}

// failingAcknowledgements finds the acknowledgements and receipts whose latest attempt failed.
func (s *failureSearch) failingAcknowledgements() error {
	list, err := s.acknowledgements(outbox.AcknowledgementFilter{Undelivered: true, Limit: maxLimit})
	for _, a := range list {
		if a.cause() == "" {
			continue
		}
		d := diagnosisOf(&journal.Diagnosis{Cause: a.cause(), Detail: a.Failure})
		d.Remedy = a.Remedy()
		s.add(failure{Kind: "acknowledgement", Partner: a.Partner, Name: a.Type, MessageID: a.MessageID, Transport: a.By,
			At: a.Created, Count: int64(a.Attempts), Diagnosis: d,
			Page: link("/acknowledgements", "partner", a.Partner, "message_id", a.MessageID)})
	}
	return err
}

// failingSubscriptions finds the destinations that cannot be opened, were paused by the gateway or fail to take events.
func (s *failureSearch) failingSubscriptions() error {
	list, err := s.api.Subscriptions.List(s.ctx())
	if err != nil || len(list) == 0 {
		return err
	}
	add := func(f failure, cause, detail string) {
		f.Kind, f.Page = "subscription", at("outbox", "subscriptions", f.Name)
		f.Diagnosis = diagnosisOf(&journal.Diagnosis{Cause: cause, Detail: detail})
		s.add(f)
	}
	for _, sub := range list {
		if sub.Failure != "" {
			add(failure{Name: sub.Name, At: sub.Changed}, "destination-unusable", sub.Failure)
		} else if sub.Paused != nil && sub.PausedBy == "" {
			add(failure{Name: sub.Name, At: *sub.Paused}, "destination-stopped", sub.Reason)
		}
	}
	streams, err := s.api.Subscriptions.Streams(s.ctx(), "")
	for _, t := range streams {
		if t.Attempts > 0 {
			f := failure{Name: t.Subscription, Partner: t.Partner, At: orZero(t.FailingSince), Count: int64(t.Attempts)}
			add(f, "destination-failing", t.Failure)
		}
	}
	return err
}

// stalledSources finds the sources that are not consuming, or that have recently missed messages.
func (s *failureSearch) stalledSources() error {
	list, err := s.api.Sources.List(s.ctx())
	for _, src := range list {
		f := failure{Kind: "source", Name: src.Name, Transport: src.Type(), Remote: src.Traits().Address,
			Page: at("connections", "sources", src.Name)}
		var d journal.Diagnosis
		switch {
		case src.State == source.StateFailing:
			d.Cause, d.Detail, f.At = "source-failing", src.LastError, orZero(src.LastErrorAt)
		case src.State == source.StatePaused:
			d.Cause, d.Detail, f.At = "source-paused", strings.TrimSuffix(src.PausedBy+": "+src.Reason, ": "), *src.Paused
		case src.State == source.StateWaiting && s.now.Sub(src.Changed) > sourceStartup:
			d.Cause, d.Detail = "source-not-running", src.LastError
		case src.Stalled:
			d.Cause, d.Detail = "source-stalled", say("failures.backlog", grouped(orZero(src.Lag)))
		case len(src.RecentGaps(s.now)) > 0:
			d.Cause, d.Detail, f.At = "source-gap", src.Gaps[0].String(), src.Gaps[0].Found
		default:
			continue
		}
		f.Diagnosis = diagnosisOf(&d)
		s.add(f)
	}
	return err
}
