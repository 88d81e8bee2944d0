package recovery

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"io/fs"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/api"
)

func TestEveryAuditedActionHasARule(t *testing.T) {
	s := readSources(t, "../../..")
	audited := map[string]bool{}
	for _, f := range s.functions {
		for _, e := range actionsSetIn(f) {
			for _, action := range s.values(f, e) {
				audited[action] = true
				if _, found := rules[action]; !found {
					t.Errorf("%s: the action %s has no rule for a restore; add one to rules.go", s.files.Position(e.Pos()), action)
				}
			}
		}
	}
	for action := range rules {
		if !audited[action] {
			t.Errorf("no code audits %s; delete its rule", action)
		}
	}
}

// sources finds the values of string expressions by name, because type checking the module would take minutes. An
// expression that it cannot follow fails the test.
type sources struct {
	t         *testing.T
	files     *token.FileSet
	functions []function
	byName    map[string][]function
	constants map[string][]string // by package.Name, and by package.Type
}

type function struct {
	*ast.FuncDecl
	pkg string
}

func readSources(t *testing.T, root string) *sources {
	s := &sources{t: t, files: token.NewFileSet(), byName: map[string][]function{}, constants: map[string][]string{}}
	err := fs.WalkDir(os.DirFS(root), ".", func(path string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case d.IsDir() && slices.Contains([]string{".git", "bench", "bin", "test", "testdata", "testkit"}, d.Name()):
			return fs.SkipDir
		case !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go"):
			return nil
		}
		file, err := parser.ParseFile(s.files, filepath.Join(root, path), nil, parser.SkipObjectResolution)
		if err == nil {
			s.add(file)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func (s *sources) add(file *ast.File) {
	ast.Inspect(file, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.FuncDecl:
			f := function{n, file.Name.Name}
			s.functions = append(s.functions, f)
			s.byName[n.Name.Name] = append(s.byName[n.Name.Name], f)
		case *ast.ValueSpec:
			for i, value := range n.Values {
				if literal, ok := value.(*ast.BasicLit); ok {
					for _, name := range []string{n.Names[i].Name, types.ExprString(n.Type)} {
						key := file.Name.Name + "." + name
						s.constants[key] = append(s.constants[key], strings.Trim(literal.Value, `"`))
					}
				}
			}
		}
		return true
	})
}

// actionsSetIn returns the expressions that become the Action of an accounts.Entry or a gateway.Act.
func actionsSetIn(f function) (actions []ast.Expr) {
	isEntry := func(e ast.Expr) bool {
		name := types.ExprString(e)
		return slices.ContainsFunc([]string{"accounts.Entry", "gateway.Act"}, func(x string) bool { return x == name || x == f.pkg+"."+name })
	}
	usesEntry := false
	for n := range ast.Preorder(f.FuncDecl) {
		switch n := n.(type) {
		case *ast.Field:
			usesEntry = usesEntry || isEntry(n.Type)
		case *ast.ValueSpec:
			usesEntry = usesEntry || isEntry(n.Type)
		case *ast.CompositeLit:
			if !isEntry(n.Type) {
				continue
			}
			usesEntry = true
			for _, element := range n.Elts {
				if field, ok := element.(*ast.KeyValueExpr); ok && types.ExprString(field.Key) == "Action" {
					actions = append(actions, field.Value)
				}
			}
		case *ast.AssignStmt:
			for i, target := range n.Lhs {
				if usesEntry && strings.HasSuffix(types.ExprString(target), ".Action") {
					actions = append(actions, n.Rhs[min(i, len(n.Rhs)-1)])
				}
			}
		}
	}
	return actions
}

// values returns the strings that an expression in f can have.
func (s *sources) values(f function, e ast.Expr) (list []string) {
	text := types.ExprString(e)
	if f.pkg == "server" && text == "a.Action" { // it copies a gateway.Act
		return nil
	}
	switch e := e.(type) {
	case *ast.BasicLit:
		if value, _ := strconv.Unquote(e.Value); value != "" {
			return []string{value}
		}
		return nil
	case *ast.SelectorExpr:
		list = s.constants[text]
	case *ast.Ident:
		list = slices.Concat(s.constants[f.pkg+"."+text], s.assigned(f, text), s.passed(f, text))
	case *ast.CallExpr:
		list = s.returned(f.pkg, e)
	case *ast.BinaryExpr: // a prefix, and a constant or the verb of a request
		request, _ := reflect.TypeFor[api.ERPDestinationRequest]().FieldByName("Action")
		prefix := strings.Trim(types.ExprString(e.X), `"`)
		verbs := slices.Concat(s.constants[prefix+"Action"], s.constants[f.pkg+"."+types.ExprString(e.Y)])
		if prefix == "erp_destination." {
			verbs = strings.Split(request.Tag.Get("enum"), ",")
		}
		for _, verb := range verbs {
			list = append(list, prefix+verb)
		}
	}
	if len(list) == 0 {
		s.t.Errorf("%s: cannot find the audited actions in %s; use a constant", s.files.Position(e.Pos()), text)
	}
	return list
}

func (s *sources) assigned(f function, variable string) (list []string) {
	for n := range ast.Preorder(f.FuncDecl) {
		if assignment, ok := n.(*ast.AssignStmt); ok {
			for i, target := range assignment.Lhs {
				if types.ExprString(target) == variable {
					list = append(list, s.values(f, assignment.Rhs[min(i, len(assignment.Rhs)-1)])...)
				}
			}
		}
	}
	return list
}

func parametersOf(signature *ast.FuncType) (names []string) {
	for _, field := range signature.Params.List {
		for _, name := range field.Names {
			names = append(names, name.Name)
		}
	}
	return names
}

func calls(call *ast.CallExpr, name string, signature *ast.FuncType) bool {
	return len(call.Args) == signature.Params.NumFields() && strings.HasSuffix("."+types.ExprString(call.Fun), "."+name)
}

func (f function) receiver() string {
	if f.Recv == nil {
		return ""
	}
	return f.pkg + "." + types.ExprString(f.Recv.List[0].Type)
}

// shadows reports whether the caller's type has a method of its own with the name and the number of parameters of f.
func (s *sources) shadows(caller, f function) bool {
	return caller.Recv != nil && slices.ContainsFunc(s.byName[f.Name.Name], func(own function) bool {
		return own != f && own.receiver() == caller.receiver() && own.Type.Params.NumFields() == f.Type.Params.NumFields()
	})
}

// passed returns the arguments for a parameter of f, or of a function literal in it.
func (s *sources) passed(f function, parameter string) (list []string) {
	signatures := map[string]*ast.FuncType{f.Name.Name: f.Type}
	for n := range ast.Preorder(f.FuncDecl) {
		if assignment, ok := n.(*ast.AssignStmt); ok {
			if literal, ok := assignment.Rhs[0].(*ast.FuncLit); ok {
				signatures[types.ExprString(assignment.Lhs[0])] = literal.Type
			}
		}
	}
	for name, signature := range signatures {
		i := slices.Index(parametersOf(signature), parameter)
		for _, caller := range s.functions {
			if i < 0 || caller.pkg != f.pkg || s.shadows(caller, f) {
				continue
			}
			for n := range ast.Preorder(caller.FuncDecl) {
				if call, ok := n.(*ast.CallExpr); ok && calls(call, name, signature) {
					list = append(list, s.values(caller, call.Args[i])...)
				}
			}
		}
	}
	return list
}

// returned returns the first results of a called function.
func (s *sources) returned(pkg string, call *ast.CallExpr) (list []string) {
	for _, f := range s.functions {
		if f.pkg != pkg || !calls(call, f.Name.Name, f.Type) {
			continue
		}
		ast.Inspect(f.FuncDecl, func(n ast.Node) bool {
			if r, ok := n.(*ast.ReturnStmt); ok && len(r.Results) > 0 {
				list = append(list, s.values(f, r.Results[0])...)
			}
			_, nested := n.(*ast.FuncLit)
			return !nested
		})
	}
	return list
}
