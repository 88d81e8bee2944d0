package scan

import (
	"path/filepath"
	"regexp"
	"strings"
)

// This file recognises the files that are neither read nor listed as skipped.

// isSystemFile recognises the metadata of file managers and the lock files of Excel.
func isSystemFile(path string) bool {
	name := filepath.Base(path)
	return name == ".DS_Store" || name == "Thumbs.db" || name == "desktop.ini" ||
		strings.HasPrefix(name, "._") || strings.HasPrefix(name, "~$")
}

var besideOriginal = regexp.MustCompile(
	`(^|/)[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}/((evidence|acknowledgements)/\d+[-.][^/]*|decoded|history\.json)$`)

// isArchiveRecord recognises the files that edigw's archive keeps beside an original, some of which contain it again. It
// does not need the manifest, which the folder of one partner or year lacks.
func isArchiveRecord(path string) bool {
	folder, name := filepath.Split(path)
	if name == "decoded" || name == "history.json" || strings.HasSuffix(folder, "/evidence/") ||
		strings.HasSuffix(folder, "/acknowledgements/") {
		return besideOriginal.MatchString(path)
	}
	return name == "manifest.jsonl" || name == "SHA256SUMS"
}

var reportStart = regexp.MustCompile(`^(<!doctype html>\n(?s:.*)<title>Duplicate scan · edigw</title>|\x{FEFF}?group,status,kind,at_risk,|` +
	`\{\s*"complete": \w+,\s*"counts": \{|Scanned [\d,]+ files?( with .*)?\.\n)`)

// isReport recognises the output of package report by its start.
func isReport(head []byte) bool {
	return hasPrefix(head, "<!doctype", byteOrderMark+"group,", "group,", "{", "Scanned ") && reportStart.Match(head)
}
