kind: Partner
id: acme
organisation: north
nane: ACME
