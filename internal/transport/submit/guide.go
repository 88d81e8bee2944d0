package submit

import (
	"slices"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/format/guide"
	"github.com/edigw/edigw/internal/format/mapping"
	"github.com/edigw/edigw/partners"
)

// guideReading returns the roles of the partner's guide for a message type, or nil if there is no such guide.
func guideReading(p *partners.Partner, t *edi.MessageType) *mapping.Reading {
	if p == nil || t == nil || !p.Policy.Guides.Has(t.Type) {
		return nil
	}
	return &mapping.Reading{Roles: guide.For(p.Policy.Guides, t.Type).Roles}
}

// checkGuide notes the violations in message i of the guides of the recipient and of its network, which refuse the
// submission. In a message that was written from JSON, they are located by their field.
func (j *job) checkGuide(ic *edi.Interchange, i int, b *edi.Body) {
	var findings []guide.Finding
	for _, p := range slices.Compact([]*partners.Partner{j.recipient(), j.partner}) {
		if g := guide.For(p.Policy.Guides, ic.Messages[i].Type.Type); g != nil {
			findings = append(findings, g.CheckOutbound(ic, i, b)...)
		}
	}
	if j.written != nil && len(findings) > 0 {
		for k, field := range j.written.Fields(findings) {
			e := findings[k].Error
			if e.Location = (edi.Location{Path: field}); field != "" {
				e.Text = field + ": " + e.Text
			}
		}
	}
	for _, f := range findings {
		j.note(f.Error)
	}
}

// noteUnlessRaised notes the parser's findings, except for the warnings that a guide has made errors.
func (j *job) noteUnlessRaised(list []*edi.Error) {
	for _, e := range list {
		if !slices.ContainsFunc(j.findings, func(o *edi.Error) bool { return o.Code == e.Code && o.Offset == e.Offset && o.Severity > e.Severity }) {
			j.note(e)
		}
	}
}

// guideEnvelope returns the envelope values and the version that the partner's guide prescribes for bare messages.
func (j *job) guideEnvelope(b *bare) (e guide.Envelope, version string) {
	if g := guide.For(j.partner.Policy.Guides, b.set); g != nil {
		return g.Envelope, g.Version
	}
	return e, ""
}
