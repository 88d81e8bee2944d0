package identity

import (
	"cmp"
	"crypto/sha256"
	"encoding/binary"
	"slices"
	"strconv"
	"strings"

	"github.com/google/uuid"

	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/internal/doc/model"
)

// The digests in this file are stored or published. Changing what goes into one orphans the stored values.

// Owner names the partner that sent a document, and its organisation.
type Owner struct{ Organisation, Partner string }

// DocumentKey returns the key by which an ERP books the document. It depends only on the document, so a resend after a
// restore has the same key. n is 0, unless other documents that the gateway keeps apart have taken the keys before n.
func (f *Facts) DocumentKey(o Owner, n int) uuid.UUID {
	kind := string(f.keySide())
	if f.Class == msgtype.Generic || f.is(msgtype.DebitNote) || f.keySide() == msgtype.Unknown && msgtype.ClassOf(f.Class).Payable {
		kind = f.TypeCode
	}
	number, year := reference(f.Number), yearOf(f.Date)
	switch {
	case f.byContent:
		number, year = string(f.Content[:]), ""
	case number == "":
		number = string(f.Content[:])
	case f.release != "":
		number += "/" + f.release
	}
	sum := f.digest("document", o, f.Class, kind, f.supplierNames(o)[0], number, year, strconv.Itoa(n))
	key := uuid.UUID(sum[:16])
	key[6], key[8] = key[6]&0x0f|0x80, key[8]&0x3f|0x80 // version 8 (RFC 9562)
	return key
}

// supplierNames returns the values by which the supplier can be recognised within its organisation, those that formats
// most often share first. There is always one.
func (f *Facts) supplierNames(o Owner) (names []string) {
	s := &f.supplier
	if s.vat != "" {
		names = append(names, "vat "+withoutCountry(s.vat))
	}
	if s.global() {
		names = append(names, "id "+s.id)
	} else if s.id != "" {
		names = append(names, "partner "+o.Partner+" "+s.id+" "+s.name)
	}
	if s.name != "" {
		names = append(names, "name "+s.name)
	}
	switch {
	case len(names) > 0:
		return names
	case len(s.ids) > 0:
		return []string{"id " + s.ids[0]}
	}
	return []string{"sender " + o.Partner + " " + f.Sender}
}

// Fingerprint returns a digest of what d bills, without its number: the supplier, date, total and lines, and the order,
// deliveries, period and place that tell apart invoices for equal goods. f must be the facts of d. The result is 0 if
// the document requests no payment, or states too little to be recognised.
func (f *Facts) Fingerprint(o Owner, d *model.Document) int64 {
	if !f.settles() || f.Date == "" || f.total() == "" || f.total() == "0" {
		return 0
	}
	var lines uint64 // a sum, so that the order of the lines does not count
	text := make([]byte, 0, 128)
	for i := range d.Lines {
		l := &d.Lines[i]
		text = append(text[:0], cmp.Or(strings.TrimLeft(l.GTIN, "0"), l.SupplierItem, l.BuyerItem, l.Description)...)
		text = append(append(text, 0), strings.TrimPrefix(plain(l.Quantity), "-")...)
		text = append(append(text, 0), strings.TrimPrefix(plain(netAmount(l)), "-")...)
		text = append(append(text, 0), l.OrderReference...)
		sum := sha256.Sum256(text)
		lines += binary.BigEndian.Uint64(sum[:])
	}
	place := partyOf(d, "delivery", "ship_to", "store")
	supplier := f.supplierNames(o)[0]
	if strings.ContainsAny(f.order, "123456789") { // it implies the supplier, which two formats may identify differently
		supplier = ""
	}
	return short(f.digest("fingerprint", o, supplier, string(f.keySide()), f.Date, strings.TrimPrefix(f.total(), "-"),
		strconv.FormatUint(lines, 16), f.order, f.deliveries, f.period, cmp.Or(place.id, place.name)))
}

// AccountUse holds the digests of a supplier and of its bank accounts, under one of the supplier's identifiers.
type AccountUse struct {
	Supplier int64
	Accounts []int64
}

// AccountUses returns the digests that record the document's use of bank accounts, best identifier first. It returns
// nil if the document asks for no payment to the supplier.
func (f *Facts) AccountUses(o Owner) []AccountUse {
	if !f.settles() || f.side() == msgtype.Credit {
		return nil
	}
	names := f.supplierNames(o)
	uses := make([]AccountUse, len(names))
	for i, name := range names {
		uses[i].Supplier = short(f.digest("supplier", o, name))
		for _, account := range f.accounts {
			uses[i].Accounts = append(uses[i].Accounts, short(f.digest("account", o, name, account)))
		}
	}
	return uses
}

// NewAccount reports whether the supplier is known, and uses an account that it has not used before. The best known
// identifier decides, so another supplier of the same name cannot vouch for an account.
func NewAccount(uses []AccountUse, known func(digest int64) bool) (supplierKnown, isNew bool) {
	for _, u := range uses {
		if known(u.Supplier) {
			return true, slices.ContainsFunc(u.Accounts, func(a int64) bool { return !known(a) })
		}
	}
	return false, false
}

func (f *Facts) digest(purpose string, o Owner, values ...string) [32]byte {
	b := strconv.AppendBool(append(make([]byte, 0, 256), purpose...), f.Test)
	b = appendText(b, o.Organisation)
	for _, v := range values {
		b = appendText(b, v)
	}
	return sha256.Sum256(b)
}

// short returns 64 bits of a digest, and never 0.
func short(sum [32]byte) int64 { return cmp.Or(int64(binary.BigEndian.Uint64(sum[:])), 1) }
