package partners

import "slices"

// AS4 is the resolved form of an AS4Spec. In this form, absent values are empty strings.
type AS4 struct {
	AS4Spec
}

// value returns the resolved form of s, or nil if the partner does not use AS4.
func (s AS4Spec) value() *AS4 {
	if s.Profile == AS4None {
		return nil
	}
	v := &AS4{s}
	for _, word := range []*string{&v.From.ID, &v.From.Type, &v.From.Role, &v.To.ID, &v.To.Type, &v.To.Role, &v.Agreement, &v.AgreementType, &v.URL, &v.Compression, &v.Reply.Service, &v.Reply.Type, &v.Reply.Action} {
		*word = unless(*word, AS4None)
	}
	v.MPC = unless(v.MPC, defaultMPC)
	v.Services = slices.Clone(s.Services)
	for i := range v.Services {
		v.Services[i].Type, v.Services[i].Action = unless(v.Services[i].Type, AS4None), unless(v.Services[i].Action, AS4None)
	}
	v.Properties = slices.Clone(s.Properties)
	for i := range v.Properties {
		v.Properties[i].Type = unless(v.Properties[i].Type, AS4None)
	}
	return v
}

// as4Pair holds the eb:From and eb:To party IDs and types, which identify the partner of an inbound message.
type as4Pair struct{ from, fromType, to, toType string }

func (s *AS4Spec) pair() as4Pair {
	return as4Pair{unless(s.From.ID, AS4None), unless(s.From.Type, AS4None), unless(s.To.ID, AS4None), unless(s.To.Type, AS4None)}
}

// ByAS4 returns the partner with the given eb:From and eb:To party IDs and types, or nil. Pass an empty string for a
// party that has no type.
func (d *Directory) ByAS4(from, fromType, to, toType string) *Partner {
	if v := d.current.Load(); v != nil {
		return v.byAS4[as4Pair{from, fromType, to, toType}]
	}
	return nil
}
