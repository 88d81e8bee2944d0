package main

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"time"

	"github.com/edigw/edigw/bench/site"
)

type partner struct{ id, address string }

var flooder, bystander = partner{"flooder", "9520001000010"}, partner{"bystander", "9520001000027"}

func (p partner) token() string { return site.Token + p.id }

func configuration() string {
	text := "kind: Organisation\nid: north\npayment_checks: off\nidentifiers: [{qualifier: \"14\", id: \"9520002000019\"}]\n"
	for _, p := range []partner{flooder, bystander} {
		text += fmt.Sprintf("---\nkind: Partner\nid: %s\norganisation: north\nidentifiers: [{qualifier: \"14\", id: %q}]\n"+
			"http: {tokens: [{label: bench, sha256: \"%x\"}]}\n", p.id, p.address, sha256.Sum256([]byte(p.token())))
	}
	return text
}

// invoice returns interchange n, which has one invoice.
func (p partner) invoice(n int) string {
	return fmt.Sprintf("UNB+UNOC:3+%[1]s:14+9520002000019:14+261128:0914+%[2]d'UNH+1+INVOIC:D:96A:UN:EAN008'BGM+380+RE-%[4]s-%[2]d+9'"+
		"DTM+137:20261127:102'RFF+ON:%[2]d'NAD+SU+%[1]s::9'NAD+BY+9520002000019::9'CUX+2:EUR:4'LIN+1++9520000001018:EN'QTY+47:14:PCE'"+
		"MOA+203:%[3]d'PRI+AAA:%[2]d'UNS+S'MOA+79:%[3]d'MOA+77:%[3]d'UNT+15+1'UNZ+1+%[2]d'", p.address, n, 14*n, p.id)
}

func (p partner) send(ctx context.Context, g *site.Gateway, payload string, want int) error {
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, "http://"+g.Address+"/in/"+p.id, strings.NewReader(payload))
	if err != nil {
		return err
	}
	request.Header.Set("Authorization", "Bearer "+p.token())
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return err
	}
	body, err := io.ReadAll(response.Body)
	if err == nil && response.StatusCode != want {
		err = fmt.Errorf("%s got status %d instead of %d: %s", p.id, response.StatusCode, want, body)
	}
	return errors.Join(err, response.Body.Close())
}

// openDrifts sends n invoices, each followed by its drift.
func (p partner) openDrifts(ctx context.Context, g *site.Gateway, c cause, n int) error {
	for i := 1; i <= n; i++ {
		if err := p.send(ctx, g, p.invoice(i), http.StatusCreated); err != nil {
			return err
		}
		if err := p.send(ctx, g, c.edits.Replace(p.invoice(i)), http.StatusUnprocessableEntity); err != nil {
			return err
		}
	}
	return nil
}

// keepSending sends up to 20 new invoices a second until done is closed, and appends the time that each took to waits.
func (p partner) keepSending(ctx context.Context, g *site.Gateway, done <-chan struct{}, waits *[]time.Duration) error {
	for i := 1; ; i++ {
		began := time.Now()
		if err := p.send(ctx, g, p.invoice(i), http.StatusCreated); err != nil {
			return err
		}
		*waits = append(*waits, time.Since(began))
		select {
		case <-done:
			return nil
		case <-time.After(50 * time.Millisecond):
		}
	}
}
