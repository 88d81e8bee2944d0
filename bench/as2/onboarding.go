package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/edigw/edigw/bench/internal/cutover"
	"github.com/edigw/edigw/bench/invoic"
	"github.com/edigw/edigw/bench/site"
)

// onboard has OpenAS2 send with asynchronous MDNs as two partners that only `partners add` has configured. OpenAS2 receives
// MDNs on a port of its own, so the first partner has a reverse proxy before both ports, and the second names that port.
func (r *run) onboard(ctx context.Context, program string) (err error) {
	organisation := fmt.Sprintf("{kind: Organisation, id: %s, as2: {names: [%s]}}", receiver, plainName)
	g, err := r.startProgram(ctx, site.Options{Program: program, Partners: organisation})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, g.Close(context.WithoutCancel(ctx))) }()
	o := &openAS2{dir: filepath.Join(r.work, "onboarding")}
	if o.openAS2Ports, err = freeOpenAS2Ports(); err != nil {
		return err
	}
	messages, mdns := fmt.Sprint("127.0.0.1:", o.messages), fmt.Sprint("127.0.0.1:", o.mdns)
	routes := http.NewServeMux()
	routes.Handle("/as2", httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: messages}))
	routes.Handle("/mdn", httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: mdns}))
	proxy := httptest.NewServer(routes)
	defer proxy.Close()

	list := []variant{
		{name: "one address", sign: "SHA256", encrypt: "AES128", async: true, mdnURL: proxy.URL + "/mdn"},
		{name: "a port for MDNs", sign: "SHA256", encrypt: "AES128", async: true},
	}
	flags := [][]string{{"--as2-url", proxy.URL + "/as2"}, {"--as2-url", "http://" + messages, "--set", "as2.mdn_hosts=" + mdns}}
	for i := range list {
		add := []string{"--data-dir", g.Running.DataDir(), "partners", "add", fmt.Sprint("added-", i), "--live", "--as2-id", alias(i),
			"--identifier", invoic.Qualifier + ":" + addedAddress(i), "--certificate", filepath.Join(r.keys, sender+".cert.pem")}
		if _, err := g.Run(ctx, append(add, flags[i]...)...); err != nil {
			return err
		}
	}
	config := strings.Replace(openAS2Config, "DIR/in/", "DIR/in/$msg.receiver.as2_id$-", 1) // both partners get the same file name
	if err := r.launchOpenAS2(ctx, o, sender, receiver, config, o.partnerships("http://"+g.Running.Address+"/as2", list, nil)); err != nil {
		return err
	}
	defer func() { err = errors.Join(err, o.process.Stop()) }()
	for i, v := range list {
		r.Says("OpenAS2 as a new partner with "+v.name+": 3 asynchronous MDNs are accepted", o.sendAsAdded(ctx, i))
	}
	r.Says("OpenAS2 as a new partner gets only the CONTRL that it requested", o.gotOnlyRequested(ctx, g, len(list)))
	return nil
}

func addedAddress(i int) string { return fmt.Sprintf("95200010%05d", 800+i) }

// sendAsAdded sends an invoice, a changed copy that is held, and an invoice that requests a CONTRL.
func (o *openAS2) sendAsAdded(ctx context.Context, i int) error {
	for n, m := range []struct{ number, request string }{{"A", ""}, {"A", ""}, {"B", "++++1"}} {
		content := fmt.Appendf(nil, "UNB+UNOC:3+%[1]s:%[2]s+%[3]s:%[2]s+%[4]s:0915+%[5]d%[6]s'UNH+1+INVOIC:D:96A:UN'BGM+380+%[7]s%[1]s+9'"+
			"DTM+137:20%[4]s:102'NAD+SU+%[1]s::9'CUX+2:EUR:4'LIN+1++P1:SA'QTY+47:1'MOA+203:%[5]d'UNS+S'MOA+77:%[5]d'UNT+11+1'UNZ+1+%[5]d'",
			addedAddress(i), invoic.Qualifier, invoic.Recipient, time.Now().UTC().Format("060102"), n+1, m.request, m.number)
		file := fmt.Sprintf("added_%d_%d.edi", i, n)
		if err := o.send(i, file, content); err != nil {
			return err
		}
		if err := o.accepted(ctx, file); err != nil {
			return err
		}
	}
	// OpenAS2 keeps a record of each message until it has verified the MDN.
	return cutover.Await(ctx, 1, func() (int, error) {
		pending, err := filepath.Glob(filepath.Join(o.dir, "pendinginfo", "*OPENAS2*"))
		return max(0, 1-len(pending)), err
	})
}

// gotOnlyRequested waits for the three MDNs and one CONTRL of each partner, and requires that nothing else is sent.
func (o *openAS2) gotOnlyRequested(ctx context.Context, g *gateway, partners int) error {
	if err := cutover.Await(ctx, 4*partners, func() (int, error) {
		done, err := g.count(ctx, `select count(*) from effect where state = 3`)
		return int(done), err
	}); err != nil {
		return err
	}
	tasks, errTasks := g.count(ctx, `select count(*) from effect`)
	held, errHeld := g.count(ctx, `select count(*) from drift_alert where state = 'open'`)
	files, errFiles := filepath.Glob(filepath.Join(o.dir, "in", "*"))
	if err := errors.Join(errTasks, errHeld, errFiles); err != nil {
		return err
	}
	if int(tasks) != 4*partners || int(held) != partners || len(files) != partners {
		return fmt.Errorf("%d messages were queued, %d documents held and %d files received", tasks, held, len(files))
	}
	for _, file := range files {
		if content, err := os.ReadFile(file); err != nil || !bytes.Contains(content, []byte("UCI+3+")) {
			return errors.Join(err, fmt.Errorf("not the requested CONTRL: %q", content))
		}
	}
	return nil
}
