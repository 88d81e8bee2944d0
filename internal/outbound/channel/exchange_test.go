package channel_test

import (
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/outbound/channel"
)

func TestAResponseWithoutAReceiptNamesTheLikelyCausesOfItsStatus(t *testing.T) {
	for status, cause := range map[int]string{302: "Redirects", 401: "credentials", 403: "IP address", 404: "URL", 415: "content type", 502: "proxy"} {
		r := &channel.Response{Status: status, Body: []byte("No")}
		if got := r.Explained(); !strings.HasPrefix(got, r.String()) || !strings.Contains(got, cause) {
			t.Errorf("%d: %q, want the response and %q", status, got, cause)
		}
	}
}
