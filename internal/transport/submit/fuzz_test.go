package submit

import (
	"bytes"
	"errors"
	"io"
	"testing"
	"time"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/format/formats"
	"github.com/edigw/edigw/internal/outbound"
	"github.com/edigw/edigw/partners"
)

// onePartner is a directory in which every address belongs to one partner and its organisation.
type onePartner struct{ partner *partners.Partner }

func (d onePartner) Partner(string) *partners.Partner       { return d.partner }
func (d onePartner) BySender(edi.Party) []*partners.Partner { return []*partners.Partner{d.partner} }
func (d onePartner) IsOurs(string, edi.Party) bool          { return true }
func (d onePartner) Addresses(string) []partners.Identifier { return d.partner.Identifiers }
func (d onePartner) Addressed(...edi.Party) []string        { return []string{d.partner.Organisation} }

// FuzzPrepare checks that any input is either refused, or becomes an interchange that is
// accepted unchanged when it is submitted again, with a control number in every slot.
func FuzzPrepare(f *testing.F) {
	for _, seed := range []string{
		"UNH+1+ORDCHG:D:96A:UN'BGM+230+Rö?'1+9'UNT+3+1'",
		"UNA:+.? ~\r\nUNH+1+ORDCHG:D:96A:UN~\r\nBGM+230+1*2+9~\r\nUNT+3+1~\r\n\x1a",
		"ST*860*0001\nBCH*04*SA*PO-1***20261127\nSE*3*0001\n",
		"UNB+UNOC:3+A:14+B:14+261128:0914+X?+1'UNH+1+ORDCHG:D:96A:UN'BGM+230+1+9'UNT+3+1'UNZ+1+X?+1'",
	} {
		f.Add([]byte(seed), false)
		f.Add([]byte(seed), true)
	}
	f.Fuzz(func(t *testing.T, text []byte, unicode bool) {
		p := &partners.Partner{ID: "acme", Identifiers: []partners.Identifier{{Qualifier: "ZZ", ID: "ACME"}}, Send: partners.Sending{By: "folder"}}
		if unicode {
			p.Send.Charset = "UNOW"
		}
		s := &Service{Store: &outbound.Store{Now: time.Now}, Directory: onePartner{p}, Formats: formats.All(nil), Spool: &gateway.Spool{}}
		prepare := func(text []byte) (*outbound.Prepared, []byte, error) {
			j := &job{Service: s, partner: p}
			defer j.close()
			in, err := j.prepare(t.Context(), &gateway.Spooled{Payload: edi.Bytes(text), Blank: len(bytes.TrimSpace(text)) == 0})
			if err != nil {
				return nil, nil, err
			}
			content, err := io.ReadAll(in.Content)
			return in, content, err
		}
		in, content, err := prepare(text)
		if _, refused := errors.AsType[*outbound.Refusal](err); refused {
			return
		}
		if err != nil {
			t.Fatal(err)
		}
		for _, slot := range in.Slots {
			if value := content[slot.Offset:][:slot.Length]; in.Assign && !sameNumber(string(value), placeholder) {
				t.Errorf("the slot at %d holds %q", slot.Offset, value)
			}
		}
		if _, again, err := prepare(content); err != nil || !bytes.Equal(again, content) {
			t.Errorf("%q became %q, and then %q, %v", text, content, again, err)
		}
	})
}
