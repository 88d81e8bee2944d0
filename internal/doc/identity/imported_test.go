package identity_test

import (
	"slices"
	"testing"

	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/internal/doc/identity"
	"github.com/edigw/edigw/internal/doc/model"
)

func TestAdviceResemblesANumberThatRelease08ImportedAsASN(t *testing.T) {
	t.Parallel()
	imported := model.Former{Class: msgtype.Despatch, TypeCode: "like ASN", Number: "413030", IssueDate: "2027-01-03"}
	for _, typeCode := range []string{"351", "345", ""} {
		advice := model.Profile{Class: msgtype.Despatch, TypeCode: typeCode, Number: "413030", IssueDate: "2027-01-03"}
		if !slices.Contains(identity.ResemblanceProbes(&advice, ""), imported.SpellingKey()) {
			t.Errorf("an advice of type %q does not find the imported number", typeCode)
		}
	}
}
