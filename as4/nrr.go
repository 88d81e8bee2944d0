package as4

import (
	"github.com/beevik/etree"

	"github.com/edigw/edigw/as4/infoset"
	"github.com/edigw/edigw/as4/wssec"
)

// ReceiptSignal is an eb:Receipt received from a partner.
type ReceiptSignal struct {
	// References are the entries of its NonRepudiationInformation, if any.
	References []wssec.Reference
}

func ebbp(local string) infoset.Name { return infoset.Name{Space: nsEBBP, Local: local} }

// receipt parses the references in a receipt (AS4 profile §5.1.8).
func (r *reader) receipt(e *etree.Element) *ReceiptSignal {
	s := &ReceiptSignal{}
	information, err := infoset.Child(e, ebbp("NonRepudiationInformation"))
	if err != nil {
		r.fail(InvalidHeader, "eb:Receipt: %v", err)
	}
	if information == nil || r.err != nil {
		return s // the receipt of an unsigned message has no references
	}
	for _, part := range infoset.Children(information, ebbp("MessagePartNRInformation")) {
		ref, err := infoset.Only(part, infoset.Name{Space: nsDSIG, Local: "Reference"})
		if err != nil {
			r.fail(InvalidHeader, "ebbp:MessagePartNRInformation: %v", err)
			return s
		}
		reference, err := wssec.ParseReference(ref)
		if err != nil {
			r.fail(InvalidHeader, "invalid ds:Reference in the receipt: %v", err)
			return s
		}
		s.References = append(s.References, reference)
	}
	return s
}

// nonRepudiation writes one entry for each reference of the request's signature. MessagePartIdentifier is not used
// (AS4 profile §5.1.8).
func nonRepudiation(of *etree.Element, references []wssec.Reference) {
	information := of.CreateElement("ebbp:NonRepudiationInformation")
	information.CreateAttr("xmlns:ebbp", nsEBBP)
	for _, ref := range references {
		part := information.CreateElement("ebbp:MessagePartNRInformation")
		part.AddChild(ref.Element())
	}
}
