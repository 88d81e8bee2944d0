package gateway_test

import (
	"fmt"
	"runtime"
	"strings"
	"time"

	"github.com/edigw/edigw/gateway"
)

// large returns an interchange of about 8 MiB with few messages, each with a thousand free texts.
func large(ref string, amounts ...string) string {
	ms := make([]message, len(amounts))
	for i := range ms {
		ms[i] = message{number: fmt.Sprintf("L-%d", i), amount: amounts[i]}
	}
	text := interchange(ref, ms...)
	free := strings.Repeat("FTX+AAI+++"+strings.Repeat("SAFE STOWAGE ", 30)[:350]+"'", 1000)
	text = strings.ReplaceAll(text, "DTM+137:20261127:102'", "DTM+137:20261127:102'"+free)
	return strings.ReplaceAll(text, "UNT+15+", "UNT+1015+")
}

// deliverSpooled sends a payload through a spool file.
func (r *rig) deliverSpooled(text string) *gateway.Receipt {
	r.t.Helper()
	in, err := (&gateway.Spool{Dir: r.t.TempDir()}).Take(nil, strings.NewReader(text), int64(len(text)), int64(len(text)))
	if err != nil {
		r.t.Fatal(err)
	}
	rec, err := r.Receive(r.t.Context(), &gateway.Delivery{Transport: "http", Partner: r.by["acme"], Payload: in.Payload, SHA256: in.SHA256,
		Received: time.Now(), Render: render, WithAcknowledgement: true})
	if err := in.Close(); err != nil {
		r.t.Error(err)
	}
	if err != nil {
		r.t.Fatal(err)
	}
	return rec
}

// lives returns the size of the live heap in bytes.
func lives() int64 {
	runtime.GC()
	runtime.GC() // a second collection empties sync.Pool
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	return int64(m.HeapAlloc)
}
