package main

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"net/http"
	"net/http/httptest"
	"testing"
)

func TestRequestAfterATimeoutUsesANewConnection(t *testing.T) {
	t.Parallel()
	ctx, timeOut := context.WithCancel(t.Context())
	dead := make(chan string, 1)
	s := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/api/v1/stalled" {
			dead <- r.RemoteAddr
			timeOut()
			<-r.Context().Done()
			return
		}
		fmt.Fprintf(w, "%q", r.RemoteAddr)
	}))
	s.EnableHTTP2 = true
	s.TLS = &tls.Config{NextProtos: []string{"h2", "http/1.1"}}
	s.StartTLS()
	defer s.Close()
	g := &gateway{url: s.URL, http: newClient()}
	roots := x509.NewCertPool()
	roots.AddCert(s.Certificate())
	g.http.Transport.(*http.Transport).TLSClientConfig = &tls.Config{RootCAs: roots}
	var from string
	if err := g.get(ctx, "/stalled", &from); err == nil || len(dead) == 0 {
		t.Fatalf("the first request ended with %v", err)
	}
	if err := g.get(t.Context(), "/next", &from); err != nil || from == <-dead {
		t.Errorf("the next request came from %s: %v", from, err)
	}
}
