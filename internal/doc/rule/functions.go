package rule

import (
	"fmt"
	"math"
	"regexp"
	"slices"
	"strings"
	"time"

	"cel.dev/cel-go/cel"
	"cel.dev/cel-go/common/ast"
	"cel.dev/cel-go/common/operators"
	"cel.dev/cel-go/common/types"
	"cel.dev/cel-go/common/types/ref"
	"cel.dev/cel-go/common/types/traits"
	"github.com/shopspring/decimal"

	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/doc/roles"
)

// functions declares what expressions can call in addition to CEL's standard functions.
func functions() []cel.EnvOption {
	text, number := types.StringType, types.DoubleType
	predicate := func(name string, holds func(string) bool) cel.EnvOption {
		return cel.Function(name, cel.Overload(name, []*cel.Type{text}, types.BoolType,
			cel.UnaryBinding(func(v ref.Val) ref.Val { return types.Bool(holds(string(v.(types.String)))) })))
	}
	lookup := func(name string, result *cel.Type, find func(d *model.Detail, key string) ref.Val) cel.EnvOption {
		return cel.Function(name, cel.MemberOverload(name, []*cel.Type{documentType, text}, result,
			cel.BinaryBinding(func(doc, key ref.Val) ref.Val { return find(detailOf(doc), string(key.(types.String))) })))
	}
	return []cel.EnvOption{
		predicate("isGTIN", model.ValidGTIN),
		predicate("isGLN", func(s string) bool { return len(s) == 13 && model.ValidGTIN(s) }),
		predicate("isSSCC", model.ValidSSCC),
		lookup("party", partyType, func(d *model.Detail, key string) ref.Val {
			return objectOf(first(d.Parties, func(p *model.Party) bool { return p.Role == key || p.Qualifier == key }))
		}),
		lookup("reference", referenceType, func(d *model.Detail, key string) ref.Val {
			return objectOf(first(d.References, func(r *model.Reference) bool { return r.Role == key || r.Qualifier == key }))
		}),
		lookup("date", text, func(d *model.Detail, key string) ref.Val {
			return types.String(first(d.Dates, func(t *model.Date) bool { return t.Role == key || t.Qualifier == key }).Day())
		}),
		cel.Function("days", cel.Overload("days", []*cel.Type{text, text}, types.IntType, cel.BinaryBinding(days))),
		cel.Function("sum", cel.Overload("sum", []*cel.Type{cel.ListType(number)}, number, cel.UnaryBinding(sum))),
		cel.Function("round", cel.Overload("round", []*cel.Type{number, types.IntType}, number, cel.BinaryBinding(round))),
	}
}

// qualifierForm matches a qualifier code, or an element name that is used as a qualifier, such as PRF01.
var qualifierForm = regexp.MustCompile(`^([A-Z0-9]{1,4}|[A-Z][A-Z0-9]{1,2}[0-9]{2})$`)

// checkKeys returns an *Error for a literal key of party, reference or date that is neither a role nor a qualifier. The
// function would find nothing in any document, and a condition on its result would never apply.
func checkKeys(checked *ast.AST) error {
	kinds := map[string]roles.Kind{"party": roles.Parties, "reference": roles.References, "date": roles.Dates}
	for _, e := range ast.MatchDescendants(ast.NavigateAST(checked), ast.KindMatcher(ast.CallKind)) {
		call := e.AsCall()
		kind, isLookup := kinds[call.FunctionName()]
		if !isLookup || call.Args()[0].Kind() != ast.LiteralKind {
			continue
		}
		var valid []string
		for _, w := range roles.Lists[kind].Words {
			valid = append(valid, w.Role)
		}
		if key := fmt.Sprint(call.Args()[0].AsLiteral().Value()); !slices.Contains(valid, key) && !qualifierForm.MatchString(key) {
			return &Error{max(checked.SourceInfo().GetStartLocation(e.ID()).Line(), 1),
				fmt.Sprintf("%.40q is neither an upper-case qualifier nor one of the roles %s", key, strings.Join(valid, ", "))}
		}
	}
	return nil
}

// detailOf returns the detail of the variable doc, which is the only value of its type.
func detailOf(doc ref.Val) *model.Detail {
	return &doc.(object).v.Addr().Interface().(*model.Document).Detail
}

// first returns the first matching entry, or an empty one.
func first[T any](list []T, matches func(*T) bool) *T {
	for i := range list {
		if matches(&list[i]) {
			return &list[i]
		}
	}
	return new(T)
}

func days(from, to ref.Val) ref.Val {
	var seconds [2]int64
	for i, v := range []ref.Val{from, to} {
		day, err := time.Parse(time.DateOnly, string(v.(types.String)))
		if err != nil {
			return types.NewErr("%.20q is not a date", string(v.(types.String)))
		}
		seconds[i] = day.Unix()
	}
	return types.Int((seconds[1] - seconds[0]) / (24 * 60 * 60))
}

// exact returns the shortest decimal that v stands for.
func exact(v ref.Val) (decimal.Decimal, bool) {
	f, ok := v.(types.Double)
	if !ok || math.IsNaN(float64(f)) || math.IsInf(float64(f), 0) {
		return decimal.Zero, false
	}
	return decimal.NewFromFloat(float64(f)), true
}

// sum adds in decimal arithmetic, so that 0.1 and 0.2 give 0.3.
func sum(list ref.Val) ref.Val {
	total := decimal.Zero
	for it := list.(traits.Lister).Iterator(); it.HasNext() == types.True; {
		n, ok := exact(it.Next())
		if !ok {
			return types.NewErr("sum needs finite numbers")
		}
		total = total.Add(n)
	}
	return types.Double(total.InexactFloat64())
}

// round rounds half away from zero. It first removes the error of binary arithmetic, so that 1.005 × 3 is rounded as
// 3.015. That error is beyond the 15th digit of the operands, which in a difference can be a much earlier digit of the
// result, so at most guardPlaces further places count.
func round(value, places ref.Val) ref.Val {
	const guardPlaces = 7
	n, ok := exact(value)
	if p := places.(types.Int); ok && p >= 0 && p <= 9 {
		wholeDigits := int32(n.NumDigits()) + n.Exponent()
		return types.Double(n.Round(min(15-wholeDigits, int32(p)+guardPlaces)).Round(int32(p)).InexactFloat64())
	}
	return types.NewErr("round needs a finite number and 0 to 9 places")
}

// callCosts gives the cost of the functions that go through a list.
type callCosts struct{}

func (callCosts) CallCost(function, _ string, args []ref.Val, _ ref.Val) *uint64 {
	const perDecimal = 5
	if len(args) == 0 || types.IsUnknownOrError(args[0]) {
		return nil
	}
	switch list, isList := args[0].(traits.Lister); {
	case function == "party" || function == "reference" || function == "date":
		d := detailOf(args[0])
		return new(uint64(1 + (len(d.Parties)+len(d.References)+len(d.Dates))/10))
	case function == "sum" && isList:
		return new(1 + perDecimal*uint64(list.Size().(types.Int)))
	case function == operators.Add && isList:
		// CEL charges 1, and charges a call only when it has returned. Repeated doubling would thus give sum or `in` a
		// list that takes hours. The left operand is free, because map and filter append to their result with +.
		if added, ok := args[1].(traits.Lister); ok {
			return new(max(1, uint64(added.Size().(types.Int))))
		}
	}
	return nil
}
