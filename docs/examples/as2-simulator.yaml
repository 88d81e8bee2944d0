# The far side of the connection in docs/partners/as2.md, for testing on one gateway.
# The organisation plays Cedar Mill, and its partner is Nordhandel.
kind: Organisation
id: simulator
name: Simulated Cedar Mill
identifiers: [{qualifier: ZZ, id: CEDARMILL}]
as2: {names: [CEDARMILL-AS2]}
