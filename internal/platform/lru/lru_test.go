package lru

import "testing"

func TestTheLeastRecentlyUsedValueIsEvicted(t *testing.T) {
	const capacity = 10
	var c Cache[string, int]
	c.Put("used", 1, 4, capacity)
	c.Put("unused", 2, 4, capacity)
	c.Get("used")
	c.Put("replaced", 3, 4, capacity)
	c.Put("replaced", 4, 4, capacity)
	c.Put("grown", 5, 1, capacity)
	c.Put("grown", 6, 6, capacity)
	for key, want := range map[string]int{"used": 1, "unused": 0, "replaced": 4, "grown": 0} {
		if got, found := c.Get(key); got != want || found != (want != 0) {
			t.Errorf("%s: got %d, %t; want %d", key, got, found, want)
		}
	}
}
