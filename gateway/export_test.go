package gateway

// SkipLookups puts a partner in the state that a long run of new deliveries leaves it in.
func (g *Gateway) SkipLookups(partner string) {
	g.limiters.partner(partner).newInARow.Store(newKeysToTrust)
}
