package identity_test

import (
	"encoding/binary"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/doc/identity"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/format/readers"
	"github.com/edigw/edigw/internal/testkit/maptest"
)

const (
	supplierSegment = "NAD+SU+9520001000010::9++Acme'"
	buyerSegment    = "NAD+BY+9520002000019::9'"
)

// sentInvoice maps an INVOIC for 10 pieces at 10, after replacing each old text by a new one.
func sentInvoice(t *testing.T, oldNew ...string) *model.Document {
	t.Helper()
	const text = "UNB+UNOC:3+ACME:ZZ+HOME:ZZ+260302:0800+1'UNH+1+INVOIC:D:01B:UN'BGM+380+1+9'DTM+137:20260302:102'" + supplierSegment +
		buyerSegment + "CUX+2:EUR:4'LIN+1++A:SA'QTY+47:10:PCE'MOA+203:100'PRI+AAA:10'UNS+S'MOA+79:100'MOA+77:100'UNT+0+1'UNZ+1+1'"
	d, _ := maptest.Mapper(readers.Map).Single(t, maptest.Counted(maptest.Change(t, []byte(text), oldNew...)))
	return d
}

func TestAccountsThatAnInvoiceAsksToBePaidTo(t *testing.T) {
	t.Parallel()
	const bank = "+COBADEFF:25:5'"
	for _, c := range []struct {
		name, segments  string // after the supplier
		paid, domestics int
	}{
		{"a domestic account", "FII+RB+532013000" + bank, 1, 1},
		{"an IBAN with its bank", "FII+RB+DE89370400440532013000" + bank, 1, 0},
		{"the buyer's bank under the supplier", "FII+PB+532013000" + bank, 0, 0},
		{"the payer's account", "NAD+PR+++Treasury'FII+AO+532013000" + bank, 0, 0},
	} {
		d := sentInvoice(t, supplierSegment, supplierSegment+c.segments)
		if paid, domestic := identity.Of(d).Accounts(), identity.DomesticAccounts(d); len(paid) != c.paid || len(domestic) != c.domestics {
			t.Errorf("%s: accounts %v, of which %v are domestic", c.name, paid, domestic)
		}
	}
}

func TestPayeeIsAThirdPartyOnlyIfItIsNotTheSupplier(t *testing.T) {
	t.Parallel()
	for parties, want := range map[string]string{
		supplierSegment + "NAD+PE+++Factor'":    "Factor",
		supplierSegment + "NAD+PE+++ACME GmbH'": "",
		"NAD+PE+++Acme'":                        "",
	} {
		if got := identity.Of(sentInvoice(t, supplierSegment, parties)).ThirdPartyPayee(); got != want {
			t.Errorf("%s: %q, want %q", parties, got, want)
		}
	}
}

func TestVendorNumbersThatASupplierStates(t *testing.T) {
	t.Parallel()
	for segments, want := range map[string][]string{
		"NAD+SU+70012::92'":                   {"70012"},
		"NAD+SU+70012'":                       {"70012"},
		supplierSegment + "RFF+IA:70012'":     {"70012"},
		supplierSegment + "RFF+IA::1'RFF+IA'": nil,
	} {
		if got := identity.ClaimOf(sentInvoice(t, supplierSegment, segments), "supplier").VendorNumbers; !slices.Equal(got, want) {
			t.Errorf("%s: %q, want %q", segments, got, want)
		}
	}
}

func TestVATIdentifierMatchesMasterDataWithOrWithoutItsCountry(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		sent, stored string
		want         bool
	}{
		{"DE136695976", "136695976", true},
		{"136695976", "DE 136 695 976", true},
		{"DE136695976", "EE136695976", false},
	} {
		claim := identity.ClaimOf(sentInvoice(t, supplierSegment, supplierSegment+"RFF+VA:"+c.sent+"'"), "supplier")
		if got := claim.HasIdentifier(c.stored); got != c.want {
			t.Errorf("%s against %s: %t", c.sent, c.stored, got)
		}
	}
}

func TestFingerprintOfAnInvoice(t *testing.T) {
	t.Parallel()
	fingerprint := func(oldNew ...string) int64 {
		d := sentInvoice(t, oldNew...)
		return identity.Of(d).Fingerprint(identity.Owner{Organisation: "home", Partner: "acme"}, d)
	}
	if fingerprint("BGM+380+1+9", "BGM+380+1+16") != 0 || fingerprint("MOA+77:100", "MOA+77:0") != 0 {
		t.Error("a proposal or a free invoice has a fingerprint, although it requests no payment")
	}
	taxAsCharge := fingerprint("MOA+203:100'PRI+AAA:10'", "PRI+AAB:10'ALC+C++++TX'MOA+23:7'", "MOA+77:100", "MOA+77:107")
	if taxAsCharge != fingerprint("MOA+77:100", "MOA+77:107") {
		t.Error("a tax that is sent as a charge of the line changes the fingerprint")
	}
}

// An 810 states no line amounts. Quantity and price determine one only if no allowance or charge may count.
func TestFingerprintIgnoresAdjustmentsThatAreMarkedAsInformational(t *testing.T) {
	t.Parallel()
	fingerprint := func(adjustment string) int64 {
		body := "ST*810*0001~BIG*20260302*1~N1*VN*Acme~IT1*1*10*EA*10**VN*A~" + adjustment + "TDS*10000~"
		text := "ISA*00*          *00*          *ZZ*ACME           *ZZ*HOME           *260302*0800*U*00401*000000001*0*P*>~" +
			fmt.Sprintf("GS*IN*ACME*HOME*20260302*0800*1*X*004010~%sSE*%d*0001~GE*1*1~IEA*1*000000001~", body, strings.Count(body, "~")+1)
		d, _ := maptest.Mapper(readers.Map).Single(t, []byte(text))
		return identity.Of(d).Fingerprint(identity.Owner{Organisation: "home", Partner: "acme"}, d)
	}
	for _, c := range []struct {
		name, adjustment string
		ignored          bool
	}{
		{"an allowance that is billed back", "SAC*A*I170***700*******01~", true},
		{"a discount on the terms of payment", "SAC*A*C310***700~", true},
		{"a tax with its breakdown", "SAC*C*H850***700~TXI*ST*7~", true},
		{"an allowance that only the total omits", "SAC*A*I170***700~", false},
	} {
		if got := fingerprint(c.adjustment) == fingerprint(""); got != c.ignored {
			t.Errorf("%s: ignored is %t", c.name, got)
		}
	}
}

func TestTextThatMentionsIssueTimeIsNoTimeOfIssue(t *testing.T) {
	t.Parallel()
	d := sentInvoice(t, supplierSegment, "ALI+IssueTime'ALI+IssueTime:1'ALI+DE+IssueTime'GEI+IssueTime+10?:30?:00:1'"+supplierSegment)
	if got := identity.Of(d).Issued(); got != "2026-03-02" {
		t.Errorf("issued %s", got)
	}
}

func TestDamagedSummaryIsRejected(t *testing.T) {
	t.Parallel()
	whole := identity.Summarise(sentInvoice(t)).AppendSummary(nil)
	for name, data := range map[string][]byte{
		"truncated":     whole[:3],
		"a huge number": append(binary.AppendUvarint(nil, 1<<40), whole[1:]...),
	} {
		if _, _, err := identity.ParseSummary(data); err == nil {
			t.Errorf("%s: no error", name)
		}
	}
}
