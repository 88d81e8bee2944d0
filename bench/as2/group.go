package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/edigw/edigw/bench/internal/cutover"
)

const groupCase = "OpenAS2 sends for one supplier to two organisations, and reads their 824s"

// groupSupplier is the supplier's ISA address and AS2 name. An organisation has its ID in upper case as both.
const groupSupplier = "CEDARMILL"

// groupMember is an organisation with a guide that the supplier's first invoice violates.
type groupMember struct {
	id      string
	limit   int    // of a line's quantity
	check   string // the effect of a broken rule
	status  string // OTI01 of the 824
	numbers string // of the documents that are posted
}

var groupMembers = []groupMember{
	{id: "alpha", limit: 5, check: "refuse", status: "TR", numbers: "INV-2"},
	{id: "beta", limit: 7, check: "note", status: "TE", numbers: "INV-1 INV-2"},
}

func (m groupMember) name() string    { return strings.ToUpper(m.id) }
func (m groupMember) partner() string { return "cedar-" + m.id }
func (m groupMember) rule() string    { return fmt.Sprintf("%s takes at most %d", m.name(), m.limit) }

// groupPartnerships lets OpenAS2 send to each organisation at url, and receive from it.
func groupPartnerships(url string) string {
	var b strings.Builder
	fmt.Fprintf(&b, "<partner name=%[1]q as2_id=%[1]q x509_alias=%[2]q email=\"edi@cedar.example\"/>\n", groupSupplier, sender)
	for _, m := range groupMembers {
		fmt.Fprintf(&b, `<partner name=%[2]q as2_id=%[2]q x509_alias=%[3]q email="edi@group.example"/>
<partnership name="%[2]s-%[1]s"><sender name=%[2]q/><receiver name=%[1]q/></partnership>
<partnership name="%[1]s-%[2]s"><sender name=%[1]q/><receiver name=%[2]q/>
  <attribute name="protocol" value="as2"/><attribute name="content_transfer_encoding" value="binary"/>
  <attribute name="subject" value="invoice"/><attribute name="as2_url" value=%[4]q/>
  <attribute name="as2_mdn_to" value="edi@cedar.example"/>
  <attribute name="as2_mdn_options" value="signed-receipt-protocol=optional, pkcs7-signature; signed-receipt-micalg=optional, SHA256"/>
  <attribute name="sign" value="SHA256"/><attribute name="encrypt" value="AES128"/>
</partnership>
`, groupSupplier, m.name(), receiver, url)
	}
	return b.String()
}

// storeBySender is a module of OpenAS2 that also stores each received message under its AS2 names.
const storeBySender = `<module classname="org.openas2.processor.storage.MessageFileModule" protocol="as2" tempdir="DIR/temp"
      filename="DIR/by-sender/$msg.sender.as2_id$-$msg.receiver.as2_id$/$msg.content-disposition.filename$"/>
  `

// addGroup creates the organisations, adds the supplier to the first, and then to the second with --like.
func (r *run) addGroup(ctx context.Context, g *gateway, to *server) error {
	for i, m := range groupMembers {
		guide := fmt.Sprintf("kind: Guide\nmessage: '810'\nrules: [{name: quantity, each: line, assert: 'line.quantity <= %d.0', message: %s}]\n",
			m.limit, m.rule())
		organisation := fmt.Sprintf("{kind: Organisation, id: %s, identifiers: [{qualifier: ZZ, id: %[2]s}], as2: {names: [%[2]s]}}", m.id, m.name())
		if err := g.Site.Connect(ctx, organisation); err != nil {
			return err
		}
		key := filepath.Join(r.keys, receiver+".pem")
		if _, err := g.Run(ctx, "keys", "import", m.id, "as2", key, "--for", "as2_sign,as2_decrypt"); err != nil {
			return err
		}
		add := []string{"--data-dir", g.Running.DataDir(), "partners", "add", m.partner(), "--organisation", m.id, "--live",
			"--set", "advise_by=as2", "--set", "advise_findings=true", "--set", "checks.guide-rule=" + m.check,
			"--set", "guides.810=" + guide}
		if i == 0 {
			add = append(add, "--identifier", "ZZ:"+groupSupplier, "--receive", "810", "--as2-id", groupSupplier, "--as2-url", to.address,
				"--certificate", filepath.Join(r.keys, sender+".cert.pem"))
		} else {
			add = append(add, "--like", groupMembers[0].partner())
		}
		if _, err := g.Run(ctx, add...); err != nil {
			return err
		}
	}
	return nil
}

// invoice returns an 810 with one line. Its control numbers and invoice number are the same for each organisation.
func (m groupMember) invoice(number, quantity int) []byte {
	return fmt.Appendf(nil, "ISA*00*          *00*          *ZZ*%-15[1]s*ZZ*%-15[2]s*%[3]s*0915*U*00401*%09[4]d*0*P*>~"+
		"GS*IN*%[1]s*%[2]s*20%[3]s*0915*%[4]d*X*004010~ST*810*0001~BIG*20%[3]s*INV-%[4]d~N1*SU*Cedar Mill*92*7~"+
		"IT1*1*%[5]d*EA*1**VN*P1~TDS*%[5]d00~CTT*1~SE*7*0001~GE*1*%[4]d~IEA*1*%09[4]d~",
		groupSupplier, m.name(), time.Now().UTC().Format("060102"), number, quantity)
}

// tradeWithGroup has OpenAS2 send each organisation an invoice that breaks its rule, the same invoice again, and a valid one.
func (r *run) tradeWithGroup(ctx context.Context, g *gateway, o *openAS2, to *server) error {
	if err := r.addGroup(ctx, g, to); err != nil {
		return err
	}
	for _, m := range groupMembers {
		broken := m.invoice(1, 9)
		for n, content := range [][]byte{broken, broken, m.invoice(2, 3)} {
			if err := o.sendAs(groupSupplier, m.name(), fmt.Sprintf("%s_%d.edi", m.id, n), content); err != nil {
				return err
			}
		}
	}
	var failures []error
	for _, m := range groupMembers {
		failures = append(failures, m.check824(ctx, g, o))
	}
	return errors.Join(failures...)
}

// check824 requires that the organisation has posted only its own invoices, and that OpenAS2 has two 997s and one 824 from it.
func (m groupMember) check824(ctx context.Context, g *gateway, o *openAS2) error {
	for n := range 3 {
		if err := o.accepted(ctx, fmt.Sprintf("%s_%d.edi", m.id, n)); err != nil {
			return err
		}
	}
	var numbers string
	var queued int
	if err := g.Site.Pool.QueryRow(ctx, `
		select (select coalesce(string_agg(number, ' ' order by number), '') from document where partner_id = $1),
			(select count(*) from effect where partner_id = $1)`, m.partner()).Scan(&numbers, &queued); err != nil {
		return err
	}
	if numbers != m.numbers || queued != 3 {
		return fmt.Errorf("%s has posted %q and queued %d messages, want %q and 3", m.id, numbers, queued, m.numbers)
	}
	var files []string
	if err := cutover.Await(ctx, queued, func() (n int, err error) {
		files, err = filepath.Glob(filepath.Join(o.dir, "by-sender", m.name()+"-"+groupSupplier, "*"))
		return len(files), err
	}); err != nil {
		return err
	}
	var advices []string
	for _, file := range files {
		content, err := os.ReadFile(file)
		if err != nil {
			return err
		}
		if !strings.Contains(string(content), fmt.Sprintf("*ZZ*%-15s*ZZ*%-15s*", m.name(), groupSupplier)) {
			return fmt.Errorf("%s has answered under another address: %s", m.id, content)
		}
		if strings.Contains(string(content), "~ST*824*") {
			advices = append(advices, string(content))
		}
	}
	lacks := func(part string) bool { return !strings.Contains(advices[0], part) }
	if len(advices) != 1 || slices.ContainsFunc([]string{"~OTI*" + m.status + "*IV*INV-1*", m.rule() + "*IT1*4~"}, lacks) {
		return fmt.Errorf("want one 824 from %s with %s, the rule and its place: %q", m.id, m.status, advices)
	}
	return nil
}
