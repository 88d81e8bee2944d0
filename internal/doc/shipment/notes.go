package shipment

// Notes returns the delivery notes among sorted keys.
func Notes(keys []Key) []Key {
	n := 0
	for n < len(keys) && keys[n].Kind() == Note {
		n++
	}
	return keys[:n:n]
}
