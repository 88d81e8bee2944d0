package server

import (
	"context"
	"net/http"

	"github.com/edigw/edigw/as2"
	"github.com/edigw/edigw/as4"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/transport/httpin"
)

// receiveFunc processes one delivery. It has the signature of [gateway.Gateway.Receive].
type receiveFunc func(context.Context, *gateway.Delivery) (*gateway.Receipt, error)

// newIngress builds the partner-facing handler from the result of TransportPaths. It also returns the AS2 handler,
// which the API uses for dry runs.
func (s *Server) newIngress(receive receiveFunc, paths map[string]string) (http.Handler, *as2.Handler) {
	overAS2 := s.newAS2Handler(receive)
	overAS4 := s.newAS4Handler(receive)
	overHTTP := s.newHTTPHandler(receive)
	routes := httpin.Routes(overHTTP)
	routes.Method(http.MethodPost, httpin.Pattern, s.traced(httpin.Transport, overHTTP))
	for path, transport := range paths {
		if transport == as2.Transport {
			routes.Handle(path, s.traced(transport, overAS2))
		} else {
			routes.Method(http.MethodPost, path, s.traced(transport, overAS4))
		}
	}
	return routes, overAS2
}

func (s *Server) newHTTPHandler(receive receiveFunc) *httpin.Handler {
	g, directory := s.gateway, s.Admin.directory
	return &httpin.Handler{
		ByToken: directory.ByToken, ByCertificate: directory.ByCertificate, Partner: directory.Partner, Client: s.proxies.Of,
		Receive: receive, Pace: g.Pace, Admit: g.Admit, Reserve: g.Reserve, Spool: g.Spool,
		Limits:  httpin.Limits{MaxBody: s.config.MaxBody},
		Metrics: s.metrics, Now: s.clock.Now, Log: s.log,
	}
}

func (s *Server) newAS2Handler(receive receiveFunc) *as2.Handler {
	g, c := s.gateway, &s.config
	return &as2.Handler{
		ByName: s.Admin.directory.ByAS2, Client: s.proxies.Of, UnknownBy403: c.UnknownAS2 == "403",
		Keys: s.keyring().AS2Keys, NamedKey: s.keyring().as2NamedKey,
		Notify: s.notifyAS2(s.submissions.Store.Settle), Leads: startsInterchange(g.Formats),
		Receive: receive, Admit: g.AdmitUnproved, Reserve: g.ReserveUnproved, Spool: g.Spool,
		Limits:  c.as2Limits(),
		Metrics: s.metrics, Now: s.clock.Now, Log: s.log,
	}
}

func (s *Server) newAS4Handler(receive receiveFunc) *as4.Handler {
	g, ring := s.gateway, s.keyring()
	return &as4.Handler{
		ByParties: s.Admin.directory.ByAS4, Client: s.proxies.Of,
		Signers: ring.AS4Signers, NamedSigner: ring.as4NamedSigner, Decrypters: ring.as4Decrypters, Leads: startsInterchange(g.Formats),
		Receive: receive, Admit: g.AdmitUnproved, Reserve: g.ReserveUnproved, Spool: g.Spool,
		Limits:  as4.Limits{MaxBody: s.config.MaxBody},
		Metrics: s.metrics, Now: s.clock.Now, NewID: s.clock.NewID, Log: s.log,
	}
}

func (s *Server) keyring() Keyring { return Keyring{s.Admin.ring, s.clock.Now} }
