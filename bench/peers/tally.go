package peers

import (
	"fmt"
	"io"
)

// Tally counts the results of test combinations and prints each result on its own line.
type Tally struct {
	Out        io.Writer
	Columns    int // width of the name column
	Choice     Choice
	ok, failed int
}

// Says records and prints the result of one combination.
func (t *Tally) Says(name string, err error) {
	word := "ok"
	if err != nil {
		t.failed++
		word = "FAILED: " + err.Error()
	} else {
		t.ok++
	}
	fmt.Fprintf(t.Out, "%-*s %s\n", t.Columns, name, word)
}

// End prints the totals. A selected name that matches no combination counts as a failure. End prints nothing if no
// combination ran.
func (t *Tally) End() error {
	missing := t.Choice.Missing()
	if t.ok+t.failed+len(missing) == 0 {
		return nil
	}
	for _, name := range missing {
		if _, err := fmt.Fprintln(t.Out, "there is no combination", name); err != nil {
			return err
		}
	}
	if _, err := fmt.Fprintf(t.Out, "\n%d combinations, %d ok, %d failed, %d skipped\n", t.ok+t.failed+len(missing), t.ok, t.failed, len(missing)); err != nil {
		return err
	}
	t.failed += len(missing)
	return nil
}

// Failed reports whether any combination failed.
func (t *Tally) Failed() bool { return t.failed > 0 }
