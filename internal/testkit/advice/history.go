package advice

import (
	"fmt"
	"math/rand/v2"
	"slices"
)

// Arrival is an advice in a generated history.
type Arrival struct {
	Advice
	Partner int    // 0 or 1
	Honest  bool   // it announces goods for the first time
	Story   string // how it came about
}

// History returns the advices of one supplier, and the pieces that it really shipped, by GTIN. Every copy shares a
// package or a delivery note with its original. Different seeds give different suppliers, orders and SSCCs, but the same
// advice numbers, delivery notes and other labels.
func History(seed int) (arrivals []Arrival, shipped map[string]int) {
	g := generator{Rand: rand.New(rand.NewPCG(uint64(seed), 0)), seed: seed}
	g.labelling = g.IntN(3)
	g.notes = g.labelling == unlabelled || g.IntN(4) > 0
	shipped = map[string]int{}
	a := Example(Formats[g.IntN(len(Formats))], 0)
	a.Supplier = withCheckDigit(fmt.Sprintf("9521%08d", seed))
	a.Order = fmt.Sprintf("PO-%d-A", seed)
	a.Dated = seed%2 == 1
	var originals []Advice
	for n := range 5 {
		story := g.next(&a, n == 0)
		arrivals = append(arrivals, Arrival{Advice: a, Honest: true, Story: story})
		originals = append(originals, a)
		for _, p := range a.Pallets {
			shipped[GTIN(p.Item)] += p.Pieces
		}
		for range g.IntN(3) {
			arrivals = append(arrivals, g.copy(originals[g.IntN(len(originals))]))
		}
	}
	return arrivals, shipped
}

// The ways in which a supplier labels its pallets.
const (
	unlabelled = iota
	bySSCC
	byLabel
)

type generator struct {
	*rand.Rand
	seed, serial, labelling int
	notes                   bool
}

func (g *generator) number() int {
	g.serial++
	return g.serial
}

func (g *generator) relabel(a *Advice) {
	for i := range a.Pallets {
		n := g.number()
		a.Pallets[i].Label = [...]string{bySSCC: SSCC(g.seed*1000 + n), byLabel: fmt.Sprint(100_000_000 + n)}[g.labelling]
	}
}

// next turns a into the supplier's next real shipment.
func (g *generator) next(a *Advice, first bool) (story string) {
	a.Pallets = slices.Clone(a.Pallets)
	a.Number = fmt.Sprint("LS-", g.number())
	previousNote := a.Note
	a.Note = ""
	if g.notes {
		a.Note = fmt.Sprint("DN-", g.number())
	}
	switch kind := g.IntN(6); {
	case first || kind == 0:
		a.Pallets = make([]Pallet, 1+g.IntN(4))
		for i := range a.Pallets {
			a.Pallets[i] = Pallet{Item: 1 + g.IntN(5), Pieces: PerCase * (1 + g.IntN(50)), Asset: fmt.Sprint("0952041000007", i)}
		}
		story = "other goods"
	case kind == 1 && g.labelling != unlabelled:
		a.Note = previousNote
		for i := range a.Pallets {
			a.Pallets[i].Pieces = PerCase * (1 + g.IntN(50))
		}
		story = "second lorry on one delivery note"
	case kind == 2:
		a.Issued = a.Issued.AddDate(1, 0, 30)
		return "labels reused after a year"
	case kind == 3 && g.labelling == byLabel && g.notes:
		a.Issued = a.Issued.AddDate(0, 0, 7+g.IntN(20))
		return "containers with permanent labels"
	default:
		a.Issued = a.Issued.AddDate(0, 0, g.IntN(3))
		story = "equal delivery in the same returnable containers"
	}
	g.relabel(a)
	return story
}

func (g *generator) copy(a Advice) Arrival {
	a.Pallets = slices.Clone(a.Pallets)
	a.Format = Formats[g.IntN(len(Formats))]
	a.InCases = g.IntN(3) == 0
	a.Issued = a.Issued.AddDate(0, 0, g.IntN(5))
	if g.IntN(5) > 0 {
		a.Number = fmt.Sprint("LS-", g.number())
	}
	story := "copy"
	switch kind := g.IntN(9); {
	case kind == 0:
		a.Pallets = a.Pallets[:1]
		story = "copy of one pallet"
	case kind == 1 && g.labelling != unlabelled:
		a.Note = fmt.Sprint("DN-", g.number())
		story = "copy with a new delivery note"
	case kind == 2 && g.notes:
		g.relabel(&a)
		story = "copy with new labels"
	case kind == 3 && g.notes:
		for i := range a.Pallets {
			a.Pallets[i].Label = ""
		}
		story = "copy without labels"
	case kind == 4:
		a.Pallets[0].Pieces += PerCase
		story = "copy with another quantity"
	case kind == 5:
		a.Order += "B"
		story = "copy with another order"
	case kind == 6 && g.labelling != unlabelled:
		a.Note = fmt.Sprint("DN-", g.number())
		a.Order += "B"
		a.Pallets[0].Pieces += PerCase
		story = "copy that keeps only its labels and items"
	case kind == 7:
		a.Issued = a.Issued.AddDate(0, 0, g.IntN(80))
		story = "copy weeks later"
	}
	return Arrival{Advice: a, Partner: g.IntN(2), Story: story}
}
