// Package c14n writes Canonical XML 1.0 and Exclusive XML Canonicalization 1.0, with or without comments, including
// the InclusiveNamespaces PrefixList. It reads a subtree or a stream of items and writes to any io.Writer, so a
// document can be hashed without being held in memory.
//
// It supports only whole elements as node sets, and not Canonical XML 1.1.
package c14n
