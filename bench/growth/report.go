package main

import (
	_ "embed"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
)

//go:embed exceptions.txt
var exceptions string

// excepted reports whether exceptions.txt has a line of the given kind for an operation.
func excepted(kind, operation string) bool {
	for line := range strings.Lines(exceptions) {
		if lineKind, pattern, _ := strings.Cut(strings.TrimSpace(line), " "); lineKind == kind {
			if regexp.MustCompile("^(" + strings.TrimSpace(pattern) + `)(\?.*)?$`).MatchString(operation) {
				return true
			}
		}
	}
	return false
}

// reportRefusals prints the operations that did not succeed with any query, and returns how many are not excepted.
func reportRefusals(costs map[string]cost) (faults int) {
	succeeded := map[string]bool{}
	for name, c := range costs {
		operation, _, _ := strings.Cut(name, "?")
		succeeded[operation] = succeeded[operation] || c.refusal == ""
	}
	refused := 0
	for _, name := range slices.Sorted(maps.Keys(succeeded)) {
		if succeeded[name] {
			continue
		}
		refused++
		switch {
		case !excepted("refused", name):
			faults++
			fmt.Printf("FAIL  %s: %s\n", name, costs[name].refusal)
		case *verbose:
			fmt.Printf("known %s: %s\n", name, costs[name].refusal)
		}
	}
	fmt.Printf("%d operations, %d with their queries; %d did not succeed\n\n", len(succeeded), len(costs), refused)
	return faults
}

// growsInAllocations reports whether an operation allocates more than its result or an exception allows.
func growsInAllocations(dimension string, base, large map[string]cost) bool {
	for name, from := range base {
		to := large[name]
		allowed := resultGrowth(from, to)
		if excepted(dimension, name) {
			allowed = factor
		}
		if slices.Contains(exceeding(from, to, allowed), allocations) {
			return true
		}
	}
	return false
}

// reportGrowth prints the operations that grow faster than their result, and returns how many are not excepted. An
// exception allows only linear growth.
func reportGrowth(dimension string, base, large map[string]cost) (faults int) {
	known := 0
	for _, name := range slices.Sorted(maps.Keys(base)) {
		from := base[name]
		to, measured := large[name]
		if !measured { // a link that only one size shows
			continue
		}
		if from.refusal == "" && to.refusal != "" {
			faults++
			fmt.Printf("FAIL  %s: %s\n", name, to.refusal)
			continue
		}
		result := resultGrowth(from, to)
		grown := exceeding(from, to, result)
		if len(grown) == 0 {
			continue
		}
		verdict := "FAIL "
		if excepted(dimension, name) && len(exceeding(from, to, factor)) == 0 {
			verdict = "known"
			known++
		} else {
			faults++
		}
		if verdict == "known" && !*verbose {
			continue
		}
		fmt.Printf("%s %s: result ×%.1f", verdict, name, result)
		for _, i := range grown {
			fmt.Printf(", %s %.0f → %.0f", counters[i].name, from.work[i], to.work[i])
		}
		fmt.Printf("\n        %s\n", to.statement)
	}
	fmt.Printf("%d times the %s: %d failures, %d known to be linear\n\n", factor, dimension, faults, known)
	return faults
}
