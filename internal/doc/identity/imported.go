package identity

import (
	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/internal/doc/docnumber"
	"github.com/edigw/edigw/internal/doc/model"
)

// AnyIssuer is the issuer of the resemblance key that every imported number has.
const AnyIssuer = "\x00any"

// usualTypes holds the UNTDID 1001 code that stands for every type of a class. Earlier releases imported a number only
// under its own type, which was nearly always this one.
var usualTypes = map[string]string{
	msgtype.Despatch: "351", msgtype.Order: "220", msgtype.OrderChange: "230", msgtype.OrderResponse: "231",
}

// ResemblanceKeys returns, for each issuer, the keys to store with an imported number. They are the same for every
// spelling of the number. One is also the same for every type of its class or, in an invoice, with its effect. The issuer
// "" stands for a number that was imported without one.
func ResemblanceKeys(class, typeCode, number, date string, test bool, issuers ...string) [][32]byte {
	return keysLike(class, storedKinds(class, typeCode), number, date, test, issuers)
}

// ResemblanceProbes returns the keys of which one was stored if a document resembles an imported number. An invoice type
// with an unknown effect, such as an accounting system's INV, may stand for any other.
func ResemblanceProbes(p *model.Profile, issuers ...string) [][32]byte {
	kinds := storedKinds(p.Class, p.TypeCode)
	if p.Class == msgtype.Despatch {
		kinds = append(kinds, "ASN") // as exports call an advice; earlier releases stored no other key for it
	}
	if msgtype.ClassOf(p.Class).Payable {
		kinds = []string{string(msgtype.Unknown)}
		own := msgtype.EffectOf(p.TypeCode)
		for _, effect := range [...]msgtype.Effect{msgtype.Debit, msgtype.Credit, msgtype.NotPayable} {
			if own == effect || own == msgtype.Unknown {
				kinds = append(kinds, string(effect))
			}
		}
	}
	return keysLike(p.Class, kinds, p.Number, p.IssueDate, p.Test, issuers)
}

// IsFromOnly reports whether the document names no issuer other than the party with the given name and identifier.
func (f *Facts) IsFromOnly(name, id string) bool {
	same, _ := f.IssuedBy(name, id)
	return same || f.supplier.empty()
}

// storedKinds returns the values that take the place of a type in the keys of an imported number.
func storedKinds(class, typeCode string) []string {
	if msgtype.ClassOf(class).Payable {
		meaning := msgtype.MeaningOf(typeCode)
		if meaning.Is(msgtype.KeyedAsUnknown) {
			return []string{string(meaning.Effect), string(msgtype.Unknown)}
		}
		return []string{string(meaning.Effect)}
	}
	if usual, ok := usualTypes[class]; ok && usual != typeCode {
		return []string{typeCode, usual}
	}
	return []string{typeCode}
}

func keysLike(class string, kinds []string, number, date string, test bool, issuers []string) (keys [][32]byte) {
	for _, form := range docnumber.IndexForms(number) {
		for _, kind := range kinds {
			f := model.Former{Class: class, TypeCode: "like " + kind, Number: form, IssueDate: date, Test: test}
			for _, issuer := range issuers {
				if f.Issuer.Value = issuer; issuer == AnyIssuer {
					keys = append(keys, f.MarkerKey())
				} else {
					keys = append(keys, f.SpellingKey())
				}
			}
		}
	}
	return keys
}
