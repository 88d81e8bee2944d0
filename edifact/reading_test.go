package edifact

import (
	"slices"
	"strings"
	"testing"

	"github.com/edigw/edigw/edi"
)

const wrappable = "UNA:+.? 'UNB+UNOC:3+S:14+R:14+261129:1015+REF'UNH+1+INVOIC:D:96A:UN'BGM+380+RE-1+9'" +
	"FTX+AAI+++Payment is due in 30 days?: see our terms  and conditions, O?'Neill Ltd'" +
	"NAD+SU+9520001000010::9++Talquist Works'MOA+77:100.00'UNT+6+1'UNZ+1+REF'"

func TestWrappedTextEqualsTheCleanText(t *testing.T) {
	t.Parallel()
	want := one(t, Reader{}, wrappable)
	perLine := strings.ReplaceAll(strings.ReplaceAll(wrappable, "'", "'\n"), "?'\n", "?'")
	for width := 1; width < len(wrappable)/2; width++ {
		texts := map[string]string{"one stream": wrap(wrappable, width), "LF": strings.ReplaceAll(wrap(wrappable, width), "\r", "")}
		if width <= 40 || width == 72 || width == 80 {
			var folded []string
			for line := range strings.SplitSeq(perLine, "\n") {
				folded = append(folded, strings.TrimRight(wrap(line, width), "\r\n"))
			}
			texts["each segment folded"] = strings.Join(folded, "\r\n")
		}
		for name, text := range texts {
			if got := one(t, Reader{}, text); got.ContentSHA256 != want.ContentSHA256 || got.Refused(0) {
				t.Errorf("%s at %d: %q in %q", name, width, findings(got), text)
			}
			if !one(t, Reader{Tolerance: edi.Tolerance{RefuseLineWraps: true}}, text).Refused(0) {
				t.Errorf("%s at %d: accepted although wraps are refused", name, width)
			}
		}
	}
}

func TestLineBreaksThatAreNotAtAFixedColumn(t *testing.T) {
	t.Parallel()
	inText, inID := []string{"30 days", "30\ndays"}, []string{"9520001", "9520\n001"}
	for name, c := range map[string]struct {
		edits    []string
		read     edi.Tolerance
		code     string
		severity edi.Severity
	}{
		"in free text it is kept":        {inText, edi.Tolerance{}, "line-break", edi.SeverityWarning},
		"unless breaks are refused":      {inText, edi.Tolerance{RefuseLineWraps: true}, "line-break", edi.SeverityError},
		"in an identifier it is removed": {inID, edi.Tolerance{}, "lines-wrapped", edi.SeverityNote},
		"earlier releases kept that too": {inID, edi.Tolerance{KeepLineBreaks: true}, "line-break", edi.SeverityWarning},
		"in both it is ambiguous":        {slices.Concat(inText, inID, []string{"RE-1", "RE\n-1"}), edi.Tolerance{}, "lines-wrapped-unevenly", edi.SeverityError},
	} {
		ic := one(t, Reader{Tolerance: c.read}, strings.NewReplacer(c.edits...).Replace(wrappable))
		if len(ic.Errors) != 1 || ic.Errors[0].Code != c.code || ic.Errors[0].Severity != c.severity {
			t.Errorf("%s: %q", name, findings(ic))
		}
	}
}

func TestSeparatorsInsideValues(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		version, directory, segment string
		element, component          int
		want                        string
	}{
		{"3", "96A", "BGM+380+26:118+9", 2, 1, "26:118"},
		{"3", "96A", "BGM+380+26::9+9", 2, 1, "26"},
		{"3", "01B", "BGM+380+26:118+9", 2, 1, "26"}, // C106: the second component is the version
		{"3", "96A", "BGM+380+26+9:x", 3, 1, "9"},
		{"3", "01B", "NAD+SU+++++Port: North", 6, 1, "Port: North"},
		{"4", "01B", "BGM+380+26*118:2+9", 2, 1, "26*118"},
		{"4", "01B", "BGM+380+26*118:2+9", 2, 2, "2"},
		{"4", "01B", "IMD+F++:::5*3 m:oak", 3, 4, "5*3 m"},
		{"4", "01B", "COM+123:TE*a@example.org:EM", 1, 2, "TE"},
	} {
		text := "UNB+UNOC:" + c.version + "+S+R+261129:1015+A:1'UNH+1:2+INVOIC:D:" + c.directory + ":UN'" + c.segment + "'UNT+3+1:2'UNZ+1+A:1'"
		p := edi.Bytes([]byte(text))
		var got string
		all, _ := readAll(t, Reader{}, p, func(_ *edi.Interchange, _ int, b *edi.Body) { got = b.Segments[1].Get(c.element, c.component) })
		again, err := Reader{}.Again(p, all[0])(0)
		if err != nil || got != c.want || again.Segments[1].Get(c.element, c.component) != c.want {
			t.Errorf("%s: %q, %v; want %q", c.segment, got, err, c.want)
		}
		if ic := all[0]; ic.ControlReference != "A:1" || ic.Messages[0].Reference != "1:2" || ic.Refused(0) {
			t.Errorf("%s: references %q and %q, %q", c.segment, ic.ControlReference, ic.Messages[0].Reference, findings(ic))
		}
	}
}

func TestRepliesEchoRoutingAddresses(t *testing.T) {
	t.Parallel()
	for version, parties := range map[string][2]string{"3": {"S:14:BACK", "R::DEPT"}, "4": {"S:14:BACK:1", "R:14:DEPT:2"}} {
		ic := one(t, Reader{}, "UNB+UNOC:"+version+"+"+parties[0]+"+"+parties[1]+"+261129:1015+REF'UNH+1+INVOIC:D:96A:UN'UNT+2+1'UNZ+1+REF'")
		unb := "UNB+UNOC:" + version + "+" + parties[1] + "+" + parties[0] + "+"
		_, contrl, err := Acknowledge(ic, edi.Acknowledgement{Reference: "7", Prepared: prepared, Action: edi.ActionAcknowledged})
		if err != nil || !strings.HasPrefix(string(contrl), unb) || !strings.Contains(string(contrl), "UCI+REF+"+parties[0]+"+"+parties[1]+"+7'") {
			t.Errorf("CONTRL %s, %v", contrl, err)
		}
		_, aperak, err := Advise(ic, edi.Advice{Reference: "8", Prepared: prepared, Acceptance: edi.Rejected, Reason: edi.AdviceDrift})
		if err != nil || !strings.HasPrefix(string(aperak), unb) {
			t.Errorf("APERAK %s, %v", aperak, err)
		}
	}
}

func TestSegmentLimitCountsTheTrailer(t *testing.T) {
	t.Parallel()
	for _, n := range []int{MaxSegments, MaxSegments + 1} {
		if ic := one(t, Reader{Undigested: true}, message(strings.Repeat("FTX'", n-2), n)); ic.Refused(0) != (n > MaxSegments) {
			t.Errorf("%d segments: %q", n, findings(ic))
		}
	}
}
