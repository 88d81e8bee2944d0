//go:build ignore

// Count reads the output of .ci/run, which mixes plain text with the events of `go test -json`. It prints the text,
// the package results, the output of failed tests and the slowest tests, and ends with "N passed, N failed, N skipped".
// It exits with 1 if anything failed or was skipped, or if the input ends before the event "end".
package main

import (
	"bufio"
	"cmp"
	"encoding/json"
	"fmt"
	"os"
	"slices"
	"strings"
)

// event is one line of test2json. Test is empty in the events of a package.
type event struct {
	Action, Package, Test, Output string
	Elapsed                       float64 // seconds
}

// slowestTests is the number of tests whose time is printed.
const slowestTests = 30

type counter struct {
	passed, failed, skipped int

	ended       bool
	finished    []event                     // of top-level tests
	output      map[string]*strings.Builder // of running tests
	hasFailures map[string]bool             // by package
	failures    strings.Builder             // the beginning of each failed test's output
}

func main() {
	c := counter{output: map[string]*strings.Builder{}, hasFailures: map[string]bool{}}
	lines := bufio.NewScanner(os.Stdin)
	lines.Buffer(nil, 16<<20)
	for lines.Scan() {
		var e event
		if json.Unmarshal(lines.Bytes(), &e) != nil || e.Action == "" {
			fmt.Println(lines.Text())
			continue
		}
		c.add(e)
	}
	if err := lines.Err(); err != nil || !c.ended {
		c.failed++
		fmt.Println("the output is incomplete; read error:", err)
	}
	for name, output := range c.output {
		c.failed++
		fmt.Printf("%s did not finish\n%s", name, output)
	}
	c.printSlowest()
	fmt.Print(c.failures.String())
	fmt.Printf("%d passed, %d failed, %d skipped\n", c.passed, c.failed, c.skipped)
	if c.failed > 0 || c.skipped > 0 || c.passed == 0 {
		os.Exit(1)
	}
}

func (c *counter) add(e event) {
	switch {
	case e.Action == "end":
		c.ended = true
	case e.Action == "fail-step":
		fmt.Printf("FAIL\t%s\n", e.Test)
		if !strings.Contains(e.Test, " test") || len(c.hasFailures) == 0 { // failed tests are already counted
			c.failed++
		}
	case e.Test != "":
		c.addTestEvent(e)
	case e.Action == "output" && e.Output != "PASS\n" && !strings.HasSuffix(e.Output, "[no test files]\n"), e.Action == "build-output":
		fmt.Print(e.Output)
	case e.Action == "fail" && !c.hasFailures[e.Package]: // a compile error, or TestMain failed
		c.failed++
		c.hasFailures[e.Package] = true
	}
}

func (c *counter) addTestEvent(e event) {
	name := e.Package + " " + e.Test
	output := c.output[name]
	if output == nil {
		output = &strings.Builder{}
	}
	switch e.Action {
	case "output":
		output.WriteString(e.Output)
		c.output[name] = output
		return
	case "pass":
		c.passed++
	case "fail":
		c.failed++
		c.hasFailures[e.Package] = true
		fmt.Printf("%s\n%s", name, output)
		c.noteFailure(name, output.String())
	case "skip":
		c.skipped++
		fmt.Printf("%s\n%s", name, output)
	default:
		return
	}
	delete(c.output, name)
	if !strings.Contains(e.Test, "/") {
		c.finished = append(c.finished, e)
	}
}

// noteFailure keeps the first lines of a failed test for the summary, because long process logs follow them.
func (c *counter) noteFailure(name, output string) {
	const maxLines = 12
	lines := slices.DeleteFunc(slices.Collect(strings.Lines(output)), func(line string) bool { return strings.HasPrefix(line, "=== ") })
	fmt.Fprintf(&c.failures, "Failed: %s\n", name)
	for _, line := range lines[:min(maxLines, len(lines))] {
		fmt.Fprintf(&c.failures, "%.400s\n", strings.TrimSuffix(line, "\n"))
	}
}

func (c *counter) printSlowest() {
	slices.SortFunc(c.finished, func(a, b event) int { return cmp.Compare(b.Elapsed, a.Elapsed) })
	fmt.Println("\nSlowest tests, by elapsed time without parallel subtests")
	for _, e := range c.finished[:min(slowestTests, len(c.finished))] {
		fmt.Printf("%7.0f s  %s %s\n", e.Elapsed, strings.TrimPrefix(e.Package, "github.com/edigw/edigw/"), e.Test)
	}
	fmt.Println()
}
