package edi

import (
	"bytes"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/testkit/patterntest"
)

func TestTracesOfDocumentsMatchLikePlainExpressions(t *testing.T) {
	patterntest.Agree(t, `(?i:(^|[^A-Z])(UN[ABGHTZ][+\x1D]|UNA:|BGM\+|(ISA|IEA|BIG|BSN)[*|^~\x1D]\d|`+
		`GS[*|^~\x1D][A-Z]{2}[*|^~\x1D]|ST[*|^~\x1D]\d{3}[*|^~\x1D]))|`+
		`UNH[^\w\s]\w{1,14}[^\w\s][A-Z]{6}[^\w\s]|ST[^\w\s]8\d\d[^\w\s]\d{4}`, fragments.Match)
	patterntest.Agree(t, `(VU5B|VU5C|SVNB|H4sI|UEsDB|77u/[VS]|//5[VJ]A)[A-Za-z0-9+/]{40}`, base64Start.Match)
	patterntest.Agree(t, `urn:oasis:names:specification:ubl:schema:xsd:|:CrossIndustry(Invoice|Document):|/EmbeddedFile|`+
		`PD94bWwg[A-Za-z0-9+/]{40}`, documentMarks.Match)
}

func randomText(r *rand.Rand, pieces ...string) (text []byte) {
	for range r.IntN(30) {
		text = append(text, pieces[r.IntN(len(pieces))]...)
	}
	return text
}

func TestFlattenReturnsTheFirstBytesThatAreNotLineBreaks(t *testing.T) {
	r := rand.New(rand.NewPCG(3, 4))
	for range 5000 {
		text, n := randomText(r, "a", "bc", "\r", "\n"), r.IntN(30)
		want := strings.NewReplacer("\r", "", "\n", "").Replace(string(text))
		if got := Flatten(text, n); string(got) != want[:min(n, len(want))] {
			t.Fatalf("Flatten(%q, %d) = %q", text, n, got)
		}
	}
}

func TestTheSampleStartsBehindTheLastTrailerWhereverTheTextIsCut(t *testing.T) {
	r := rand.New(rand.NewPCG(5, 6))
	for _, format := range foreignFormats {
		if format.trailer == "" {
			continue
		}
		for range 2000 {
			text := randomText(r, "a", "text", format.trailer, format.trailer[1:], format.trailer[:1])
			s := skipped{format: format}
			for rest := text; len(rest) > 0; {
				n := 1 + r.IntN(min(len(rest), 12))
				s.add(rest[:n])
				rest = rest[n:]
			}
			want := text
			if at := bytes.LastIndex(text, []byte(format.trailer)); at >= 0 {
				want = text[at+len(format.trailer):]
			}
			if !bytes.Equal(s.sample, want) {
				t.Fatalf("%s: the sample of %q is %q", format.name, text, s.sample)
			}
		}
	}
}
