// Package documents maps INVOIC, DESADV, 810 and 856 messages to one syntax-neutral model, checks the result and
// stores it.
//
// An invoice follows the business terms of EN 16931-1 (BT-1 number, BG-25 line and so on). A despatch advice uses the
// same types and adds a tree of packages. Both use the UNTDID code lists, so that both syntaxes fill the same tables.
// A qualifier is stored beside the role it was mapped to, and a segment without a field is stored verbatim. Amounts
// are decimals with the scale they were sent with.
//
// The package also computes the business key and content digest that identify a document, and owns the tables
// document, document_line and document_package. The gateway decides whether a document is posted, held or treated as a
// duplicate.
//
// Files named map_* contain the mappers, check_* the consistency checks, and store_* the SQL.
package documents
