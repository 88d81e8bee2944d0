# An invoice's page, and the names of codes.
invoice.accepted: "These findings were accepted:"
invoice.copy: Possible copy {0}, received
invoice.erp_number: Number in the ERP
invoice.next: Next to act
invoice.specification: Specification
invoice.version: Same number, received
timeline.payment.blocked: Blocked from payment
timeline.payment.declined: Proposed release declined
timeline.payment.passed: Checks passed, released for payment
timeline.payment.pending: Checks postponed
timeline.payment.proposed: Release proposed
timeline.payment.rejected: Rejected
timeline.payment.released: Released for payment
timeline.payment.skipped: Released for payment with checks switched off
timeline.payment.not_checked: "Not checked: {0}"

specification.en16931: EN 16931
specification.factur-x: Factur-X / ZUGFeRD
specification.peppol: Peppol
specification.xrechnung: XRechnung
specification.zugferd: ZUGFeRD

tax_category.AE: reverse charge
tax_category.E: exempt
tax_category.G: export
tax_category.K: intra-community supply
tax_category.O: not subject to tax
tax_category.S: taxable
tax_category.Z: zero-rated

# UN/ECE Recommendations 20 and 21.
unit.CMT: cm
unit.EA: each
unit.FOT: ft
unit.GLL: US gal
unit.GRM: g
unit.INH: in
unit.KGM: kg
unit.KMT: km
unit.KWH: kWh
unit.LBR: lb
unit.LS: lump sum
unit.MIN: min
unit.MLT: ml
unit.MMT: mm
unit.MTK: m²
unit.MTQ: m³
unit.MTR: m
unit.MWH: MWh
unit.ONZ: oz
unit.TNE: t
unit.DZN: dozen
unit.ANN.one: year
unit.ANN.other: years
unit.C62.one: unit
unit.C62.other: units
unit.DAY.one: day
unit.DAY.other: days
unit.H87.one: piece
unit.H87.other: pieces
unit.HUR.one: hour
unit.HUR.other: hours
unit.LTR.one: litre
unit.LTR.other: litres
unit.MON.one: month
unit.MON.other: months
unit.PR.one: pair
unit.PR.other: pairs
unit.SET.one: set
unit.SET.other: sets
unit.WEE.one: week
unit.WEE.other: weeks
unit.XBG.one: bag
unit.XBG.other: bags
unit.XBO.one: bottle
unit.XBO.other: bottles
unit.XBX.one: box
unit.XBX.other: boxes
unit.XCS.one: case
unit.XCS.other: cases
unit.XCT.one: carton
unit.XCT.other: cartons
unit.XPK.one: package
unit.XPK.other: packages
unit.XPP.one: piece
unit.XPP.other: pieces
unit.XPX.one: pallet
unit.XPX.other: pallets
unit.XRO.one: roll
unit.XRO.other: rolls
