package doccheck

import (
	"crypto/sha256"
	"maps"
	"slices"
	"strings"

	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/internal/doc/docnumber"
	"github.com/edigw/edigw/internal/doc/identity"
	"github.com/edigw/edigw/internal/doc/lineage"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/doc/posting"
)

// An imported document is only a set of digests, so it cannot be compared. A message that has its exact key is
// absorbed, and one that resembles it is held. The exact key of a number from a list covers its date and issuer; for a
// message from a file, it covers the content (import_file.go).

// DatedKey returns the exact key of a number from a list. f.IssueDate must be a whole date, and f.Issuer is zero if the
// list names none.
func DatedKey(f model.Former) [32]byte {
	f.TypeCode = "dated " + f.IssueDate + " " + f.TypeCode
	return f.GuardKey()
}

// datedProbes returns the exact keys of which one exists if a list has the message's document.
func (x *message) datedProbes() (keys [][32]byte) {
	profiles := []model.Profile{x.profile}
	if generic, ok := x.genericProfile(); ok {
		profiles = append(profiles, generic)
	}
	fromPartner := x.isIssuedByPartner()
	for i := range profiles {
		f := formerOf(&profiles[i])
		keys = append(keys, DatedKey(f))
		if fromPartner {
			f.Issuer = model.Identifier{}
			keys = append(keys, DatedKey(f))
		}
	}
	return keys
}

// isIssuedByPartner reports whether the partner is the message's issuer, rather than a hub that may send the same number
// for several suppliers. Two identifiers of one kind may belong to two suppliers.
func (x *message) isIssuedByPartner() (found bool) {
	if x.hasUnreadIssuer() {
		return false
	}
	qualifiers := map[string]bool{}
	for _, id := range x.Owner.Identifiers {
		if qualifiers[id.Qualifier] {
			return false
		}
		qualifiers[id.Qualifier] = true
		found = found || x.facts.IsFromOnly(x.Owner.Name, id.ID)
	}
	return found
}

// hasUnreadIssuer reports whether the message may name an issuer that its document lacks.
func (x *message) hasUnreadIssuer() bool { return x.class().Name == msgtype.Generic }

// besideImport returns the stored key that lists the documents whose own key is that of an imported number.
func (x *message) besideImport() lineage.Ref {
	return lineage.Ref{Partner: x.Owner.ID, Key: sha256.Sum256(append([]byte("beside import"), x.key[:]...))}
}

// setImportsAside replaces each message's own key by besideImport if it is an imported number's. As a lineage, that key
// would absorb every document of its issuer, number and year.
func (m *matcher) setImportsAside() error {
	if !slices.ContainsFunc(slices.Collect(maps.Values(m.guards)), func(gd *lineage.Lineage) bool { return gd.Imported }) {
		return nil
	}
	return m.eachMessage(func(x *message) error {
		if own := m.guards[x.ownRef()]; own != nil && own.Imported && x.facts.Numbered() {
			m.imported[x.ownRef()] = true
			m.guards[x.ownRef()] = m.guardAt(x, x.besideImport())
		}
		return nil
	})
}

// ImportMarkers returns the keys to store with an imported number, so that messages that resemble it are found.
func ImportMarkers(f model.Former, issuer string) [][32]byte {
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
func (x *message) genericProfile() (p model.Profile, ok bool) {
	if p = x.profile; x.class().Former != msgtype.Generic || p.Format != model.FormatEDIFACT {
		return p, false
	}
	p.Class, p.TypeCode = msgtype.Generic, strings.TrimSpace(x.Envelope.Messages[x.i].Type.Type+" "+p.TypeCode)
	return p, true
}

// plainProfile returns the message's profile with its number and type as a former gateway most likely listed them.
// Earlier releases imported no resemblance keys, so this is the only other spelling that finds their numbers.
func (x *message) plainProfile() (p model.Profile, differs bool) {
	p = x.profile
	p.Number = docnumber.IndexForms(p.Number)[0]
	if x.class().Payable && msgtype.EffectOf(p.TypeCode) == msgtype.Debit {
		p.TypeCode = "380"
	}
	return p, p.Number != x.profile.Number || p.TypeCode != x.profile.TypeCode
}

// importedAs returns the keys under which the message may have been imported.
func (x *message) importedAs() model.ImportedKeys {
	sender, p := x.Envelope.Sender, &x.profile
	var aliases []string
	for _, id := range x.Owner.Identifiers {
		if id.Qualifier != sender.Qualifier { // two identifiers of one kind may belong to two suppliers
			aliases = append(aliases, id.ID)
		}
	}
	as := p.ImportedAs(sender.Qualifier, sender.ID, aliases...)
	issuers := []string{"", p.Issuer.Value, p.TaxID}
	if x.hasUnreadIssuer() {
		issuers = append(issuers, identity.AnyIssuer)
	}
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
	as.Probable = slices.Concat(as.Probable, x.redatedProbes(), x.datedProbes())
	return as
}

// hasListedNumber reports whether a list has the message's type, number and year, for its issuer or without one.
func (x *message) hasListedNumber(as model.ImportedKeys, has func(key [32]byte) bool) bool {
	lacks := func(key [32]byte) bool { return !has(key) }
	return has(as.AnyIssuer) || has(x.key) || has(x.profile.Key()) || !slices.ContainsFunc(as.BySender, lacks)
}

// wasImported says whether the message's number was imported.
func (m *matcher) wasImported(x *message) (found posting.Import) {
	if len(m.imported) == 0 || !x.facts.Numbered() {
		return posting.NotImported
	}
	as, dated := x.importedAs(), x.datedProbes()
	// Rule correction-of-imported holds the correction of an invoice. That of any other class would be absorbed.
	mayBeAbsorbed := !x.revises() || x.class().Payable
	for partner := range x.partners {
		has := func(key [32]byte) bool { return m.imported[lineage.Ref{Partner: partner, Key: key}] }
		if mayBeAbsorbed && slices.ContainsFunc(dated, has) || x.repeatsImportedFile(has) {
			return posting.CertainlyImported
		}
		if x.hasListedNumber(as, has) || slices.ContainsFunc(as.Probable, has) {
			found = posting.ProbablyImported
		}
	}
	if found == posting.NotImported && m.importedInOrganisation(x) {
		return posting.ImportedElsewhere
	}
	return found
}
