package gateway

import (
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/format/codec"
	"github.com/edigw/edigw/partners"
)

// A large batch is reviewed one message at a time, and each step would parse all of it again. Gateway.batches therefore
// keeps what has been derived from its stored bytes. Each key has all other inputs of its value, so no entry needs to
// be invalidated, and nothing is shared between gateways.
const (
	largeBatch      = 200      // messages; an interchange with more is a large batch
	maxCachedBatch  = 50_000   // messages
	batchCacheBytes = 32 << 20 // estimated

	// maxBatchMessage is the length of the longest message in a cached outline. Such a message needs no reserved memory.
	maxBatchMessage = 64 << 10

	// Estimated memory use in bytes.
	outlinedMessageSize = 128
	findingSize         = 400
)

// IsLargeBatch reports whether a payload has so many messages that they are read one at a time.
func IsLargeBatch(v *dedup.Variant) bool { return len(v.Messages) > largeBatch }

func isCacheable(ic *edi.Interchange) bool {
	return len(ic.Messages) > largeBatch && len(ic.Messages) <= maxCachedBatch
}

func sizeOf(ic *edi.Interchange) int {
	return (len(ic.Messages)+len(ic.Groups))*outlinedMessageSize + len(ic.Errors)*findingSize + sizeOfFindings(ic.MessageErrors)
}

func sizeOfFindings(byMessage map[int][]*edi.Error) (size int) {
	for _, list := range byMessage {
		size += len(list) * findingSize
	}
	return size
}

// outline is the result of scanning a stored interchange. It has the byte range of each message.
type outline struct {
	format *codec.Format
	ic     *edi.Interchange
}

type outlineKey struct {
	digest   [32]byte
	owner    *partners.Partner
	revision int32
	charset  string
}

func outlineKeyOf(v *dedup.Variant, owner *partners.Partner, read codec.Reading) outlineKey {
	return outlineKey{v.SHA256, owner, owner.Revision, read.TransportCharset}
}

// cachedOutline sets the format and interchange of p, the part for variant v, and reports whether they were cached.
func (g *Gateway) cachedOutline(p *part, v *dedup.Variant) bool {
	cached, found := g.batches.Get(outlineKeyOf(v, p.owner, p.read))
	if found {
		p.format = cached.(outline).format
		p.ic = cached.(outline).ic
	}
	return found
}

// cacheOutline keeps the scanned interchange of p, if it is a large batch and all of variant v. It must not be modified afterwards.
func (g *Gateway) cacheOutline(p *part, v *dedup.Variant) {
	isWhole := p.ic.PayloadSHA256 == v.SHA256 && p.ic.Offset == 0 && p.ic.Length == v.Length
	isLong := func(m edi.Message) bool { return m.Length > maxBatchMessage }
	if isWhole && isCacheable(p.ic) && !slices.ContainsFunc(p.ic.Messages, isLong) {
		g.batches.Put(outlineKeyOf(v, p.owner, p.read), outline{p.format, p.ic}, sizeOf(p.ic), batchCacheBytes)
	}
}

// parseKey has the inputs of parseInterchange for a stored interchange.
type parseKey struct {
	outlineKey
	key           dedup.Ref
	config, rules int32
	day           string // the identity of an undated document has the day of its processing
}

// parseStored is parseInterchange for the stored variant v. The result for a large batch that awaits a decision is
// cached without its documents, so that only those which take effect are mapped again.
func (g *Gateway) parseStored(in *deliveryState, p *part, v *dedup.Variant) error {
	key := parseKey{outlineKeyOf(v, p.owner, p.read), p.key, g.ConfigRevision(), g.rules(), p.arrival.Now.UTC().Format(time.DateOnly)}
	if cached, found := g.batches.Get(key); found {
		p.copyParsed(cached.(*part))
		p.base = g.newDocumentBase(in, p)
		return nil
	}
	if err := g.parseInterchange(in, p); err != nil {
		return err
	}
	awaitsDecision := v.State == dedup.Quarantined || len(messagesWith(v, dedup.Held)) > 0
	answersOutbound := len(p.inboundAcks)+len(p.orderResponses) > 0 // matching modifies these
	if !awaitsDecision || !isCacheable(p.ic) || answersOutbound || p.failure != nil {
		return nil
	}
	parsed := &part{}
	parsed.copyParsed(p)
	ids, size, err := p.ids.Compact(batchCacheBytes / 2)
	if ids == nil {
		return err
	}
	parsed.ids = *ids
	parsed.listed = nil
	for _, number := range p.listed {
		parsed.listed = append(parsed.listed, strings.Clone(number)) // do not pin the buffer that it points into
	}
	size += sizeOf(p.ic) + sizeOfFindings(p.errs) + sizeOfFindings(p.waivable) + len(p.units)*outlinedMessageSize
	g.batches.Put(key, parsed, size, batchCacheBytes)
	return nil
}

// copyParsed sets what parseInterchange has set in from, except its documents and their IDs. It copies what later steps modify.
func (p *part) copyParsed(from *part) {
	p.ic = new(*from.ic)
	p.ic.Errors = slices.Clip(p.ic.Errors)
	p.results = slices.Clone(from.results)
	p.errs = maps.Clone(from.errs)
	p.waivable = maps.Clone(from.waivable)
	p.classes = slices.Clip(from.classes)
	p.ids = from.ids
	p.units = from.units
	p.listed = from.listed
	p.natures = from.natures
	p.tooMany = from.tooMany
	p.setPrepared()
}
