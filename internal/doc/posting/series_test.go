package posting_test

import (
	"crypto/sha256"

	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/doc/posting"
	"github.com/edigw/edigw/internal/doc/posting/postingtest"
)

// stockReport returns an 846. Its number varies, because a ledger, unlike the gateway, would compare two by their number.
func stockReport(quantity string) postingtest.Message {
	d := &model.Document{Class: model.ClassGeneric, MessageType: "846", TypeCode: "846", Number: "S" + quantity}
	content := sha256.Sum256([]byte(quantity))
	model.SetDigests(d, content, content)
	return postingtest.From("acme", d)
}

func stock(quantity string) step {
	return func(h *history) postingtest.Outcome { return h.Receive(stockReport(quantity)) }
}

func stockReturning(quantity string) step {
	m := stockReport(quantity)
	m.Amend = func(e *posting.Evidence) { e.Interrupted = true }
	return func(h *history) postingtest.Outcome { return h.Receive(m) }
}

func importStock(quantity string) step {
	return func(h *history) postingtest.Outcome {
		h.Import(stockReport(quantity))
		return postingtest.Outcome{}
	}
}
