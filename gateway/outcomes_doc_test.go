package gateway_test

import (
	"flag"
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/doc/posting"
)

//go:generate go test . -run ^TestOutcomesDoc$ -update

var update = flag.Bool("update", false, "write generated documentation")

// outcomesDoc renders the tables that Receive executes as the reference page.
func outcomesDoc() string {
	var b strings.Builder
	b.WriteString(outcomesHead)
	for _, r := range gateway.Interchanges {
		verdict := string(r.Verdict)
		if r.Effect == gateway.Redo {
			verdict = "retry if a message is dead, else re-evaluation"
		}
		fmt.Fprintf(&b, "| %s | %s | %s | %s | %s |\n", r.Name, r.Found, verdict, r.Then, r.Answer)
	}
	b.WriteString(transportsHead)
	for _, r := range gateway.Transports {
		fmt.Fprintf(&b, "| %s | %s | %s |\n", r.Name, r.Found, r.Text)
	}
	b.WriteString(documentsHead)
	for _, table := range posting.Tables() {
		fmt.Fprintf(&b, "\n### %s\n\n| Rule | Condition | Action |\n|---|---|---|\n", table.Title)
		for _, r := range table.Rules {
			fmt.Fprintf(&b, "| `%s` | %s | %s |\n", r.Name, r.When, r.Action)
		}
	}
	b.WriteString(responsesHead)
	for _, a := range gateway.Answers {
		as2, as4, action := "processed", "receipt", "none"
		if a.AS2 != "" {
			as2 = "processed/" + a.AS2
		} else if a.HTTP == 503 {
			as2 = "503, no MDN"
		}
		if a.AS4 != "" {
			as4 = a.AS4
		}
		if a.Action != 0 {
			action = fmt.Sprint(int(a.Action))
		}
		fmt.Fprintf(&b, "| %s | %d | %s | %s | %s | %s |\n", a.Word, a.HTTP, a.Problem, as2, as4, action)
	}
	b.WriteString(decisionsHead)
	for _, r := range gateway.Decisions {
		fmt.Fprintf(&b, "| %s | `%s` | %s | %s | %s |\n", r.Kind, r.Choice, r.D, r.Current, r.Copies)
	}
	b.WriteString("\nEvery decision needs a reason:\n\n| Reason | Meaning |\n|---|---|\n")
	for _, r := range gateway.DecisionReasons {
		fmt.Fprintf(&b, "| `%s` | %s |\n", r.Code, r.Text)
	}
	return b.String()
}

// markdown turns the acute accents in a raw string into backquotes.
func markdown(s string) string { return strings.ReplaceAll(s, "´", "`") }

var outcomesHead = markdown(`# Outcomes

This page lists the effect of every delivery and the response to it. It is generated from the tables in packages
´gateway´ and ´posting´; after changing them, run ´make generate´.

## Example

A partner sends these files in order, each under a new transport ID:

| Delivery | Rule | Verdict | Result |
|---|---|---|---|
| Interchange 1001, with a syntax error | I1b | first | Rejected |
| Interchange 1001, corrected | I9 | correction | Invoice RE-1001 is posted. |
| The same bytes again | I2 | duplicate | The stored response is returned. |
| Interchange 1001, with another quantity | I13 | drift | Held for review |
| The posted invoice, in interchange 1002 | I1b | first | Accepted. The invoice is absorbed by the rule ´repeat-of-live´. |

## Terms

- A **key** combines a partner with a transport ID or interchange identifier. Each permitted reuse of a control
  reference starts a new **epoch** of the key.
- A **variant** is one payload under a key, identified by its [digest](digests.md). Its state is received (processing
  is pending), accepted, partly (partly accepted), rejected, dead, quarantined (held as an undecided drift), refused
  (rejected drift), superseded or imported.
- The state of a **message** (UNH to UNT, or ST to SE) is posted, absorbed (a duplicate), held (for review), refused
  (invalid), dead (its handler failed) or pending.
- A message is **effective** if it is posted, absorbed, held, pending, or dead but acknowledged positively. It must also
  belong to a variant that is in the current epoch and is not superseded. A payload **fits** if it contains every
  effective message byte for byte.

A message that was posted, absorbed or held under a key, in any epoch, is never posted again. With
´acceptance: interchange´ (the default), one refused or dead message prevents all others from being posted,
unless it is refused for a type that the partner may not send. With ´acceptance: message´, the valid messages are posted.

## Interchanges

In this table, an interchange with digest D arrives under key K. The first matching rule applies. Every rule except I2
requires a lock on the key. I2 also applies after the sender's identifier has been removed from the partner.

| Rule | Condition | Verdict | Effect | Response |
|---|---|---|---|---|
`)

var transportsHead = markdown(`
## Transport IDs

In this table, a payload with digest D arrives under transport ID T. The first matching rule applies. If a delivery has
neither a transport ID nor an interchange, its digest is used as T.

If an earlier release accepted a container under T but found other documents in it, a retry gets the stored response and
posts nothing, because someone may have entered the unread files by hand.

| Rule | Condition | Effect |
|---|---|---|
`)

var documentsHead = markdown(`
## Documents

Before a message is posted, it is compared with the organisation's documents. [Document identity](../identity.md) explains
when two documents are the same, different or suspect. This section gives the result of each verdict.

A document is **live** unless it was replaced or cancelled. A **correction** is a replacement (function 5 or 18) or a
cancellation (1 or 17). A message is **newer** than a document if its interchange date, time and control reference, in
that order, are greater than those of the last revision or cancellation. A document is **in force** if it is live, or is a
cancellation after which nothing was posted.

The first matching rule applies: one of those for every message, or else one from the table for the occasion. The rule,
the original, the number and the amount are recorded with the message and purged with its key, unless the message is a
plain new document. The rules are in ´internal/doc/posting´, where a search for a name finds the rule and its test.

| Action | Effect |
|---|---|
| absorb | The message is acknowledged as a duplicate, without an event. |
| hold | The message is held for review, and raises ´document-held´. |
| post | It is posted as a separate document. |
| supersede | It is posted as the next revision, and replaces or cancels the live one. |
| reissue | It is posted as the next revision. A cancellation raises ´correction-without-effect´. |
| post-outdated | It is stored as a superseded revision, and raises ´correction-without-effect´. |
| refuse | The operator's decision fails with an error that names the rule. Nothing changes. |

Concurrent deliveries with the same normalised number are processed one at a time. A duplicate is absorbed even if the
partner's [´checks´](documents.md#findings) would now reject it. CONTRL and 997 cannot report a held document. A partner
that [accepts application advices](../partners/acknowledgements.md#application-advices) gets an APERAK or 824 when
documents are held, and another after the decision.
`)

var responsesHead = markdown(`
## Responses

A duplicate over plain HTTP gets the stored status and body, with 200 in place of 201.

| Outcome | HTTP | Problem | AS2 disposition | AS4 | CONTRL action |
|---|---|---|---|---|---|
`)

var decisionsHead = markdown(`
## Decisions

An operator's decision on a drift is applied once, in one transaction under the key's lock. It is refused while a
message under the key is pending. A decision that posts messages under an interchange or document alert is refused
unless each message is posted, absorbed or held by rule ´drift-original-gone´. A decision that posts, replaces or cancels an invoice needs a second
user's approval, unless the partner has ´four_eyes: off´. For a drift raised by rule I1, against an original that was
imported without a digest, or in an earlier epoch, the only possible decisions are ´keep_original´, ´process_as_new´ and
´reject_and_notify´. A *notice* consists of an event and, if the partner accepts application advices, an APERAK or 824.

| Drift | Decision | Drifted payload or held message | Current variant | Response to duplicates |
|---|---|---|---|---|
`)

func TestOutcomesDoc(t *testing.T) {
	const path = "../docs/reference/outcomes.md"
	want := outcomesDoc()
	if *update {
		if err := os.WriteFile(path, []byte(want), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	got, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	if d := cmp.Diff(want, string(got)); d != "" {
		t.Errorf("docs/reference/outcomes.md is out of date; run `make generate` (-tables +document):\n%s", d)
	}
}
