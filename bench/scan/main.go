// Command scan compares the time of a scan with that of only reading and mapping the same files on all cores. It
// generates the files in the temporary directory, and reports the median of several runs, each in a new process.
//
//	go run ./bench/scan -files 100000
//	go run ./bench/scan -ledger 1000000
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io/fs"
	"log"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"runtime/pprof"
	"slices"
	"strings"
	"sync/atomic"
	"syscall"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/format/codec"
	"github.com/edigw/edigw/internal/format/formats"
	"github.com/edigw/edigw/internal/format/mapping"
	"github.com/edigw/edigw/internal/format/readers"
	"github.com/edigw/edigw/internal/payables/scan"
)

var (
	files   = flag.Int("files", 100_000, "the `number` of files, a multiple of 1,000")
	ledger  = flag.Int("ledger", 0, "scan a ledger export with this `number` of rows instead, a multiple of 1,000")
	runs    = flag.Int("runs", 3, "the `number` of runs")
	only    = flag.String("only", "", "measure only the inputs whose name contains this `text`")
	profile = flag.String("cpuprofile", "", "write a profile of the last scan to this `file`")
	task    = flag.String("task", "", "used internally: read or scan the folder in the argument")
)

func main() {
	flag.Parse()
	if *files <= 0 || *files%1000 != 0 || *ledger%1000 != 0 || *runs <= 0 {
		log.Fatal("-files and -ledger must be positive multiples of 1,000, and -runs must be positive")
	}
	if *task != "" {
		if err := perform(flag.Arg(0)); err != nil {
			log.Fatal(err)
		}
		return
	}
	if *ledger > 0 {
		if err := measureLedger(*ledger); err != nil {
			log.Fatal(err)
		}
		return
	}
	fmt.Printf("%d files, %d cores\n\n", *files, runtime.GOMAXPROCS(0))
	fmt.Println("| Input | Read and map | Scan | Range | Ratio | CPU ratio | Scan of a tenth | Growth | CPU growth | Peak memory |")
	fmt.Println("|---|--:|--:|--:|--:|--:|--:|--:|--:|--:|")
	for _, in := range inputs {
		if strings.Contains(in.name, *only) {
			if err := measure(in); err != nil {
				log.Fatal(err)
			}
		}
	}
}

// series holds the runs of one task.
type series struct {
	task, folder string
	want         int // documents for reading, and repeats for a scan
	elapsed, cpu []float64
	peak         int64 // KiB
}

func measure(in input) error {
	folder, err := os.MkdirTemp("", "bench-scan-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(folder)
	if err := in.write(folder, *files); err != nil {
		return err
	}
	read := &series{task: "read", folder: folder, want: *files}
	tenth := &series{task: "scan", folder: filepath.Join(folder, "0"), want: *files / 10 / repeatEvery}
	whole := &series{task: "scan", folder: folder, want: *files / repeatEvery}
	for range *runs {
		if err := errors.Join(read.run(), tenth.run(), whole.run()); err != nil {
			return err
		}
	}
	elapsed, cpu := median(whole.elapsed), median(whole.cpu)
	fmt.Printf("| %s | %.2f s | %.2f s | %s | %.2f | %.2f | %.2f s | %.1f | %.1f | %d MiB |\n", in.name,
		median(read.elapsed), elapsed, formatRange(whole.elapsed), elapsed/median(read.elapsed), cpu/median(read.cpu),
		median(tenth.elapsed), elapsed/median(tenth.elapsed), cpu/median(tenth.cpu), whole.peak>>10)
	return nil
}

func formatRange(values []float64) string {
	return fmt.Sprintf("%.1f–%.1f", slices.Min(values), slices.Max(values))
}

func median(values []float64) float64 { return slices.Sorted(slices.Values(values))[len(values)/2] }

func (s *series) run() error {
	cmd := exec.Command(os.Args[0], "-task", s.task, "-cpuprofile", *profile, s.folder)
	cmd.Stderr = os.Stderr
	out, err := cmd.Output()
	if err != nil {
		return err
	}
	var count int
	var seconds float64
	if _, err := fmt.Sscan(string(out), &count, &seconds); err != nil || count != s.want {
		return fmt.Errorf("%s printed %q, want a count of %d", s.task, out, s.want)
	}
	s.elapsed = append(s.elapsed, seconds)
	s.cpu = append(s.cpu, (cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()).Seconds())
	s.peak = max(s.peak, cmd.ProcessState.SysUsage().(*syscall.Rusage).Maxrss)
	return nil
}

// perform runs a task with the collector settings of edigw scan, and prints its count and seconds.
func perform(folder string) error {
	debug.SetGCPercent(scan.GCPercent)
	debug.SetMemoryLimit(scan.MemoryLimit())
	if *profile != "" {
		f, err := os.Create(*profile)
		if err != nil {
			return err
		}
		defer f.Close()
		if err := pprof.StartCPUProfile(f); err != nil {
			return err
		}
		defer pprof.StopCPUProfile()
	}
	do := countRepeats
	if *task == "read" {
		do = countDocuments
	}
	start := time.Now()
	count, err := do(folder)
	fmt.Println(count, time.Since(start).Seconds())
	return err
}

func countRepeats(folder string) (repeats int, err error) {
	result, err := scan.Run(context.Background(), []string{folder}, scan.Options{})
	if err != nil {
		return 0, err
	}
	if len(result.Unreadable) > 0 {
		return 0, fmt.Errorf("unreadable: %v", result.Unreadable[0])
	}
	for _, g := range result.Groups {
		repeats += len(g.Members) - 1
	}
	return repeats, nil
}

// countDocuments reads and maps the files, and keeps nothing.
func countDocuments(folder string) (int, error) {
	var paths []string
	if err := filepath.WalkDir(folder, func(path string, e fs.DirEntry, err error) error {
		if err == nil && !e.IsDir() {
			paths = append(paths, path)
		}
		return err
	}); err != nil {
		return 0, err
	}
	var next, count atomic.Int64
	var workers errgroup.Group
	all := formats.All(nil)
	for range runtime.GOMAXPROCS(0) {
		workers.Go(func() (err error) {
			for i := int(next.Add(1)); i <= len(paths) && err == nil; i = int(next.Add(1)) {
				err = mapFile(paths[i-1], all, &count)
			}
			return err
		})
	}
	err := workers.Wait()
	return int(count.Load()), err
}

func mapFile(path string, all []codec.Format, count *atomic.Int64) error {
	content, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	p := edi.Bytes(content)
	return gateway.Walk(p, all, codec.Reading{}, func(f *codec.Format, ic *edi.Interchange, fault *edi.Error) error {
		if fault != nil {
			return fault
		}
		return f.Scan(p, ic, codec.Reading{}, func(i int, b *edi.Body) error {
			if d, _ := readers.Map(ic, i, b, &mapping.Reading{}); d != nil {
				count.Add(1)
			}
			return nil
		})
	})
}
