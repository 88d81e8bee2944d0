//go:build integration

package cli

import (
	"encoding/base64"
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"
)

func TestAKeyOfAnotherAS4ProfileIsNoSuccessor(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		profile            string
		rsaDays, curveDays string
		expiring           string // the label of the signing key that ends in ten days; "" if the partner needs none such
	}{
		{"edelivery-1.15", "10", "700", "rsa"},
		{"edelivery-2.0", "700", "10", "ed25519"},
		{"edelivery-2.0", "10", "700", ""},
	} {
		t.Run(fmt.Sprintf("%s with an RSA key for %s days", c.profile, c.rsaDays), func(t *testing.T) {
			t.Parallel()
			g := serveGateway(t)
			ownCertificate(t, g.dir, "acme")
			g.must(nil, "partners", "apply", "-f", g.write("partners.yaml", "{kind: Organisation, id: north}\n---\n"+
				"{kind: Partner, id: acme, organisation: north, certificates: [{label: acme, file: acme.pem, purposes: [as4_sign]}], "+
				"as4: {profile: "+c.profile+", from: {id: acme}, to: {id: north}}}\n"))
			env := []string{"EDIGW_DATA_DIR=" + g.dir, "EDIGW_DATABASE_URL=" + g.url,
				"EDIGW_MASTER_KEY_FILE=" + g.write("master", base64.StdEncoding.EncodeToString(make([]byte, 32)))}
			keys := func(args ...string) ran {
				t.Helper()
				r := edigw(t, "", env, append([]string{"keys"}, args...)...)
				if r.code != exitOK {
					t.Fatalf("%v: exit %d %s", args, r.code, r.stderr)
				}
				return r
			}
			create := func(label, algorithm, purposes, days string, more ...string) {
				keys(append([]string{"create", "north", label, "--algorithm", algorithm, "--for", purposes, "--days", days, "--name", "north"}, more...)...)
			}
			create("rsa", "rsa-2048", "as4_sign,as4_decrypt", c.rsaDays)
			create("ed25519", "ed25519", "as4_sign", c.curveDays, "--sign-from", "now")
			create("x25519", "x25519", "as4_decrypt", c.curveDays)

			warns := c.expiring != ""
			queue := g.must(nil, "queue", "--kind", "warning").out
			if got := regexp.MustCompile(`Certificate (rsa|ed25519) expires`).FindStringSubmatch(queue); (got != nil) != warns || warns && got[1] != c.expiring {
				t.Errorf("the queue is:\n%s", queue)
			}
			doctor := edigw(t, "", env, "doctor").out
			_, metrics := g.get("/metrics")
			for _, purpose := range []string{"as4_sign", "as4_decrypt"} {
				if strings.Contains(doctor, "north has no "+purpose+" key valid after") != warns {
					t.Errorf("%s: doctor reports:\n%s", purpose, doctor)
				}
				_, rest, _ := strings.Cut(metrics, `edigw_key_expiry_timestamp_seconds{organisation="north",purpose="`+purpose+`"} `)
				value, _, _ := strings.Cut(rest, "\n")
				if end, err := strconv.ParseFloat(value, 64); err != nil || (end < float64(time.Now().AddDate(0, 0, 11).Unix())) != warns {
					t.Errorf("%s: the metric is %q", purpose, value)
				}
			}
			needsRSA := c.profile == "edelivery-1.15"
			if list := keys("list").out; strings.Contains(list, "no longer signs") == needsRSA {
				t.Errorf("the keys are:\n%s", list)
			}
			if said := keys("retire", "north", "rsa").stderr; strings.Contains(said, "now has no key for as4_sign, as4_decrypt") != needsRSA {
				t.Errorf("retiring the RSA key reports: %s", said)
			}
		})
	}
}
