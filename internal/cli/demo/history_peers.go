package demo

import (
	"encoding/json"
	"io"
	"net"
	"net/http"
	"strings"
	"sync"
	"time"

	"github.com/edigw/edigw/internal/store/outbox"
)

// peers plays the systems that the gateway calls, on loopback: a reporting webhook and the suppliers' order endpoints.
type peers struct {
	url    string
	server *http.Server

	mu        sync.Mutex
	documents map[string]string // the ID of the webhook's latest document with a number
	refused   string            // the number of a document whose event the webhook rejects
}

func startPeers() (*peers, error) {
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return nil, err
	}
	p := &peers{url: "http://" + ln.Addr().String(), documents: map[string]string{}}
	mux := http.NewServeMux()
	mux.HandleFunc("POST /reporting/events", p.takeEvent)
	mux.HandleFunc("POST /orders/{supplier}", func(w http.ResponseWriter, r *http.Request) {
		if _, err := io.Copy(io.Discard, r.Body); err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
		}
	})
	p.server = &http.Server{Handler: mux, ReadHeaderTimeout: 10 * time.Second}
	go func() { _ = p.server.Serve(ln) }() // it returns when the server is closed
	return p, nil
}

func (p *peers) takeEvent(w http.ResponseWriter, r *http.Request) {
	var event struct {
		Type string `json:"type"`
		Data struct {
			ID     string `json:"document_id"`
			Number string `json:"number"`
		} `json:"data"`
	}
	if err := json.NewDecoder(r.Body).Decode(&event); err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if strings.HasSuffix(event.Type, outbox.DocumentCreated) && event.Data.Number != "" {
		if event.Data.Number == p.refused {
			http.Error(w, "Unknown cost centre", http.StatusUnprocessableEntity)
			return
		}
		p.documents[event.Data.Number] = event.Data.ID
	}
	w.WriteHeader(http.StatusNoContent)
}

// document returns the ID of the webhook's latest document with the given number, or "".
func (p *peers) document(number string) string {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.documents[number]
}

// refuse makes the webhook reject the document with the given number.
func (p *peers) refuse(number string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.refused = number
}
