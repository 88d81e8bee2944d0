package gateway

import (
	"strconv"
	"strings"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/store/outbox"
)

// matches reports whether h refers to s, and if so sets the result. For CONTRL that is the result of the message, or
// else of the interchange. For X12 it is the worst result of the named sets, or else that of their group.
func (h *inboundAck) matches(s *outbox.Sent) bool {
	h.judgement, h.part = nil, ""
	switch h.answer.Kind {
	case "CONTRL", "TA1":
		if (h.answer.Kind == "CONTRL") != (s.Type == "CONTRL" || s.Type == "APERAK") { // the syntaxes must match
			return false
		}
		h.result, h.judgement = h.answer.On(s.Group, s.Message)
	case "997", "999":
		g := sentGroup(s, h.group)
		if g == nil {
			return false
		}
		h.part = g.Reference
		h.result, h.judgement = h.onSets(g)
	case "824":
		j := &h.answer.Judgements[0]
		g := sentGroup(s, h.group)
		if g == nil || j.Reference != "" && !ofSet(g, j) {
			return false
		}
		h.part = g.Reference
		if j.Reference != "" {
			h.part += "/" + j.Reference
		}
		h.result, h.judgement = j.Acceptance, j
	default:
		h.judgement = &h.answer.Judgements[0]
		h.result = h.judgement.Acceptance
	}
	if h.judgement == nil || h.part == "" && h.judgement.Type != nil && h.judgement.Type.Type != s.Type {
		return false
	}
	if edi.Worst(h.answer.Findings) >= edi.SeverityError && h.result != edi.Rejected { // unreliable
		h.result = edi.AcceptanceUnknown
	}
	return true
}

// sentGroup returns the group of s with the given reference, or nil. Rows written before groups were recorded know
// only the first group and its first set.
func sentGroup(s *outbox.Sent, reference string) *outbox.SentGroup {
	reference = strings.TrimLeft(reference, "0")
	if s.Groups == nil && s.Group != "" && strings.TrimLeft(s.Group, "0") == reference {
		return &outbox.SentGroup{Reference: reference, Form: s.Type, Sets: 1}
	}
	for i := range s.Groups {
		if s.Groups[i].Reference == reference {
			return &s.Groups[i]
		}
	}
	return nil
}

// ofSet reports whether j is about a set of g. Outbound ST02 values count from 1.
func ofSet(g *outbox.SentGroup, j *edi.Judgement) bool {
	n, err := strconv.Atoi(j.Reference)
	return err == nil && n >= 1 && n <= g.Sets && (j.Type == nil || j.Type.Type == "" || j.Type.Type == g.Form)
}

// onSets returns the worst result for the sets of g, and its judgement. Unless all sets are named, the group's result
// counts too. The judgement is nil if h names only sets that g does not have.
func (h *inboundAck) onSets(g *outbox.SentGroup) (says edi.Acceptance, of *edi.Judgement) {
	var group *edi.Judgement
	named, others := map[string]bool{}, false
	for i := range h.answer.Judgements {
		j := &h.answer.Judgements[i]
		switch {
		case j.Level == edi.LevelGroup:
			group = j
		case j.Level != edi.LevelMessage:
		case !ofSet(g, j):
			others = true
		default:
			named[strings.TrimLeft(j.Reference, "0")] = true
			if of == nil || j.Acceptance > says {
				says, of = j.Acceptance, j
			}
		}
	}
	if of == nil && others {
		return says, nil
	}
	if group != nil && len(named) < g.Sets && (of == nil || group.Acceptance > says) {
		says, of = group.Acceptance, group
	}
	return says, of
}
