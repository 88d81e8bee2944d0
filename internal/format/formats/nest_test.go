package formats_test

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/edi/structure"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/format/codec"
	"github.com/edigw/edigw/internal/format/formats"
	"github.com/edigw/edigw/internal/format/readers"
)

func TestGenericMessagesAreNestedByTheirTable(t *testing.T) {
	t.Parallel()
	tables, err := structure.BuiltIn()
	if err == nil {
		tables, err = tables.With("own", strings.NewReader("syntax edifact\ndirectory D 96A\nmessage RECADV\nBGM M 1\n"+
			"group 1 C 99\nCPS M 1\ngroup 2 C 99\nLIN M 1\nQTY C 9\nend\nend\nCNT C 1\nend\n"))
	}
	if err != nil {
		t.Fatal(err)
	}
	for messageType, want := range map[string]string{
		"REMADV": "null",
		"RECADV": `{"segments":{"BGM":[["BGM","632","R1"]],"CNT":[["CNT",["2","3"]]],"UNH":[["UNH","1",["RECADV","D","96A","UN"]]],` +
			`"UNT":[["UNT","11","1"]]},"groups":{"1":[{"segments":{"CPS":[["CPS","1"]]},"groups":{"2":[` +
			`{"segments":{"LIN":[["LIN","1"]],"QTY":[["QTY",["194","5"]],["QTY",["21","6"]]]}},{"segments":{"LIN":[["LIN","2"]]}}]}},` +
			`{"segments":{"CPS":[["CPS","2"]]},"groups":{"2":[{"segments":{"LIN":[["LIN","3"]]}}]}}]}}`,
	} {
		p := edi.Bytes([]byte("UNB+UNOC:3+A+B+261210:0900+1'UNH+1+" + messageType + ":D:96A:UN'BGM+632+R1'CPS+1'LIN+1'" +
			"QTY+194:5'QTY+21:6'LIN+2'CPS+2'LIN+3'CNT+2:3'UNT+11+1'UNZ+1+1'"))
		f, reading := formats.EDIFACT(tables), codec.Reading{}
		var d *model.Document
		ic, err := f.Split(p, 0, reading)
		if err == nil {
			err = f.Scan(p, ic, reading, func(i int, b *edi.Body) error {
				d, _ = readers.Map(ic, i, b, nil)
				return f.Nest(ic, i, b, reading, d)
			})
		}
		if err != nil {
			t.Fatal(err)
		}
		if got, _ := json.Marshal(d.Detail.Tree); string(got) != want {
			t.Errorf("%s:\n got %s\nwant %s", messageType, got, want)
		}
	}
}
