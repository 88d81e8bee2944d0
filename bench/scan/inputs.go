package main

import (
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/edigw/edigw/bench/invoic"
)

const (
	suppliers   = 500
	maxLines    = 19
	repeatEvery = 100 // files
)

// input generates invoices, no two of which bill the same thing.
type input struct {
	name    string
	invoice func(n int) string
}

var inputs = []input{
	{"Three quarters EDIFACT, one quarter UBL", func(n int) string {
		if n%4 == 0 {
			return fromSupplier(ubl()[n%maxLines], 0, n)
		}
		return edifact(n)
	}},
	{"Only EDIFACT", edifact},
	{"One supplier, equal dates, lines and amounts", func(n int) string {
		return string(invoic.TwentyLines(int64(n + 1))) // only the number and the delivery note differ
	}},
	{"One supplier, one period, equal amounts", func(n int) string {
		lines := 1 + maxLines/2 // the average of the mixed inputs
		var text strings.Builder
		fmt.Fprintf(&text, "UNB+UNOC:3+%s:14+9520002000019:14+261130:0914+%d'UNH+1+INVOIC:D:96A:UN:EAN008'"+
			"BGM+380+RE-%[2]d+9'DTM+137:20261130:102'DTM+263:2026110120261130:718'NAD+SU+%[1]s::9++Brennholm'"+
			"RFF+VA:DE999999999'NAD+BY+9520002000019::9++Nordhandel AG'CUX+2:EUR:4'", invoic.Sender, n+1)
		for i := range lines { // only the items differ, and there is no order or delivery
			fmt.Fprintf(&text, "LIN+%d++A%d:SA'IMD+F++:::Licence'QTY+47:1:PCE'MOA+203:100'PRI+AAA:100'TAX+7+VAT+++:::19+S'",
				i+1, n*lines+i+1)
		}
		fmt.Fprintf(&text, "UNS+S'MOA+79:%d'MOA+124:%d'MOA+77:%d'UNT+%d+1'UNZ+1+%d'", 100*lines, 19*lines, 119*lines, 13+6*lines, n+1)
		return text.String()
	}},
}

var ubl = sync.OnceValue(func() (byLines [maxLines]string) {
	for i := range byLines {
		byLines[i] = string(invoic.UBL(0, 1+i, nil))
	}
	return byLines
})

func edifact(n int) string {
	return fromSupplier(string(invoic.Long(int64(n), int64(1+n%maxLines))), n, n)
}

// fromSupplier turns a text with the given number into invoice n. Each supplier sends one a day, and all count from 1.
func fromSupplier(text string, number, n int) string {
	supplier, serial := n%suppliers, n/suppliers+1
	day := time.Date(2026, 1, serial, 0, 0, 0, 0, time.UTC)
	gln := fmt.Sprintf("952100000%03d", supplier)
	sum := 0
	for i, digit := range gln {
		sum += int(digit-'0') * (1 + 2*(i%2))
	}
	return strings.NewReplacer(
		fmt.Sprintf("RE%012d", number), fmt.Sprint("RE-", serial),
		invoic.Sender, gln+strconv.Itoa((10-sum%10)%10),
		"DE999999999", fmt.Sprintf("DE999990%03d", supplier),
		"Brennholm", fmt.Sprintf("Supplier %03d", supplier),
		"20261128", day.Format("20060102"), "20261126", day.Format("20060102"),
		"2026-11-28", day.Format(time.DateOnly), "2026-11-26", day.Format(time.DateOnly),
		"BE-2026-88213", fmt.Sprint("BE-", n+1), "LS-77120", fmt.Sprint("LS-", n+1),
	).Replace(text)
}

// write fills ten numbered folders. Half of the repeats are copies, and half have another number.
func (in input) write(folder string, files int) error {
	for n := range files {
		text := in.invoice(n)
		if (n+1)%repeatEvery == 0 {
			text = in.invoice(n - 1)
		}
		if (n+1)%(2*repeatEvery) == 0 {
			text = strings.Replace(text, "BGM+380+RE", "BGM+380+XY", 1)
		}
		dir := filepath.Join(folder, strconv.Itoa(n*10/files))
		if err := os.MkdirAll(dir, 0o700); err != nil {
			return err
		}
		if err := os.WriteFile(filepath.Join(dir, strconv.Itoa(n)), []byte(text), 0o600); err != nil {
			return err
		}
	}
	return nil
}
