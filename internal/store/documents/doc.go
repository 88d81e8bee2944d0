// Package documents maps invoices, despatch advices, orders and order responses in EDIFACT, X12, UBL and CII to one
// syntax-neutral model, checks the result and stores it.
//
// An invoice follows the business terms of EN 16931-1, such as BT-1 (invoice number) and BG-25 (invoice line). A
// despatch advice uses the same types and adds a tree of packages. Both use the UNTDID code lists, so that EDIFACT and
// X12 messages fill the same tables. Each qualifier is stored beside the role it was mapped to, and a segment that
// maps to no field is stored verbatim. Amounts are decimals that keep the number of decimal places they were sent
// with.
//
// The package also computes the document key and content digest that identify a document, and owns the tables
// of documents, lines and packages. The gateway decides whether a document is posted, held or treated as a duplicate.
//
// The types of the model are aliases of those in internal/doc/model, and docs/reference/fields.md describes their
// fields. The mapping functions forward to the packages under internal/format.
package documents
