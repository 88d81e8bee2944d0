package partners

import (
	"slices"

	"github.com/edigw/edigw/edi/msgtype"
)

// segmentTypes are the mapped EDIFACT and X12 types, sorted. Earlier releases stored this list as the default.
var segmentTypes = []string{"810", "856", "DESADV", "INVOIC"}

// firstXMLDefault is the default of the first releases that received XML.
var firstXMLDefault = []string{"810", "856", "CII-INVOICE", "DESADV", "INVOIC", "UBL-CREDITNOTE", "UBL-DESPATCHADVICE", "UBL-INVOICE"}

// xmlTypes are the XML types that are mapped for every partner.
var xmlTypes = slices.DeleteFunc(defaultTypes(), func(t string) bool { return msgtype.Lookup(t).XML == nil })

// defaultTypes returns every mapped message type, sorted.
func defaultTypes() []string { return msgtype.MappedTypes() }

// acceptedTypes returns the listed message types and those of the classes that the partner has opted in to. A partner
// that is sent documents may also answer them.
func (s *PartnerSpec) acceptedTypes() []string {
	types := slices.Clone(s.Types)
	if s.Send != nil || s.Route.hub() != "" {
		types = append(types, documentAnswers...)
	}
	for _, class := range msgtype.Classes {
		if class.ChosenBy(s.Documents.OptIn) {
			types = append(types, class.Types()...)
		}
	}
	sortSet(&types)
	return slices.Compact(types)
}

// byClass returns the fields of k by the name of their class.
func (k *KnownDocument) byClass() map[string]*string {
	return map[string]*string{msgtype.Invoice: &k.Invoice, msgtype.Despatch: &k.Despatch}
}

func defaultKnownDocument() (k KnownDocument) {
	for class, action := range k.byClass() {
		*action = msgtype.ClassOf(class).OnKnown
	}
	return k
}

// actions returns the action for every class that has the setting.
func (k KnownDocument) actions() map[string]string {
	actions, chosen := map[string]string{}, k.byClass()
	for _, c := range msgtype.Classes {
		if action := chosen[c.Name]; action != nil {
			actions[c.Name] = *action
		} else if c.OnKnown != "" {
			actions[c.Name] = c.OnKnown
		}
	}
	return actions
}
