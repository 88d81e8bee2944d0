package server

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"os"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/edigw/edigw/as2"
	"github.com/edigw/edigw/as4"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/locale"
	"github.com/edigw/edigw/internal/api/status"
	"github.com/edigw/edigw/internal/outbound/channel"
	"github.com/edigw/edigw/internal/outbound/targets"
	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/internal/transport/source/sftp"
	"github.com/edigw/edigw/partners"
)

const channelTestTimeout = 20 * time.Second

// testChannel tests the channel through which documents are sent to p, without storing or retrying anything.
func (s *Server) testChannel(ctx context.Context, p *partners.Partner) api.ChannelTest {
	ctx, cancel := context.WithTimeout(ctx, channelTestTimeout)
	defer cancel()
	channels, err := s.channels() // new ones, so that the test shares no connection with the workers
	if err != nil {
		return api.ChannelTest{Detail: err.Error()}
	}
	probe := &channel.Message{ID: s.clock.NewID(), Created: s.clock.Now(), Type: "TEST", Still: func(context.Context) error { return nil }}
	probe.SetContent([]byte(status.ProbeText))
	route := p.Route(partners.ForDocuments, nil)
	probe.Header = new(route.Header.Expand(probe.Values(p.ID)))
	carrier, proof := route.Carrier, route.Channel
	switch via := channels[route.Channel].(type) {
	case *as2.Channel:
		proof, err = probeAS2(ctx, via.Sender, carrier, probe)
	case *as4.Channel:
		ping := &probe.Header.AS4
		ping.Service, ping.ServiceType, ping.Action = as4.TestService, "", as4.TestAction
		_, err = via.Send(ctx, carrier, probe)
	case *sftp.Channel:
		err = via.Check(ctx, carrier)
	case targets.FolderChannel:
		err = probeFolder(via.Folder.Dir)
	default:
		// These statuses concern the content, so the address and the credentials were accepted.
		var receipt channel.Receipt
		if receipt, err = via.Send(ctx, carrier, probe); errors.Is(err, outbox.ErrFinal) && slices.ContainsFunc([]string{"400", "415", "422"},
			func(code string) bool { return strings.HasPrefix(string(receipt.Evidence), "Status: "+code) }) {
			proof, err = "http_rejected", nil
		}
	}
	if err != nil {
		return api.ChannelTest{Detail: explainChannelError(err)}
	}
	return api.ChannelTest{OK: true, Detail: locale.Say("stage.proof." + proof)}
}

// probeAS2 sends the probe, and returns the name of what the response proves.
func probeAS2(ctx context.Context, sender *as2.Sender, p *partners.Partner, probe *channel.Message) (proof string, err error) {
	delete(probe.Header.Fields, "Subject") // the partner must not route the probe as a document
	sent, err := sender.Send(ctx, p, as2.Outgoing{MessageID: "test-" + probe.ID.String() + "@edigw", Type: "text/plain",
		Filename: "connection-test.txt", Subject: "Connection test", Fields: probe.Header.Fields, Content: []byte(status.ProbeText)})
	switch {
	case err == nil && sent.Notification == nil:
		return "as2_without_mdn", nil
	case err == nil:
		return "as2", nil
	case errors.Is(err, as2.ErrUnexplained) && slices.ContainsFunc(sent.Checks, sent.Notification.MIC.Equal):
		return "as2_rejected", nil // only a partner that has decrypted the message can know its MIC
	case errors.Is(err, as2.ErrUnexplained) && sent.Notification.MIC.Digest == nil:
		// RFC 4130 §7.4.3 has a MIC only after successful processing, so this may be a working partner that takes only EDI.
		return "", fmt.Errorf("%s (%w)", locale.Say("stage.failure.as2_unexplained"), err)
	}
	return "", err
}

func probeFolder(dir string) error {
	f, err := os.CreateTemp(dir, ".connection-test-")
	if err != nil {
		return fmt.Errorf("--send-dir is not writable: %w", err)
	}
	return errors.Join(f.Close(), os.Remove(f.Name()))
}

// explainChannelError puts the cause and remedy of a network error before its text. Other errors explain themselves.
func explainChannelError(err error) string {
	var cause string
	_, unknownHost := errors.AsType[*net.DNSError](err)
	_, untrusted := errors.AsType[*tls.CertificateVerificationError](err)
	switch network, _ := errors.AsType[net.Error](err); {
	case errors.Is(err, targets.ErrGuarded):
		cause = "private"
	case unknownHost:
		cause = "unknown_host"
	case untrusted:
		cause = "untrusted"
	case errors.Is(err, syscall.ECONNREFUSED):
		cause = "refused"
	case errors.Is(err, context.DeadlineExceeded), network != nil && network.Timeout():
		cause = "timeout"
	default:
		return strings.TrimPrefix(err.Error(), outbox.ErrNotDone.Error()+": ")
	}
	return locale.Say("stage.failure."+cause) + " (" + strings.TrimPrefix(err.Error(), outbox.ErrNotDone.Error()+": ") + ")"
}
