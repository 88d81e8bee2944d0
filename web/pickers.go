package web

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
)

// picker is the data of the template "picker": a group of checkboxes that share a name.
type picker struct {
	Name, Label, Hint string
	Choices           []pickerChoice
}

// pickerChoice is an option of a picker or of a list of partners.
type pickerChoice struct {
	ID, Label string
	Selected  bool
}

// newPicker puts the selected choices first, because a long list scrolls.
func newPicker(name, label, hint string, choices []pickerChoice) picker {
	selected := slices.DeleteFunc(slices.Clone(choices), func(c pickerChoice) bool { return !c.Selected })
	return picker{name, label, hint, append(selected, slices.DeleteFunc(choices, func(c pickerChoice) bool { return c.Selected })...)}
}

// codeChoices offers codes that need no translation, and any selected value that is not among them.
func codeChoices(codes, selected []string) (list []pickerChoice) {
	for _, code := range slices.Compact(slices.Sorted(slices.Values(slices.Concat(codes, selected)))) {
		list = append(list, pickerChoice{code, code, slices.Contains(selected, code)})
	}
	return list
}

// picked returns the submitted values of a picker.
func (v *visit) picked(name string) []string {
	return strings.Fields(strings.ReplaceAll(strings.Join(v.r.PostForm[name], " "), ",", " "))
}

// senderRow assigns an email address or domain to a partner.
type senderRow struct{ Name, Address, Partner string }

// spareSenderRows is the number of empty rows that the form of a mailbox offers.
const spareSenderRows = 3

// storedSenders returns the rows of a setting that maps addresses to partners.
func storedSenders(setting any) (rows []senderRow) {
	senders, _ := setting.(map[string]any) // nil if it is not set
	for _, address := range slices.Sorted(maps.Keys(senders)) {
		rows = append(rows, senderRow{Address: address, Partner: fmt.Sprint(senders[address])})
	}
	return rows
}

// postedSenders returns the submitted rows of the field key that have an address.
func (v *visit) postedSenders(key string) (rows []senderRow) {
	for n := 1; v.r.PostForm.Has(fmt.Sprint(key, ".", n)); n++ {
		name := fmt.Sprint(key, ".", n)
		if address := v.postedField(name); address != "" {
			rows = append(rows, senderRow{Address: address, Partner: v.postedField(name + ".partner")})
		}
	}
	return rows
}

// senderInputs names the inputs of the rows, and adds empty ones.
func senderInputs(key string, rows []senderRow) []senderRow {
	rows = append(rows, make([]senderRow, spareSenderRows)...)
	for i := range rows {
		rows[i].Name = fmt.Sprint(key, ".", i+1)
	}
	return rows
}

// senderMap returns the setting for the rows, or else the first address that is repeated or has no partner.
func senderMap(rows []senderRow) (senders map[string]string, invalid string) {
	senders = map[string]string{}
	for _, row := range rows {
		if row.Partner == "" || senders[row.Address] != "" {
			invalid = cmp.Or(invalid, row.Address)
		}
		senders[row.Address] = row.Partner
	}
	return senders, invalid
}
