package web

import (
	"fmt"
	"math"
	"strconv"
	"time"
)

// chart is a stacked bar chart for the template "chart". Coordinates are percentages, so that it fills any width without
// stretching its text.
type chart struct {
	Label   string
	Series  []chartSeries // from the bottom up
	Columns []chartColumn
	Grid    []chartTick
	Ticks   []chartTick
	Step    string // "hour" or "day"
}

type chartSeries struct {
	Name, Label, Link string
	Total             string
	values            []float64
	texts             []string // the values as they are shown
}

// chartColumn is one hour or day.
type chartColumn struct {
	Label, Tooltip string
	X, Width       string
	Bars           []chartBar
	Values         []string // of each series
}

type chartBar struct{ Series, X, Y, Width, Height string }

type chartTick struct{ At, Label string }

func chartPercent(share float64) string { return strconv.FormatFloat(100*share, 'f', 2, 64) + "%" }

// newChart lays out series that have one value for each of the times.
func newChart(label, step string, times []time.Time, series []chartSeries) *chart {
	c := &chart{Label: label, Series: series, Step: step}
	highest := 0.0
	for i := range times {
		stacked := 0.0
		for _, s := range series {
			stacked += s.values[i]
		}
		highest = max(highest, stacked)
	}
	const gridLines, maxTicks, barShare = 4, 6, 0.7
	interval := gridInterval(highest / gridLines)
	lines := max(1, math.Ceil(highest/interval))
	for n := 0.0; n <= lines; n++ {
		c.Grid = append(c.Grid, chartTick{chartPercent(1 - n/lines), axisNumber(n * interval)})
	}
	layout := "2 Jan"
	if step == "hour" {
		layout = "15:04"
	}
	top, width := lines*interval, 1/float64(len(times))
	every := max(1, (len(times)+maxTicks/2)/maxTicks)
	for i, t := range times {
		left := float64(i) * width
		column := chartColumn{Label: t.UTC().Format(layout), X: chartPercent(left), Width: chartPercent(width)}
		column.Tooltip = column.Label
		stacked := 0.0
		for _, s := range series {
			if column.Values = append(column.Values, s.texts[i]); s.values[i] > 0 {
				stacked += s.values[i]
				column.Tooltip += fmt.Sprintf("\n%s: %s", s.Label, s.texts[i])
				column.Bars = append(column.Bars, chartBar{s.Name, chartPercent(left + width*(1-barShare)/2), chartPercent(1 - stacked/top),
					chartPercent(width * barShare), chartPercent(s.values[i] / top)})
			}
		}
		if c.Columns = append(c.Columns, column); (len(times)-1-i)%every == 0 {
			c.Ticks = append(c.Ticks, chartTick{chartPercent(left + width/2), column.Label})
		}
	}
	return c
}

// gridInterval returns the smallest of 1, 2, 5, 10, 20 and so on that is at least n.
func gridInterval(n float64) float64 {
	for power := 1.0; ; power *= 10 {
		for _, digit := range []float64{1, 2, 5} {
			if digit*power >= n {
				return digit * power
			}
		}
	}
}

// axisNumber abbreviates a round number, as in 1.5k or 20M.
func axisNumber(n float64) string {
	suffix := ""
	for _, larger := range []string{"k", "M", "B"} {
		if n >= 1000 {
			n, suffix = n/1000, larger
		}
	}
	return strconv.FormatFloat(n, 'g', 4, 64) + suffix
}
