package scan

import (
	"cmp"
	"slices"
)

// index finds the elements of a list by their keys, which must be digests. It is built on all cores, and does not change.
type index struct {
	list   []indexed // sorted by bucket, key and element
	starts []int32   // the position of each bucket in list, and then its length
}

type indexed struct {
	key     int64
	element int
}

func (a indexed) compare(b indexed) int {
	if a.key != b.key {
		return cmp.Compare(a.key, b.key)
	}
	return a.element - b.element
}

// newIndex returns the index of n elements.
func (w *workers) newIndex(n int, keysOf func(i int) []int64) *index {
	keys := make([][]int64, n)
	w.each(n, func(i int) { keys[i] = keysOf(i) })
	const bucketsPerElement = 4
	x := &index{starts: make([]int32, (n+1)*bucketsPerElement+1)}
	for _, list := range keys { // a counting sort
		for _, key := range list {
			x.starts[x.bucketOf(key)]++
		}
	}
	for b := 1; b < len(x.starts); b++ {
		x.starts[b] += x.starts[b-1]
	}
	x.list = make([]indexed, x.starts[len(x.starts)-1])
	for i, list := range slices.Backward(keys) {
		for _, key := range list {
			start := &x.starts[x.bucketOf(key)]
			*start--
			x.list[*start] = indexed{key, i}
		}
	}
	w.each(n+1, func(i int) {
		for b := range bucketsPerElement {
			slices.SortFunc(x.bucket(i*bucketsPerElement+b), indexed.compare)
		}
	})
	return x
}

func (x *index) bucketOf(key int64) int { return int(uint64(key) % uint64(len(x.starts)-1)) }

func (x *index) bucket(b int) []indexed { return x.list[x.starts[b]:x.starts[b+1]] }

// search returns the position in list that an element has, or would have, under a key.
func (x *index) search(key int64, element int) (at int, found bool) {
	b := x.bucketOf(key)
	at, found = slices.BinarySearchFunc(x.bucket(b), indexed{key, element}, indexed.compare)
	return int(x.starts[b]) + at, found
}

// before returns, in order, the last limit elements before end under each of the keys, and the keys that reach the limit.
func (x *index) before(end, limit int, keys ...int64) (elements []int, crowded []int64) {
	return x.between(0, end, limit, keys...)
}

// between is like before, but omits the elements before start.
func (x *index) between(start, end, limit int, keys ...int64) (elements []int, crowded []int64) {
	for _, key := range keys {
		bucket := x.bucket(x.bucketOf(key))
		at, _ := slices.BinarySearchFunc(bucket, indexed{key, end}, indexed.compare)
		n := 0
		for ; n < min(at, limit) && bucket[at-n-1].key == key && bucket[at-n-1].element >= start; n++ {
			elements = append(elements, bucket[at-n-1].element)
		}
		if n == limit {
			crowded = append(crowded, key)
		}
	}
	return distinct(elements), crowded
}

func distinct(list []int) []int {
	slices.Sort(list)
	return slices.Compact(list)
}

// partition divides the numbers below its length into disjoint sets.
type partition []int

func newPartition(n int) partition {
	p := make(partition, n)
	for i := range p {
		p[i] = i
	}
	return p
}

// find returns the smallest number in the set of i.
func (p partition) find(i int) int {
	for p[i] != i {
		p[i] = p[p[i]]
		i = p[i]
	}
	return i
}

func (p partition) join(a, b int) {
	a, b = p.find(a), p.find(b)
	p[max(a, b)] = min(a, b)
}
