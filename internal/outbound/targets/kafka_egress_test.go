package targets

import (
	"errors"
	"net/netip"
	"testing"

	"github.com/edigw/edigw/internal/store/outbox"
)

func TestKafkaNeedsTLSUnlessTheBrokerIsListed(t *testing.T) {
	guard, err := NewGuard([]string{"10.1.0.0/16", "1.2.3.4"})
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		address string
		tls     bool
		want    error
	}{
		{"1.2.3.5", false, ErrUnencrypted},
		{"1.2.3.5", true, nil},
		{"1.2.3.4", false, nil},
		{"10.1.0.1", false, nil},
		{"10.2.0.1", false, ErrGuarded},
		{"10.2.0.1", true, ErrGuarded},
	} {
		k := &Kafka{Spec: outbox.KafkaSpec{TLS: c.tls}, Guard: guard}
		if err := k.checkAddress("kafka.example", netip.MustParseAddr(c.address)); !errors.Is(err, c.want) {
			t.Errorf("%s with tls %t: got %v, want %v", c.address, c.tls, err, c.want)
		}
	}
}
