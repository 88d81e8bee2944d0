//go:build integration

package identity_test

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/internal/doc/compare"
)

func (r *rig) expectFile(want, name string) result {
	r.t.Helper()
	text, err := os.ReadFile("testdata/" + name)
	if err != nil {
		r.t.Fatal(err)
	}
	return r.expect(want, string(text))
}

// eachDocument calls f with a bare and a rich document of each type.
func (r *rig) eachDocument(f func(s sample)) {
	for _, typ := range allTypes() {
		f(loadSample(r.t, typ, false))
		f(loadSample(r.t, typ, true))
	}
}

// withOtherIssuer alters every name and identifier of the parties that issue a document.
func (s sample) withOtherIssuer() sample {
	return s.edit(func(_, _ int, v *value) {
		if strings.HasPrefix(v.meaning, issuer) && len(v.text) > 4 {
			v.text = altered(v.text)
		}
	})
}

func warnsOfPayment(a *dedup.Alert) bool {
	changes := a.Review().Changes
	return slices.Contains(changes, string(compare.Account)) || slices.Contains(changes, string(compare.Payee))
}

func TestInvoiceWithAnotherRemitToPartyOrSupplierIsHeld(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	for _, pair := range []string{"1a-%.x12", "1b-%.x12", "1c-%.edi"} {
		r.expectFile(posted, strings.Replace(pair, "%", "first", 1))
		r.expectFile(held, strings.Replace(pair, "%", "second", 1))
		if !warnsOfPayment(r.lastAlert()) {
			t.Errorf("%s: the review does not mention the payee", pair)
		}
	}
}

func TestAnotherIssuerShowsAnotherDocumentOnlyWithHistoryAndOtherBusiness(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.eachDocument(func(s sample) {
		if class := msgtype.ClassOf(s.typ.Class); s.typ.Class == "" || class.Series {
			return
		}
		r.forgetHistory()
		serial := r.next()
		r.expect(posted, s.text(header{reference: serial}, serial, original))
		for _, as := range []int{original, copied, replacement} {
			r.expect(held, s.withOtherIssuer().text(header{reference: r.next(), day: 1}, serial, as))
		}
		if s.typ.Name != msgtype.CIIInvoice && (!s.has(issuer) || !slices.Equal(s.body(0, copied), s.body(0, original))) {
			as := map[bool]int{true: copied, false: original}[s.has(issuer)]
			corrected := s.withOtherIssuer().replace(goods, "36", "48", "12", "16").without(order)
			r.expect(held, corrected.text(header{reference: r.next(), day: 1}, serial, as))
		}
		other := s.withOtherIssuer().replace(goods, "#", "#9", "36", "48", "12", "16", "9520000001018", "9520000001186", "061414100231", "061414100248").replace(order, "#", fmt.Sprint(r.next())).without(label)
		other = other.replace("other", "#", "#9")
		r.expect(held, other.text(header{reference: r.next(), day: 1}, serial, original))

		r.forgetHistory()
		r.introduce(s, "")
		r.introduce(other, "")
		r.introduce(other.withOtherIssuer(), "") // two alone may be one supplier before and after a change of name
		serial = r.next()
		r.expect(posted, s.text(header{reference: serial}, serial, original))
		r.expect(held, s.withOtherIssuer().text(header{reference: r.next(), day: 1}, serial, original))

		serial = r.next()
		first := r.expect(posted, s.text(header{reference: serial}, serial, original))
		r.expect(posted, other.text(header{reference: r.next(), day: 1}, serial, original))
		if n := r.live(first); n != 2 {
			t.Errorf("%s: %d documents are live, want 2", s.typ.Name, n)
		}
	})
}

func TestCorrectedReferenceRaisesNoPaymentWarning(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.expectFile(posted, "4-first.edi")
	r.expectFile(held, "4-second.edi")
	if warnsOfPayment(r.lastAlert()) {
		t.Error("a corrected order number is reported as a payment change")
	}
	for _, typ := range allTypes() {
		s := loadSample(t, typ, true)
		if !msgtype.IsPayable(typ.Name) || !s.has(order) {
			continue
		}
		serial := r.next()
		r.expect(posted, s.replace(order, "#", "202701#").text(header{reference: serial}, serial, original))
		r.expect(held, s.replace(order, "#", "202702#").text(header{reference: r.next()}, serial, original))
		if warnsOfPayment(r.lastAlert()) {
			t.Errorf("%s: a corrected order number is reported as a payment change", typ.Name)
		}
	}
	s, serial := loadSample(t, *msgtype.Lookup("INVOIC"), true), r.next()
	r.expect(posted, s.text(header{reference: serial}, serial, original))
	r.expect(held, s.replace("other", "Thank you", "Pay to GB29 NWBK 6016 1331 9268 19").text(header{reference: r.next()}, serial, original))
	if !warnsOfPayment(r.lastAlert()) {
		t.Error("an IBAN in a remark is not reported")
	}
}
