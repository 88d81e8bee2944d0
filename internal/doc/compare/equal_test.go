package compare_test

import (
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/doc/compare"
)

func TestHeaderChangesInEveryMessageType(t *testing.T) {
	for _, messageType := range []string{"INVOIC", "DESADV", "ORDERS", "INVRPT", "DELFOR"} {
		original := "UNB+UNOC:3+A+B+261129:1015+R'UNH+1+" + messageType + ":D:96A:UN+CASE1+1:C'BGM+35+N-1+9'" +
			"DTM+137:202611270800:203'FTX+AAI+++one'UNT+5+1'UNZ+1+R'"
		timeOfDay := compare.Business
		if messageType == "INVOIC" || messageType == "DESADV" {
			timeOfDay = compare.Envelope
		}
		for _, c := range []struct {
			name, before, after string
			want                compare.Class
		}{
			{"text", "+one", "+two", compare.Business},
			{"common access reference", "CASE1", "CASE2", compare.Business},
			{"next part of a transfer", "+1:C", "+2:F", compare.Business},
			{"cancellation", "N-1+9", "N-1+1", compare.Business},
			{"copy", "N-1+9", "N-1+7", compare.Envelope},
			{"time of day", "0800", "1600", timeOfDay},
		} {
			t.Run(messageType+"/"+c.name, func(t *testing.T) {
				changed := strings.Replace(original, c.before, c.after, 1)
				if got := compare.Diff(parse(t, original), parse(t, changed), compare.Names{}).Class; got != c.want {
					t.Errorf("class %s, want %s", got, c.want)
				}
			})
		}
	}
}
