// Package roles maps the qualifiers of business documents to roles: for example, NAD+DP is the delivery party and
// MOA+77 is the total with tax. UN/EDIFACT and X12 leave the meaning of many qualifiers to implementation guides, so
// there are three layers: a base table for each syntax, a Profile for each guide, and the partner's settings.
//
// Role names are the same for both syntaxes; Lists enumerates them. Mappers look up roles through a Guide, which does
// not allocate. Package documents decides what a role is used for.
package roles

import (
	"time"

	"github.com/edigw/edigw/edi"
)

// Kind identifies a code list of qualifiers.
type Kind uint8

// The code lists.
const (
	Parties    Kind = iota // NAD 3035; N101
	References             // RFF 1153; REF01
	Dates                  // DTM 2005; DTM01
	Amounts                // MOA 5025 of lines, taxes, allowances and charges; AMT01, PAM04
	Totals                 // MOA 5025 in the summary, outside TAX groups; X12 uses TDS instead
	Quantities             // QTY 6063; QTY01
	Prices                 // PRI 5125; CTP02
	Texts                  // FTX 4451; NTE01
	Types                  // BGM 1001 of an invoice; BIG07. Only settings and guides have entries.
	Functions              // BGM 1225; X12 element 353. Likewise.
	kinds
)

// Entry assigns a role to a qualifier. If several qualifiers compete for one field, the highest rank wins. Rank 0
// counts as 1.
type Entry struct {
	Qualifier, Role string
	Rank            uint8
}

// Entries holds the entries of each kind.
type Entries [kinds][]Entry

// RankUnlessAdjusted is the rank of an amount that normally excludes the line's allowances and charges (MOA+66). Such
// an amount is used as the net amount only if the line has no allowances or charges, or if the arithmetic shows that
// the amount includes them.
const RankUnlessAdjusted = 1

// RankOfSettings is the rank of a partner's settings, which outrank every table.
const RankOfSettings = 255

// A Set holds a partner's role settings and choice of Profile. It is immutable and may be shared. A nil Set uses the
// Automatic profile with no settings.
type Set struct {
	profile *Profile      // nil: by what each message says of itself
	own     *[kinds]index // of the settings; nil: there are none
}

// Automatic is the profile name that selects a profile for each message, based on the message's association code or
// directory. If no profile matches, the base table is used.
const Automatic = "automatic"

// Settings maps qualifiers to role names, for each kind. Mapping a qualifier to [None] removes its role.
type Settings [kinds]map[string]string

// New returns a Set that uses the named profile, with the given settings as overrides. The ok result is false if the
// profile does not exist.
func New(profile string, settings Settings) (set *Set, ok bool) {
	s := &Set{}
	if profile != Automatic {
		if s.profile = find(profile); s.profile == nil {
			return nil, false
		}
	}
	var own Entries
	any := false
	for k := range settings {
		for qualifier, role := range settings[k] {
			if role == None {
				role = ""
			}
			own[k], any = append(own[k], Entry{qualifier, role, RankOfSettings}), true
		}
	}
	switch {
	case any:
		s.own = indexAll(&own)
	case s.profile == nil:
		return nil, true
	}
	return s, true
}

// Equal reports whether two sets have the same profile and settings.
func (s *Set) Equal(o *Set) bool {
	if s == nil || o == nil {
		return s == o
	}
	if s.profile != o.profile || (s.own == nil) != (o.own == nil) {
		return false
	}
	for k := range kinds {
		if s.own != nil && !s.own[k].equal(&o.own[k]) {
			return false
		}
	}
	return true
}

// A Guide resolves the qualifiers of one message. The zero Guide assigns no roles.
type Guide struct {
	base, own *[kinds]index
	zone      *time.Location
	Profile   string // the profile's name; empty for the base table
}

// For returns the Guide for a message of type t. The argument t may be nil.
func (s *Set) For(syntax string, t *edi.MessageType) Guide {
	var g Guide
	var p *Profile
	if s != nil {
		p, g.own = s.profile, s.own
	}
	if p == nil {
		p = named(syntax, t)
	}
	switch {
	case p == nil && syntax == "x12":
		g.base = baseX12
	case p == nil:
		g.base = baseEDIFACT
	case syntax == "x12":
		g.base, g.Profile = p.x12, p.Name
	default:
		g.base, g.Profile = p.edifact, p.Name
		g.zone = p.zone
	}
	return g
}

// Zone returns the time zone whose calendar days the guide states as instants in UTC. It is nil for most guides.
func (g *Guide) Zone() *time.Location { return g.zone }

// Role returns a qualifier's role and rank. The role is empty if the qualifier has no role.
func (g *Guide) Role(k Kind, qualifier string) (role string, rank uint8) {
	if g.own != nil {
		if e := g.own[k].find(qualifier); e != nil {
			return e.Role, e.Rank
		}
	}
	if g.base != nil {
		if e := g.base[k].find(qualifier); e != nil {
			return e.Role, e.Rank
		}
	}
	return "", 0
}

// Is reports whether a qualifier has the given role.
func (g *Guide) Is(k Kind, qualifier, role string) bool {
	r, _ := g.Role(k, qualifier)
	return r == role
}
