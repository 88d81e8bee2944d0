package msgtype

import (
	"cmp"
	"slices"
)

// The names of the classes.
const (
	Invoice       = "invoice"
	Despatch      = "despatch"
	Order         = "order"
	OrderChange   = "order_change"
	OrderResponse = "order_response"
	Generic       = "generic"
)

// The values of the partner setting known_document.
const (
	Hold = "hold"
	Note = "note"
)

// Class describes one class of business documents.
type Class struct {
	Name string

	// Issuers lists the party roles that identify the document's issuer, best first. The first role that a document
	// states is used. If it states none, the interchange sender is the issuer.
	Issuers []string

	// Cites lists the reference roles with which a correction names the document that it corrects.
	Cites []string

	// Payable documents move money. They get the accounts-payable checks, need dual approval, and cannot be corrected
	// once the ERP has booked them.
	Payable bool

	// OnKnown is the default of known_document. It is empty if the class has no such setting; its documents are held.
	OnKnown string

	// Series is set if an issuer may send several documents under one number, each of which counts. With the action
	// Note, any difference then makes an additional document.
	Series bool

	// Former is the class under which earlier releases stored these message types, if it was another. Documents keep
	// the stored key of that class, so that every release recognises the documents of the others.
	Former string

	// OptIn classes are mapped only for partners that have chosen them. Their types are not accepted by default.
	OptIn bool

	// With names the class whose opt-in also covers this one. It is empty if the class is chosen by its own name.
	With string
}

// Classes lists the classes of received documents. A class name is part of every stored key, so a sent document must be
// keyed under another name, and must never be a candidate for a received one.
var Classes = []Class{
	{Name: Invoice, Issuers: []string{"supplier", "issuer", "payee"}, Cites: []string{"invoice"}, Payable: true, OnKnown: Hold},
	{Name: Despatch, Issuers: []string{"supplier", "ship_from", "consignor"}, Cites: []string{"despatch_advice", "delivery_note"},
		OnKnown: Hold},
	{Name: Order, Issuers: []string{"buyer", "ordered_by"},
		OnKnown: Hold, Former: Generic, OptIn: true},
	{Name: OrderChange, Issuers: []string{"buyer", "ordered_by"},
		OnKnown: Note, Series: true, Former: Generic, OptIn: true, With: Order},
	{Name: OrderResponse, Issuers: []string{"supplier"},
		OnKnown: Note, Series: true, Former: Generic, OptIn: true},
	{Name: Generic},
}

// ClassOf returns the class with the given name. A class that is not in the table comes from a custom
// mapping.Handler, whose message type would otherwise have been stored as generic.
func ClassOf(name string) *Class {
	for i := range Classes {
		if Classes[i].Name == name {
			return &Classes[i]
		}
	}
	return &Class{Name: name, Former: Generic}
}

// KeyClass returns the class name that the stored keys of c's documents contain.
func (c *Class) KeyClass() string {
	if c.Former != "" {
		return c.Former
	}
	return c.Name
}

// ChosenBy reports whether a partner's documents.opt_in setting covers c.
func (c *Class) ChosenBy(optIn []string) bool { return slices.Contains(optIn, cmp.Or(c.With, c.Name)) }

// FromBuyer reports whether the buyer issues c's documents to the supplier.
func (c *Class) FromBuyer() bool { return len(c.Issuers) > 0 && c.Issuers[0] == "buyer" }

// Types returns the names of the message types that are mapped to c.
func (c *Class) Types() (names []string) {
	for i := range Types {
		if t := &Types[i]; t.Class == c.Name && !slices.Contains(names, t.Name) {
			names = append(names, t.Name)
		}
	}
	return names
}

// ClassOfType returns the class to which a message type is mapped, or nil.
func ClassOfType(name string) *Class {
	if t := Lookup(name); t != nil && t.Class != "" {
		return ClassOf(t.Class)
	}
	return nil
}

// OptIns returns the names of the classes that a partner can opt in to.
func OptIns() (names []string) {
	for i := range Classes {
		if Classes[i].OptIn && Classes[i].With == "" {
			names = append(names, Classes[i].Name)
		}
	}
	return names
}

// ClassNames returns the names of all classes.
func ClassNames() []string {
	names := make([]string, len(Classes))
	for i := range Classes {
		names[i] = Classes[i].Name
	}
	return names
}

// MappedTypes returns the message types that every partner may send by default, sorted.
func MappedTypes() []string {
	var types []string
	for i := range Classes {
		if !Classes[i].OptIn {
			types = append(types, Classes[i].Types()...)
		}
	}
	types = slices.DeleteFunc(types, WasGeneric)
	slices.Sort(types)
	return types
}
