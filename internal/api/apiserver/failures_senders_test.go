package apiserver

import (
	"testing"

	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/api/locale"
	"github.com/edigw/edigw/internal/api/queue"
	"github.com/edigw/edigw/partners"
)

func TestAMissingAS2NameOfOursIsTheCause(t *testing.T) {
	t.Parallel()
	var sender gateway.UnknownSender
	sender.Transport, sender.To = "as2", "NORTH"
	detail, _ := queue.ExplainKnownSender(sender, &partners.Partner{ID: "dune"}, nil)
	if want := locale.Say("failures.no_as2_name", "dune"); detail != want {
		t.Errorf("got %q, want %q", detail, want)
	}
}
