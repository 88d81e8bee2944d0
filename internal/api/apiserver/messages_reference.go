package apiserver

import (
	"errors"
	"slices"
	"strings"

	"github.com/google/uuid"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/store/journal"
	"github.com/edigw/edigw/internal/store/stagekey"
	"github.com/edigw/edigw/partners"
)

// searchByReference narrows f to the keys that a text can refer to: by a document or order number, an alert ID, a
// transport ID or a control reference. The last two have no index, but the keys that are made of them do.
func (c *call) searchByReference(f *journal.Filter, text string) error {
	transports, interchanges, err := c.searchCandidates(f, text)
	if err != nil {
		return err
	}
	var alerted []dedup.Ref
	if id, err := uuid.Parse(text); err == nil {
		switch alert, err := c.api.Alerts.Get(c.ctx(), "", id); {
		case errors.Is(err, dedup.ErrNoAlert):
		case err != nil:
			return err
		case alert.Kind == dedup.KindTransport:
			transports = append(transports, dedup.Ref{Partner: alert.Partner, ID: alert.MessageID})
		default:
			alerted = append(alerted, dedup.Ref{Partner: alert.Partner, ID: alert.MessageID})
		}
	}
	known, err := c.api.Inbox.GetAll(c.ctx(), transports)
	if err != nil {
		return err
	}
	if interchanges, err = c.api.Inbox.Completed(c.ctx(), interchanges, api.MaxLimit); err != nil {
		return err
	}
	brought, err := c.api.Documents.Search(c.ctx(), f.Partners, text, c.comparison(text), api.MaxLimit+1)
	if err != nil {
		return err
	}
	if len(brought) > api.MaxLimit {
		c.w.Header().Set(api.TruncatedHeader, "true")
	}
	partly, err := c.findByTerm(f.Partners, text, uuid.Max, api.MaxLimit+1)
	if err != nil {
		return err
	}
	for _, d := range truncate(c, partly, api.MaxLimit) {
		interchanges = append(interchanges, dedup.Ref{Partner: d.Partner, ID: d.MessageID})
	}
	interchanges = append(interchanges, alerted...)
	for _, b := range brought {
		interchanges = append(interchanges, dedup.Ref{Partner: b.Partner, ID: b.MessageID})
	}
	keys, named := []journal.Key{}, []string{}
	for _, r := range interchanges {
		keys, named = append(keys, journal.Key(r)), append(named, r.ID)
	}
	for _, r := range transports {
		keys, named = append(keys, journal.Key(r)), append(named, r.ID)
		if k := known[r]; k != nil {
			keys = append(keys, searchKeysOf(k)...)
		}
	}
	slices.Sort(named)
	f.Named = slices.Compact(named)
	searchWithin(f, keys)
	return nil
}

// searchCandidates gives the keys that a text would have become, by what is configured.
func (c *call) searchCandidates(f *journal.Filter, text string) (transports, interchanges []dedup.Ref, err error) {
	all, err := c.api.Partners.Summaries(c.ctx())
	if err != nil {
		return nil, nil, err
	}
	organisations, err := c.api.Partners.Organisations(c.ctx())
	if err != nil {
		return nil, nil, err
	}
	ours := map[string]partners.OrganisationSpec{}
	for _, o := range organisations {
		ours[o.ID] = o
	}
	asked := memberOf(f.Partners)
	for _, p := range all {
		if asked(p.ID) || slices.ContainsFunc(p.SpeaksFor, asked) {
			transports = append(transports, searchTransportKeys(p, ours[p.Organisation].AS2.Names, text)...)
		}
		if asked(p.ID) {
			interchanges = append(interchanges, searchInterchangeKeys(p, ours[p.Organisation].Identifiers, text)...)
		}
	}
	brokerKeys, err := c.searchSourceKeys(f, text)
	return append(transports, brokerKeys...), interchanges, err
}

// searchSourceKeys returns the transport keys that a producer's message ID has in each source.
func (c *call) searchSourceKeys(f *journal.Filter, id string) (keys []dedup.Ref, err error) {
	if c.api.Sources.Pool == nil { // an embedding program has no sources
		return nil, nil
	}
	sources, err := c.api.Sources.List(c.ctx())
	if err != nil || len(sources) == 0 {
		return nil, err
	}
	senders, err := c.searchSenders(f)
	for _, s := range sources {
		for _, partner := range s.PartnerIDs() {
			if slices.Contains(senders, partner) {
				keys = append(keys, dedup.Ref{Partner: partner, ID: dedup.TransportKey(s.Type(), s.Name, id)})
			}
		}
	}
	return keys, err
}

func searchTransportKeys(p partners.Summary, as2Names []string, id string) (keys []dedup.Ref) {
	add := func(transport, to, id string) {
		keys = append(keys, dedup.Ref{Partner: p.ID, ID: dedup.TransportKey(transport, to, id)})
	}
	add("http", p.Organisation, id)
	for _, id := range slices.Compact([]string{id, strings.TrimSuffix(strings.TrimPrefix(id, "<"), ">")}) {
		for _, name := range as2Names {
			add("as2", name, id)
		}
		if p.AS4To != "" {
			add("as4", p.AS4To, id)
		}
	}
	return keys
}

// searchInterchangeKeys leaves out the date and the application, which some partners' keys end with.
func searchInterchangeKeys(p partners.Summary, ours []partners.Identifier, reference string) (keys []dedup.Ref) {
	forms := []edi.Interchange{{Syntax: "edifact", ControlReference: reference}, {Syntax: "x12", ControlReference: reference}}
	if missing := 9 - len(reference); missing > 0 { // ISA13 is quoted without its zeros
		forms = append(forms, edi.Interchange{Syntax: "x12", ControlReference: strings.Repeat("0", missing) + reference})
	}
	for _, from := range p.Identifiers {
		for _, to := range ours {
			for _, ic := range forms {
				ic.Sender, ic.Recipient = edi.Party{ID: from.ID, Qualifier: from.Qualifier}, edi.Party{ID: to.ID, Qualifier: to.Qualifier}
				for _, ic.Test = range []bool{false, true} {
					key := dedup.InterchangeKey(&ic, dedup.Shape{})
					if keys = append(keys, dedup.Ref{Partner: p.ID, ID: key}); p.Testing || !p.LiveSince.IsZero() {
						keys = append(keys, dedup.Ref{Partner: p.ID, ID: stagekey.Of(key)})
					}
				}
			}
		}
	}
	return keys
}
