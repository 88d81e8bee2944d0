package main

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/edigw/edigw/bench/internal/cutover"
)

// cutOver replaces phase4's servlet with the edigw binary at program. c is phase4 as the sender.
func (r *run) cutOver(ctx context.Context, c client, program string) error {
	const suite = "rsa" // also the URL path of the servlet
	previous := cutover.Previous{Organisation: receiver, Paths: "EDIGW_AS4_PATHS=/" + suite}
	for _, use := range []struct{ name, ours, theirs string }{{"sign", "as4_sign", "as4_sign"}, {"encrypt", "as4_decrypt", "as4_encrypt"}} {
		// The servlet reads PEM files, whereas an installed gateway has a keystore.
		own := filepath.Join(r.keys, receiver+"-"+suite+"-"+use.name)
		key := cutover.Key{Store: own + ".p12", Entry: use.name, Password: "peer12", Purposes: use.ours}
		err := openssl(ctx, "pkcs12", "-export", "-inkey", own+".key.pem", "-in", own+".cert.pem", "-name", key.Entry,
			"-certfile", filepath.Join(r.keys, "ca.cert.pem"), "-passout", "pass:"+key.Password, "-out", key.Store)
		if err != nil {
			return err
		}
		certificate := filepath.Join(r.keys, sender+"-"+suite+"-"+use.name+".cert.pem")
		previous.Keys = append(previous.Keys, key)
		previous.Certificates = append(previous.Certificates, cutover.Certificate{File: certificate, Purposes: use.theirs})
	}
	folder := filepath.Join(r.work, "previous")
	if err := os.Mkdir(folder, 0o700); err != nil {
		return err
	}
	s, err := startServer(ctx, r.dir, r.keys, receiver, sender, folder)
	if err != nil {
		return err
	}
	previous.Address = strings.TrimPrefix(s.address, "http://")
	previous.Files = s.deliveredFiles
	previous.Stop = s.process.Stop

	m := base(suite)
	m.URL = s.address + "/" + suite
	m.Encrypted, m.Compressed = true, true
	return cutover.Test{
		Program: program, Short: r.short, Previous: previous, Tally: &r.Tally,
		Connections: []cutover.Connection{{
			Name: "phase4", Partner: sender, Send: c.cutOverSender(m),
			Flags: []string{"--as4-id", m.From, "--our-as4-id", m.To, "--set", "as4.from.type=" + m.PartyType, "--set", "as4.to.type=" + m.PartyType},
		}},
	}.Run(ctx)
}

// cutOverSender returns a function that sends each payload with the settings of m.
func (c client) cutOverSender(m message) func(cutover.Message, cutover.Response) error {
	return func(sent cutover.Message, want cutover.Response) error {
		m.MessageID = sent.TransportID + "@" + sender
		m.Payloads = []payload{{File: sent.File, Type: "application/EDIFACT"}}
		a, err := c.send(m)
		switch {
		case err != nil:
			return err
		case want == cutover.Accepted:
			return a.acknowledged(m.MessageID)
		case want == cutover.Rejected && a.Signed && !a.Receipt:
			return a.refused("EBMS:0004")
		case want == cutover.TryLater && a.Status == 503:
			return nil
		}
		return fmt.Errorf("unexpected response %+v", a)
	}
}

// deliveredFiles returns a folder with the stored payloads. It omits the JSON files, which come from the wrapper rather
// than from phase4. The servlet stores a payload before it responds.
func (s *server) deliveredFiles(_ context.Context, received int) (string, error) {
	folder := filepath.Join(s.folder, "delivered")
	if err := os.MkdirAll(folder, 0o700); err != nil {
		return "", err
	}
	for i := range received {
		name := fmt.Sprint(i, ".0")
		if err := os.Link(filepath.Join(s.folder, name), filepath.Join(folder, name)); err != nil && !errors.Is(err, fs.ErrExist) {
			return "", err
		}
	}
	return folder, nil
}
