<?xml version="1.0" encoding="UTF-8"?>
<!-- The parts of INVOIC D.96A that the benchmarks send: order, repetitions, types and lengths, but no code lists. -->
<schema xmlns="http://xlate.io/EDISchema/v4">
  <transaction><sequence>
    <segment type="BGM" minOccurs="1"/>
    <segment type="DTM" minOccurs="1" maxOccurs="35"/>
    <loop code="SG1" maxOccurs="99"><sequence><segment type="RFF"/><segment type="DTM" maxOccurs="5"/></sequence></loop>
    <loop code="SG2" maxOccurs="99"><sequence>
      <segment type="NAD"/>
      <loop code="SG3" maxOccurs="9999"><sequence><segment type="RFF"/><segment type="DTM" maxOccurs="5"/></sequence></loop>
    </sequence></loop>
    <loop code="SG7" maxOccurs="5"><sequence><segment type="CUX"/></sequence></loop>
    <loop code="SG8" maxOccurs="10"><sequence><segment type="PAT"/><segment type="DTM" maxOccurs="5"/></sequence></loop>
    <loop code="SG25" maxOccurs="200000"><sequence>
      <segment type="LIN"/>
      <segment type="PIA" maxOccurs="25"/>
      <segment type="IMD" maxOccurs="10"/>
      <segment type="QTY" maxOccurs="5"/>
      <segment type="DTM" maxOccurs="35"/>
      <loop code="SG26" maxOccurs="5"><sequence><segment type="MOA"/></sequence></loop>
      <loop code="SG28" maxOccurs="25"><sequence><segment type="PRI"/></sequence></loop>
      <loop code="SG29" maxOccurs="10"><sequence><segment type="RFF"/><segment type="DTM" maxOccurs="5"/></sequence></loop>
      <loop code="SG33" maxOccurs="5"><sequence><segment type="TAX"/><segment type="MOA"/></sequence></loop>
      <loop code="SG38" maxOccurs="15"><sequence>
        <segment type="ALC"/>
        <loop code="SG40"><sequence><segment type="PCD"/></sequence></loop>
        <loop code="SG41" maxOccurs="2"><sequence><segment type="MOA"/></sequence></loop>
      </sequence></loop>
    </sequence></loop>
    <segment type="UNS" minOccurs="1"/>
    <segment type="CNT" maxOccurs="10"/>
    <loop code="SG48" minOccurs="1" maxOccurs="100"><sequence><segment type="MOA"/></sequence></loop>
    <loop code="SG50" maxOccurs="10"><sequence><segment type="TAX"/><segment type="MOA" maxOccurs="2"/></sequence></loop>
  </sequence></transaction>
  <segmentType name="BGM"><sequence><composite type="C002"/><element type="E1004"/><element type="E1225"/><element type="E4343"/></sequence></segmentType>
  <segmentType name="DTM"><sequence><composite type="C507" minOccurs="1"/></sequence></segmentType>
  <segmentType name="RFF"><sequence><composite type="C506" minOccurs="1"/></sequence></segmentType>
  <segmentType name="NAD"><sequence><element type="E3035" minOccurs="1"/><composite type="C082"/><composite type="C058"/><composite type="C080"/><composite type="C059"/><element type="E3164"/><element type="E3229"/><element type="E3251"/><element type="E3207"/></sequence></segmentType>
  <segmentType name="CUX"><sequence><composite type="C504"/><composite type="C504"/></sequence></segmentType>
  <segmentType name="PAT"><sequence><element type="E4279" minOccurs="1"/><composite type="C110"/><composite type="C112"/></sequence></segmentType>
  <segmentType name="LIN"><sequence><element type="E1082"/><element type="E1229"/><composite type="C212"/></sequence></segmentType>
  <segmentType name="PIA"><sequence><element type="E4347" minOccurs="1"/><composite type="C212" minOccurs="1"/><composite type="C212"/><composite type="C212"/><composite type="C212"/><composite type="C212"/></sequence></segmentType>
  <segmentType name="IMD"><sequence><element type="E7077"/><element type="E7081"/><composite type="C273"/></sequence></segmentType>
  <segmentType name="QTY"><sequence><composite type="C186" minOccurs="1"/></sequence></segmentType>
  <segmentType name="MOA"><sequence><composite type="C516" minOccurs="1"/></sequence></segmentType>
  <segmentType name="PRI"><sequence><composite type="C509"/></sequence></segmentType>
  <segmentType name="TAX"><sequence><element type="E5283" minOccurs="1"/><composite type="C241"/><composite type="C533"/><element type="E5286"/><composite type="C243"/><element type="E5305"/></sequence></segmentType>
  <segmentType name="ALC"><sequence><element type="E5463" minOccurs="1"/><composite type="C552"/><element type="E4471"/><element type="E1227"/><composite type="C214"/></sequence></segmentType>
  <segmentType name="PCD"><sequence><composite type="C501" minOccurs="1"/></sequence></segmentType>
  <segmentType name="UNS"><sequence><element type="E0081" minOccurs="1"/></sequence></segmentType>
  <segmentType name="CNT"><sequence><composite type="C270" minOccurs="1"/></sequence></segmentType>
  <compositeType name="C002"><sequence><element type="E1001"/><element type="E1131"/><element type="E3055"/><element type="E1000"/></sequence></compositeType>
  <compositeType name="C058"><sequence><element type="E3124" minOccurs="1"/></sequence></compositeType>
  <compositeType name="C059"><sequence><element type="E3042" minOccurs="1"/><element type="E3042"/><element type="E3042"/><element type="E3042"/></sequence></compositeType>
  <compositeType name="C080"><sequence><element type="E3036" minOccurs="1"/><element type="E3036"/><element type="E3036"/><element type="E3036"/><element type="E3036"/><element type="E3045"/></sequence></compositeType>
  <compositeType name="C082"><sequence><element type="E3039" minOccurs="1"/><element type="E1131"/><element type="E3055"/></sequence></compositeType>
  <compositeType name="C110"><sequence><element type="E4277" minOccurs="1"/></sequence></compositeType>
  <compositeType name="C112"><sequence><element type="E2475" minOccurs="1"/><element type="E2009"/><element type="E2151"/><element type="E2152"/></sequence></compositeType>
  <compositeType name="C186"><sequence><element type="E6063" minOccurs="1"/><element type="E6060" minOccurs="1"/><element type="E6411"/></sequence></compositeType>
  <compositeType name="C212"><sequence><element type="E7140"/><element type="E7143"/><element type="E1131"/><element type="E3055"/></sequence></compositeType>
  <compositeType name="C214"><sequence><element type="E7161"/><element type="E1131"/><element type="E3055"/></sequence></compositeType>
  <compositeType name="C241"><sequence><element type="E5153"/><element type="E1131"/><element type="E3055"/></sequence></compositeType>
  <compositeType name="C243"><sequence><element type="E5279"/><element type="E1131"/><element type="E3055"/><element type="E5278"/></sequence></compositeType>
  <compositeType name="C270"><sequence><element type="E6069" minOccurs="1"/><element type="E6066" minOccurs="1"/><element type="E6411"/></sequence></compositeType>
  <compositeType name="C273"><sequence><element type="E7009"/><element type="E1131"/><element type="E3055"/><element type="E7008"/><element type="E7008"/></sequence></compositeType>
  <compositeType name="C501"><sequence><element type="E5245" minOccurs="1"/><element type="E5482"/></sequence></compositeType>
  <compositeType name="C504"><sequence><element type="E6347" minOccurs="1"/><element type="E6345"/><element type="E6343"/></sequence></compositeType>
  <compositeType name="C506"><sequence><element type="E1153" minOccurs="1"/><element type="E1154"/><element type="E1156"/><element type="E4000"/></sequence></compositeType>
  <compositeType name="C507"><sequence><element type="E2005" minOccurs="1"/><element type="E2380"/><element type="E2379"/></sequence></compositeType>
  <compositeType name="C509"><sequence><element type="E5125" minOccurs="1"/><element type="E5118"/><element type="E5375"/><element type="E5387"/><element type="E5284"/><element type="E6411"/></sequence></compositeType>
  <compositeType name="C516"><sequence><element type="E5025" minOccurs="1"/><element type="E5004"/><element type="E6345"/></sequence></compositeType>
  <compositeType name="C533"><sequence><element type="E5289" minOccurs="1"/></sequence></compositeType>
  <compositeType name="C552"><sequence><element type="E1230"/></sequence></compositeType>
  <elementType name="E0081" base="string" maxLength="1"/>
  <elementType name="E1000" base="string" maxLength="35"/>
  <elementType name="E1001" base="string" maxLength="3"/>
  <elementType name="E1004" base="string" maxLength="35"/>
  <elementType name="E1082" base="string" maxLength="6"/>
  <elementType name="E1131" base="string" maxLength="3"/>
  <elementType name="E1153" base="string" maxLength="3"/>
  <elementType name="E1154" base="string" maxLength="35"/>
  <elementType name="E1156" base="string" maxLength="6"/>
  <elementType name="E1225" base="string" maxLength="3"/>
  <elementType name="E1227" base="string" maxLength="3"/>
  <elementType name="E1229" base="string" maxLength="3"/>
  <elementType name="E1230" base="string" maxLength="35"/>
  <elementType name="E2005" base="string" maxLength="3"/>
  <elementType name="E2009" base="string" maxLength="3"/>
  <elementType name="E2151" base="string" maxLength="3"/>
  <elementType name="E2152" base="decimal" maxLength="3"/>
  <elementType name="E2379" base="string" maxLength="3"/>
  <elementType name="E2380" base="string" maxLength="35"/>
  <elementType name="E2475" base="string" maxLength="3"/>
  <elementType name="E3035" base="string" maxLength="3"/>
  <elementType name="E3036" base="string" maxLength="35"/>
  <elementType name="E3039" base="string" maxLength="35"/>
  <elementType name="E3042" base="string" maxLength="35"/>
  <elementType name="E3045" base="string" maxLength="3"/>
  <elementType name="E3055" base="string" maxLength="3"/>
  <elementType name="E3124" base="string" maxLength="35"/>
  <elementType name="E3164" base="string" maxLength="35"/>
  <elementType name="E3207" base="string" maxLength="3"/>
  <elementType name="E3229" base="string" maxLength="9"/>
  <elementType name="E3251" base="string" maxLength="9"/>
  <elementType name="E4000" base="string" maxLength="35"/>
  <elementType name="E4277" base="string" maxLength="17"/>
  <elementType name="E4279" base="string" maxLength="3"/>
  <elementType name="E4343" base="string" maxLength="3"/>
  <elementType name="E4347" base="string" maxLength="3"/>
  <elementType name="E4471" base="string" maxLength="3"/>
  <elementType name="E5004" base="decimal" maxLength="18"/>
  <elementType name="E5025" base="string" maxLength="3"/>
  <elementType name="E5118" base="decimal" maxLength="15"/>
  <elementType name="E5125" base="string" maxLength="3"/>
  <elementType name="E5153" base="string" maxLength="3"/>
  <elementType name="E5245" base="string" maxLength="3"/>
  <elementType name="E5278" base="string" maxLength="17"/>
  <elementType name="E5279" base="string" maxLength="7"/>
  <elementType name="E5283" base="string" maxLength="3"/>
  <elementType name="E5284" base="decimal" maxLength="9"/>
  <elementType name="E5286" base="string" maxLength="15"/>
  <elementType name="E5289" base="string" maxLength="6"/>
  <elementType name="E5305" base="string" maxLength="3"/>
  <elementType name="E5375" base="string" maxLength="3"/>
  <elementType name="E5387" base="string" maxLength="3"/>
  <elementType name="E5463" base="string" maxLength="3"/>
  <elementType name="E5482" base="decimal" maxLength="10"/>
  <elementType name="E6060" base="decimal" maxLength="15"/>
  <elementType name="E6063" base="string" maxLength="3"/>
  <elementType name="E6066" base="decimal" maxLength="18"/>
  <elementType name="E6069" base="string" maxLength="3"/>
  <elementType name="E6343" base="string" maxLength="3"/>
  <elementType name="E6345" base="string" maxLength="3"/>
  <elementType name="E6347" base="string" maxLength="3"/>
  <elementType name="E6411" base="string" maxLength="3"/>
  <elementType name="E7008" base="string" maxLength="35"/>
  <elementType name="E7009" base="string" maxLength="17"/>
  <elementType name="E7077" base="string" maxLength="3"/>
  <elementType name="E7081" base="string" maxLength="3"/>
  <elementType name="E7140" base="string" maxLength="35"/>
  <elementType name="E7143" base="string" maxLength="3"/>
  <elementType name="E7161" base="string" maxLength="3"/>
</schema>
