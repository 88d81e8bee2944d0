//go:build integration && long

package scenarios_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/store/documents"
	"github.com/edigw/edigw/internal/testkit/phive"
)

// StAEDI and pydifact must find the invoice number as one value, and phive must accept the Invoice Response under the
// Peppol rules. Each tool also gets a damaged file, to show that it reports errors.
func TestOtherImplementationsAcceptTheResponses(t *testing.T) {
	r, dir := newRig(t, notify), t.TempDir()
	var all, edifact []string
	numbers := map[string]string{} // by file; absent for a damaged file
	for format, text := range r.invoices(awkwardNumber) {
		id := r.receive("acme", text)
		r.decide("reject", id, privateNote)
		content := r.content(*r.expect(id, "submitted").Outbound)
		extension := map[string]string{"UNA": ".edi", "UNB": ".edi", "ISA": ".x12", "<?x": ".xml"}[content[:3]]
		good, damaged := filepath.Join(dir, format+extension), filepath.Join(dir, format+"-damaged"+extension)
		r.check(os.WriteFile(good, []byte(content), 0o644))
		r.check(os.WriteFile(damaged, []byte(strings.NewReplacer("UNT+", "UNX+", "~SE*", "~SE*1", ">RE<", ">XX<").Replace(content)), 0o644))
		numbers[good] = r.One(`select number from document where document_id = '` + id.String() + `'`)
		if all = append(all, good, damaged); extension == ".edi" {
			edifact = append(edifact, good, damaged)
		}
	}
	withResponse := func(number string) uuid.UUID {
		const profile = "<cbc:ProfileID>urn:peppol:bis:billing_with_response</cbc:ProfileID>"
		return r.receive("acme", strings.Replace(r.invoices(number)["ubl"], "<cbc:ID>", profile+"<cbc:ID>", 1))
	}
	booked := withResponse("8")
	keepLast := func(id uuid.UUID, state, code string) {
		r.expect(id, state)
		file := filepath.Join(dir, code+".xml")
		content := r.content(uuid.MustParse(r.One(`select outbound_id::text from outbound_message order by 1 desc limit 1`)))
		if !strings.Contains(content, ">"+code+"<") {
			t.Fatalf("want %s, got %s", code, content)
		}
		r.check(os.WriteFile(file, []byte(content), 0o644))
		all = append(all, file)
		numbers[file] = ""
	}
	keepLast(booked, "none acknowledged", "AB")
	r.report(booked, documents.Posted)
	keepLast(booked, "none accepted", "AP")
	rejected := withResponse("9")
	r.decide("reject", rejected, privateNote)
	keepLast(rejected, "submitted", "RE")
	check := func(files []string, command ...string) {
		out, err := exec.CommandContext(t.Context(), command[0], slices.Concat(command[1:], files)...).Output()
		lines := strings.Split(strings.TrimSuffix(string(out), "\n"), "\n")
		if err != nil || len(lines) != len(files) {
			t.Fatalf("%s gave %d verdicts on %d files (%v): run `test/install phive parsers`", command[0], len(lines), len(files), err)
		}
		for i, line := range lines {
			fields := strings.Split(line, "\t")
			number, good := numbers[files[i]]
			if len(fields) < 2 || (fields[1] == "ok") != good || good && !strings.HasSuffix(files[i], ".xml") && !slices.Contains(fields, number) {
				t.Errorf("%s: %s", command[0], line)
			}
		}
	}
	bin, programs := filepath.Join(phive.Jars(t), "..", ".."), filepath.Join("..", "..", "..", "format", "docwrite", "testdata")
	jars := filepath.Join(phive.Jars(t), "*") + string(os.PathListSeparator) + filepath.Join(bin, "staedi", "jars", "*")
	check(all, "java", "-Xmx512m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Dorg.slf4j.simpleLogger.defaultLogLevel=error",
		"-cp", jars, filepath.Join(programs, "Check.java"))
	check(edifact, filepath.Join(bin, "pydifact", "bin", "python"), filepath.Join(programs, "check.py"))
}
