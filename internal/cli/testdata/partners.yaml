kind: Organisation
id: north
name: North
identifiers: [{qualifier: "14", id: "9520002000019"}]
---
kind: Partner
id: acme
name: ACME
organisation: north
identifiers: [{qualifier: "14", id: "9520001000010"}]
