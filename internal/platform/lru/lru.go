// Package lru provides a cache that is bounded by the size of its values.
package lru

import (
	"container/list"
	"sync"
)

// Cache keeps the most recently used values. The zero value is empty and ready, and safe for concurrent use. Values are
// shared, so they must not be modified.
type Cache[K comparable, V any] struct {
	mu      sync.Mutex
	entries map[K]*list.Element
	order   list.List // of *entry, most recently used first
	size    int
}

type entry[K, V any] struct {
	key   K
	value V
	size  int
}

// Get returns the value of a key, or the zero value.
func (c *Cache[K, V]) Get(key K) (value V, found bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	e, found := c.entries[key]
	if !found {
		return value, false
	}
	c.order.MoveToFront(e)
	return e.Value.(*entry[K, V]).value, true
}

// Put replaces the value of a key, and evicts others until the total size is within capacity. A value of more than half
// the capacity is not kept, because it would evict too many.
func (c *Cache[K, V]) Put(key K, value V, size, capacity int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if e, found := c.entries[key]; found {
		c.remove(e)
	}
	if size > capacity/2 {
		return
	}
	if c.entries == nil {
		c.entries = map[K]*list.Element{}
	}
	c.entries[key] = c.order.PushFront(&entry[K, V]{key, value, size})
	for c.size += size; c.size > capacity; {
		c.remove(c.order.Back())
	}
}

func (c *Cache[K, V]) remove(e *list.Element) {
	removed := c.order.Remove(e).(*entry[K, V])
	delete(c.entries, removed.key)
	c.size -= removed.size
}
