package submit

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"io"
	"slices"

	"golang.org/x/text/encoding/unicode"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/format/codec"
	"github.com/edigw/edigw/internal/format/docwrite"
	"github.com/edigw/edigw/internal/outbound"
	"github.com/edigw/edigw/partners"
)

// job is the preparation of one submission.
type job struct {
	*Service
	partner  *partners.Partner // nil until the envelope has selected it
	behind   *partners.Partner // the addressee, if partner is a network that speaks for it
	bare     *bare             // nil unless the gateway wrote the envelope
	test     bool              // see Request.Test
	written  *docwrite.Message // of a JSON document, if the partner has guides
	findings []*edi.Error
	open     []io.Closer
	spooled  []*gateway.Spooled

	// locate converts an offset in the enveloped text to one in the submitted text. It is nil if they are the same.
	locate func(offset int64) int64
}

// recipient returns the partner that will process the documents, whose guide and stage apply.
func (j *job) recipient() *partners.Partner { return cmp.Or(j.behind, j.partner) }

func (j *job) close() {
	for _, c := range j.open {
		_ = c.Close() // unnamed temporary files: there is nothing to recover
	}
}

// leadSize is the number of bytes from which the kind of content is recognised.
const leadSize = 512

// prepare recognises the content, completes it to an interchange or XML document, and validates it.
func (j *job) prepare(ctx context.Context, body *gateway.Spooled) (*outbound.Prepared, error) {
	if body.Blank {
		return nil, invalid("The submission is empty. Submit an EDIFACT or X12 interchange, bare messages, or an XML or JSON document.")
	}
	text, err := j.decode(body.Payload)
	if err != nil {
		return nil, err
	}
	start, head, err := edi.Lead(text, 0, leadSize)
	if err != nil && err != io.EOF {
		return nil, err
	}
	if bytes.HasPrefix(head, []byte("%PDF-")) {
		return nil, invalid("A PDF cannot be submitted. Submit the invoice as XML, EDIFACT, X12 or JSON.")
	}
	messages := recogniseBare(text, start, head)
	if isJSON(head) {
		if text, messages, err = j.convertJSON(ctx, text, start); err != nil {
			return nil, err
		}
	}
	if messages != nil {
		messages.test = messages.test || j.test || j.partner != nil && j.partner.Testing
		if text, err = j.wrap(messages); err != nil {
			return nil, err
		}
	}

	in, err := j.validate(ctx, text)
	if err != nil {
		return nil, err
	}
	in.SubmittedSHA256 = body.SHA256
	in.Assign = in.Syntax != edi.SyntaxXML && (messages != nil || in.Partner.Send.Renumber)
	if in.Assign && len(in.Slots) == 0 {
		return nil, invalid("The control numbers cannot be replaced, because the envelope has line breaks inside its segments. " +
			"Submit the interchange without them.")
	}
	return in, nil
}

// decode removes gzip compression and converts UTF-16. Other containers, such as PDF, are left for validation to
// reject, because sending only their contents would lose the rest.
func (j *job) decode(p *edi.Payload) (*edi.Payload, error) {
	head, err := p.Slice(0, min(p.Size(), 2))
	if err != nil {
		return nil, err
	}
	marks := []string{"\x1f\x8b", "\xff\xfe", "\xfe\xff"}
	if !slices.Contains(marks, string(head)) && bytes.IndexByte(head, 0) < 0 {
		return p, nil
	}
	decoded, err := gateway.Decode(p, j.Formats, codec.Reading{})
	if decoded == nil && (string(head) == marks[1] || string(head) == marks[2]) { // it converts only interchanges
		decoded, err = j.bareUTF16(p)
	}
	if fault := edi.AsError(err); fault != nil {
		return nil, j.refuse(fault)
	}
	if err != nil || decoded == nil {
		return p, err
	}
	j.open = append(j.open, decoded)
	return decoded.Payload, nil
}

// bareUTF16 converts p, which starts with a byte order mark, to UTF-8. It returns nil for XML, which declares its
// encoding and is sent as it is.
func (j *job) bareUTF16(p *edi.Payload) (*gateway.Spooled, error) {
	text := bufio.NewReader(unicode.UTF16(unicode.LittleEndian, unicode.ExpectBOM).NewDecoder().Reader(p.Reader(0, p.Size())))
	if head, _ := text.Peek(leadSize); bytes.HasPrefix(bytes.TrimSpace(head), []byte("<")) { // Take reports a read error
		return nil, nil
	}
	return j.Spool.Take(j.partner, text, -1, MaxSize, j.spooled...)
}

// selectPartner checks that the interchange is addressed to the partner, or finds the partner by its address.
func (j *job) selectPartner(ic *edi.Interchange) error {
	candidates := gateway.PartnersAt(j.Directory.BySender, gateway.FormsOf(ic, ic.Recipient)...)
	addressee := j.addresseeAmong(candidates, ic)
	switch p := j.partner; {
	case p == nil && ic.Recipient.ID == "":
		return notConfigured("The document does not name its recipient in an envelope. Name the partner in the submission.")
	case p == nil && addressee == nil && len(candidates) > 1:
		return notConfigured("Several organisations have a partner with the recipient address %s, and the sender %q does not "+
			"select one. Correct the envelope, or name the partner in the submission.", address(ic.Recipient), address(ic.Sender))
	case p == nil && addressee == nil:
		return notConfigured("No partner has the recipient address %s. Add it to a partner's identifiers.", address(ic.Recipient))
	case p == nil:
		j.partner = addressee
	case j.locate != nil: // the gateway wrote the envelope from the partner's settings
		return nil
	case addressee != nil && addressee.ID != p.ID && !slices.Contains(p.SpeaksFor, addressee.ID):
		return invalid("The recipient %s is partner %s, not %s. Correct the envelope or the partner.", address(ic.Recipient), addressee.ID, p.ID)
	case addressee == nil && len(candidates) > 1:
		return invalid("The recipient %s is a partner of several organisations, but not of %s. Submit the interchange for "+
			"one of those partners, such as %s.", address(ic.Recipient), p.Organisation, candidates[0].ID)
	case addressee == nil && ic.Syntax != edi.SyntaxXML && !is(p.Send.To, ic.Recipient):
		return invalid("The recipient %s is not an address of partner %s. Correct the envelope, or add the address to the "+
			"partner's identifiers.", address(ic.Recipient), p.ID)
	}
	p := j.partner
	if addressee != nil && addressee.ID != p.ID {
		j.behind = addressee
	}
	if err := checkChannel(p); err != nil {
		return err
	}
	if ic.Syntax == edi.SyntaxXML || j.sendsAs(p, ic) || len(candidates) == 1 && j.sendsAs(addressee, ic) {
		return nil
	}
	for _, other := range candidates {
		if j.sendsAs(other, ic) {
			return invalid("The sender %s is an address of organisation %s, not of %s. Submit the interchange for partner %s.",
				address(ic.Sender), other.Organisation, p.Organisation, other.ID)
		}
	}
	return invalid("The sender %s is not an address of organisation %s. Correct the envelope, or add the address to the "+
		"organisation's identifiers.", address(ic.Sender), p.Organisation)
}

// addresseeAmong chooses among the partners of several organisations that have the recipient address of ic. The
// organisation is that of the named partner, or else that of the sender. The result is nil if neither selects one.
func (j *job) addresseeAmong(candidates []*partners.Partner, ic *edi.Interchange) *partners.Partner {
	if len(candidates) > 1 {
		candidates = slices.DeleteFunc(slices.Clone(candidates), func(p *partners.Partner) bool {
			if j.partner != nil {
				return p.Organisation != j.partner.Organisation
			}
			return !j.sendsAs(p, ic)
		})
	}
	if len(candidates) != 1 {
		return nil
	}
	return candidates[0]
}

// sendsAs reports whether the organisation of p uses the sender address of ic.
func (j *job) sendsAs(p *partners.Partner, ic *edi.Interchange) bool {
	return slices.ContainsFunc(gateway.FormsOf(ic, ic.Sender), func(sender edi.Party) bool {
		return j.Directory.IsOurs(p.Organisation, sender) || is(p.Send.From, sender)
	})
}

func checkChannel(p *partners.Partner) error {
	switch route := p.Route(partners.ForDocuments, nil); {
	case route.Sends():
		return nil
	case route.Carrier.ID != p.ID:
		return notConfigured("Hub %s, which carries the documents of partner %s, has no channel for documents. Choose one under its "+
			"Settings, Channel for documents (send.by).", route.Carrier.ID, p.ID)
	}
	return notConfigured("Partner %s has no channel for documents. Choose one under Settings, Channel for documents (send.by).", p.ID)
}

func is(id partners.Identifier, p edi.Party) bool {
	return id.ID == p.ID && id.Qualifier == p.Qualifier
}

func address(p edi.Party) string {
	if p.Qualifier == "" {
		return p.ID
	}
	return p.ID + ":" + p.Qualifier
}

// expectsAcknowledgement reports whether the partner should answer ic with a 997, 999 or CONTRL.
func expectsAcknowledgement(p *partners.Partner, ic *edi.Interchange) bool {
	acknowledged := slices.ContainsFunc(ic.Messages, func(m edi.Message) bool {
		return !slices.Contains([]string{"997", "999", "CONTRL"}, m.Type.Type)
	})
	switch {
	case ic.Syntax == edi.SyntaxXML, !acknowledged, p.Send.ExpectAcknowledgement == "never":
		return false
	case p.Send.ExpectAcknowledgement == "always":
		return true
	}
	return ic.Syntax == syntaxX12 || ic.AckRequested
}
