// Package infoset parses XML 1.0 with namespaces into its information set (W3C XML Information Set), either as a stream
// of items or as a tree of bounded size. It enforces every well-formedness constraint of XML 1.0 (fifth edition) and
// Namespaces in XML 1.0, so that no accepted document can be interpreted differently by another parser. It also limits
// the size of the document and of each construct in it.
//
// The standard package encoding/xml is not used because it discards prefixes, keeps line breaks in attribute values and
// has no size limits. That package also accepts duplicate attributes, multiple root elements and trailing text. In
// infoset, trees are built from the types of package etree. Query a tree by expanded name with [Child], [Only], [Attr]
// and [Text], never by prefix.
//
// DTDs and XML 1.1 are not supported, and only the five predefined entities are resolved (XML 1.0 §4.6). Encodings
// other than UTF-8 must be enabled in [Limits].
package infoset
