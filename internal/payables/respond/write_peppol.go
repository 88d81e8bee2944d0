package respond

import (
	"cmp"
	"encoding/xml"
	"fmt"
	"time"

	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/internal/doc/codelist"
	"github.com/edigw/edigw/internal/doc/model"
)

// applicationResponse is a Peppol Invoice Response (transaction T111, version 3).
type applicationResponse struct {
	XMLName   xml.Name `xml:"ApplicationResponse"`
	Namespace string   `xml:"xmlns,attr"`
	CAC       string   `xml:"xmlns:cac,attr"`
	CBC       string   `xml:"xmlns:cbc,attr"`

	Customization string        `xml:"cbc:CustomizationID"`
	Profile       string        `xml:"cbc:ProfileID"`
	ID            string        `xml:"cbc:ID"`
	Date          string        `xml:"cbc:IssueDate"`
	Time          string        `xml:"cbc:IssueTime"`
	Sender        responseParty `xml:"cac:SenderParty"`
	Receiver      responseParty `xml:"cac:ReceiverParty"`

	Response struct {
		Code   string          `xml:"cbc:ResponseCode"`
		Status *responseStatus `xml:"cac:Status"`
	} `xml:"cac:DocumentResponse>cac:Response"`
	Invoice struct {
		ID   string `xml:"cbc:ID"`
		Date string `xml:"cbc:IssueDate,omitempty"`
		Type string `xml:"cbc:DocumentTypeCode"`
	} `xml:"cac:DocumentResponse>cac:DocumentReference"`
}

type responseStatus struct {
	ReasonCode struct {
		List string `xml:"listID,attr"`
		Code string `xml:",chardata"`
	} `xml:"cbc:StatusReasonCode"`
	Reason string `xml:"cbc:StatusReason"`
}

type responseParty struct {
	Endpoint struct {
		Scheme string `xml:"schemeID,attr"`
		ID     string `xml:",chardata"`
	} `xml:"cbc:EndpointID"`
	Name string `xml:"cac:PartyLegalEntity>cbc:RegistrationName"`
}

// maxXMLNumber bounds the invoice number in an Invoice Response, for which Peppol sets no limit.
const maxXMLNumber = 1000

func (n *notice) invoiceResponse() (content []byte, err error) {
	if err := n.checkNumber(maxXMLNumber, ""); err != nil {
		return nil, err
	}
	r := applicationResponse{Namespace: msgtype.UBLSpace + "ApplicationResponse-2",
		CAC: msgtype.UBLSpace + "CommonAggregateComponents-2", CBC: msgtype.UBLSpace + "CommonBasicComponents-2",
		Customization: "urn:fdc:peppol.eu:poacc:trns:invoice_response:3", Profile: "urn:fdc:peppol.eu:poacc:bis:invoice_response:3",
		ID: n.number, Date: n.at.Format(time.DateOnly), Time: n.at.Format("15:04:05Z")}
	if r.Sender, err = peppolParty(n.buyer(), "buyer"); err != nil {
		return nil, err
	}
	if r.Receiver, err = peppolParty(n.supplier(), "supplier"); err != nil {
		return nil, err
	}
	if expectsResponse(n.invoice) { // PEPPOL-T111-R008
		r.Profile = billingWithResponse
	}
	if r.Response.Code = n.status; n.status == statusRejected {
		status := &responseStatus{Reason: n.reason.text}
		status.ReasonCode.List, status.ReasonCode.Code = "OPStatusReason", n.reason.peppol
		r.Response.Status = status
	}
	r.Invoice.ID, r.Invoice.Date, r.Invoice.Type = n.invoice.Number, n.invoice.IssueDate, n.invoice.TypeCode
	if !codelist.DocumentTypes.Has(r.Invoice.Type) {
		return nil, &unwritable{NotWritable, fmt.Sprintf("An Invoice Response cannot name a document of type %.20q.", r.Invoice.Type)}
	}
	if content, err = xml.MarshalIndent(r, "", "  "); err != nil {
		return nil, fmt.Errorf("write the Invoice Response: %w", err)
	}
	return fmt.Appendf(nil, "%s%s\n", xml.Header, content), nil
}

// peppolParty addresses a party by its electronic address, or else by an identifier that Peppol accepts as one.
func peppolParty(p model.Party, role string) (r responseParty, err error) {
	for _, id := range []model.Identifier{p.Endpoint, p.ID} {
		if id.Value != "" && codelist.PeppolAddressSchemes.Has(id.Scheme) {
			r.Endpoint.Scheme, r.Endpoint.ID, r.Name = id.Scheme, id.Value, cmp.Or(p.Name, id.Value)
			return r, nil
		}
	}
	return r, &unwritable{NotWritable, "The invoice states no Peppol address of the " + role + ", which an Invoice Response requires."}
}
