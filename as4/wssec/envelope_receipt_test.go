package wssec

import "testing"

func TestOnlyAReceiptMayContainACopyOfAHeader(t *testing.T) {
	for content, valid := range map[string]bool{
		"<eb:Receipt><eb:Messaging/></eb:Receipt>": true,
		"<eb:Messaging/><eb:Receipt/>":             false,
		"<eb:Receipt/><eb:Messaging/>":             false,
		"<eb:Receipt/><other><s:Body/></other>":    false,
	} {
		_, err := Read([]byte(`<s:Envelope xmlns:s="` + SOAP12 + `" xmlns:eb="` + EBMS3 + `"><s:Header><eb:Messaging><eb:SignalMessage>` +
			content + `</eb:SignalMessage></eb:Messaging></s:Header><s:Body/></s:Envelope>`))
		if (err == nil) != valid {
			t.Errorf("%s: %v", content, err)
		}
	}
}
