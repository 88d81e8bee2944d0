// Package edi defines the types and the lexer that EDIFACT (ISO 9735) and X12 (X12.5, X12.6) share. Packages edifact
// and x12 parse a Payload into an Interchange with Groups, Messages and Segments, and report problems as an Error with
// a Location. Code that uses those results need not know the syntax.
//
// The package uses neither the database nor the network.
package edi
