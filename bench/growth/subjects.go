package main

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"regexp"
	"strings"

	"github.com/google/uuid"
)

func messageID(reference int) string {
	return fmt.Sprintf("unb:%s:9520002000019:14:%d", address(0), reference)
}

// renumbered returns the latest interchange under the next control reference.
func (in *installation) renumbered(interchange string) string {
	in.references++
	reference := regexp.MustCompile(fmt.Sprintf(`((?::0915|UNZ\+\d+)\+)%d'`, in.references-1))
	return reference.ReplaceAllString(interchange, fmt.Sprintf("${1}%d'", in.references))
}

// subjectQueries select the values of the parameters that the gateway generates.
var subjectQueries = map[string]string{
	"document_id": `select document_id from document where partner_id = 'acme' and message_id = $1 order by 1 desc limit 1`,
	"delivery_id": `select delivery_id from delivery where partner_id = 'acme' and message_id = $1 order by 1 limit 1`,
	"event_id":    `select event_id from outbox where partner_id = 'acme' and body ->> 'message_id' = $1 order by 1 limit 1`,
	"outbound_id": `select outbound_id from outbound_message order by 1 limit 1`,
	"import_id":   `select import_id from key_import order by 1 desc limit 1`,
	"run_id":      `select run_id from purge_run order by 1 limit 1`,
	"token_id":    `select token_id from api_token where person = 'dora' and revoked_at is null order by 1 limit 1`,
}

// createSubjects stores one of each thing that a route or page can name.
func (in *installation) createSubjects(ctx context.Context) error {
	maps.Copy(in.subjects, map[string]string{"partner": mainPartner, "organisation": "north", "subscription": "erp", "source": "kafka",
		"person": "dora", "revision": "1", "label": "warehouse", "attachment": "1", "destination": "erp",
		"q": in.subjects["number"], "reference": in.subjects["number"], "document": in.subjects["number"]})
	for _, name := range []string{"gap_id", "record_id", "entry_id", "invoice_id", "release_id", "document_key"} {
		in.subjects[name] = uuid.Max.String() // there is none; see exceptions.txt
	}
	document, err := in.must(ctx, in.api(http.MethodGet, "/openapi.json", "", ""))
	if err != nil {
		return err
	}
	if in.operations, err = parseOperations(document.body); err != nil {
		return err
	}
	order := in.api(http.MethodPost, "/outbound/messages?partner="+mainPartner, "application/octet-stream", in.example("POST /outbound/messages"))
	order.header.Set("Idempotency-Key", "first")
	for _, r := range []request{
		order,
		in.api(http.MethodPost, "/users", jsonType, `{"person": "adam", "role": "admin"}`),
		in.api(http.MethodPost, "/users", jsonType, `{"person": "dora", "role": "operator"}`),
		in.api(http.MethodPost, "/tokens", jsonType, in.example("POST /tokens")),
		in.api(http.MethodPost, "/imports", jsonType, in.example("POST /imports")),
		in.api(http.MethodPut, "/sources/kafka", jsonType, in.example("PUT /sources/{source}")),
	} {
		if _, err := in.must(ctx, r); err != nil {
			return err
		}
	}
	if err := in.require(ctx, "purge", in.api(http.MethodPost, "/retention/purge", jsonType, "")); err != nil {
		return err
	}
	for name, query := range subjectQueries {
		var arguments []any
		if strings.Contains(query, "$1") {
			arguments = append(arguments, in.subjects["message_id"])
		}
		var id uuid.UUID
		if err := in.admin.QueryRow(ctx, query, arguments...).Scan(&id); err != nil {
			return fmt.Errorf("find a value for %s: %w", name, err)
		}
		in.subjects[name] = id.String()
	}
	return errors.Join(in.signIn(ctx), in.keepDriftOpen(ctx))
}

// signIn gives the administrator a console session, unless they have one.
func (in *installation) signIn(ctx context.Context) error {
	digest := sha256.Sum256([]byte(in.session))
	_, err := in.admin.Exec(ctx, `
		insert into account_session (sha256, person, created_at, last_used_at) values ($1, 'adam', now(), now())
		on conflict do nothing`, digest[:])
	return err
}

// keepDriftOpen makes alert_id an open drift of a whole interchange, also after an operation has decided the last one.
func (in *installation) keepDriftOpen(ctx context.Context) error {
	for range 2 {
		var id *string
		if err := in.admin.QueryRow(ctx, `select min(alert_id::text) from drift_alert where state = 'open'`).Scan(&id); err != nil {
			return err
		}
		if id != nil {
			in.subjects["alert_id"] = *id
			return nil
		}
		batch := in.interchange(0, in.messages)
		for _, payload := range []string{batch, changed(batch)} {
			if _, err := in.must(ctx, in.delivery(0, payload)); err != nil {
				return err
			}
		}
	}
	return errors.New("a changed interchange has opened no drift")
}

var parameter = regexp.MustCompile(`\{\w+\}`)

// expand fills in the parameters of a path.
func (in *installation) expand(path string) (expanded string, err error) {
	expanded = parameter.ReplaceAllStringFunc(path, func(name string) string {
		value, known := in.subjects[strings.Trim(name, "{}")]
		if !known {
			err = fmt.Errorf("%s: no value for %s: add one in bench/growth/subjects.go", path, name)
		}
		return url.PathEscape(value)
	})
	return expanded, err
}
