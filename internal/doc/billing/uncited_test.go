package billing

import (
	"fmt"
	"slices"
	"testing"
)

func TestAnUncitedDepositMustBeDeducted(t *testing.T) {
	d := bill("D-1 10-01 type=386 project=7 | D 30")
	for _, c := range []struct {
		invoice, other string
		want           bool
	}{
		{"F-2 11-01", "", true},
		{"F-2 11-01 prepaid=10", "", true},
		{"F-2 11-01 discount=30", "", true},
		{"F-2 11-01 prepaid=30", "", false},
		{"F-2 11-01 | A 100 | D -30", "", false},
		{"F-2 11-01 project=8", "", false},
		{"F-2 11-01 | A 20", "", false},
		{"F-2 09-01", "", false},
		{"F-2 11-01 type=386", "", false},
		{"F-2 11-01", "F-1 10-20 prepaid=30", false},
		{"F-2 11-01", "F-1 10-20 prepaid=30 project=8", true},
	} {
		var finals []*Bill
		if c.other != "" {
			finals = append(finals, bill(c.other))
		}
		if b := bill(c.invoice); (b.MayConclude(d) && b.OmittedDeposit([]*Bill{d}, finals) != nil) != c.want {
			t.Errorf("%+v", c)
		}
	}
}

func TestAReissueToAnotherBuyerIsFound(t *testing.T) {
	for texts, want := range map[[2]string]bool{
		{"10-01", "10-01"}: true, {"10-01", "11-16"}: true, {"10-01 store=1", "10-09 store=1"}: true,
		{"10-01" + october, "10-09" + october}: true, {"10-01" + october, "10-01" + october}: false,
		{"10-01 order=1", "10-09 order=2"}: false, {"10-01 store=1", "10-09 store=2"}: false, {"10-01", "10-09 | B 100"}: false,
	} {
		a, b := bill("R-1 "+texts[0]+" buyer=1"), bill("R-2 "+texts[1]+" buyer=2")
		found := slices.ContainsFunc(b.ReaddressProbes("", ""), func(key int64) bool { return slices.Contains(a.Keys("", ""), key) })
		if b.MayReaddress(a) != want || want && !found {
			t.Errorf("%q: want %t; found: %t", texts, want, found)
		}
	}
}

func TestAnOriginalIsFoundBehindACrowd(t *testing.T) {
	for _, c := range []struct{ original, crowd, repeat string }{
		{"store=1" + october, "store=1 note=7%d" + october + "| A 100", "store=1 note=4" + october + "| A 100"},
		{"note=4", "note=4 | I%d 5", "note=4 | A 90"},
		{"store=1" + october, "store=1" + october + "| I%d 5", "store=1" + october + "| A 100 | B 900"},
		{october, "store=%d" + october + "| I 5", "store=999" + october + "| A 100 | B 900"},
		{"store=999" + october, "store=%d" + october + "| I 5", october + "| A 100 | B 900"},
	} {
		var index Index[int]
		index.Add("", bill("FIRST-1 10-01 "+c.original), 0)
		for i := 1; i < 3*MaxCandidates; i++ {
			index.Add("", bill(fmt.Sprintf("R-%d 10-02 "+c.crowd, i, i)), i)
		}
		if found := index.Find("", bill("LAST-2 11-16 "+c.repeat)); len(found) != 1 || found[0].Value != 0 {
			t.Errorf("%+v: found %v", c, found)
		}
	}
}

func TestTheFirstMonthOfALongPeriodIsNotBilledAgain(t *testing.T) {
	var index Index[int]
	prepaid := bill("FIRST-1 10-01" + october + "| A 6000")
	prepaid.parts[0].to += 5 * 365
	index.Add("", prepaid, 1)
	if found := index.Find("", bill("LAST-2 11-16"+october+"| A 100")); len(found) != 1 {
		t.Errorf("found %v", found)
	}
}
