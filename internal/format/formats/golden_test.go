package formats_test

import (
	"crypto/sha256"
	"encoding/json"
	"flag"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/doc/notation"
	"github.com/edigw/edigw/internal/format/codec"
	"github.com/edigw/edigw/internal/format/formats"
	"github.com/edigw/edigw/internal/format/readers"
)

var (
	update     = flag.Bool("update", false, "rewrite the golden file from the samples")
	goldenFile = flag.String("golden", "testdata/samples.tsv", "the golden file")
	sampleRoot = flag.String("samples", "../../..", "the directory that contains the samples")
)

const goldenHeader = "# sample\tmessage\tstored key\tcontent digest\tundated digest\tJSON digest\tvalue digest\n"

// A stored key or content digest that changes breaks the deduplication of stored documents, and another value
// digest (notation.Digest) changes their event IDs. The JSON digest changes with every new field or finding. To accept
// such a change or to add new samples, run
//
//	go test ./internal/format/formats -run TestSamplesKeep -update
func TestSamplesKeepTheirKeysDigestsAndJSON(t *testing.T) {
	t.Parallel()
	if *update {
		writeGolden(t)
	}
	want, err := os.ReadFile(*goldenFile)
	if err != nil {
		t.Fatal(err)
	}
	got, previous := goldenHeader, ""
	for line := range strings.Lines(strings.TrimPrefix(string(want), goldenHeader)) {
		if name, _, _ := strings.Cut(line, "\t"); name != previous {
			got, previous = got+describeSample(t, name), name
		}
	}
	if previous == "" {
		t.Fatalf("%s lists no samples", *goldenFile)
	}
	if diff := cmp.Diff(strings.Split(string(want), "\n"), strings.Split(got, "\n")); diff != "" {
		t.Errorf("use -update if only JSON digests differ, and the change is intended (-want +got):\n%s", diff)
	}
}

// writeGolden records every file below the sample directory that contains a message.
func writeGolden(t *testing.T) {
	text := goldenHeader
	err := fs.WalkDir(os.DirFS(*sampleRoot), ".", func(name string, e fs.DirEntry, err error) error {
		switch {
		case err != nil:
		case e.IsDir() && slices.Contains([]string{".git", "bin", "fuzz"}, e.Name()):
			return fs.SkipDir
		case e.Type().IsRegular():
			text += describeSample(t, name)
		}
		return err
	})
	if err == nil {
		refuseChangedKeys(t, text)
		err = os.WriteFile(*goldenFile, []byte(text), 0o644)
	}
	if err != nil {
		t.Fatal(err)
	}
}

// refuseChangedKeys stops an update that would give an unchanged message another stored key.
func refuseChangedKeys(t *testing.T, updated string) {
	previous, err := os.ReadFile(*goldenFile)
	if err != nil && !os.IsNotExist(err) {
		t.Fatal(err)
	}
	keys := map[[3]string]string{}
	for line := range strings.Lines(string(previous) + updated) {
		f := strings.Split(line, "\t")
		message := [...]string{f[0], f[1], f[3]}
		if key, known := keys[message]; known && key != f[2] {
			t.Fatalf("the stored key of %s has changed, so a resend of a purged document would be posted again; "+
				"make model.Profile.FormerKey return the old key, and then delete the sample's line", f[0])
		}
		keys[message] = f[2]
	}
}

// describeSample returns a line for each message of a file. Digests are cut to eight bytes.
func describeSample(t *testing.T, name string) (lines string) {
	text, err := os.ReadFile(filepath.Join(*sampleRoot, name))
	if err != nil {
		t.Fatal(err)
	}
	all := formats.All(nil)
	at := slices.IndexFunc(all, func(f codec.Format) bool { return f.Leads(text) })
	if at < 0 {
		return ""
	}
	f, p, count := all[at], edi.Bytes(text), 0
	for from := int64(0); from < p.Size(); {
		ic, fault := f.Split(p, from, codec.Reading{})
		if ic == nil || ic.Offset+ic.Length <= from {
			break
		}
		if from = ic.Offset + ic.Length; fault != nil {
			continue
		}
		err := f.Scan(p, ic, codec.Reading{}, func(i int, b *edi.Body) error {
			d, findings := readers.Map(ic, i, b, nil)
			encoded, err := json.Marshal([]any{d, model.Findings(findings)})
			identity := "rejected\t-\t-"
			if d != nil {
				identity = fmt.Sprintf("%.8x\t%.8x\t%.8x", d.GuardKey(), d.GuardContent(), d.ContentWithoutNumberAndDate())
			}
			values := notation.Digest(ic.Messages[i].Type.Type, b)
			count++
			lines += fmt.Sprintf("%s\t%d\t%s\t%.8x\t%.8x\n", name, count, identity, sha256.Sum256(encoded), values)
			return err
		})
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
	}
	return lines
}
