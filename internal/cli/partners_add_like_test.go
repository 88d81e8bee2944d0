//go:build integration

package cli

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/edigw/edigw/internal/testkit"
	"github.com/edigw/edigw/partners"
)

func TestAKnownSupplierIsAddedToAnotherOrganisation(t *testing.T) {
	t.Parallel()
	g, _, _ := serveSecured(t)
	add := func(code int, line string) {
		t.Helper()
		requireExitCode(t, code, g.do(argumentsOf("edigw partners add "+line)...))
	}
	spec := func(id string) *partners.PartnerSpec {
		t.Helper()
		specs, err := partners.Reader{}.Read("", []byte(g.must(nil, "partners", "export", id).out))
		if err != nil {
			t.Fatal(err)
		}
		return specs[len(specs)-1].Partner
	}
	closed, err := testkit.ReserveAddress()
	if err != nil {
		t.Fatal(err)
	}
	certificate, _ := testkit.Certificate(t, t.TempDir(), "acme")
	add(exitOK, "acme --name Acme --identifier ZZ:ACME --organisation alpha --our-identifier ZZ:ALPHA --our-as2-id ALPHA --live --receive 810 "+
		"--as2-id ACME --as2-url https://"+closed+"/as2 --certificate "+certificate+" --set reading.charset=GBK --set as2.encryption=required "+
		"--set control_reference=unreliable --set advise_by=as2 --set advise_findings=true --set checks.guide-rule=refuse")

	const beta = " --organisation beta --our-identifier ZZ:BETA"
	add(exitFailed, "acme-2 --like acme --organisation alpha")
	add(exitFailed, "acme-beta --like acne --our-as2-id BETA"+beta)
	add(exitUsage, "acme-beta --like acme"+beta)
	add(exitOK, "acme-beta --like acme --our-as2-id BETA --set as2.encryption=optional"+beta)
	want, got := spec("acme"), spec("acme-beta")
	want.ID = "acme-beta"
	want.Organisation = "beta"
	want.Stage = partners.StageTesting
	want.AS2.Send.From = "BETA"
	want.AS2.Encryption = "optional"
	want.AdviseBy = "none"
	want.AdviseFindings = false
	want.Checks = partners.Defaults().Checks
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("settings (-want +got):\n%s", diff)
	}

	add(exitOK, "bolt --identifier ZZ:BOLT --organisation alpha --as4-id urn:bolt --our-as4-id urn:alpha "+
		"--as4-url https://"+closed+"/as4 --as4-service urn:s --as4-action Deliver")
	add(exitUsage, "bolt-beta --like bolt --organisation beta")
	add(exitOK, "bolt-beta --like bolt --organisation beta --our-as4-id urn:beta")
	as4 := spec("bolt").AS4
	as4.To.ID = "urn:beta"
	if diff := cmp.Diff(as4, spec("bolt-beta").AS4); diff != "" {
		t.Errorf("AS4 settings (-want +got):\n%s", diff)
	}
}
