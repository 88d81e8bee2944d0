package partners

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
)

// noClass is the keyword for no retention class. It is stored as an absent key, so that releases without retention
// classes can still read the settings of a partner that has none.
const noClass = "none"

// RetentionClass holds retention periods shared by several partners of an organisation, and the legal minimums for
// those periods. A partner inherits from its class, then from its organisation. The keys are the same as in a
// partner's retention setting; nested keys are joined with dots.
type RetentionClass struct {
	Windows map[string]Days `json:"windows"`
	AtLeast map[string]Days `json:"at_least,omitempty"`
}

// classWindows lists the retention periods that a class may set, in the order in which they are written. The remaining
// retention settings are specific to each partner.
var classWindows = []string{"grace", "dedup_window", "retry_window", "payloads", "acknowledgements", "quarantine", "deliveries",
	"originals", "records", limitKey, "documents.invoice", "documents.despatch", "documents.other"}

// The default and limits of the grace period. The minimum leaves time to notice a reduction before data is purged. The
// maximum is needed because a grace period that was set by mistake must run in full before a shorter one applies.
const (
	defaultGrace  Days = 7
	shortestGrace Days = 1
	longestGrace  Days = 90
)

// defaultOriginals covers ten years from the end of the year of receipt, which is when legal periods usually start. It
// is not stored, so that earlier releases can read the settings.
const defaultOriginals = 11 * Year

// OriginalsDays returns Originals, or its default if it is not set.
func (r RetentionSpec) OriginalsDays() Days { return cmp.Or(r.Originals, defaultOriginals) }

// window returns the field for key, which must be one of classWindows.
func (r *RetentionSpec) window(key string) *Days {
	switch key {
	case "grace":
		return &r.Grace
	case "dedup_window":
		return &r.DedupWindow
	case "retry_window":
		return &r.RetryWindow
	case "payloads":
		return &r.Payloads
	case "acknowledgements":
		return &r.Acknowledgements
	case "quarantine":
		return &r.Quarantine
	case "deliveries":
		return &r.Deliveries
	case "originals":
		return &r.Originals
	case limitKey:
		return &r.AtMost
	case "records":
		return &r.Records
	case "documents.invoice":
		return &r.Documents.Invoice
	case "documents.despatch":
		return &r.Documents.Despatch
	}
	return &r.Documents.Other
}

// value returns the period for key, substituting the default for an unset grace period.
func (r RetentionSpec) value(key string) Days {
	if key == "grace" && r.Grace == 0 {
		return defaultGrace
	}
	return *r.window(key)
}

// normalise clears Grace if it has the default value, so that releases without a configurable grace period can still
// read the stored settings.
func (r *RetentionSpec) normalise() {
	if r.Grace == defaultGrace {
		r.Grace = 0
	}
}

// inherits reports whether a period is inherited rather than set by the partner. If Own was not recorded, a period
// counts as inherited when it equals the default, which is how such periods have been displayed.
func (r *RetentionSpec) inherits(key string) bool {
	if !slices.Contains(classWindows, key) {
		return false
	}
	if r.Own == nil {
		return r.value(key) == Defaults().Retention.value(key)
	}
	return !slices.Contains(r.Own, key)
}

// of returns r with its inherited periods resolved. Each takes its value from the first class that sets it, or else
// from the defaults.
func (r RetentionSpec) of(classes ...RetentionClass) RetentionSpec {
	is, was := r, Defaults().Retention
	for _, key := range classWindows {
		if !r.inherits(key) {
			continue
		}
		*is.window(key) = was.value(key)
		if i := slices.IndexFunc(classes, func(c RetentionClass) bool { _, says := c.Windows[key]; return says }); i >= 0 {
			*is.window(key) = classes[i].Windows[key]
		}
	}
	is.normalise()
	return is
}

// keepMigratedOriginals restores the period for originals that migration 195 stored, if a file still has the settings
// from which it was derived. The file would otherwise replace it with the default.
func (r *RetentionSpec) keepMigratedOriginals(period Days) {
	if period == 0 || r.Originals != 0 || r.Payloads != period {
		return
	}
	r.Originals = period
	if own := r.Own; own != nil {
		r.Own = slices.DeleteFunc(slices.Clone(classWindows), func(key string) bool {
			return key != "originals" && !slices.Contains(own, key)
		})
	}
}

// below returns the key of the first period of r that breaks the class's at_least or at_most, and an error message that
// refers to the class as name. Zero means permanent retention, which is longer than any other period.
func (c RetentionClass) below(r RetentionSpec, name string) (key, text string) {
	if text := c.limitConflict(r, name); text != "" {
		return limitKey, text
	}
	for _, key := range classWindows {
		least, ok := c.AtLeast[key]
		is := r.value(key)
		if key == "originals" {
			is = r.OriginalsDays()
		}
		if ok && is != 0 && (least == 0 || is < least) {
			if least == 0 {
				return key, fmt.Sprintf("is %s, but %s requires permanent retention: remove it, or set it to \"off\"", is, name)
			}
			return key, fmt.Sprintf("is %s, which is below the at_least minimum of %s (%s): set it to %s or more", is, name, least, least)
		}
	}
	return "", ""
}

// inherit resolves the inherited retention periods of each partner that is in specs or whose organisation is. An
// unknown class or an invalid period is reported in the partner's document if specs has one, and otherwise in that of
// the organisation that caused it.
func (c *configuration) inherit(specs []Spec) (faults Faults) {
	index := map[[2]string]int{} // positions in specs, by kind and ID
	for i, spec := range slices.Backward(specs) {
		kind, id := spec.name()
		index[[2]string{kind, id}] = i
	}
	for id, p := range sorted(c.partners) {
		r, organisation := &p.spec.Retention, c.organisations[p.spec.Organisation]
		own, hasOwn := index[[2]string{"Partner", id}]
		theirs, hasTheirs := index[[2]string{"Organisation", p.spec.Organisation}]
		if !hasOwn && !hasTheirs {
			continue // not affected by specs
		}
		var everybody RetentionClass
		if organisation != nil && organisation.Retention != nil {
			everybody = *organisation.Retention
		}
		// fault reports an error in the partner's document or, if there is none, in the organisation's document under
		// the key from which the partner inherits.
		fault := func(key, window, format string, args ...any) {
			if hasOwn {
				faults = append(faults, specs[own].fault("retention."+window, format, args...))
				return
			}
			if window != "class" {
				format = window + " " + format
			}
			faults = append(faults, specs[theirs].fault(key, "for partner "+id+": "+format, args...))
		}
		key := "retention"
		classes := []RetentionClass{everybody}
		names := []string{"organisation " + p.spec.Organisation}
		if r.Class != "" {
			key = "retention_classes." + r.Class
			if organisation == nil {
				continue // reported by checkReferences
			}
			class, ok := organisation.RetentionClasses[r.Class]
			if !ok {
				text := "the organisation defines no classes"
				if known := slices.Sorted(maps.Keys(organisation.RetentionClasses)); len(known) > 0 {
					text = "available classes are " + strings.Join(known, ", ")
				}
				fault(key, "class", "organisation %s has no retention class %s: %s", p.spec.Organisation, r.Class, text)
				continue
			}
			classes, names = append([]RetentionClass{class}, classes...), append([]string{"class " + r.Class}, names...)
		}
		if r.Own == nil && (r.Class != "" || len(everybody.Windows) > 0) {
			r.Own = slices.DeleteFunc(slices.Clone(classWindows), r.inherits)
		}
		*r = r.of(classes...)
		if r.Class == "" && len(everybody.Windows) == 0 {
			r.Own = nil // there is nothing to inherit but the defaults
		}
		if hasOwn && specs[own].Line > 0 {
			r.keepMigratedOriginals(p.migratedOriginals)
		}
		for i, class := range classes {
			if window, text := class.below(*r, names[i]); window != "" {
				fault(key, window, "%s", text)
			}
		}
		for _, rule := range r.broken() {
			fault(key, rule.key, "%s", rule.text)
		}
	}
	return faults
}
