package status

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/locale"
	"github.com/edigw/edigw/internal/inbound/source"
	"github.com/edigw/edigw/journal"
	"github.com/edigw/edigw/outbox"
	"github.com/edigw/edigw/partners"
)

const (
	MaxFailures   = 100            // of each kind
	failureWindow = 24 * time.Hour // for rejections and unknown senders, which have no state that could clear them
	sourceStartup = time.Minute    // how long a new or changed source may take to connect
)

// No index lists unsent acknowledgements, so the search examines the latest journal rows of each partner.
const (
	unsentBudget   = 5000 // rows, divided among the partners
	minUnsentDepth = 10
	MaxUnsentDepth = 1000
)

func unsentDepth(partners int) int {
	return min(max(unsentBudget/max(partners, 1), minUnsentDepth), MaxUnsentDepth)
}

func (s *failureSearch) add(f api.Failure) {
	if s.Counts[f.Kind]++; s.unlimited || s.Counts[f.Kind] <= MaxFailures {
		f.At = f.At.UTC()
		s.Items = append(s.Items, f)
	}
}

func (r Reader) newFailureSearch(ctx context.Context) (*failureSearch, error) {
	all, err := r.Partners.List(ctx)
	if err != nil {
		return nil, err
	}
	s := &failureSearch{Reader: r, now: time.Now(), partners: map[string]*partners.Partner{},
		FailureList: api.FailureList{Items: []api.Failure{}, Counts: map[string]int{}}}
	for _, p := range all {
		s.partners[p.ID], s.ids = p, append(s.ids, p.ID)
	}
	return s, nil
}

// Failures finds the failures of one kind, or of all kinds if kind is empty.
func (r Reader) Failures(ctx context.Context, kind string) (*api.FailureList, error) {
	s, err := r.newFailureSearch(ctx)
	if err != nil {
		return nil, err
	}
	find := map[string]func(context.Context) error{
		"partner": s.failingPartners, "unknown_sender": s.unknownSenders, "rejection": s.rejections,
		"unsent_acknowledgement": s.unsentAcknowledgements, "acknowledgement": s.failingAcknowledgements,
		"subscription": s.failingSubscriptions, "source": s.stalledSources, "mail": s.unresolvedMail,
	}
	for _, k := range api.FailureKinds {
		if kind != "" && kind != k {
			continue
		}
		s.Counts[k] = 0
		if err := find[k](ctx); err != nil {
			return nil, err
		}
	}
	return &s.FailureList, nil
}

// failureSearch is the state of one call of failures.
type failureSearch struct {
	Reader
	api.FailureList
	now      time.Time
	partners map[string]*partners.Partner
	ids      []string

	unlimited bool // MaxFailures does not apply, because the caller ranks the items
}

// withStates returns the first MaxFailures rows with their states and diagnoses.
func (s *failureSearch) withStates(ctx context.Context, rows []*journal.Delivery) ([]api.JournalEntry, error) {
	var lines []api.JournalEntry
	for _, d := range rows[:min(len(rows), MaxFailures)] {
		lines = append(lines, EntryOf(d))
	}
	return lines, s.AddStates(ctx, lines)
}

func deliveryFailure(kind string, d api.JournalEntry) api.Failure {
	return api.Failure{Kind: kind, Partner: d.Partner, MessageID: cmp.Or(d.MessageID, d.TransportID), Transport: d.Transport,
		Remote: d.Remote, At: d.Received, Diagnosis: d.Diagnosed, Page: cmp.Or(api.MessagePage(d), api.DeliveryPage(d))}
}

// failingPartners finds the active partners whose latest attempt failed.
func (s *failureSearch) failingPartners(ctx context.Context) error {
	active := slices.DeleteFunc(slices.Clone(s.ids), func(id string) bool { return !s.partners[id].Active })
	latest, err := s.Journal.Latest(ctx, active)
	if err != nil {
		return err
	}
	failed, last := map[string]*journal.Delivery{}, map[string]time.Time{}
	for _, d := range latest {
		if last[d.Partner] = d.Received; NotAccepted(d) {
			failed[d.Partner] = d
		}
	}
	for _, id := range s.ids {
		refused := s.Receiving.TurnedAway(id)
		if len(refused) == 0 || !s.partners[id].Active || !refused[0].Last.After(last[id]) {
			continue
		}
		a := refused[0]
		if d := failed[id]; d != nil && d.Outcome == a.Reason { // the same request, with a page of its own
			continue
		}
		delete(failed, id)
		s.add(api.Failure{Kind: "partner", Partner: id, Transport: a.Transport, Remote: a.Remote, At: a.Last, Count: a.Count,
			Diagnosis: s.diagnoseTurnedAway(a), Page: api.Path("partners", id)})
	}
	lines, err := s.withStates(ctx, slices.SortedFunc(maps.Values(failed), newestFirst))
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
func (s *failureSearch) rejections(ctx context.Context) error {
	var rows []*journal.Delivery
	for _, f := range []journal.Filter{{Verdict: "refused"}, {Outcome: "rejected"}, {Outcome: "partly"}} {
		f.Partners, f.After, f.Limit = s.ids, s.now.Add(-failureWindow), MaxFailures
		some, err := s.Journal.List(ctx, f)
		if err != nil {
			return err
		}
		rows = append(rows, slices.DeleteFunc(some, isProbe)...)
	}
	slices.SortStableFunc(rows, newestFirst)
	lines, err := s.withStates(ctx, rows)
	for _, d := range lines {
		s.add(deliveryFailure("rejection", d))
	}
	s.Counts["rejection"] = len(rows)
	return err
}

// unknownSenders finds the AS2 and AS4 IDs of the last day that matched no active partner.
func (s *failureSearch) unknownSenders(ctx context.Context) error {
	senders := s.Receiving.UnknownSenders()
	if len(senders) == 0 {
		return nil
	}
	organisations, err := s.Partners.Organisations(ctx)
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
		f := api.Failure{Kind: "unknown_sender", Transport: u.Transport, Remote: u.Remote, At: u.Last, Count: u.Count}
		remedy := ""
		if p, id, exact := s.resembling(u); p != nil {
			f.Partner, f.Page = p.ID, api.Path("partners", p.ID)
			switch {
			case !exact:
				d.Detail = locale.Say("failures.similar", p.ID, id)
			case !p.Active:
				d.Cause = "paused"
			default:
				d.Detail, remedy = ExplainKnownSender(u, p, ourAS2Names[p.Organisation])
			}
		}
		f.Diagnosis = DiagnosisOf(d)
		f.Diagnosis.Remedy = cmp.Or(remedy, f.Diagnosis.Remedy)
		s.add(f)
	}
	return nil
}

// ExplainKnownSender says why a request with the sender ID of the active partner p matched no partner.
func ExplainKnownSender(u gateway.UnknownSender, p *partners.Partner, ourAS2Names []string) (detail, remedy string) {
	party := func(id, kind string) string { // as in the diagnosis of an AS4 request
		if kind == "" {
			return id
		}
		return id + " (" + kind + ")"
	}
	if u.Transport == "as4" {
		switch from, to := party(p.AS4.From.ID, p.AS4.From.Type), party(p.AS4.To.ID, p.AS4.To.Type); {
		case u.From != from:
			return locale.Say("failures.sender_type", p.ID, from), locale.Say("remedy.as4-sender-type")
		case u.To != to:
			return locale.Say("failures.wrong_recipient", p.ID, to), locale.Say("remedy.as4-recipient")
		}
	} else if len(ourAS2Names) == 0 {
		return locale.Say("failures.no_as2_name", p.ID), locale.Say("remedy.as2-recipient")
	} else if !slices.Contains(ourAS2Names, u.To) {
		return locale.Say("failures.wrong_recipient", p.ID, strings.Join(ourAS2Names, "”, “")), locale.Say("remedy.as2-recipient")
	}
	return locale.Say("failures.known_sender", p.ID), locale.Say("remedy.now-known")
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
// sent, because it came over a transport whose response cannot carry one, or because no valid one exists. It
// reports the latest for each partner, and then the unsent MDNs.
func (s *failureSearch) unsentAcknowledgements(ctx context.Context) error {
	ids := slices.DeleteFunc(slices.Clone(s.ids), func(id string) bool {
		return !s.partners[id].Active || s.partners[id].Policy.Acknowledge == "none"
	})
	rows, err := s.Journal.PossiblyUnacknowledged(ctx, ids, unsentDepth(len(ids)))
	if err != nil {
		return err
	}
	found := map[string]bool{}
	for len(rows) > 0 {
		lines, err := s.withStates(ctx, rows)
		if err != nil {
			return err
		}
		for _, d := range lines {
			if d.NoAcknowledgement != "" && !found[d.Partner] {
				f := deliveryFailure("unsent_acknowledgement", d)
				f.Diagnosis = DiagnosisOf(&journal.Diagnosis{Cause: edi.CodeNoAcknowledgement, Detail: d.NoAcknowledgement})
				found[d.Partner] = true
				s.add(f)
			}
			route := s.partners[d.Partner].Route(partners.ForAcknowledgements, s.partners[d.DeliveredBy])
			hasChannel := route.Sends()
			fetchesIt := d.Transport == "worker" && !hasChannel && !s.usesAS(cmp.Or(d.DeliveredBy, d.Partner))
			if found[d.Partner] || !d.AwaitsAcknowledgement() || route.Channel == "none" || fetchesIt {
				continue
			}
			f := deliveryFailure("unsent_acknowledgement", d)
			f.Name, f.Diagnosis = d.FunctionalType, DiagnosisOf(&journal.Diagnosis{Cause: "acknowledgement-not-sent"})
			if f.Sendable = hasChannel; hasChannel {
				f.Diagnosis.Remedy = locale.Say("status.functional.sendable")
			}
			found[d.Partner] = true
			s.add(f)
		}
		rows = slices.DeleteFunc(rows[len(lines):], func(d *journal.Delivery) bool { return found[d.Partner] })
	}
	return s.unsentMDNs(ctx)
}

// usesAS reports whether a partner can deliver over AS2 or AS4. An HTTP partner fetches the acknowledgement of deferred
// processing by repeating its request.
func (s *failureSearch) usesAS(id string) bool {
	return len(s.partners[id].AS2.Names) > 0 || s.partners[id].AS4 != nil
}

// failingAcknowledgements finds the acknowledgements and receipts whose latest attempt failed.
func (s *failureSearch) failingAcknowledgements(ctx context.Context) error {
	list, err := s.SentAcknowledgements(ctx, outbox.AcknowledgementFilter{Undelivered: true, Limit: api.MaxLimit})
	for _, a := range list {
		if acknowledgementCause(a) == "" {
			continue
		}
		d := DiagnosisOf(&journal.Diagnosis{Cause: acknowledgementCause(a), Detail: a.Failure})
		d.Remedy = AcknowledgementRemedy(a)
		s.add(api.Failure{Kind: "acknowledgement", Partner: a.Partner, Name: a.Type, MessageID: a.MessageID, Transport: a.By,
			At: a.Created, Count: int64(a.Attempts), Diagnosis: d,
			Page: api.WithQuery("/acknowledgements", "partner", a.Partner, "message_id", a.MessageID)})
	}
	return err
}

// failingSubscriptions finds the destinations that cannot be opened, were paused by the gateway or fail to take events.
func (s *failureSearch) failingSubscriptions(ctx context.Context) error {
	list, err := s.Subscriptions.List(ctx)
	if err != nil || len(list) == 0 {
		return err
	}
	add := func(f api.Failure, cause, detail string) {
		f.Kind, f.Page = "subscription", api.Path("outbox", "subscriptions", f.Name)
		f.Diagnosis = DiagnosisOf(&journal.Diagnosis{Cause: cause, Detail: detail})
		s.add(f)
	}
	for _, sub := range list {
		if sub.Failure != "" {
			add(api.Failure{Name: sub.Name, At: sub.Changed}, "destination-unusable", sub.Failure)
		} else if sub.Paused != nil && sub.PausedBy == "" {
			add(api.Failure{Name: sub.Name, At: *sub.Paused}, "destination-stopped", sub.Reason)
		}
	}
	streams, err := s.Subscriptions.Streams(ctx, "")
	for _, t := range streams {
		if t.Attempts > 0 {
			f := api.Failure{Name: t.Subscription, Partner: t.Partner, At: orZero(t.FailingSince), Count: int64(t.Attempts)}
			add(f, "destination-failing", t.Failure)
		}
	}
	return err
}

// stalledSources finds the sources that are not consuming, or that have recently missed messages.
func (s *failureSearch) stalledSources(ctx context.Context) error {
	list, err := s.Sources.List(ctx)
	for _, src := range list {
		f := api.Failure{Kind: "source", Name: src.Name, Transport: src.Type(), Remote: src.Traits().Address,
			Page: api.Path("connections", "sources", src.Name)}
		var d journal.Diagnosis
		switch {
		case src.State == source.StateFailing:
			d.Cause, d.Detail, f.At = "source-failing", src.LastError, orZero(src.LastErrorAt)
		case src.State == source.StatePaused:
			d.Cause, d.Detail, f.At = "source-paused", strings.TrimSuffix(src.PausedBy+": "+src.Reason, ": "), *src.Paused
		case src.State == source.StateWaiting && s.now.Sub(src.Changed) > sourceStartup:
			d.Cause, d.Detail = "source-not-running", src.LastError
		case src.Stalled:
			d.Cause, d.Detail = "source-stalled", locale.Say("failures.backlog", locale.Number(orZero(src.Lag)))
		case len(src.RecentGaps(s.now)) > 0:
			d.Cause, d.Detail, f.At = "source-gap", src.Gaps[0].String(), src.Gaps[0].Found
		default:
			continue
		}
		f.Diagnosis = DiagnosisOf(&d)
		s.add(f)
	}
	return err
}

// unresolvedMail finds the sources with emails that wait for an operator.
func (s *failureSearch) unresolvedMail(ctx context.Context) error {
	list, err := s.Sources.List(ctx)
	for _, src := range list {
		if src.UnresolvedMail == 0 {
			continue
		}
		d := journal.Diagnosis{Cause: "mail-unresolved", Detail: locale.Say("failures.mail", locale.Number(int64(src.UnresolvedMail)))}
		s.add(api.Failure{Kind: "mail", Name: src.Name, Transport: src.Type(), Remote: src.Traits().Address,
			At: orZero(src.UnresolvedSince), Diagnosis: DiagnosisOf(&d), Page: api.Path("connections", "sources", src.Name)})
	}
	return err
}

// TurnedAway returns the refused requests in a partner's name, with the recorded causes if the user may see them.
func (r Reader) TurnedAway(partner string) []gateway.TurnedAway {
	list := r.Receiving.TurnedAway(partner)
	if !r.Who.SeesPayloads() {
		for i := range list {
			list[i].Diagnosis = nil
		}
	}
	return list
}

// NotAccepted reports whether a delivery failed verification or was rejected as a whole.
func NotAccepted(d *journal.Delivery) bool {
	return d.Verdict == "refused" || d.Outcome == "rejected" && !isProbe(d)
}
