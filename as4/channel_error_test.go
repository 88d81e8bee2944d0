package as4

import (
	"errors"
	"net/http"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/outbound/channel"
	"github.com/edigw/edigw/internal/store/outbox"
)

func TestUnsignedErrorEndsTheAttemptsWithItsReason(t *testing.T) {
	const soap = `<e:Envelope xmlns:e="http://www.w3.org/2003/05/soap-envelope"><e:Header>
<eb:Messaging xmlns:eb="http://docs.oasis-open.org/ebxml-msg/ebms/v3.0/ns/core/200704/"><eb:SignalMessage><eb:MessageInfo>
<eb:Timestamp>2026-11-28T09:14:00Z</eb:Timestamp><eb:MessageId>error@partner</eb:MessageId></eb:MessageInfo>
<eb:Error errorCode="EBMS:0004" severity="error"><eb:ErrorDetail>Unknown participant</eb:ErrorDetail></eb:Error>
</eb:SignalMessage></eb:Messaging></e:Header><e:Body/></e:Envelope>`
	a := Answered{response: &channel.Response{Header: http.Header{"Content-Type": {soapType}}, Body: []byte(soap)}}
	if err := a.read(); err != nil {
		t.Fatal(err)
	}
	err := (&channel.Message{}).Fail(failureOf(&a, a.judge(&Composed{MessageID: "m@edigw"}, nil)))
	if !errors.Is(err, outbox.ErrInconclusive) || !strings.Contains(err.Error(), "Unknown participant") {
		t.Errorf("got %v", err)
	}
}

func TestSignedErrorProvesOnlyWhatItStates(t *testing.T) {
	var mayHaveArrived error
	for _, c := range []struct {
		signal ErrorSignal
		again  bool
		want   error
	}{
		{ErrorSignal{Code: ConnectionFailure}, true, outbox.ErrNotDone},
		{ErrorSignal{Code: DeliveryFailure}, true, mayHaveArrived},
		{ErrorSignal{Code: DysfunctionalReliability}, true, mayHaveArrived},
		{ErrorSignal{Code: OtherError, Detail: "Unknown participant"}, false, outbox.ErrFinal},
		{ErrorSignal{Code: OtherError, Description: "Duplicate message", Detail: "m@edigw"}, false, outbox.ErrInconclusive},
	} {
		err := (&channel.Message{}).Fail(failureOf(nil, &Refused{Errors: []ErrorSignal{c.signal}, Again: c.again, Proven: true}))
		for _, class := range []error{outbox.ErrNotDone, outbox.ErrFinal, outbox.ErrInconclusive} {
			if errors.Is(err, class) != (class == c.want) {
				t.Errorf("%+v: got %v, want %v", c.signal, err, c.want)
			}
		}
	}
}
