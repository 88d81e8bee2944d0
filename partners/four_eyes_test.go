package partners_test

import (
	"testing"

	"github.com/edigw/edigw/partners"
)

func TestPartnersInheritDualApprovalFromTheOrganisation(t *testing.T) {
	t.Parallel()
	s, _ := newStore(t)
	expect := func(id, want string) {
		t.Helper()
		if got := get(t, s, id).Policy.FourEyes; got != want {
			t.Errorf("four_eyes of %s is %q, want %q", id, got, want)
		}
	}
	apply(t, s, north+partner("earlier"))
	// The command line reads a file and sends it rewritten.
	text, err := partners.Write(specs(t, "partners.yaml", "kind: Organisation\nid: north\nfour_eyes: off\n"+
		"---\n{kind: Partner, id: silent, organisation: north}\n"+
		"---\n{kind: Partner, id: explicit, organisation: north, four_eyes: invoices}\n"))
	if err != nil {
		t.Fatal(err)
	}
	apply(t, s, string(text))
	expect("silent", "off")
	expect("explicit", "invoices")
	expect("earlier", "invoices")
	if changes := apply(t, s, string(text)); len(changes) > 0 {
		t.Errorf("applying the file again changed %v", changes)
	}
}
