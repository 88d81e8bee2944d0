package main

import (
	"context"
	"fmt"
	"net/http"
	"os"
	"strings"
)

const despatchPartners = `
{kind: Organisation, id: nordhandel, name: Nordhandel AG, identifiers: [{qualifier: "14", id: "9520002000019"}], payment_checks: "off"}
---
{kind: Partner, id: papierwerk, name: Papierwerk Lindau GmbH, organisation: nordhandel, identifiers: [{qualifier: "14", id: "9520001000027"}]}
`

// changeDespatchAdvice delivers the despatch advice of docs/drift.md, and then a copy with another quantity and date.
func (g *gateway) changeDespatchAdvice(ctx context.Context) error {
	expect := func(want int, method, url, token, contentType, body string) error {
		status, text, err := request(ctx, method, url, token, contentType, body)
		if err == nil && status != want {
			err = fmt.Errorf("%s %s: status %d: %s", method, url, status, text)
		}
		return err
	}
	if err := expect(http.StatusOK, http.MethodPut, g.url+"/api/v1/partners", g.token, "application/yaml", despatchPartners); err != nil {
		return err
	}
	var partner struct{ Token string }
	if err := g.call(ctx, http.MethodPost, "/partners/papierwerk/tokens", `{"label": "erp"}`, &partner); err != nil {
		return err
	}
	sample, err := os.ReadFile("internal/cli/demo/samples/despatch.edi")
	if err != nil {
		return err
	}
	send := func(want int, text string) error {
		return expect(want, http.MethodPost, g.ingress+"/in/papierwerk", partner.Token, "application/EDIFACT", text)
	}
	original := strings.NewReplacer("@REFERENCE@", "4711", "@NUMBER@", "88120").Replace(string(sample))
	if err := send(http.StatusCreated, original); err != nil {
		return err
	}
	return send(http.StatusUnprocessableEntity, strings.NewReplacer("12:800", "12:640", "17:20261130", "17:20261201").Replace(original))
}
