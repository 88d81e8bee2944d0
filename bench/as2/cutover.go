package main

import (
	"context"
	"errors"
	"fmt"
	"os/exec"
	"path/filepath"

	"github.com/edigw/edigw/bench/internal/cutover"
)

const (
	hubName     = "HUB"
	openAS2Path = "/as2/HttpReceiver"
)

// cutOver replaces OpenAS2 with the edigw binary at program. pyas2lib sends for a supplier, and for a hub with two more.
// Both use one key, so that a single process can send for them.
func (r *run) cutOver(ctx context.Context, program string) (err error) {
	client, err := r.startPyas2(ctx)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, client.process.Stop()) }()
	hub, err := r.receiver(ctx, "hub", func(folder string) []string {
		return python(r.dir, "pyas2_server.py", r.keys, sender, receiver, folder)
	})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, hub.process.Stop()) }()
	previous, err := r.startPreviousGateway(ctx)
	if err != nil {
		return err
	}
	url := "http://" + previous.Address + openAS2Path
	return cutover.Test{
		Program: program, Short: r.short, Previous: previous, Tally: &r.Tally,
		Connections: []cutover.Connection{
			{
				Name: "pyas2lib to OpenAS2", Partner: sender, Send: client.cutOverSender(url, senderName),
				Flags: []string{"--as2-id", senderName, "--our-as2-id", plainName},
			},
			{
				Name: "hub to OpenAS2", Partner: "hub", Send: client.cutOverSender(url, hubName),
				Flags:     []string{"--as2-id", hubName, "--as2-url", hub.address},
				SpeaksFor: []string{"papierwerk", "moosbach"}, Acknowledgements: hub.payloads,
			},
		},
	}.Run(ctx)
}

// cutOverSender returns a function that sends signed and encrypted messages, and requests signed MDNs.
func (p program) cutOverSender(url, from string) func(cutover.Message, cutover.Response) error {
	return func(sent cutover.Message, want cutover.Response) error {
		m := message{
			url: url, from: from, to: plainName, digest: "sha256", encryption: "aes128-cbc", mdn: "sync", mdnDigest: "sha256",
			messageID: sent.TransportID, file: sent.File, filename: filepath.Base(sent.File), kind: "application/EDIFACT",
		}
		a, err := p.send(m)
		if err != nil {
			return err
		}
		if want == cutover.Accepted {
			return a.as(combination{message: m}, true)
		}
		isRejection := a.disposition == "processed/error" && a.detail == "unexpected-processing-error" && a.signedWith == m.mdnDigest
		if want == cutover.Rejected && isRejection || want == cutover.TryLater && a.status == "503" {
			return nil
		}
		return fmt.Errorf("unexpected response %+v", a)
	}
}

// payloads returns the payloads that have arrived since the last call.
func (s *server) payloads() (list [][]byte, err error) {
	arrivals, err := s.arrived()
	for _, a := range arrivals {
		list = append(list, a.content)
	}
	return list, err
}

// startPreviousGateway starts OpenAS2 as the receiver, and exports the partners' certificate from its keystore.
func (r *run) startPreviousGateway(ctx context.Context) (p cutover.Previous, err error) {
	o := &openAS2{dir: filepath.Join(r.work, "previous")}
	if o.messages, err = freePort(); err != nil {
		return p, err
	}
	if err := r.launchOpenAS2(ctx, o, receiver, sender, archivingConfig, inboundPartnerships(senderName, hubName)); err != nil {
		return p, err
	}
	certificate := filepath.Join(o.dir, sender+".pem")
	export := exec.CommandContext(ctx, "keytool", "-exportcert", "-rfc", "-keystore", o.keystore(), "-storepass", keystorePassword,
		"-alias", sender, "-file", certificate)
	if out, err := export.CombinedOutput(); err != nil {
		return p, errors.Join(fmt.Errorf("keytool: %w: %s", err, out), o.process.Stop())
	}
	return cutover.Previous{
		Organisation: receiver,
		Address:      fmt.Sprint("127.0.0.1:", o.messages),
		Paths:        "EDIGW_AS2_PATHS=" + openAS2Path,
		Keys:         []cutover.Key{{Store: o.keystore(), Entry: receiver, Password: keystorePassword, Purposes: "as2_sign,as2_decrypt"}},
		Certificates: []cutover.Certificate{{File: certificate, Purposes: "as2_sign,as2_encrypt"}},
		Files:        o.dataDirectory,
		Stop:         o.process.Stop,
	}, nil
}

// dataDirectory returns the whole data directory once it has every MDN, which OpenAS2 stores after it has responded.
func (o *openAS2) dataDirectory(ctx context.Context, received int) (string, error) {
	data := filepath.Join(o.dir, "data")
	return data, cutover.Await(ctx, received, func() (int, error) {
		mdns, err := filepath.Glob(filepath.Join(data, "*", "mdn", "*", "*"))
		return len(mdns), err
	})
}

// archivingConfig only receives. Like a default installation, it stores each payload with its headers and its MDN.
const archivingConfig = `<?xml version="1.0" encoding="UTF-8"?>
<openas2>
  <properties storageBaseDir="DIR/data" log_date_format="yyyy-MM-dd HH:mm:ss.SSS"
    as2_message_id_format="OPENAS2-$date.ddMMyyyyHHmmssZ$-$rand.UUID$@$msg.sender.as2_id$_$msg.receiver.as2_id$"/>
  <certificates classname="org.openas2.cert.PKCS12CertificateFactory" filename="DIR/keys.p12" password="PASSWORD" interval="300"/>
  <partnerships classname="org.openas2.partner.XMLPartnershipFactory" filename="DIR/partnerships.xml" interval="120"/>
  <loggers><logger classname="org.openas2.logging.ConsoleLogger"/></loggers>
  <processor classname="org.openas2.processor.DefaultProcessor" pendingMDN="DIR/data/pending" pendingMDNinfo="DIR/data/pendinginfo">
    <module classname="org.openas2.processor.receiver.AS2ReceiverModule" address="127.0.0.1" port="PORT_OF_MESSAGES" errordir="DIR/data/inbox/error"/>
    <module classname="org.openas2.processor.storage.MessageFileModule" protocol="as2" tempdir="DIR/data/temp"
      filename="DIR/data/$msg.sender.as2_id$-$msg.receiver.as2_id$/inbox/$msg.content-disposition.filename$-$msg.headers.message-id$"
      header="DIR/data/$msg.sender.as2_id$-$msg.receiver.as2_id$/msgheaders/$date.yyyy-MM-dd$/$msg.headers.message-id$"/>
    <module classname="org.openas2.processor.storage.MDNFileModule" protocol="as2" tempdir="DIR/data/temp"
      filename="DIR/data/$mdn.msg.sender.as2_id$-$mdn.msg.receiver.as2_id$/mdn/$date.yyyy-MM-dd$/$mdn.msg.headers.message-id$"/>
    <module classname="org.openas2.processor.sender.MDNSenderModule" retries="5"/>
  </processor>
</openas2>
`
