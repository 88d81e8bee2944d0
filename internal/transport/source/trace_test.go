package source

import "testing"

func TestTraceparentComesFromHeadersOrTheCloudEvent(t *testing.T) {
	t.Parallel()
	structured := map[string]string{"content-type": "application/cloudevents+json; charset=UTF-8"}
	for name, c := range map[string]struct {
		headers    map[string]string
		body, want string
	}{
		"none":                    {nil, `{"traceparent": "body"}`, ""},
		"header":                  {map[string]string{"traceparent": " hop "}, "", "hop"},
		"Kafka binding":           {map[string]string{"ce_traceparent": "origin"}, "", "origin"},
		"AMQP binding":            {map[string]string{"cloudevents_traceparent": "origin"}, "", "origin"},
		"header before attribute": {map[string]string{"traceparent": "hop", "ce_traceparent": "origin"}, "", "hop"},
		"structured":              {structured, `{"id": "1", "traceparent": "origin", "data": "UNB"}`, "origin"},
		"structured, not text":    {structured, `{"traceparent": 7}`, ""},
		"structured, not JSON":    {structured, `UNB+UNOC:3`, ""},
	} {
		if got := (&Record{Headers: c.headers, Body: []byte(c.body)}).traceparent(); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}
