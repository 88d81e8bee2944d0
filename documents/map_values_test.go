package documents

import "testing"

// Each input in testdata/mapping stands for a kind of value that is easily lost or misread.
func TestMappedValues(t *testing.T) {
	t.Parallel()
	type edit = []string
	for _, c := range []struct {
		name, input string
		edit        edit
		values      string // path=value, separated by semicolons
		findings    string
	}{
		{"the remit-to party is the supplier", "09", nil, "supplier.id=V31;supplier.name=Quillon Supply;issuer.value=V31", ""},
		{"a vendor precedes the remit-to party", "09", edit{"N1*ST", "N1*VN*Fernlow*92*V7~N1*ST"}, "supplier.id=V7;issuer.value=V7", ""},
		{"a vendor without an identifier does not borrow one", "09", edit{"N1*ST", "N1*VN*Fernlow~N1*ST"},
			"supplier.name=Fernlow;issuer.value=E09", ""},
		{"the remit-to party of an 856", "16", edit{"N1*SU", "N1*RI"}, "supplier.id=V31;issuer.value=V31", ""},
		{"no supplier", "09", edit{"N1*RE", "N1*BT"}, "supplier=;issuer.value=E09", "note supplier-missing"},
	} {
		t.Run(c.name, func(t *testing.T) {
			expectMapped(t, variantIn(t, "mapping", c.input, c.edit...), c.values, c.findings)
		})
	}
}
