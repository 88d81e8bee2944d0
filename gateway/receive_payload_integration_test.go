//go:build integration

package gateway_test

import (
	"encoding/base64"
	"encoding/binary"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
)

// joinedPayload returns n interchanges of either syntax, joined by random filler. If harmless is
// set, they must all be read; otherwise some are disguised or damaged.
func joinedPayload(t *testing.T, random *rand.Rand, id, n int, harmless bool) string {
	pick := func(list ...string) string { return list[random.IntN(len(list))] }
	x12 := readingFile(t, "19-separator-in-value.x12")
	filler := func() string {
		if !harmless && random.IntN(3) == 0 {
			b := make([]byte, random.IntN(40))
			for i := range b {
				b[i] = byte(random.Uint32())
			}
			return pick(string(b), "UNA", "UNB+", "ISA*", "ST*", "?", "%PDF-", "<?xml ", "PK\x03\x04", "\x1F\x8B\x08")
		}
		return pick("", "\n", "\r\n", "\f", "\x02", "\x03\x1A", "\x1A", "\xEF\xBB\xBF", "'", "~", "-", "*", "VAN0042", "$$REQUEST ID=7 ",
			"From: edi@example.org\r\nSubject: Rechnung f\xFCr M\xE4rz\r\n\r\n", "UNABLE TO CONFIRM\n", strings.Repeat("\x00", 1+random.IntN(5000)), strings.Repeat(" ", 77))
	}
	var b strings.Builder
	for i := range n {
		number := id*10 + i
		text := pick("", "UNA:+.? '", "UNA:+.? '\r\n") + interchange(fmt.Sprint(number), message{number: fmt.Sprint(number)})
		if random.IntN(2) == 0 {
			text = strings.NewReplacer("000000001", fmt.Sprintf("%09d", number), "26>118", fmt.Sprint("X", number), "\n", pick("", "\n"),
				"*          *", pick("*          *", "**")).Replace(x12)
		}
		switch random.IntN(map[bool]int{true: 8, false: 16}[harmless]) {
		case 0:
			text = asUTF16(pick("", "\uFEFF")+text, binary.LittleEndian)
		case 1:
			text = asUTF16(pick("", "\uFEFF")+text, binary.BigEndian)
		case 2:
			text = wrapAt(text, 17+random.IntN(100), pick("\n", "\r\n"))
		case 8:
			text = asGzip(text)
		case 9:
			text = asEBCDIC(text)
		case 10:
			text = wrapAt(base64.StdEncoding.EncodeToString([]byte(text)), 76, "\r\n")
		case 11:
			text = pick(strings.ToLower(text), text[10+random.IntN(40):], text[:len(text)-12])
		}
		b.WriteString(filler() + filler() + text)
	}
	return b.String() + filler()
}

func TestJoinedInterchangesAreAllAccountedFor(t *testing.T) {
	t.Parallel()
	r := openRig(t)
	outcomes := map[string]int{}
	for seed := 1; seed <= 400; seed++ {
		random := rand.New(rand.NewPCG(uint64(seed), 20))
		n, harmless := 1+random.IntN(4), seed%2 == 0
		payload := joinedPayload(t, random, seed, n, harmless)
		receipt := r.receive("", payload)
		outcome := receipt.Outcome()
		outcomes[outcome]++
		if outcome == "accepted" && (len(receipt.Items) != n || receipt.Posted != n) || outcome == "rejected" && receipt.Posted > 0 || harmless && outcome != "accepted" {
			t.Errorf("seed %d: %d interchanges, %s with %d posted\n%.3000q\n%s", seed, n, outcome, receipt.Posted,
				strings.ReplaceAll(payload, "\x00\x00\x00\x00", ""), receipt.Rendered.Body)
		}
	}
	if outcomes["accepted"] < 200 || outcomes["rejected"] == 0 || outcomes["partly"] == 0 {
		t.Errorf("the payloads do not cover every outcome: %v", outcomes)
	}
}
