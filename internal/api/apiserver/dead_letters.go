package apiserver

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"strings"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/locale"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/store/journal"
)

var deadLetterRoutes = []Route{{
	Method: http.MethodGet, Path: "/messages/refused", Role: accounts.Viewer, amounts: redactsAmounts,
	id: "listRefused", do: (*call).listRefused, Query: letterFilters,
	summary: "List payloads that were rejected, held as drift or taken for duplicates under earlier settings or rules",
	response: ok[api.Page[api.RefusedLetter]]("A page of payloads, ordered by partner and deduplication key. The limit "+
		"parameter counts the deduplication keys examined, not the payloads returned, so a page may be empty. The last "+
		"page also has the payloads with a sender that was not allowed, and the queue's stored requests and receipts that "+
		"failed verification, whose message_id is the ID of the delivery or outbound message").
		linked("item", "showMessage", "partner", "/items/0/partner", "message_id", "/items/0/message_id"),
}, {
	Method: http.MethodPost, Path: "/messages/re-evaluate", Role: accounts.Operator, amounts: redactsAmounts,
	id: "reevaluateMessages", do: (*call).replayLetters,
	summary: "Re-evaluate rejected messages, drifts, unchecked duplicates and unverified requests and receipts under the current settings, and replay dead letters in the same payloads",
	request: jsonBody[api.Letters](`{"letters": [{"partner": "acme",
			"message_id": "unb:9520001000010:14:9520002000019:14:REF000709"}]}`),
	response: ok[api.Page[api.ReplayResult]]("The result for each message"),
}, {
	Method: http.MethodGet, Path: "/deadletters", Role: accounts.Viewer, amounts: redactsAmounts,
	id: "listDeadLetters", do: (*call).listDeadLetters, Query: letterFilters,
	summary: "List payloads that contain dead letters, ordered by partner and deduplication key",
	response: ok[api.Page[api.DeadLetter]]("A page of payloads. The limit parameter counts deduplication keys, "+
		"and each key may have several payloads").
		linked("item", "showMessage", "partner", "/items/0/partner", "message_id", "/items/0/message_id"),
}, {
	Method: http.MethodPost, Path: "/deadletters/replay", Role: accounts.Operator, amounts: redactsAmounts,
	id: "replayDeadLetters", do: (*call).replayLetters,
	summary: "Replay dead letters, and re-evaluate rejected messages in the same payloads under the current settings",
	request: jsonBody[api.Letters](`{"letters": [{"partner": "acme",
			"message_id": "unb:9520001000010:14:9520002000019:14:REF000709"}]}`),
	response: ok[api.Page[api.ReplayResult]]("The result for each message"),
}, {
	Method: http.MethodPost, Path: "/deadletters/discard", Role: accounts.Operator, amounts: redactsAmounts,
	id: "discardDeadLetters", do: (*call).discardDeadLetters,
	summary: "Discard dead letters and record the reason",
	request: jsonBody[api.Letters](`{"letters": [{"partner": "acme",
			"message_id": "unb:9520001000010:14:9520002000019:14:REF000709"}], "reason": "our_fault",
			"dry_run": true}`),
	response: ok[api.Page[api.ReplayResult]]("The result for each message"),
}}

var letterFilters = append([]Parameter{partnerFilter, messageIDFilter}, paging...)

func letterOf(k *dedup.Key, v *dedup.Variant) api.Letter {
	return api.Letter{Partner: k.Partner, MessageID: k.ID, SHA256: hexOf(v.SHA256), State: v.State.String(),
		Told: gateway.Answer(v.Answer).Told().Word, Messages: len(v.Messages),
		LastAt: k.LastAt.UTC().Format("2006-01-02T15:04:05Z"), Message: api.MessagePath(k.Partner, k.ID)}
}

func (c *call) listDeadLetters() error {
	var subjects []journal.Subject
	out, err := lettersPage(c, c.api.Inbox.Dead, func(k *dedup.Key, v *dedup.Variant) (api.DeadLetter, bool) {
		dead, attempts := v.Dead()
		if dead > 0 {
			subjects = append(subjects, journal.Subject{Partner: k.Partner, ID: k.ID, SHA256: v.SHA256[:]})
		}
		return api.DeadLetter{Letter: letterOf(k, v), Dead: dead, Attempts: int(attempts)}, dead > 0
	})
	if err != nil {
		return err
	}
	causes, err := c.api.Journal.Diagnoses(c.ctx(), subjects)
	if err != nil {
		return err
	}
	for i, cause := range causes {
		out.Items[i].Diagnosis = c.status().Recorded(cause)
	}
	return c.reply(http.StatusOK, out)
}

// lettersPage reads a page of keys and returns those of their variants that are letters.
func lettersPage[T any](c *call, list func(context.Context, dedup.LetterFilter) ([]*dedup.Key, error), is func(*dedup.Key, *dedup.Variant) (T, bool)) (api.Page[T], error) {
	keys, next, err := c.letterKeys(list)
	if err != nil {
		return api.Page[T]{}, err
	}
	out := api.Page[T]{Items: []T{}, Next: next}
	for _, k := range keys {
		for _, v := range k.Variants {
			if x, ok := is(k, v); ok {
				out.Items = append(out.Items, x)
			}
		}
	}
	return out, nil
}

// letterKeys reads a page of keys, and gives the cursor of the next one.
func (c *call) letterKeys(list func(context.Context, dedup.LetterFilter) ([]*dedup.Key, error)) (keys []*dedup.Key, next string, err error) {
	f := dedup.LetterFilter{Partner: c.text["partner"], MessageID: c.text["message_id"], Limit: c.limit + 1}
	f.After.Partner, f.After.ID, _ = strings.Cut(c.cursor, "\t")
	if keys, err = list(c.ctx(), f); err != nil || len(keys) <= c.limit {
		return keys, "", err
	}
	keys = keys[:c.limit]
	last := keys[len(keys)-1]
	return keys, c.after(last.Partner + "\t" + last.ID), nil
}

// isGivenUp reports whether a list of rejected payloads omits one that was dismissed. Someone may have entered its documents
// by hand, so it is listed only if the request names it.
func (c *call) isGivenUp(partner, messageID string, digest []byte) (bool, error) {
	if c.text["message_id"] != "" {
		return false, nil
	}
	return c.api.queue.RejectionDismissed(c.ctx(), partner, messageID, digest)
}

func (c *call) listRefused() error {
	var lookupErr error
	out, err := lettersPage(c, c.api.Inbox.Reevaluable, func(k *dedup.Key, v *dedup.Variant) (api.RefusedLetter, bool) {
		refused, again := c.api.Gateway.Judged(k, v)
		if again {
			givenUp, err := c.isGivenUp(k.Partner, k.ID, v.SHA256[:])
			lookupErr = cmp.Or(lookupErr, err)
			again = !givenUp
		}
		return api.RefusedLetter{Letter: letterOf(k, v), Refused: refused}, again
	})
	if err := cmp.Or(err, lookupErr); err != nil {
		return err
	}
	if out.Next == "" {
		unassigned, err := c.unassignedLetters()
		if err != nil {
			return err
		}
		stored, err := c.storedEvidenceLetters()
		if err != nil {
			return err
		}
		out.Items = append(append(out.Items, unassigned...), stored...)
	}
	return c.reply(http.StatusOK, out)
}

// MaxLetters limits the payloads in one replay request. Each takes a transaction.
const MaxLetters = 100

// replayLetters runs dead messages again, and judges refused ones again: both in
// one, as row I4 takes them together.
func (c *call) replayLetters() error {
	return c.eachLetter(func(l gateway.Letter, asked *api.Letters) (*gateway.Replayed, error) {
		return c.reevaluate(l, asked.Dry)
	})
}

func (c *call) discardDeadLetters() error {
	return c.eachLetter(func(l gateway.Letter, asked *api.Letters) (*gateway.Replayed, error) {
		return c.api.Gateway.Discard(c.ctx(), l, asked.Reason, asked.Note, c.person(), asked.Dry)
	})
}

// eachLetter applies do to each dead letter in its own transaction. A refusal or failure does not stop the others,
// and the response reports every result.
func (c *call) eachLetter(do func(gateway.Letter, *api.Letters) (*gateway.Replayed, error)) error {
	var asked api.Letters
	if err := c.decode(&asked); err != nil {
		return err
	}
	if n := len(asked.Letters); n == 0 || n > MaxLetters {
		return &api.Problem{Status: http.StatusUnprocessableEntity, Type: "not-as-asked", Detail: locale.Say("replayed.how_many", MaxLetters)}
	}
	list := make([]gateway.Letter, len(asked.Letters))
	for i, x := range asked.Letters { // each of them before the first is done
		digest, err := digestOf(x.SHA256)
		if err != nil {
			return err
		}
		list[i] = gateway.Letter{Partner: x.Partner, MessageID: x.MessageID, Digest: digest}
	}
	out := api.Page[api.ReplayResult]{Items: []api.ReplayResult{}}
	for _, l := range list {
		did, err := do(l, &asked)
		var no *gateway.Refusal
		switch {
		case errors.As(c.discreet(err), &no):
			out.Items = append(out.Items, api.ReplayResult{Refused: &api.LetterRefusal{Partner: l.Partner,
				MessageID: l.MessageID, Code: string(no.Code), Why: no.Why}})
		case errors.Is(err, gateway.ErrBusy):
			out.Items = append(out.Items, api.ReplayResult{Refused: &api.LetterRefusal{Partner: l.Partner,
				MessageID: l.MessageID, Code: "busy", Why: []string{locale.Say("replayed.busy")}}})
		case err != nil: // the earlier letters are committed, so their results must still be returned
			c.api.Log.ErrorContext(c.ctx(), "failed to perform the requested action on a dead letter", "partner", l.Partner, "message_id", l.MessageID, "err", err)
			out.Items = append(out.Items, api.ReplayResult{Refused: &api.LetterRefusal{Partner: l.Partner,
				MessageID: l.MessageID, Code: "failed", Why: []string{locale.Say("replayed.failed")}}})
		default:
			out.Items = append(out.Items, api.ReplayResult{Replayed: did, Diagnosed: c.status().Recorded(did.Diagnosis)})
		}
	}
	return c.reply(http.StatusOK, out)
}
