//go:build integration

package browser_test

import "testing"

// suppliersTour loads the supplier register from a file, after one attempt with a bad row.
func suppliersTour(t *testing.T) {
	b := newSite(t).withPartners().signedIn("admin", "admin")
	load := func(file string) {
		t.Helper()
		eval[bool](b, `(text) => {
			const transfer = new DataTransfer();
			transfer.items.add(new File([text], "suppliers.csv"));
			document.getElementsByName("register_file")[0].files = transfer.files;
			return true;
		}`, file)
		b.submit("#load")
	}
	const rows = "Vendor number;Name;GLN;Partner;IBAN;Currency;Payment days;Street\n" +
		"70012;Muster <b>Kaffee</b>;9520001000010;muster-kaffee;DE89 3704 0044 0532 0130 00;EUR;30;High St\n"
	b.open("/suppliers")
	b.look("suppliers-empty")
	load(rows + "70013;Papierwerk;9,52031E+12\n")
	b.sees("line 3")
	b.lacks("70012")
	load(rows)
	b.sees("Muster <b>Kaffee</b>", "DE89370400440532013000", "Net 30", "Street")
	b.look("suppliers")
}
