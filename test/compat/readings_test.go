//go:build integration

package compat_test

import (
	"bytes"
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/edigw/edigw/as4"
	"github.com/edigw/edigw/internal/testkit"
	"github.com/edigw/edigw/internal/testkit/release"
)

// Release 0.7 stored a pack size as the quantity of a batch, listed a charge that the total omits, and had no finding for a
// line of free goods.
func TestDocumentsThatAreNowReadDifferentlyAreStillDuplicates(t *testing.T) {
	t.Parallel()
	advice := func(number, quantities string) string {
		segments := "UNH+1+DESADV:D:01B:UN'\nBGM+351+" + number + "+9'\nDTM+137:20261221:102'\nNAD+SU+S1::92'\nCPS+1'\nLIN+1++YEAST:SA'\n" + quantities
		return fmt.Sprintf("UNB+UNOC:3+W00:ZZ+BUYER:ZZ+261222:0900+1'\n%s\nUNT+%d+1'\nUNZ+1+1'\n", segments, strings.Count(segments, "'")+1)
	}
	const invoice = "ISA*00*          *00*          *ZZ*W00            *ZZ*BUYER          *261222*0900*U*00401*000000001*0*P*:~\n" +
		"GS*IN*W00*BUYER*20261222*0900*1*X*004010~\nST*810*0001~\nBIG*20261221*9034**4510~\nN1*VN*MILL SUPPLY*92*V1~\n" +
		"IT1*1*10*EA*2.5**VN*SALT~\nSAC*C*D240***300~\nIT1*2*4*EA*2.5**VN*MALT~\nTDS*4100~\nSAC*C*D240***600~\nSE*9*0001~\n" +
		"GE*1*1~\nIEA*1*000000001~\n"
	payloads := []string{advice("LS-40", "QTY+12:120'PCI+36E'QTY+52:12'GIN+BX+L1'"), advice("LS-41", "QTY+192:6'"), invoice}
	for _, purged := range []bool{false, true} {
		t.Run(fmt.Sprint("payloads purged ", purged), func(t *testing.T) {
			t.Parallel()
			s := newSite(t, testkit.SeventhRelease)
			var stored []response
			for i, payload := range payloads {
				stored = append(stored, s.previous.send(partner, "", inNewEnvelope(payload, 10+i)))
			}
			if purged {
				s.count(`with purged as (delete from payload returning 1) select count(*) from purged`)
			}
			current := s.upgrade()
			for i, payload := range payloads {
				if r := current.send(partner, "", inNewEnvelope(payload, 10+i)); r.State != "posted" || r.Body != stored[i].Body {
					t.Errorf("the retry got %s, want %s", r.Body, stored[i].Body)
				}
				if r := current.send(partner, "", inNewEnvelope(payload, 20+i)); r.State != "absorbed" {
					t.Errorf("the resend got %d %s", r.Status, r.Body)
				}
			}
			if documents, alerts := s.count(`select count(*) from document`), s.count(`select count(*) from drift_alert`); documents != 3 || alerts != 0 {
				t.Errorf("%d documents and %d alerts after the resends, want 3 and none", documents, alerts)
			}
			current.send(partner, "", inNewEnvelope(strings.Replace(invoice, "9034", "9035", 1), 30))
			if got := value[string](s, `select count(fingerprint) || ' ' || count(distinct fingerprint) from document`); got != "2 1" {
				t.Errorf("invoices and their distinct fingerprints: %s, want 2 1", got)
			}
		})
	}
}

// Release 0.7 read every part of an AS4 message. It accepted a JPEG image beside a document, and rejected a BMP image.
func TestAS4MessagesWithAttachmentsKeepTheirResponses(t *testing.T) {
	t.Parallel()
	s := newSite(t, testkit.SeventhRelease)
	s.previous.run(`
kind: Partner
id: mill
organisation: buyer
identifiers: [{qualifier: ZZ, id: MILL}]
as4: {profile: edelivery-1.15, from: {id: "urn:mill"}, to: {id: "urn:home"}, unsigned: accept, unencrypted: accept}
`, nil, "partners", "apply", "-f", "-")
	binary := strings.Repeat("\x01\x02\x80\xfe", 50)
	type message struct {
		ContentType string
		Body        []byte
		Response    string
	}
	compose := func(n int, image string) message {
		text := inNewEnvelope(invoic(fmt.Sprint("R-", n), "W00", "MILL", "20.00", fmt.Sprint(n)), n)
		c, err := as4.Compose(&as4.UserMessage{
			MessageInfo:   as4.MessageInfo{Timestamp: time.Now(), MessageID: fmt.Sprint(n, "@mill.example")},
			From:          as4.Party{ID: "urn:mill", Role: as4.InitiatorRole},
			To:            as4.Party{ID: "urn:home", Role: as4.ResponderRole},
			Collaboration: as4.CollaborationInfo{Service: "urn:x", Action: "Store", ConversationID: "c1"},
		}, []as4.Payload{as4.Bytes([]byte(image), "application/octet-stream"), as4.Bytes([]byte(text), "application/edifact")}, nil, nil)
		if err != nil {
			t.Fatal(err)
		}
		body, err := io.ReadAll(c.Body())
		if err != nil {
			t.Fatal(err)
		}
		return message{ContentType: c.ContentType, Body: body}
	}
	push := func(p *process, m message) string {
		resp, err := http.Post(p.gateway.Ingress+"/as4", m.ContentType, bytes.NewReader(m.Body))
		if err != nil {
			t.Fatal(err)
		}
		defer resp.Body.Close()
		body, err := io.ReadAll(resp.Body)
		if err != nil {
			t.Fatal(err)
		}
		return string(body)
	}
	var stored []message
	for i, c := range []struct{ image, want string }{{"\xff\xd8\xff" + binary + "\xff\xd9", "Receipt>"}, {"BM" + binary, "EBMS:0004"}} {
		m := release.Step(s.session, "push "+c.image, func() message {
			m := compose(2+i, c.image)
			m.Response = push(s.previous, m)
			return m
		})
		if !strings.Contains(m.Response, c.want) {
			t.Fatalf("release 0.7 responded without %s: %s", c.want, m.Response)
		}
		stored = append(stored, m)
	}
	current := s.upgrade()
	for _, m := range stored {
		if got := push(current, m); got != m.Response {
			t.Errorf("the retry got\n%s\nwant\n%s", got, m.Response)
		}
	}
	if got := push(current, compose(4, "BM"+binary)); !strings.Contains(got, "Receipt>") {
		t.Errorf("a new message with a BMP image got %s", got)
	}
	if got := value[string](s, `select string_agg(number, ' ' order by number) from document`); got != "R-2 R-4" {
		t.Errorf("posted %s, want R-2 R-4", got)
	}
}
