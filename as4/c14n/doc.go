// Package c14n writes Canonical XML 1.0 and Exclusive XML Canonicalization 1.0, with or without comments, including
// the InclusiveNamespaces PrefixList. It reads a subtree or a stream of items and writes to any io.Writer, so a
// document can be hashed without being held in memory.
//
// Only whole elements can be canonicalized, not arbitrary node sets. Canonical XML 1.1 is not supported.
package c14n
