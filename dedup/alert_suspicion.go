package dedup

import (
	"encoding/json"
	"slices"
	"strings"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"
)

// Suspicion says why a document was held.
type Suspicion struct {
	Message int      `json:"message_index"` // in the interchange, counted from 0
	Number  string   `json:"number"`
	Code    string   `json:"code"`
	Text    string   `json:"text"`
	Reasons []Reason `json:"reasons"`
	Earlier *Earlier `json:"earlier,omitempty"` // nil if no stored document is involved
}

// Reason is one piece of evidence for a Suspicion. Its text contains no amount and no account number.
type Reason struct {
	Code string `json:"code"`
	Text string `json:"text"`
}

// Earlier identifies the stored document that a held one was compared with. It may belong to another partner.
type Earlier struct {
	Partner string    `json:"partner"`
	ID      uuid.UUID `json:"document_id"`
	Number  string    `json:"number"`
}

// Review holds what an operator needs to judge an alert without opening its payloads. It is zero for an alert that an
// earlier release opened.
type Review struct {
	// Changes lists the kinds of value that differ, as sorted facets of package compare. It is empty if the payloads
	// were not compared.
	Changes []string `json:"changes,omitempty"`
	// Merged is the number of payloads after the first that Changes covers. Earlier releases recorded only the first.
	Merged     int         `json:"changes_merged,omitempty"`
	Suspicions []Suspicion `json:"suspicions,omitempty"` // for the first held documents

	// Confidential is set if the partner must not learn why its documents were held.
	Confidential bool `json:"confidential,omitempty"`
}

// NotCompared is an element of Review.Changes: some held document could not be compared with an earlier one.
const NotCompared = "not_compared"

// Found is the prefix of the elements of Review.Changes that are not facets, but details for a warning, such as a result
// of compare.MessageResult.PaymentFinding.
const Found = "found_"

// Review returns the review data of the alert.
func (a *Alert) Review() Review {
	r := a.detail().Review
	r.Changes = slices.Clone(r.Changes)
	r.Suspicions = slices.Clone(r.Suspicions)
	return r
}

// QueueAlertChanges merges the changes of an added payload into those of its alert. If they are not known, or those of
// the earlier payloads are not, it does nothing.
func QueueAlertChanges(b *pgx.Batch, partner string, alert uuid.UUID, changes []string) {
	if len(changes) == 0 {
		return
	}
	b.Queue(`
		update drift_alert set detail = detail || jsonb_build_object(
			'changes', (select jsonb_agg(c order by c collate "C") from (
				select jsonb_array_elements_text(detail->'changes') union select unnest($3::text[])) as merged (c)),
			'changes_merged', coalesce((detail->>'changes_merged')::int, 0) + 1)
		where partner_id = $1 and alert_id = $2 and detail ? 'changes'`, partner, alert, changes)
}

// QueueEndOfFindings removes some facets, and the findings about them, from the changes of a document alert whose remaining
// messages have none of those facets. It does nothing if the alert has a further payload.
func QueueEndOfFindings(b *pgx.Batch, a *Alert, facets []string) {
	ended := slices.DeleteFunc(a.Review().Changes, func(change string) bool {
		return !slices.Contains(facets, change) && !strings.HasPrefix(change, Found)
	})
	if len(ended) == 0 || a.Kind != KindDocument || a.DigestsSeen() != 1 {
		return
	}
	b.Queue(`
		update drift_alert set detail = jsonb_set(detail, '{changes}', (detail->'changes') - $3::text[])
		where partner_id = $1 and alert_id = $2 and cardinality(digests) = 1`, a.Partner, a.ID, ended)
}

// QueueAlertFingerprint stores the fingerprint of an added payload, with which the alert's later payloads are compared.
func QueueAlertFingerprint(b *pgx.Batch, partner string, alert uuid.UUID, fingerprint string) {
	b.Queue(`
		update drift_alert set detail = jsonb_set(detail, '{fingerprints}', detail->'fingerprints' || to_jsonb($3::text))
		where partner_id = $1 and alert_id = $2 and detail ? 'fingerprints'`, partner, alert, fingerprint)
}

// SetReview adds review data to a new alert. Call it after SetHeld or SetClasses.
func (a *Alert) SetReview(r Review) {
	if a.Detail == nil {
		a.SetClasses([]string{a.Class})
	}
	detail := map[string]json.RawMessage{}
	added, err := json.Marshal(r)
	if err != nil || json.Unmarshal(a.Detail, &detail) != nil || json.Unmarshal(added, &detail) != nil {
		return // unreachable: both are objects that this package has encoded
	}
	if merged, err := json.Marshal(detail); err == nil {
		a.Detail, a.parsed = merged, nil
	}
}
