package apiserver

import (
	"cmp"
	"math"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/outbound"
	"github.com/edigw/edigw/internal/platform/secrecy"
	"github.com/edigw/edigw/partners"
)

// overAS2 is what a partner has to know of AS2; nil where either side has no name.
func overAS2(p *partners.Partner, ours []string, url string) *api.SheetAS2 {
	if len(p.AS2.Names) == 0 || len(ours) == 0 {
		return nil
	}
	has := map[bool]string{true: "required", false: "optional"}
	mic := "signature"
	if p.AS2.MICRequested {
		mic = "requested"
	}
	s := &api.SheetAS2{URL: url + "/as2", From: p.AS2.Names, To: ours, Signature: has[p.AS2.SignatureRequired],
		Encryption: has[p.AS2.EncryptionNeeded],
		MDNHosts:   append([]string{}, p.AS2.MDNHosts...), OldAlgorithms: append([]string{}, p.AS2.OldAlgorithms...), RSABits: p.FewestRSA(partners.AS2Sign),
		Expired: p.AS2.ExpiredAccepted, MIC: mic, CompressedMIC: p.AS2.CompressedMIC, MDNDigest: p.AS2.MDNDigest, PSS: p.AS2.PSS}
	if p.AS2.CBCRefused {
		s.Encryption = "authenticated"
	}
	if v := p.AS2.Send; v.URL != "" {
		if v.From == "" { // the one name there is
			v.From = ours[0]
		}
		s.Sends = &api.SheetAS2Send{URL: secrecy.URL(v.URL), From: v.From, To: v.To, Signature: v.Signature,
			Encryption: v.Encryption, KeyEncryption: v.KeyEncryption, Compression: v.Compression, MDN: v.MDN,
			MDNTo: v.MDNTo}
	}
	return s
}

// overAS4 is what a partner has to know of AS4; nil where it does not use it. A hub must eliminate duplicates for the longest
// period of the known partners behind it.
func overAS4(p *partners.Partner, known []*partners.Partner, url string) *api.SheetAS4 {
	a := p.AS4
	if a == nil {
		return nil
	}
	s := &api.SheetAS4{URL: url + "/as4", Profile: a.Profile, From: a.From, To: a.To, Agreement: a.Agreement, AgreementType: a.AgreementType,
		Services: append([]partners.AS4Service{}, a.Services...), Signatures: a.Signatures, RSABits: p.FewestRSA(partners.AS4Sign), Encrypted: a.Unencrypted == partners.AS4Refuse,
		MPC: a.MPC, SHA1: a.SHA1 == partners.AS4Accept, CBC: a.CBC == partners.AS4Accept, Errors: a.Errors, Token: a.Token}
	period := cmp.Or(p.Send.RepeatWithin, outbound.RepeatInterchangeWithin)
	for _, other := range known {
		if other.Routing != nil && other.Routing.Via == p.ID {
			period = max(period, other.Send.RepeatWithin)
		}
	}
	s.RepeatHours = int(math.Ceil(period.Hours()))
	s.Sends = sheetAS4Send(p)
	return s
}
