package submit

import (
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/outbound"
	"github.com/edigw/edigw/partners"
)

func TestConversationIDHasAtMost255Bytes(t *testing.T) {
	for length, accepted := range map[int]bool{255: true, 256: false} {
		var in outbound.Prepared
		in.Partner = &partners.Partner{ID: "forge", Send: partners.Sending{By: "as4"}}
		err := chooseConversation(&in, Request{ConversationID: strings.Repeat("c", length), RefToMessageID: strings.Repeat("m", 1000)})
		if (err == nil) != accepted || (in.Chosen.ConversationID != nil) != accepted {
			t.Errorf("%d bytes: got %v", length, err)
		}
	}
}
