package main

import (
	"bufio"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"
)

// measureLedger compares the scan of a ledger export with that of one a tenth of its size.
func measureLedger(rows int) error {
	folder, err := os.MkdirTemp("", "bench-scan-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(folder)
	fmt.Println("| Rows | Seconds | CPU seconds | Range | Peak memory |")
	fmt.Println("|--:|--:|--:|--:|--:|")
	var cpu []float64
	for _, n := range []int{rows / 10, rows} {
		s := &series{task: "scan", folder: filepath.Join(folder, "ledger.csv"), want: n / repeatEvery}
		if err := writeLedger(s.folder, n); err != nil {
			return err
		}
		for range *runs {
			if err := s.run(); err != nil {
				return err
			}
		}
		cpu = append(cpu, median(s.cpu))
		fmt.Printf("| %d | %.1f | %.1f | %s | %d MiB |\n", n, median(s.elapsed), median(s.cpu), formatRange(s.cpu), s.peak>>10)
	}
	fmt.Printf("\nCPU growth: %.1f\n", cpu[1]/cpu[0])
	return nil
}

// writeLedger writes one row for each invoice of five years. Every hundredth repeats the previous one under a new voucher.
func writeLedger(name string, rows int) error {
	const vendors, days = 5000, 1825
	file, err := os.Create(name)
	if err != nil {
		return err
	}
	out := bufio.NewWriter(file)
	fmt.Fprintln(out, "Voucher,Vendor No.,Vendor Name,Invoice No.,Invoice Date,Amount,Currency")
	for row := range rows {
		n := row
		if (row+1)%repeatEvery == 0 {
			n--
		}
		vendor, cents := n%vendors, 1000+n*7919%10_000_019
		date := time.Date(2022, 1, 1+n*days/rows, 0, 0, 0, 0, time.UTC).Format(time.DateOnly)
		fmt.Fprintf(out, "%d,%d,Supplier %[2]d,R%[2]d-%d,%s,%d.%02d,EUR\n", 5_000_000+row, 70000+vendor, 1000+n/vendors, date,
			cents/100, cents%100)
	}
	return errors.Join(out.Flush(), file.Close())
}
