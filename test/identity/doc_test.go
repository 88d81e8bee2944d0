// Package identity_test checks document identity through a gateway on PostgreSQL, for every message type. The sweep changes
// each value of a document and sends it again; the populations check that distinct documents need no person.
package identity_test
