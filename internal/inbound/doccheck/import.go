package doccheck

import (
	"slices"
	"strings"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/documents"
	"github.com/edigw/edigw/internal/doc/identity"
	"github.com/edigw/edigw/internal/doc/msgtype"
	"github.com/edigw/edigw/internal/doc/posting"
)

// An imported document is only a set of digests, so it cannot be compared. A message that has its exact key is
// absorbed, and one that resembles it is held. The exact key of a number from a list is its stored key; for a message from
// a file, it covers the content too (import_file.go).

// ImportMarkers returns the keys to store with an imported number, so that messages that resemble it are found.
func ImportMarkers(f documents.Former, issuer string) [][32]byte {
	return identity.ResemblanceKeys(f.Class, f.TypeCode, f.Number, f.IssueDate, f.Test, identity.AnyIssuer, issuer)
}

// importProbes returns a few keys of which one exists if the message resembles an imported number.
func (x *message) importProbes() [][32]byte {
	sender, p := x.Envelope.Sender, &x.profile
	keys := append(p.ImportProbes(sender.Qualifier, sender.ID), identity.ResemblanceProbes(p, identity.AnyIssuer)...)
	if plain, differs := x.plainProfile(); differs {
		keys = append(keys, plain.ImportProbes(sender.Qualifier, sender.ID)...)
	}
	if generic, ok := x.genericProfile(); ok {
		keys = append(keys, generic.ImportProbes(sender.Qualifier, sender.ID)...)
	}
	return append(keys, x.redatedProbes()...)
}

// genericProfile returns the profile that an EDIFACT message would have without its class, because its number may have
// been imported as that of a generic document.
func (x *message) genericProfile() (p documents.Profile, ok bool) {
	if p = x.profile; x.class().Former != msgtype.Generic || p.Format != documents.FormatEDIFACT {
		return p, false
	}
	p.Class, p.TypeCode = msgtype.Generic, strings.TrimSpace(x.Envelope.Messages[x.i].Type.Type+" "+p.TypeCode)
	return p, true
}

// plainProfile returns the message's profile with its number and type as a former gateway most likely listed them.
// Earlier releases imported no resemblance keys, so this is the only other spelling that finds their numbers.
func (x *message) plainProfile() (p documents.Profile, differs bool) {
	p = x.profile
	p.Number = documents.NumberForms(p.Number)[0]
	if x.class().Payable && msgtype.EffectOf(p.TypeCode) == msgtype.Debit {
		p.TypeCode = "380"
	}
	return p, p.Number != x.profile.Number || p.TypeCode != x.profile.TypeCode
}

// importedAs returns the keys under which the message may have been imported.
func (x *message) importedAs() documents.ImportedKeys {
	sender, p := x.Envelope.Sender, &x.profile
	var aliases []string
	for _, id := range x.Owner.Identifiers {
		if id.Qualifier != sender.Qualifier { // two identifiers of one kind may belong to two suppliers
			aliases = append(aliases, id.ID)
		}
	}
	as := p.ImportedAs(sender.Qualifier, sender.ID, aliases...)
	issuers := []string{"", p.Issuer.Value, p.TaxID}
	if p.Issuer.Value == sender.ID { // the sender is the supplier, not a hub
		issuers = append(issuers, aliases...)
	}
	as.Probable = append(as.Probable, identity.ResemblanceProbes(p, issuers...)...)
	if plain, differs := x.plainProfile(); differs {
		as.Probable = append(as.Probable, plain.ImportedAs(sender.Qualifier, sender.ID, aliases...).Probable...)
	}
	if generic, ok := x.genericProfile(); ok {
		former := generic.ImportedAs(sender.Qualifier, sender.ID, aliases...)
		as.Probable = append(as.Probable, former.Probable...)
	}
	as.Probable = append(as.Probable, x.redatedProbes()...)
	return as
}

// wasImported says whether the message's number was imported.
func (m *matcher) wasImported(x *message) (found posting.Import) {
	if len(m.imported) == 0 || !x.facts.Numbered() {
		return posting.NotImported
	}
	as := x.importedAs()
	for partner := range x.partners {
		has := func(key [32]byte) bool { return m.imported[dedup.GuardRef{Partner: partner, Key: key}] }
		lacks := func(key [32]byte) bool { return !has(key) }
		listed := has(as.AnyIssuer) || has(x.key) || has(x.profile.Key()) || !slices.ContainsFunc(as.BySender, lacks)
		if listed || x.repeatsImportedFile(has) {
			return posting.CertainlyImported
		}
		if slices.ContainsFunc(as.Probable, has) {
			found = posting.ProbablyImported
		}
	}
	if found == posting.NotImported && m.importedInOrganisation(x) {
		return posting.ImportedElsewhere
	}
	return found
}
