//go:build integration

package browser_test

import "testing"

func mappingsTour(t *testing.T) {
	b := newSite(t).withPartners().signedIn("admin", "admin")
	load := func(file string) {
		t.Helper()
		eval[bool](b, `(text) => {
			const transfer = new DataTransfer();
			transfer.items.add(new File([text], "mappings.csv"));
			document.getElementsByName("mappings_file")[0].files = transfer.files;
			return true;
		}`, file)
		b.submit("#load")
	}
	save := func(target string) {
		t.Helper()
		eval[bool](b, `(text) => { document.querySelector("#add [name=target]").value = text; return true; }`, target)
		b.submit("#add")
	}
	const rows = "Kind;Partner;Code;Target\nItem;muster-kaffee;<b>K-7</b>;P-1007\n"
	b.open("/suppliers")
	b.follow(`.section-tabs a[href="/mappings"]`)
	load(rows + "Unit;;Sack;bag\n")
	b.sees("line 3")
	b.lacks("P-1007")
	load(rows)
	b.sees("<b>K-7</b>", "P-1007", "Partner muster-kaffee")
	b.open("/mappings?kind=unit&code=KAR")
	save("carton")
	b.sees("Recommendation 20")
	save("xbx")
	b.sees("KAR", "XBX", "All suppliers")
	b.look("mappings")
	b.submit("tbody tr:first-child form.remove")
	b.sees("XBX")
	b.lacks("P-1007")
}
