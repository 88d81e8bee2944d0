package partners

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"iter"
	"maps"
	"slices"
	"strings"
)

// Changes lists the changes made by Apply: organisations, then partners, each ordered by ID.
type Changes []Change

// Change describes a changed organisation or partner.
type Change struct {
	Kind     string        `json:"kind"` // Organisation or Partner
	ID       string        `json:"id"`
	Revision int32         `json:"revision,omitempty"` // the new revision
	Cause    string        `json:"cause"`              // "created", "changed", or a description of a related change that affects validation
	Fields   []FieldChange `json:"fields,omitempty"`   // empty if the partner's own settings are unchanged

	PaymentChecks *PaymentSwitch `json:"payment_checks,omitempty"` // nil unless an organisation's setting is switched
}

// FieldChange holds the old and new JSON value of one setting. An absent value is empty.
type FieldChange struct {
	Key    string `json:"key"`
	Before string `json:"before,omitempty"`
	After  string `json:"after,omitempty"`
}

// String returns text such as "retention.payloads: 90d → 30d".
func (f FieldChange) String() string {
	show := func(s string) string { return strings.Trim(s, `"`) }
	switch guide := strings.HasPrefix(f.Key, "guides."); { // the text of a guide is too long for a line
	case guide && f.Before == "":
		return f.Key + ": added"
	case guide && f.After == "":
		return f.Key + ": removed"
	case guide:
		return f.Key + ": changed"
	case f.Before == "":
		return f.Key + ": " + show(f.After)
	case f.After == "":
		return f.Key + ": " + show(f.Before) + " → (unset)"
	}
	return f.Key + ": " + show(f.Before) + " → " + show(f.After)
}

// changesBetween compares two configurations. A partner also gets a new revision when other settings that are used to
// validate its deliveries change: its organisation's identifiers, or the identifiers or state of a partner in its
// speaks_for. Otherwise a message that those settings rejected would get the stored rejection on every retry.
func changesBetween(before, after *configuration) Changes {
	var changes Changes
	moved := map[string]string{} // the cause of a dependent revision, by a key such as "Organisation north"
	for id, o := range sorted(after.organisations) {
		old := before.organisations[id]
		if old != nil && same(old, o) {
			continue
		}
		ch := Change{Kind: "Organisation", ID: id, Revision: 1, Cause: "created", Fields: fieldsBetween(nil, o)}
		if old != nil {
			ch.Revision, ch.Cause, ch.Fields = before.revisions[id]+1, "changed", fieldsBetween(old, o)
			if !same(old.Identifiers, o.Identifiers) {
				moved["Organisation "+id] = "organisation " + id + " changed its identifiers"
			}
		}
		changes = append(changes, ch)
	}
	for id, p := range sorted(after.partners) {
		old := before.partners[id]
		if old != nil && (!same(old.spec.Identifiers, p.spec.Identifiers) || old.spec.State != p.spec.State) {
			moved["Partner "+id] = "partner " + id + ", on whose behalf this partner sends, changed its identifiers or state"
		}
	}
	for id, p := range sorted(after.partners) {
		old := before.partners[id]
		ch := Change{Kind: "Partner", ID: id, Revision: 1, Cause: "created"}
		if old == nil {
			ch.Fields = fieldsBetween(nil, p.spec)
			changes = append(changes, ch)
			continue
		}
		ch.Revision, ch.Cause = old.revision+1, ""
		if !same(old.spec, p.spec) {
			ch.Cause, ch.Fields = "changed", fieldsBetween(old.spec, p.spec)
		} else if why := moved["Organisation "+p.spec.Organisation]; why != "" {
			ch.Cause = why
		} else if via := p.spec.Route.hub(); before.partners[via] != nil && !same(before.partners[via].spec, after.partners[via].spec) {
			ch.Cause = "its hub " + via + " changed" // a new revision resumes a paused queue
		} else {
			for _, other := range p.spec.SpeaksFor {
				if why := moved["Partner "+other]; why != "" {
					ch.Cause = why
					break
				}
			}
		}
		if ch.Cause != "" {
			changes = append(changes, ch)
		}
	}
	return changes
}

// fieldsBetween returns the settings whose values differ. Nested keys are joined with dots.
func fieldsBetween(before, after any) []FieldChange {
	a, b := map[string]string{}, map[string]string{}
	flatten(a, "", encode(before))
	flatten(b, "", encode(after))
	if before != nil && a[paymentChecksKey] != b[paymentChecksKey] { // "on" is stored as an absent key
		a[paymentChecksKey] = cmp.Or(a[paymentChecksKey], `"on"`)
		b[paymentChecksKey] = cmp.Or(b[paymentChecksKey], `"on"`)
	}
	keys := maps.Clone(a)
	maps.Copy(keys, b)
	var fields []FieldChange
	for _, key := range slices.Sorted(maps.Keys(keys)) {
		if a[key] != b[key] {
			fields = append(fields, FieldChange{key, a[key], b[key]})
		}
	}
	return fields
}

func flatten(into map[string]string, path string, text []byte) {
	var object map[string]json.RawMessage
	if err := json.Unmarshal(text, &object); err != nil {
		if s := string(text); s != "null" {
			into[path] = s
		}
		return
	}
	for key, value := range object {
		flatten(into, join(path, key), value)
	}
}

// encode returns the canonical JSON of a spec, which is used to compare specs.
func encode(spec any) []byte {
	b, err := json.Marshal(spec)
	if err != nil {
		return nil // differs from every stored spec, so write runs and reports the error
	}
	return b
}

func same(a, b any) bool { return bytes.Equal(encode(a), encode(b)) }

// sorted iterates over a map in key order.
func sorted[V any](m map[string]V) iter.Seq2[string, V] {
	return func(yield func(string, V) bool) {
		for _, k := range slices.Sorted(maps.Keys(m)) {
			if !yield(k, m[k]) {
				return
			}
		}
	}
}

// String returns text such as "partner acme: changed (revision 3)".
func (c Change) String() string {
	return fmt.Sprintf("%s %s: %s (revision %d)", strings.ToLower(c.Kind), c.ID, c.Cause, c.Revision)
}
