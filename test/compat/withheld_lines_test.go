//go:build integration

package compat_test

import (
	"os"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/testkit"
)

// Release 0.8 counted rejected lines, kept the padding of country codes, listed a currency for each line, and imported a
// number only under its own type.
func TestRejectedLinesPaddedCodesAndImportsOfAnEarlierRelease(t *testing.T) {
	t.Parallel()
	read := func(name string, edits ...string) string {
		text, err := os.ReadFile("../../internal/format/readers/testdata/" + name)
		if err != nil {
			t.Fatal(err)
		}
		return strings.NewReplacer(append(edits, "MILL:ZZ", "W01:ZZ", "*MILL           *", "*W01            *")...).Replace(string(text))
	}
	notice := func(number, lading string) string {
		return read("rejected-line.x12", "000000313", "000000001", "414040", number,
			"DTM*011*20270103~\nHL*1**S", "HL*1**S~\nREF*BM*"+lading)
	}
	stored := []string{read("line-currency.edi"), read("line-currency.x12"), notice("SH-1", "7701")}
	s := newSite(t, testkit.EighthRelease)
	s.previous.run("partner,kind,class,type,number,date\nhub,document,invoice,INV,R-80,2026\nhub,document,despatch,351,SH-80,2027\n"+
		"hub,document,despatch,345,LS-80,2026\n", nil, "import", "keys", "-")
	n := 0
	expect := func(p *process, payload, state string) {
		t.Helper()
		n++
		if r := p.send(partner, "", inNewEnvelope(payload, n)); r.State != state {
			t.Errorf("got %d %s, want %s for\n%s", r.Status, r.Body, state, payload)
		}
	}
	for _, payload := range stored {
		expect(s.previous, payload, "posted")
	}
	s.count(`with purged as (delete from payload returning 1) select count(*) from purged`)
	current := s.upgrade()
	for _, payload := range stored {
		expect(current, payload, "absorbed")
	}
	expect(current, notice("SH-2", "7701"), "held")
	expect(current, read("line-currency.edi", "R-71", "R-80"), "held")
	expect(current, notice("SH-80", "7702"), "held") // only its year is known
	expect(current, "UNB+UNOC:3+W01:ZZ+HOME:ZZ+261127:0900+1'\nUNH+1+DESADV:D:96A:UN'\n"+
		"BGM+345+ls80+9'\nDTM+137:20261127:102'\nUNT+4+1'\nUNZ+1+1'\n", "held")
}
