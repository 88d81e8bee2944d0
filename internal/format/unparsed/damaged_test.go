package unparsed

import (
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/testkit/patterntest"
)

func TestSegmentTracesMatchLikeAPlainExpression(t *testing.T) {
	patterntest.Agree(t, strings.ReplaceAll(strings.Join([]string{
		`^(?i:UNA:|UN[BGH]\+|(ISA|GS|ST)\*)`,
		`(?i:UNB¦UNO[A-Z]¦)`,
		`(?i:UNH¦\w{1,14}¦[A-Z]{6}¦[DS]¦\d\d[A-C])`,
		`(?i:UN[ETZ][+\x1D]\d+[+\x1D])`,
		`(?i:ISA¦\d\d¦.{0,10}¦\d\d¦.{0,10}¦\w\w¦)`,
		`(?i:GS¦[A-Z]{2}¦.{2,15}¦.{2,15}¦\d{6,8}¦\d{4,8}¦\d+¦[XT]¦)`,
		`(?i:IEA¦\d+¦\d{9})`,
		`(?i:\b(ST|SE|GE)\*\d+\*\d)`,
		`[A-Z]{3}\+[^'\n]*'\s*[A-Z]{3}\+`,
		`[A-Z][A-Z0-9]{1,2}\*[^~\n]*[~\n]\s*[A-Z][A-Z0-9]{1,2}\*`,
		`%PDF-\d|^(PD94bW|77u/P)`,
	}, "|"), "¦", `[^\w ]`), segmentTraces.Match)
}
