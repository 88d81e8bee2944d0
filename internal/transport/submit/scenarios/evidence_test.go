package scenarios_test

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/edigw/edigw/internal/outbound"
	"github.com/edigw/edigw/internal/outbound/channel"
)

// x12Answer delivers an acknowledgement with the given ISA15. The segments of a TA1, 997 or 824 select its form.
func (r *rig) x12Answer(usage string, sets ...string) {
	r.t.Helper()
	r.answers++
	body, groups := sets[0], 0
	if !strings.HasPrefix(body, "TA1") {
		id, form := "FA", "997"
		if strings.HasPrefix(body, "OTI") {
			id, form = "AG", "824"
		}
		body, groups = fmt.Sprintf("GS*%s*ACME*NORTH*20261128*0914*%d*X*004010~", id, r.answers), 1
		for i, set := range sets {
			if form == "824" {
				set = fmt.Sprintf("BGN*00*A%dN%d*20261128~%s", r.answers, i, set)
			}
			body += fmt.Sprintf("ST*%s*%04d~%sSE*%d*%04[2]d~", form, i+1, set, strings.Count(set, "~")+2)
		}
		body += fmt.Sprintf("GE*%d*%d~", len(sets), r.answers)
	}
	r.receive(fmt.Sprintf("ISA*00*          *00*          *ZZ*ACME           *ZZ*NORTH          *261128*0914*U*00401*%09d*0*%s*>~%sIEA*%d*%09[1]d~",
		r.answers, usage, body, groups))
}

// answer delivers an X12 acknowledgement, an APERAK (from BGM) or a CONTRL for interchange 1.
func (r *rig) answer(segments string) {
	r.t.Helper()
	switch {
	case strings.HasSuffix(segments, "~"):
		r.x12Answer("P", segments)
	case strings.HasPrefix(segments, "BGM"):
		r.answers++
		r.receive(fmt.Sprintf("UNB+UNOC:3+9520001000010:14+9520002000019:14+261128:0914+%d'UNH+1+APERAK:D:96A:UN'%sUNT+%d+1'UNZ+1+%[1]d'",
			r.answers, segments, strings.Count(segments, "'")+2))
	default:
		r.answerCONTRL("1", segments)
	}
}

func TestCountsThatOmitADocumentNeedAttention(t *testing.T) {
	r := newRig(t, "")
	for i, counts := range []string{"E*3*3*2", "A*3*2*2", "A*2*2*2"} {
		n := fmt.Sprint("PO-", i+1)
		m := r.submit(n, x850("0001", n+"A")+x850("0002", n+"B")+x850("0003", n+"C"), outbound.Queued)
		r.drain()
		if r.answer(fmt.Sprintf("AK1*PO*%d~AK9*%s~", i+1, counts)); !r.is(m, outbound.Unknown).NeedsAttention {
			t.Errorf("AK9*%s needs no attention", counts)
		}
	}
}

func TestRejectionOfFewerDocumentsThanWereSentIsUnknown(t *testing.T) {
	r := newRig(t, "")
	m := r.submit("a", x850("0001", "PO-1")+x850("0002", "PO-2"), outbound.Queued)
	r.drain()
	r.answer("AK1*PO*1~AK9*R*1*1*0~")
	r.is(m, outbound.Unknown)
}

func TestRejectionDoesNotApplyToACitedInvoice(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		answer         string
		cited, subject outbound.Status
	}{
		"DOC names the subject":   {"BGM+313+A1+27'DOC+381+CN-1'RFF+IV:RE-1'", outbound.Delivered, outbound.Rejected},
		"OTI03 names the subject": {"OTI*TR*CM*CN-1~REF*IV*RE-1~", outbound.Delivered, outbound.Rejected},
		"original invoice":        {"OTI*TR*TN*CN-1*******810~REF*OI*RE-1~", outbound.Delivered, outbound.Rejected},
		"either":                  {"BGM+313+A1+27'RFF+IV:RE-1'RFF+CD:CN-1'", outbound.Unknown, outbound.Unknown},
		"both":                    {"BGM+313+A1+27'RFF+IV:RE-1'RFF+IV:CN-1'", outbound.Rejected, outbound.Rejected},
	} {
		t.Run(name, func(t *testing.T) {
			r := newRig(t, "")
			cited := r.submit("a", invoic("1", "RE-1"), outbound.Queued)
			subject := r.submit("b", strings.Replace(invoic("1", "CN-1"), "BGM+380", "BGM+381", 1), outbound.Queued)
			r.drain()
			r.answer(c.answer)
			r.is(cited, c.cited)
			r.is(subject, c.subject)
		})
	}
}

func TestControlReferenceIsNotTakenForAnotherDocumentsNumber(t *testing.T) {
	r := newRig(t, "")
	first, second := r.submit("a", invoic("1", "0002"), outbound.Queued), r.submit("b", invoic("1", "0003"), outbound.Queued)
	r.drain()
	r.answer("BGM+313+A1+27'RFF+ACW:2'")
	r.is(first, outbound.Unknown)
	r.is(second, outbound.Unknown)
}

func TestRejectionThatCitesTheInterchangeAsARelatedDocumentIsApplied(t *testing.T) {
	r := newRig(t, "")
	m := r.submit("a", invoic("1", "RE-77"), outbound.Queued)
	r.drain()
	r.answer("BGM+313+U1+27'RFF+ACE:1'ERC+Z10'RFF+ACW:1'RFF+AGO:RE-77'")
	r.is(m, outbound.Unknown)
}

func TestOnlyTheRejectedDocumentMayBeSubmittedAgain(t *testing.T) {
	r := newRig(t, "")
	m := r.submit("a", isa(9, 40, x850("0001", "PO-1"), x850("0001", "PO-2")), outbound.Queued)
	r.drain()
	r.answer("AK1*PO*40~AK9*R*1*1*0*5~")
	r.is(m, outbound.Rejected)
	r.submit("b", x850("0001", "PO-2"), outbound.Held)
	correction := r.submit("c", x850("0001", "PO-1"), outbound.Queued)
	r.answer("AK1*PO*40~AK9*A*1*1*1~")
	r.is(correction, outbound.Held)
}

func TestEveryAcknowledgementOfAnInterchangeIsApplied(t *testing.T) {
	r := newRig(t, "")
	m := r.submit("a", x850("0001", "PO-1"), outbound.Queued)
	r.drain()
	var sets []string
	for i := range 1049 {
		sets = append(sets, fmt.Sprintf("AK1*PO*%d~AK9*A*1*1*1~", i+2))
	}
	r.x12Answer("P", append(sets, "AK1*PO*1~AK9*R*1*1*0*5~")...)
	r.is(m, outbound.Rejected)
}

func TestTestAndProductionAreKeptApart(t *testing.T) {
	r, text := newRig(t, "test: true"), x850("0001", "PO-1")
	test := r.submit("k", text, outbound.Queued)
	_, err := r.try("acme", "p", isa(9, 40, x850("0001", "PO-2")))
	r.refused(err, outbound.CodeInvalid)

	r.configure("")
	production := r.submit("k", text, outbound.Queued)
	if again, err := r.try("acme", "k", text); err != nil || !again.Repeated || again.Message.ID != production.ID || again.Message.Key != "k" {
		t.Fatalf("the repeat gives %+v, %v", again, err)
	}
	r.drain()
	r.x12Answer("T", "AK1*PO*1~AK9*A*1*1*1~", "AK1*PO*2~AK9*A*1*1*1~")
	if r.is(test, outbound.Accepted); !r.is(production, outbound.Delivered).NeedsAttention {
		t.Error("a test acknowledgement of a production message needs no attention")
	}
	if r.answer("AK1*PO*2~AK9*A*1*1*1~"); r.is(production, outbound.Accepted).NeedsAttention {
		t.Error("the accepted message still needs attention")
	}
}

func (r *rig) submitXML() *outbound.Message {
	r.t.Helper()
	text, err := os.ReadFile("../../../../docs/examples/invoice.xml")
	r.check(err)
	return r.submit("xml", string(text), outbound.Queued)
}

func TestUncertainAttemptIsRepeatedOnlyWhileThePartnerRecognisesIt(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		settings, by string
		xml          bool
		outage       time.Duration
		want         outbound.Status
	}{
		"EDIFACT after hours":           {"", "as2", false, 23 * time.Hour, outbound.Delivered},
		"EDIFACT after a day":           {"", "as2", false, 25 * time.Hour, outbound.Unknown},
		"XML over AS4 at once":          {"", "as4", true, time.Minute, outbound.Delivered},
		"XML over AS4 after an outage":  {"", "as4", true, 11 * time.Minute, outbound.Unknown},
		"XML over HTTP":                 {"", "http", true, 0, outbound.Unknown},
		"XML within the partner's time": {"repeat_within: 1h", "http", true, 50 * time.Minute, outbound.Delivered},
	} {
		t.Run(name, func(t *testing.T) {
			r := newRig(t, c.settings)
			r.relay.Target = r.Store.Target(map[string]channel.Channel{"folder": r.channel, c.by: r.channel})
			var m *outbound.Message
			if c.xml {
				m = r.submitXML()
			} else {
				m = r.submit("a", invoic("1", "RE-1"), outbound.Queued)
			}
			r.channel.script = []error{errTimeout}
			r.attempt("acme")
			r.exec(`update outbound_message set progress = progress || '{"channel": "` + c.by + `"}'`)
			r.ahead.Store(int64(c.outage))
			r.drain()
			if m = r.is(m, c.want); m.NeedsAttention != (c.want == outbound.Unknown) || m.NeedsAttention != (len(r.channel.sent) == 1) {
				t.Errorf("%d copies: %+v", len(r.channel.sent), m.Progress)
			}
		})
	}
}

func TestStatusesOfThePreviousReleaseAreChecked(t *testing.T) {
	r := newRig(t, "")
	duplicate, invalid := r.submit("a", x850("0001", "PO-1"), outbound.Queued), r.submit("b", x850("0001", "PO-2"), outbound.Queued)
	r.drain()
	r.answer("TA1*000000001*261128*0914*R*025~")
	r.answer("AK1*PO*2~AK9*R*1*1*0*5~")
	unavailable := r.submit("c", x850("0001", "PO-3"), outbound.Queued)
	r.channel.script = []error{errDown}
	r.attempt("acme")
	r.must(unavailable, outbound.Cancel)
	// The rows as cf09e65e wrote them.
	r.exec(`update outbound_entry set pending = false, entry = replace(entry #- '{acknowledgement,verdicts,0,cause}' #>> '{}',
			'connection refused', 'the server returned 503 Service Unavailable')::jsonb;
		update outbound_document set acceptance = 'rejected' where header->>'number' <> 'PO-3';
		update outbound_message set progress = progress #- '{task,assessed}';
		update outbound_message set status = 'rejected', progress = progress || '{"acceptance": "rejected"}' where status = 'delivered'`)
	r.submit("d", x850("0001", "PO-1"), outbound.Held)
	r.is(duplicate, outbound.Unknown)
	r.is(invalid, outbound.Rejected)
	r.is(unavailable, outbound.Unknown)
}

func TestInvoiceResponseSetsTheStatus(t *testing.T) {
	r := newRig(t, "")
	m := r.submitXML()
	r.drain()
	for _, c := range []struct {
		code string
		want outbound.Status
	}{{"IP", outbound.Delivered}, {"RE", outbound.Rejected}, {"AB", outbound.Rejected}, {"PD", outbound.Unknown}} {
		r.respond(m, c.code, "2026-11-30", "380")
		r.is(m, c.want)
	}
}

// respond delivers an Invoice Response for the number of m.
func (r *rig) respond(m *outbound.Message, code, date, typeCode string) {
	r.t.Helper()
	r.answers++
	r.receive(fmt.Sprintf(`<ApplicationResponse xmlns="%[1]sApplicationResponse-2" xmlns:a="%[1]sCommonAggregateComponents-2"
		xmlns:b="%[1]sCommonBasicComponents-2"><b:ID>R%d</b:ID><b:IssueDate>2026-11-28</b:IssueDate><a:DocumentResponse>
		<a:Response><b:ResponseCode>%s</b:ResponseCode></a:Response><a:DocumentReference><b:ID>%s</b:ID>
		<b:IssueDate>%s</b:IssueDate><b:DocumentTypeCode>%s</b:DocumentTypeCode></a:DocumentReference>
		</a:DocumentResponse></ApplicationResponse>`, "urn:oasis:names:specification:ubl:schema:xsd:", r.answers, code, m.Number, date, typeCode))
}

func TestOnlyACertainRejectionAllowsAResubmission(t *testing.T) {
	r := newRig(t, `duplicate_codes: "186, Z07"`)
	for i, c := range []struct {
		answer   string // EDI segments, or the date and type in an Invoice Response
		rejected bool
	}{
		{"2026-11-27 380", true}, {"2026-11-27 381", false}, {"2025-11-27 380", false},
		{"BGM+313+A#+27'RFF+IV:#'DTM+171:20261127:102'", true},
		{"BGM+313+A#+27'RFF+IV:#'DTM+171:20251127:102'", false},
		{"BGM+313+A#+27'RFF+IV:#'DTM+171:" + r.Store.Now().Format("20060102") + ":102'", true},
		{"BGM+313+A#+27'DOC+381+#'", false},
		{"OTI*TR*IV*#~DTM*003*20261127~", true}, {"OTI*TR*IV*#~DTM*003*20251127~", false}, {"OTI*TR*CM*#~", false},
		{"BGM+313+A#+27'RFF+IV:#'ERC+186::92'", false}, {"BGM+313+A#+27'RFF+IV:#'ERC+18::92'", true},
	} {
		t.Log(c.answer)
		number := fmt.Sprint("RE-", 41+i)
		m := r.submit(number, invoic("1", number), outbound.Queued)
		r.drain()
		if date, typeCode, peppol := strings.Cut(c.answer, " "); peppol {
			r.respond(m, "RE", date, typeCode)
		} else {
			r.answer(strings.ReplaceAll(c.answer, "#", number))
		}
		status, again := outbound.Unknown, outbound.Held
		if c.rejected {
			status, again = outbound.Rejected, outbound.Queued
		}
		r.is(m, status)
		r.submit(number+"-again", invoic("1", number), again)
	}
}

func TestTypeSelectsAmongDocumentsWithOneNumber(t *testing.T) {
	r := newRig(t, "")
	invoice := r.submit("a", invoic("1", "41"), outbound.Queued)
	credit := r.submit("b", strings.Replace(invoic("1", "41"), "BGM+380", "BGM+381", 1), outbound.Queued)
	r.drain()
	r.respond(credit, "RE", "2026-11-27", "381")
	r.is(invoice, outbound.Delivered)
	r.is(credit, outbound.Rejected)
}

func TestInvoiceUnderQueryNeedsAttention(t *testing.T) {
	r := newRig(t, "")
	m := r.submitXML()
	r.drain()
	for _, answer := range []string{"BGM+313+A1+9+UQ'RFF+IV:#'ERC+PRI'", "OTI*TH*IV*#~"} {
		if r.answer(strings.ReplaceAll(answer, "#", m.Number)); !r.is(m, outbound.Delivered).NeedsAttention {
			t.Fatalf("%s needs no attention", answer)
		}
		r.must(m, outbound.Close)
	}
	if r.respond(m, "UQ", "2026-11-30", "380"); !r.is(m, outbound.Delivered).NeedsAttention {
		t.Error("UQ needs no attention")
	}
	if r.respond(m, "AP", "2026-11-30", "380"); r.is(m, outbound.Accepted).NeedsAttention {
		t.Error("the accepted invoice still needs attention")
	}
}
