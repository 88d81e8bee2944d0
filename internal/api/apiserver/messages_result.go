package apiserver

import (
	"bytes"
	"cmp"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/store/journal"
)

// results are the values of the filter result. Each row has exactly one of them.
var results = []string{"accepted", "deferred", "retry", "partly", "held", "rejected", "dead", "unverified"}

// transportRetry is a further value of the filter, which selects some of the retries.
const transportRetry = "transport_retry"

const (
	// maxHeldAlerts limits the alerts that one page of a search by result reads.
	maxHeldAlerts = 1000
	// holdDelay exceeds the time from the start of a delivery to the opening of its alerts.
	holdDelay = time.Hour
)

// findByResult is findDeliveries for the rows that also match the parameter result.
func (c *call) findByResult(f journal.Filter) ([]*journal.Delivery, error) {
	switch result := c.text["result"]; result {
	case "":
		return c.findDeliveries(f)
	case "retry", transportRetry:
		f.SameTransport = result == transportRetry
		return c.findAs(f, string(gateway.Duplicate), "")
	case "unverified":
		return c.findAs(f, "refused", "")
	case "deferred":
		return c.findAs(f, "", "received")
	case "accepted", "held":
		return c.findAcceptedOrHeld(f, result == "held")
	default:
		return c.findAs(f, "", result)
	}
}

// findAs narrows f to either a verdict or an outcome. The outcome of a retry or of an unverified delivery does not count.
func (c *call) findAs(f journal.Filter, verdict, outcome string) ([]*journal.Delivery, error) {
	f.Verdict, f.Outcome, f.Fresh = cmp.Or(f.Verdict, verdict), cmp.Or(f.Outcome, outcome), outcome != ""
	if verdict != "" && f.Verdict != verdict || outcome != "" && f.Outcome != outcome {
		return nil, nil
	}
	return c.findDeliveries(f)
}

// findAcceptedOrHeld tells the two results apart. The journal records an interchange with a held document as accepted,
// as in its acknowledgement, so those rows are found by their alerts.
func (c *call) findAcceptedOrHeld(f journal.Filter, held bool) (list []*journal.Delivery, err error) {
	filter := dedup.AlertFilter{Kind: dedup.KindDocument, Partner: c.text["partner"], Limit: maxHeldAlerts}
	if f.From != nil {
		filter.Before = journal.IDAt(journal.TimeOf(f.From.ID).Add(holdDelay))
	} else if f.Before.Unix() > 0 {
		filter.Before = journal.IDAt(f.Before.Add(holdDelay))
	}
	alerts, err := c.api.Alerts.List(c.ctx(), filter)
	if err != nil {
		return nil, err
	}
	keys, subjects := []journal.Key{}, []journal.Subject{}
	for _, a := range alerts {
		if len(a.Digests) > 0 {
			keys = append(keys, journal.Key{Partner: a.Partner, ID: a.MessageID})
			subjects = append(subjects, journal.Subject{Partner: a.Partner, ID: a.MessageID, SHA256: a.Digests[0]})
		}
	}
	accepted := f
	if held {
		if list, err = c.findAs(f, "", dedup.Quarantined.String()); err != nil {
			return nil, err
		}
		if searchWithin(&accepted, keys); f.Of == nil { // otherwise a search by acknowledgement has chosen the payloads
			accepted.Of = subjects
		}
	} else {
		accepted.NotOf = slices.Concat(f.NotOf, subjects)
	}
	more, err := c.findAs(accepted, "", dedup.Accepted.String())
	if err != nil {
		return nil, err
	}
	list = latestDeliveries(append(list, more...), f.Limit)
	if len(alerts) == maxHeldAlerts && reachesBefore(list, f, alerts[maxHeldAlerts-1].ID) {
		c.w.Header().Set(api.TruncatedHeader, "true")
	}
	return list, nil
}

// reachesBefore reports whether the search f, which found list, has examined rows that are older than id.
func reachesBefore(list []*journal.Delivery, f journal.Filter, id uuid.UUID) bool {
	if len(list) < f.Limit {
		return f.After.Before(journal.TimeOf(id))
	}
	return bytes.Compare(list[len(list)-1].ID[:], id[:]) < 0
}
