package server

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"time"

	"github.com/edigw/edigw/as2"
	"github.com/edigw/edigw/as4"
	"github.com/edigw/edigw/internal/outbound/channel"
	"github.com/edigw/edigw/internal/outbound/targets"
	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/internal/transport/source/sftp"
	"github.com/edigw/edigw/partners"
)

// channels returns the channels for outbound documents, by the name used in send.by.
func (s *Server) channels() (map[string]channel.Channel, error) {
	secrets := targets.Secrets{Dir: s.config.SecretsDir, Env: s.config.LookupEnv}
	client := s.partnerClient(0) // each channel sets a timeout that depends on the size of the message
	channels := map[string]channel.Channel{
		"as2":    &as2.Channel{Sender: s.keyring().AS2Sender(client)},
		"as4":    &as4.Channel{Pusher: s.keyring().AS4Pusher(), Private: s.egress.Private, HTTP: client},
		"http":   &targets.HTTPChannel{Secret: secrets.Secret, Guard: s.egress, Client: client, Now: s.clock.Now},
		"sftp":   &sftp.Channel{Secret: secrets.Secret, Dial: s.egress.DialContext, Hook: s.hook},
		"folder": noSendDir{},
	}
	if s.config.SendDir != "" {
		folder := &targets.Folder{Dir: s.config.SendDir, Hook: s.hook}
		if err := folder.Open(); err != nil {
			return nil, fmt.Errorf("--send-dir: %w", err)
		}
		channels["folder"] = targets.FolderChannel{Folder: folder}
	}
	return channels, nil
}

// partnerClient returns an HTTP client that enforces the egress policy and can apply a partner's connection settings.
func (s *Server) partnerClient(timeout time.Duration) *http.Client {
	secrets := targets.Secrets{Dir: s.config.SecretsDir, Env: s.config.LookupEnv}
	return channel.WithEndpoints(s.egress.Client(timeout), secrets.Secret, s.egress.Private)
}

// noSendDir is the folder channel of a process without --send-dir.
type noSendDir struct{}

var errNoSendDir = errors.New("the partner's send.by is \"folder\", but the gateway has no --send-dir")

func (noSendDir) Send(context.Context, *partners.Partner, *channel.Message) (channel.Receipt, error) {
	return channel.Receipt{}, fmt.Errorf("%w: %w", outbox.ErrNotDone, errNoSendDir)
}

func (noSendDir) Ask(context.Context, *partners.Partner, *channel.Message) (outbox.Outcome, error) {
	return outbox.CannotKnow, errNoSendDir
}

// notifyAS2 returns the as2.Handler.Notify function, which matches an asynchronous MDN to an acknowledgement or else to
// a document.
func (s *Server) notifyAS2(settle channel.Settle) func(context.Context, *partners.Partner, *as2.Notification, *as2.Opened) (bool, error, error) {
	acknowledgements, documents := s.as2Acknowledgements(), &as2.Channel{Settle: settle}
	return func(ctx context.Context, p *partners.Partner, n *as2.Notification, m *as2.Opened) (awaited bool, why, err error) {
		if awaited, why, err = acknowledgements.Notify(ctx, p, n, m); awaited || err != nil {
			return awaited, why, err
		}
		return documents.Notify(ctx, p, n, m)
	}
}
