//go:build integration

package compat_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/testkit"
)

func transactionSet(reference int, group, set string) string {
	return fmt.Sprintf("ISA*00*          *00*          *ZZ*W00            *ZZ*BUYER          *261222*0900*U*00401*%09d*0*P*>~"+
		"GS*%s*W00*BUYER*20261222*0900*1*X*004010~%sSE*%d*0001~GE*1*1~IEA*1*%09[1]d~", reference, group, set, strings.Count(set, "~")+1)
}

// Release 0.7 posted or absorbed some of these resends, which are now held.
func TestResendsThatAnEarlierReleaseDecidedKeepTheirResponses(t *testing.T) {
	t.Parallel()
	const (
		invoice = "ST*810*0001~BIG*20261201*5501~N1*RE*Mill*92*R1~IT1*1*10*EA*2.5**VN*FLOUR~TDS*2500~"
		advice  = "ST*856*0001~BSN*00*R7*20261201*0830~HL*1**S~HL*2*1*P~REF*CN*TRUCK12~HL*3*2*I~LIN**VN*FLOUR~SN1**10*EA~"
	)
	edit := func(text string, oldNew ...string) string { return strings.NewReplacer(oldNew...).Replace(text) }
	payloads := []string{
		transactionSet(1, "IN", invoice),
		transactionSet(2, "IN", edit(invoice, "Mill*92*R1", "Quay*92*R2")),
		transactionSet(3, "SH", advice),
		transactionSet(4, "SH", edit(advice, "20261201", "20261208")),
		transactionSet(1, "IN", edit(invoice, "5501", "RE-5501")),
	}
	s := newSite(t, testkit.SeventhRelease)
	var retried []response
	for _, payload := range payloads {
		s.previous.send(partner, "", payload)
		retried = append(retried, s.previous.send(partner, "", payload))
	}

	current := s.upgrade()
	for i, payload := range payloads {
		if got := current.send(partner, "", payload); got != retried[i] {
			t.Errorf("the retry of payload %d gets %+v, want %+v", i+1, got, retried[i])
		}
	}
	for i, c := range []struct{ group, set, want string }{
		{"IN", invoice, "absorbed"},
		{"IN", edit(invoice, "Mill*92*R1", "Dock*92*R3"), "held"},
		{"SH", advice, "absorbed"},
		{"SH", edit(advice, "20261201", "20261215"), "held"},
		{"SH", edit(advice, "R7", "R8"), "held"},
	} {
		if got := current.send(partner, "", transactionSet(10+i, c.group, c.set)).State; got != c.want {
			t.Errorf("%s is %s, want %s", c.set, got, c.want)
		}
	}
	current.run("", nil, "partners", "set", partner, "control_reference=unreliable")
	if got := current.send(partner, "", payloads[4]); got.Status != http.StatusUnprocessableEntity {
		t.Errorf("a setting releases the renumbered resend: %+v", got)
	}
}
