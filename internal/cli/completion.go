package cli

import (
	"fmt"
	"slices"
	"strings"

	"github.com/alecthomas/kong"
)

type completionCommand struct {
	Bash  completionScript `cmd:"" help:"Print the bash script. Load it with: source <(edigw system completion bash)"`
	Zsh   completionScript `cmd:"" help:"Print the zsh script. Load it with: source <(edigw system completion zsh)"`
	Fish  completionScript `cmd:"" help:"Print the fish script. Load it with: edigw system completion fish | source"`
	Words completionWords  `cmd:"" help:"Print the possible completions of the last word on a command line, one per line. The completion scripts call this command."`
}

// scripts call the program for candidates. Without candidates they complete file names.
var scripts = map[string]string{
	// bash splits --output=json into three words and completes only the last. The script rejoins them and strips the
	// part before = from the candidates.
	"bash": `_edigw() {
	local IFS=$'\n' i n=0 before= word words=()
	for ((i = 1; i <= COMP_CWORD; i++)); do
		word=${COMP_WORDS[i]}
		if ((n > 0)) && [[ $word == = && ${words[n-1]} == --* && ${words[n-1]} != *=* ]]; then
			words[n-1]+='='
			before=${words[n-1]}
		elif [[ -n $before ]]; then
			words[n-1]+=$word
			if ((i < COMP_CWORD)); then before=; fi
		else
			words[n++]=$word
		fi
	done
	COMPREPLY=($(edigw system completion words -- "${words[@]}" 2>/dev/null))
	if [[ -n $before ]]; then COMPREPLY=("${COMPREPLY[@]#"$before"}"); fi
}
complete -o default -F _edigw edigw
`,
	"zsh": `_edigw() {
	local -a candidates
	candidates=("${(@f)$(edigw system completion words -- "${(@)words[2,CURRENT]}" 2>/dev/null)}")
	if [[ -n "${candidates[1]}" ]]; then compadd -- "${candidates[@]}"; else _files; fi
}
compdef _edigw edigw
`,
	"fish": `function __edigw
	edigw system completion words -- (commandline -opc)[2..] (commandline -ct) 2>/dev/null
end
complete -c edigw -a '(__edigw)'
`,
}

type completionScript struct{}

func (c *completionScript) Run(a *app) error {
	_, err := fmt.Fprint(a.stdout, scripts[a.parsed.Selected().Name])
	return err
}

type completionWords struct {
	Typed []string `arg:"" optional:"" passthrough:"" help:"The words after edigw, including the incomplete last one."`
}

func (c *completionWords) Run(a *app) error {
	typed := c.Typed
	if len(typed) > 0 && typed[0] == "--" {
		typed = typed[1:]
	}
	for _, word := range candidates(a.parsed.Model, typed) {
		if _, err := fmt.Fprintln(a.stdout, word); err != nil {
			return err
		}
	}
	return nil
}

// candidates returns the commands, flags or enumerated values that complete the last word.
func candidates(model *kong.Application, typed []string) []string {
	if len(typed) == 0 {
		typed = []string{""}
	}
	node, before, last := model.Node, typed[:len(typed)-1], typed[len(typed)-1]
	var waiting *kong.Flag // flag that expects a value
	for _, word := range before {
		switch {
		case waiting != nil:
			waiting = nil
		case strings.HasPrefix(word, "-"):
			name, _, whole := strings.Cut(word, "=")
			if f := flagNamed(node, name); f != nil && !whole && !f.IsBool() {
				waiting = f
			}
		default:
			if i := slices.IndexFunc(node.Children, func(n *kong.Node) bool { return n.Name == word }); i >= 0 {
				node = node.Children[i]
			}
		}
	}
	var words []string
	switch name, _, assigned := strings.Cut(last, "="); {
	case waiting != nil:
		words = valuesOf(waiting)
	case strings.HasPrefix(last, "--") && assigned:
		if f := flagNamed(node, name); f != nil {
			for _, v := range valuesOf(f) {
				words = append(words, name+"="+v)
			}
		}
	case strings.HasPrefix(last, "-"):
		for _, group := range node.AllFlags(true) {
			for _, f := range group {
				words = append(words, "--"+f.Name)
			}
		}
	default:
		for _, n := range node.Children {
			words = append(words, n.Name)
		}
	}
	words = slices.DeleteFunc(words, func(w string) bool { return !strings.HasPrefix(w, last) })
	slices.Sort(words)
	return slices.Compact(words)
}

func flagNamed(node *kong.Node, word string) *kong.Flag {
	for _, group := range node.AllFlags(false) {
		for _, f := range group {
			if word == "--"+f.Name || f.Short != 0 && word == "-"+string(f.Short) {
				return f
			}
		}
	}
	return nil
}

func valuesOf(f *kong.Flag) []string {
	if f.Enum == "" {
		return nil
	}
	return f.EnumSlice()
}
