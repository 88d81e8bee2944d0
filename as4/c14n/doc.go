// Package c14n writes Canonical XML 1.0 and Exclusive XML Canonicalization 1.0, with or without comments, including
// the InclusiveNamespaces PrefixList. It reads a subtree or a stream of items and writes to any io.Writer, so a
// document can be hashed without being held in memory.
//
// A node set must be a whole element. Canonical XML 1.1 is not supported.
package c14n
