package documents

import (
	"fmt"
	"strings"
	"testing"

	"github.com/edigw/edigw/edi/msgtype"
)

func TestFindingsAreReadForEverySelfBilledType(t *testing.T) {
	var types []string
	for code := range 1000 {
		if msgtype.MeaningOf(fmt.Sprint(code)).Is(msgtype.SelfBilled) {
			types = append(types, fmt.Sprintf("'%d'", code))
		}
	}
	if want := strings.Join(types, ", "); selfBilledTypes != want {
		t.Errorf("selfBilledTypes is %s, want %s", selfBilledTypes, want)
	}
}
