package dropfolder_test

import (
	"testing"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/format/formats"
	"github.com/edigw/edigw/internal/transport/dropfolder"
)

func TestSubmissionIsCompleteOnlyAtItsEnd(t *testing.T) {
	for _, text := range []string{
		"UNH+1+INVOIC:D:96A:UN'BGM+380+RE-1+9'FTX+AAI+++UNT?+3?+1?' is text'UNT+4+1'",
		"UNA:+.? 'UNH+A-1+INVOIC:D:96A:UN'\r\nBGM+380+RE-1+9'\r\nUNT+3+A-1'",
		"ST*850*0001~BEG*00*SA*PO-1**20261127~N1*SE*12*34~SE*4*0001~",
		"ST*850*0001\nBEG*00*SA*PO-1**20261127\nSE*3*0001\n",
		`{"class": "order", "lines": [{"description": "}"}], "detail": {}}`,
	} {
		for n := range len(text) + 1 {
			state, err := dropfolder.Inspect(edi.Bytes([]byte(text[:n])), formats.All(nil))
			if err != nil || (state == dropfolder.Complete) != (n == len(text)) || state == dropfolder.Text {
				t.Errorf("%q is in state %d, %v", text[:n], state, err)
			}
		}
	}
}
