// Package source receives interchanges that the gateway fetches itself: from message brokers, remote directories
// and mailboxes.
//
// A [Spec] configures one source. Its type-specific block opens a [Connector], which moves bytes and knows nothing
// about EDI. A connector passes each [Record] to its [Env]: a broker through [Env.Consume], which retries, copies dead
// letters and acknowledges in order, and a poller through [Env.Receive]. The Env selects the partner, builds the
// delivery and calls the gateway.
//
// A record is acknowledged only when it is stored. One that the gateway cannot attribute to a partner is stored as a
// rejected record, so that it neither gets lost nor blocks later ones.
//
// To add a type, write its block and connector in files named after it, and list the block in types.go.
package source
