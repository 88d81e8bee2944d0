<?xml version="1.0" encoding="UTF-8"?>
<Order xmlns="urn:oasis:names:specification:ubl:schema:xsd:Order-2"
       xmlns:cac="urn:oasis:names:specification:ubl:schema:xsd:CommonAggregateComponents-2"
       xmlns:cbc="urn:oasis:names:specification:ubl:schema:xsd:CommonBasicComponents-2">
  <cbc:ID>PO-2001</cbc:ID>
  <cbc:IssueDate>2026-11-18</cbc:IssueDate>
  <cbc:DocumentCurrencyCode>EUR</cbc:DocumentCurrencyCode>
  <cac:Contract><cbc:ID>K-77</cbc:ID></cac:Contract>
  <cac:BuyerCustomerParty>
    <cac:Party>
      <cbc:EndpointID schemeID="0088">9520001000010</cbc:EndpointID>
      <cac:PartyIdentification><cbc:ID schemeID="0088">9520001000010</cbc:ID></cac:PartyIdentification>
      <cac:PartyLegalEntity><cbc:RegistrationName>Muster Kaffee GmbH</cbc:RegistrationName></cac:PartyLegalEntity>
    </cac:Party>
  </cac:BuyerCustomerParty>
  <cac:SellerSupplierParty>
    <cac:Party>
      <cbc:EndpointID schemeID="0088">9520002000019</cbc:EndpointID>
      <cac:PartyIdentification><cbc:ID schemeID="0088">9520002000019</cbc:ID></cac:PartyIdentification>
      <cac:PartyLegalEntity><cbc:RegistrationName>Nordhandel AG</cbc:RegistrationName></cac:PartyLegalEntity>
    </cac:Party>
  </cac:SellerSupplierParty>
  <cac:Delivery>
    <cac:DeliveryLocation><cbc:ID schemeID="0088">9520001000027</cbc:ID></cac:DeliveryLocation>
    <cac:RequestedDeliveryPeriod><cbc:StartDate>2026-11-25</cbc:StartDate></cac:RequestedDeliveryPeriod>
  </cac:Delivery>
  <cac:AnticipatedMonetaryTotal>
    <cbc:PayableAmount currencyID="EUR">311.00</cbc:PayableAmount>
  </cac:AnticipatedMonetaryTotal>
  <cac:OrderLine>
    <cac:LineItem>
      <cbc:ID>1</cbc:ID>
      <cbc:Quantity unitCode="H87">1200</cbc:Quantity>
      <cac:Price><cbc:PriceAmount currencyID="EUR">0.18</cbc:PriceAmount></cac:Price>
      <cac:Item>
        <cbc:Name>Coffee bags, 500 g</cbc:Name>
        <cac:SellersItemIdentification><cbc:ID>BAG-500</cbc:ID></cac:SellersItemIdentification>
        <cac:StandardItemIdentification><cbc:ID schemeID="0160">9520000002015</cbc:ID></cac:StandardItemIdentification>
      </cac:Item>
    </cac:LineItem>
  </cac:OrderLine>
  <cac:OrderLine>
    <cac:LineItem>
      <cbc:ID>2</cbc:ID>
      <cbc:Quantity unitCode="H87">100</cbc:Quantity>
      <cac:Delivery>
        <cbc:Quantity unitCode="H87">60</cbc:Quantity>
        <cac:RequestedDeliveryPeriod><cbc:StartDate>2026-11-25</cbc:StartDate></cac:RequestedDeliveryPeriod>
      </cac:Delivery>
      <cac:Delivery>
        <cbc:Quantity unitCode="H87">40</cbc:Quantity>
        <cac:RequestedDeliveryPeriod><cbc:StartDate>2026-12-02</cbc:StartDate></cac:RequestedDeliveryPeriod>
      </cac:Delivery>
      <cac:Price><cbc:PriceAmount currencyID="EUR">0.95</cbc:PriceAmount></cac:Price>
      <cac:Item>
        <cbc:Name>Shipping cartons</cbc:Name>
        <cac:StandardItemIdentification><cbc:ID schemeID="0160">9520000002022</cbc:ID></cac:StandardItemIdentification>
      </cac:Item>
    </cac:LineItem>
  </cac:OrderLine>
</Order>
