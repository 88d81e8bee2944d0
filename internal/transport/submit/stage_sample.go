package submit

import (
	"cmp"
	"context"
	"crypto/rand"
	"fmt"
	"slices"
	"strings"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/format/guide"
	"github.com/edigw/edigw/internal/format/segments"
	"github.com/edigw/edigw/partners"
)

// samples holds the body of a small message of each type, one segment to a word. {N} is the document number, {D} the
// date, {US} the organisation's address and {THEM} the partner's.
var samples = map[string]string{
	"ORDERS": "BGM+220+{N}+9 DTM+137:{D}:102 NAD+BY+{US} NAD+SU+{THEM} CUX+2:EUR:9 LIN+1++9520000001018:EN QTY+21:1 PRI+AAA:1.00 " +
		"UNS+S CNT+2:1",
	"INVOIC": "BGM+380+{N}+9 DTM+137:{D}:102 NAD+SU+{US} NAD+BY+{THEM} CUX+2:EUR:4 LIN+1++9520000001018:EN QTY+47:1 MOA+203:1.00 " +
		"PRI+AAA:1.00 UNS+S CNT+2:1 MOA+77:1.00 MOA+79:1.00",
	"DESADV": "BGM+351+{N}+9 DTM+137:{D}:102 NAD+SU+{US} NAD+BY+{THEM} CPS+1 LIN+1++9520000001018:EN QTY+12:1 CNT+2:1",
	"850":    "BEG*00*SA*{N}**{D} CUR*BY*USD N1*BY**92*{US} N1*SE**92*{THEM} PO1*1*1*EA*1.00**EN*9520000001018 CTT*1",
	"810":    "BIG*{D}*{N} CUR*SE*USD N1*SE**92*{US} N1*BY**92*{THEM} IT1*1*1*EA*1.00**EN*9520000001018 TDS*100 CTT*1",
	"856": "BSN*00*{N}*{D}*1200 HL*1**S N1*SF**92*{US} N1*ST**92*{THEM} HL*2*1*I LIN**EN*9520000001018 SN1**1*EA " +
		"CTT*2",
}

var edifactSamples, x12Samples = []string{"ORDERS", "INVOIC", "DESADV"}, []string{"850", "810", "856"}

// SampleTypes returns the types of the samples that suit a partner: those that were agreed or, if none were, those of
// its syntax. There are none for XML, which cannot be marked as test data.
func SampleTypes(p *partners.Partner, agreed []string) []string {
	usesX12 := slices.ContainsFunc(p.Identifiers, func(id partners.Identifier) bool { return slices.Contains(x12Qualifiers, id.Qualifier) })
	switch {
	case !p.Route(partners.ForDocuments, nil).Sends():
		return nil
	case len(agreed) > 0:
		return slices.DeleteFunc(slices.Concat(edifactSamples, x12Samples), func(t string) bool { return !slices.Contains(agreed, t) })
	case p.Send.Format == "peppol-ubl":
		return nil
	case strings.HasPrefix(p.Send.Format, "x12-"), p.Send.Format == "" && usesX12:
		return x12Samples
	}
	return edifactSamples
}

// SubmitSample sends the partner a new sample of a message type, marked as test data. The errors are those of Submit.
func (s *Service) SubmitSample(ctx context.Context, p *partners.Partner, messageType, origin, by string) (*Result, error) {
	if err := checkChannel(p); err != nil {
		return nil, err
	}
	body, ok := samples[messageType]
	if !ok {
		return nil, invalid("There is no sample that suits partner %s. Submit a document of your own.", p.ID)
	}
	g, count := guide.For(p.Policy.Guides, messageType), len(strings.Fields(body))+2
	syntax, element, terminator := syntaxEDIFACT, "+", "'"
	if slices.Contains(x12Samples, messageType) {
		var want edi.Delimiters
		if g != nil {
			want = g.Envelope.Delimiters
		}
		syntax, element, terminator = syntaxX12, string(rune(cmp.Or(want.Element, '*'))), string(rune(cmp.Or(want.Terminator, '~')))
		body = strings.ReplaceAll(fmt.Sprintf("ST*%s*0001 %s SE*%d*0001", messageType, body, count), "*", element)
	} else {
		t := sampleVersion(p, g, messageType)
		if t.Release == "01B" { // which has replaced the item type EN
			body = strings.ReplaceAll(body, ":EN ", ":SRV ")
		}
		identifier := strings.TrimSuffix(strings.Join([]string{messageType, t.Version, t.Release, "UN", t.AssociationCode}, ":"), ":")
		body = fmt.Sprintf("UNH+1+%s %s UNT+%d+1", identifier, body, count)
	}
	party := func(configured partners.Identifier, list []partners.Identifier) string {
		address, _ := chooseAddress(configured, list, syntax) // Submit reports a missing one
		id := strings.Map(func(r rune) rune {
			if strings.ContainsRune("+:'?*~>^"+element+terminator, r) {
				return -1
			}
			return r
		}, address.ID)
		if syntax == syntaxEDIFACT && address.Qualifier == "14" {
			return id + "::9"
		}
		return id
	}
	number := "TEST-" + rand.Text()[:8]
	message := strings.NewReplacer("{N}", number, "{D}", s.Store.Now().UTC().Format("20060102"),
		"{US}", party(p.Send.From, s.Directory.Addresses(p.Organisation)), "{THEM}", party(p.Send.To, p.Identifiers),
	).Replace(strings.Join(strings.Fields(body), terminator) + terminator)
	return s.Submit(ctx, Request{Partner: p.ID, Key: "sample:" + number, Body: strings.NewReader(message), Size: int64(len(message)),
		Test: true, Origin: origin, By: by})
}

// sampleVersion returns the EDIFACT directory in which the partner will get real documents. g may be nil.
func sampleVersion(p *partners.Partner, g *guide.Guide, messageType string) edi.MessageType {
	t := edi.MessageType{Version: "D", Release: "96A"}
	release, eancom := strings.CutPrefix(p.Send.Format, "eancom-d")
	if g != nil && g.Version != "" {
		t = g.Type()
	} else if eancom {
		t.Release = strings.ToUpper(release)
	}
	if eancom && t.AssociationCode == "" {
		t.AssociationCode = segments.EANCOMCode(messageType, t.Release)
	}
	return t
}
