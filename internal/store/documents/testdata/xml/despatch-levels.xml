<?xml version="1.0" encoding="UTF-8"?>
<DespatchAdvice xmlns="urn:oasis:names:specification:ubl:schema:xsd:DespatchAdvice-2"
  xmlns:cac="urn:oasis:names:specification:ubl:schema:xsd:CommonAggregateComponents-2"
  xmlns:cbc="urn:oasis:names:specification:ubl:schema:xsd:CommonBasicComponents-2">
  <cbc:UBLVersionID>2.1</cbc:UBLVersionID>
  <cbc:ID>LS-31</cbc:ID>
  <cbc:CopyIndicator>false</cbc:CopyIndicator>
  <cbc:IssueDate>2026-12-01</cbc:IssueDate>
  <cbc:IssueTime>08:00:00</cbc:IssueTime>
  <cbc:Note>Keep dry</cbc:Note>
  <cac:OrderReference>
    <cbc:ID>PO-7</cbc:ID>
    <cbc:SalesOrderID>SO-8</cbc:SalesOrderID>
  </cac:OrderReference>
  <cac:DespatchSupplierParty>
    <cac:Party>
      <cbc:EndpointID schemeID="0088">9520001000010</cbc:EndpointID>
      <cac:PartyName><cbc:Name>Orlenbach Werkzeug GmbH</cbc:Name></cac:PartyName>
    </cac:Party>
  </cac:DespatchSupplierParty>
  <cac:DeliveryCustomerParty>
    <cac:Party>
      <cac:PartyName><cbc:Name>Fennwick Handel AG</cbc:Name></cac:PartyName>
      <cac:Contact><cbc:Name>Goods inwards</cbc:Name></cac:Contact>
    </cac:Party>
  </cac:DeliveryCustomerParty>
  <cac:Shipment>
    <cbc:ID>NA</cbc:ID>
    <cbc:GrossWeightMeasure unitCode="KGM">80</cbc:GrossWeightMeasure>
    <cbc:GrossVolumeMeasure unitCode="MTQ">1.5</cbc:GrossVolumeMeasure>
    <cbc:TotalTransportHandlingUnitQuantity>3</cbc:TotalTransportHandlingUnitQuantity>
    <cac:Consignment>
      <cbc:ID>CMR-4</cbc:ID>
      <cac:TransportHandlingUnit><cbc:ID>395200010000000004</cbc:ID></cac:TransportHandlingUnit>
    </cac:Consignment>
    <cac:GoodsItem>
      <cac:Item>
        <cbc:Name>Sample</cbc:Name>
        <cac:SellersItemIdentification><cbc:ID>S-9</cbc:ID></cac:SellersItemIdentification>
        <cac:ItemInstance>
          <cac:LotIdentification><cbc:LotNumberID>L-SHIPMENT</cbc:LotNumberID></cac:LotIdentification>
        </cac:ItemInstance>
      </cac:Item>
    </cac:GoodsItem>
    <cac:ShipmentStage>
      <cbc:TransportModeCode>3</cbc:TransportModeCode>
      <cac:CarrierParty>
        <cac:PartyName><cbc:Name>Velden Freight</cbc:Name></cac:PartyName>
      </cac:CarrierParty>
    </cac:ShipmentStage>
    <cac:Delivery>
      <cac:EstimatedDeliveryPeriod><cbc:StartDate>2026-12-03</cbc:StartDate></cac:EstimatedDeliveryPeriod>
      <cac:Despatch><cbc:EstimatedDespatchDate>2026-12-02</cbc:EstimatedDespatchDate></cac:Despatch>
    </cac:Delivery>
    <cac:TransportHandlingUnit>
      <cbc:ID schemeID="SSCC">395200010000000011</cbc:ID>
      <cbc:TransportHandlingUnitTypeCode>PX</cbc:TransportHandlingUnitTypeCode>
      <cac:MeasurementDimension>
        <cbc:AttributeID>AAB</cbc:AttributeID>
        <cbc:Measure unitCode="KGM">60</cbc:Measure>
      </cac:MeasurementDimension>
      <cac:MeasurementDimension>
        <cbc:AttributeID>HT</cbc:AttributeID>
        <cbc:Measure unitCode="CMT">120</cbc:Measure>
      </cac:MeasurementDimension>
      <cac:Package>
        <cbc:ID>1</cbc:ID>
        <cbc:Quantity>2</cbc:Quantity>
        <cbc:TraceID>395200010000000028</cbc:TraceID>
        <cac:GoodsItem>
          <cbc:ID>2</cbc:ID>
          <cac:Item>
            <cac:ItemInstance>
              <cac:LotIdentification><cbc:LotNumberID>L-PACKAGE</cbc:LotNumberID></cac:LotIdentification>
            </cac:ItemInstance>
          </cac:Item>
        </cac:GoodsItem>
      </cac:Package>
    </cac:TransportHandlingUnit>
    <cac:TransportHandlingUnit>
      <cbc:ID>T2</cbc:ID>
      <cbc:ShippingMarks>(00)395200010000000035</cbc:ShippingMarks>
      <cac:Package>
        <cbc:ID>1</cbc:ID>
        <cac:ContainedPackage><cbc:ID>00395200010000000042</cbc:ID></cac:ContainedPackage>
      </cac:Package>
    </cac:TransportHandlingUnit>
  </cac:Shipment>
  <cac:DespatchLine>
    <cbc:ID>1</cbc:ID>
    <cbc:DeliveredQuantity unitCode="H87">4</cbc:DeliveredQuantity>
    <cbc:BackorderQuantity unitCode="H87">1</cbc:BackorderQuantity>
    <cac:OrderLineReference><cbc:LineID>10</cbc:LineID></cac:OrderLineReference>
    <cac:Item>
      <cbc:Name>Spanner</cbc:Name>
      <cac:StandardItemIdentification><cbc:ID schemeID="0160">9520001001017</cbc:ID></cac:StandardItemIdentification>
      <cac:ItemInstance>
        <cbc:ManufactureDate>2026-10-01</cbc:ManufactureDate>
        <cbc:BestBeforeDate>2028-01-31</cbc:BestBeforeDate>
        <cbc:SerialID>SN-1</cbc:SerialID>
        <cac:LotIdentification>
          <cbc:LotNumberID>L-LINE</cbc:LotNumberID>
          <cbc:ExpiryDate>2028-06-30</cbc:ExpiryDate>
        </cac:LotIdentification>
      </cac:ItemInstance>
    </cac:Item>
    <cac:Shipment>
      <cbc:ID>NA</cbc:ID>
      <cac:GoodsItem>
        <cac:Item>
          <cac:ItemInstance>
            <cac:LotIdentification><cbc:LotNumberID>L-GOODS</cbc:LotNumberID></cac:LotIdentification>
          </cac:ItemInstance>
        </cac:Item>
        <cac:ContainingPackage><cbc:ID>395200010000000059</cbc:ID></cac:ContainingPackage>
      </cac:GoodsItem>
      <cac:TransportHandlingUnit>
        <cbc:ID schemeID="SSCC">395200010000000011</cbc:ID>
        <cbc:TransportHandlingUnitTypeCode>PX</cbc:TransportHandlingUnitTypeCode>
        <cac:MeasurementDimension>
          <cbc:AttributeID>AAB</cbc:AttributeID>
          <cbc:Measure unitCode="KGM">60</cbc:Measure>
        </cac:MeasurementDimension>
      </cac:TransportHandlingUnit>
    </cac:Shipment>
  </cac:DespatchLine>
  <cac:DespatchLine>
    <cbc:ID>2</cbc:ID>
    <cbc:DeliveredQuantity unitCode="KGM">20</cbc:DeliveredQuantity>
    <cac:OrderLineReference><cbc:LineID>20</cbc:LineID></cac:OrderLineReference>
    <cac:Item>
      <cbc:Name>Grease</cbc:Name>
      <cac:AdditionalItemProperty>
        <cbc:Name>Batch number</cbc:Name>
        <cbc:Value>L-PROPERTY</cbc:Value>
      </cac:AdditionalItemProperty>
      <cac:AdditionalItemProperty>
        <cbc:Name>SSCC</cbc:Name>
        <cbc:Value>395200010000000066</cbc:Value>
      </cac:AdditionalItemProperty>
    </cac:Item>
  </cac:DespatchLine>
</DespatchAdvice>
