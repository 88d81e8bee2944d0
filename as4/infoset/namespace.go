package infoset

const xmlnsNamespace = "http://www.w3.org/2000/xmlns/"

// binding maps a prefix to a namespace. If both are empty, it undeclares the default namespace.
type binding struct{ prefix, space string }

// bind brings the tag's namespace declarations into scope and validates its names against Namespaces in XML 1.0: §3
// (reserved prefixes), §5 (declared prefixes) and §6.3 (unique attributes).
func (r *Reader) bind(prefix string) error {
	for i := range r.attrs {
		if declared, ok := r.attrs[i].Declares(); ok {
			if err := r.declare(declared, r.attrs[i].Value); err != nil {
				return err
			}
		}
	}
	if prefix == "xmlns" {
		return r.fault("the prefix xmlns is not allowed on elements")
	}
	if _, ok := r.resolve(prefix); !ok {
		return r.fault("the prefix %s is not declared", prefix)
	}
	several := len(r.attrs) > 1
	if several {
		clear(r.seen)
	}
	for i := range r.attrs {
		a := &r.attrs[i]
		key := Name{xmlnsNamespace, a.Local}
		if _, declaration := a.Declares(); !declaration {
			if a.Prefix != "" { // an attribute without prefix has no namespace: §6.2
				var ok bool
				if a.Space, ok = r.resolve(a.Prefix); !ok {
					return r.fault("the prefix %s is not declared", a.Prefix)
				}
			}
			key.Space = a.Space
		} else if a.Prefix == "" {
			key.Local = "" // the default namespace declaration; no prefix can have this key
		}
		if !several {
			break
		}
		if _, twice := r.seen[key]; twice {
			return r.fault("an element has the attribute %s twice", opened{prefix: a.Prefix, local: a.Local}.name())
		}
		r.seen[key] = struct{}{}
	}
	return nil
}

func (r *Reader) declare(prefix, space string) error {
	switch {
	case prefix == "xmlns":
		return r.fault("the prefix xmlns cannot be declared")
	case space == xmlnsNamespace:
		return r.fault("the namespace of xmlns cannot be bound to a prefix")
	case (prefix == "xml") != (space == XMLNamespace):
		return r.fault(`the prefix "xml" and its namespace can only be bound to each other`)
	case prefix != "" && space == "":
		return r.fault("the prefix %s is declared without a namespace", prefix)
	case len(r.bindings) >= maxBindings:
		return r.fault("more than %d namespace declarations are in scope", maxBindings)
	}
	r.bindings = append(r.bindings, binding{prefix, space})
	return nil
}

// resolve returns the namespace bound to prefix, or false if the prefix is not declared. If there is no default
// namespace, the empty prefix resolves to "".
func (r *Reader) resolve(prefix string) (string, bool) {
	if prefix == "xml" {
		return XMLNamespace, true
	}
	for i := len(r.bindings) - 1; i >= 0; i-- {
		if r.bindings[i].prefix == prefix {
			return r.bindings[i].space, true
		}
	}
	return "", prefix == ""
}

// Namespace returns the namespace that prefix is bound to in the innermost open element, or "" if there is none.
func (r *Reader) Namespace(prefix string) string {
	space, _ := r.resolve(prefix)
	return space
}
