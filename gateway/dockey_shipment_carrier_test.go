package gateway_test

import (
	"os"
	"strings"
	"testing"

	"github.com/edigw/edigw/gateway"
)

func TestSecondAdviceOnOneTransport(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		files, live string
		replaced    string // what is live after the decision replace, if the second advice is held
	}{
		{"recounted-#.x12", "415050", "415051"},
		{"master-bill-#.edi", "415150", "415151"},
		{"shared-pallet-#.edi", "416061 416062", ""},
	} {
		t.Run(c.files, func(t *testing.T) {
			t.Parallel()
			r := newShipmentRig(t)
			for _, n := range []string{"1", "2"} {
				text, err := os.ReadFile("testdata/shipments/" + strings.Replace(c.files, "#", n, 1))
				if err != nil {
					t.Fatal(err)
				}
				deliver(t, r, "", strings.ReplaceAll(string(text), "MILL", "acme"))
			}
			r.wantLiveAdvices(c.live)
			if c.replaced != "" {
				r.decide(gateway.Replace)
				r.wantLiveAdvices(c.replaced)
			}
		})
	}
}
