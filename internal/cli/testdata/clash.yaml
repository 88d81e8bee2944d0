# another partner with the same address
kind: Partner
id: bolt
name: Bolt
organisation: north
identifiers: [{qualifier: "14", id: "9520001000010"}]
