package x12

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/edigw/edigw/edi"
)

func TestWrappedTextEqualsTheCleanText(t *testing.T) {
	t.Parallel()
	text := interchange(group("1", set("810", "0001", "BIG*20261127*INV-2", "NTE**A TEXT WITH SPACES  IN IT", "N1*SE*Talquist Works*92*V10", "TDS*5")))
	want := read(t, Reader{}, text)
	for width := 1; width < len(text)/2; width++ {
		for _, wrapped := range []string{wrap(text, width), strings.ReplaceAll(wrap(text, width), "\r", "")} {
			if got := read(t, Reader{}, wrapped); got.ContentSHA256 != want.ContentSHA256 || got.Refused(0) {
				t.Errorf("at %d: %q", width, findings(got))
			}
			if !read(t, Reader{Tolerance: edi.Tolerance{RefuseLineWraps: true}}, wrapped).Refused(0) {
				t.Errorf("at %d: accepted although wraps are refused", width)
			}
		}
	}
}

func TestSeparatorsInsideValues(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		segment            string
		element, component int
		want               string
	}{
		{"BIG*20261127*26:118", 2, 1, "26:118"},
		{"BIG*20261127*26^118", 2, 1, "26^118"},
		{"PID*F****Ratio 1:2, 5 m^2:", 5, 1, "Ratio 1:2, 5 m^2:"},
		{"REF*DP*10:20**PO:7", 2, 1, "10:20"},
		{"REF*DP*10:20**PO:7", 4, 2, "7"},
		{"SV1*HC:99213*40", 1, 1, "HC"},
	} {
		p := edi.Bytes([]byte(strings.Replace(interchange(group("1", set("810", "0001", c.segment))), header00401, header00501, 1)))
		ic, err := Reader{}.Split(p, 0)
		if err != nil {
			t.Fatal(err)
		}
		var got string
		if err := (Reader{}).Scan(p, ic, func(_ int, b *edi.Body) error { got = b.Segments[1].Get(c.element, c.component); return nil }); err != nil {
			t.Fatal(err)
		}
		again, err := Reader{}.Again(p, ic)(0)
		if err != nil || got != c.want || again.Segments[1].Get(c.element, c.component) != c.want {
			t.Errorf("%s: %q, %v; want %q", c.segment, got, err, c.want)
		}
	}
}

func TestRepliesHaveOneGroupPerApplicationPair(t *testing.T) {
	t.Parallel()
	const senders = 25
	var groups []string
	for n := range 2 * senders {
		groups = append(groups, strings.Replace(group(fmt.Sprint(n+1), invoice("0001")), "TALQUIST*NORDHAFEN", fmt.Sprintf("FROM%d*TO%d", n%senders, n%5), 1))
	}
	ic := read(t, Reader{}, interchange(groups...))
	now := time.Date(2026, 11, 30, 9, 5, 0, 0, time.UTC)
	_, ack, err := Acknowledge(ic, edi.Acknowledgement{Reference: "100000077", Prepared: now, Action: edi.ActionAcknowledged})
	if err != nil {
		t.Fatal(err)
	}
	_, advice, err := Advise(ic, edi.Advice{Reference: "78", Prepared: now, Acceptance: edi.Rejected, Reason: edi.AdviceDrift, Text: "Drift."})
	if err != nil {
		t.Fatal(err)
	}
	for _, text := range [][]byte{ack, advice} {
		reply := read(t, Reader{}, string(text))
		if len(reply.Groups) != senders || len(findings(reply)) > 0 {
			t.Fatalf("%d groups, %q", len(reply.Groups), findings(reply))
		}
		answered := make([][]string, senders)
		err := Reader{}.Answers(edi.Bytes(text), reply, func(a edi.Answer) error {
			for _, j := range a.Judgements {
				if g := reply.Messages[a.Message].Group; j.Level == edi.LevelGroup {
					answered[g] = append(answered[g], j.Group.Reference)
				}
			}
			return nil
		})
		if err != nil {
			t.Fatal(err)
		}
		for n, g := range reply.Groups {
			if g.Recipient.ID != fmt.Sprint("FROM", n) || g.Sender.ID != fmt.Sprint("TO", n%5) || !slices.Equal(answered[n], []string{fmt.Sprint(n + 1), fmt.Sprint(n + 1 + senders)}) {
				t.Errorf("%s from %s to %s answers %v", g.FunctionalID, g.Sender.ID, g.Recipient.ID, answered[n])
			}
		}
	}
}

func TestSegmentLimitCountsTheTrailer(t *testing.T) {
	t.Parallel()
	for _, n := range []int{MaxSegments, MaxSegments + 1} {
		text := interchange(group("1", set("810", "0001", slices.Repeat([]string{"NTE"}, n-2)...)))
		if ic := read(t, Reader{Undigested: true}, text); ic.Refused(0) != (n > MaxSegments) {
			t.Errorf("%d segments: %q", n, findings(ic))
		}
	}
}
