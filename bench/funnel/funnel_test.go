//go:build integration && long

package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/testkit"
)

func TestFunnelCountsEachStage(t *testing.T) {
	const invoice = "ISA*00*          *00*          *01*SELLER         *ZZ*BUYER          *261201*1000*U*00401*000000001*0*P*>~" +
		"GS*IN*SELLER*BUYER*20261201*1000*1*X*004010~ST*810*0001~BIG*20261201*A1~CUR*SE*USD~" +
		"N1*SE*Acme~N4*Austin*TX*73301*US~N1*BT*North~N4*Reno*NV*89501*US~IT1*1*2*EA*50~TDS*10000~" +
		"SE*10*0001~GE*1*1~IEA*1*000000001~"
	dir, keep := t.TempDir(), t.TempDir()
	for name, content := range map[string]string{
		"good":        invoice,
		"same":        invoice,
		"truncated":   invoice[:200],
		"wrong-total": strings.Replace(invoice, "TDS*10000", "TDS*20000", 1),
		"no-currency": strings.NewReplacer("CUR*SE*USD", "NTE*GEN*Thanks", "Reno*NV*89501*US", "Ottawa*ON*K1A0B1*CA").Replace(invoice),
	} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	files, err := measure(t.Context(), testkit.Binary(t), dir, keep)
	if err != nil {
		t.Fatal(err)
	}
	var out strings.Builder
	if err := report(&out, files); err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{
		"810 5 4 3 2 2 (40.0%)",
		"truncated 810 not accepted status 4",
		"wrong-total 810 not released blocked: totals-differ",
		"no-currency 810 not handed over incomplete",
	} {
		if !strings.Contains(strings.Join(strings.Fields(out.String()), " "), want) {
			t.Errorf("the report lacks %q:\n%s", want, &out)
		}
	}
	if kept, err := filepath.Glob(filepath.Join(keep, "*", "*.xml")); err != nil || len(kept) != 2 {
		t.Errorf("kept %v (%v), want two files", kept, err)
	}
}
