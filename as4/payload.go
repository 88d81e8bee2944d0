package as4

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"hash"
	"io"

	"github.com/edigw/edigw/as4/wssec"
	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/format/unwrap"
	"github.com/edigw/edigw/internal/protocol/httpbody"
	"github.com/edigw/edigw/internal/store/journal"
	"github.com/edigw/edigw/partners"
)

// content is the payload of a message: its decompressed attachments, concatenated in PartInfo order.
type content struct {
	payload  *edi.Payload
	ends     []int64  // end offset of every part but the last
	names    []string // the file name of each part
	charsets []string // the CharacterSet of each part
	sha256   [32]byte
	evidence []journal.Exhibit
	unread   []unwrap.File      // the omitted parts that could be documents
	owned    []*gateway.Spooled // spooled copies other than the attachments as received
}

// filename returns the file name of the payload, which has none if it consists of several parts.
func (c *content) filename() string {
	if len(c.names) != 1 {
		return ""
	}
	return c.names[0]
}

// fill makes c the payload of d.
func (c *content) fill(d *gateway.Delivery) {
	d.Payload, d.Parts = c.payload, c.ends
	d.Filename, d.PartNames = c.filename(), c.names
	d.Charsets = c.charsets
	d.Evidence = c.evidence
	d.UnreadAttachments = c.unread
}

func (c *content) close() {
	for _, s := range c.owned {
		_ = s.Close() // the payload is discarded either way
	}
	c.owned = nil
}

// unpack decompresses the attachments and computes the delivery's digest. The digest includes the service, action and
// parties, so that changing any of them is a drift. A single plain attachment is not copied.
func (h *Handler) unpack(p *partners.Partner, u *UserMessage, attachments []*attachment, parts []wssec.Part, soap []byte) (*content, error) {
	c := &content{evidence: []journal.Exhibit{{Name: "envelope.xml", MediaType: soapType, Body: edi.Bytes(soap)}}}
	limits := h.Limits.withDefaults()
	var sums [][32]byte
	if len(parts) == 1 && u.Parts[0].CompressionType == "" && !parts[0].Encrypted && !parts[0].Canonical {
		c.payload = attachments[0].spooled.Payload
	} else {
		r := &joined{infos: u.Parts, parts: parts, limits: limits}
		defer r.close()
		take := h.Spool.Take
		if len(parts) > 1 { // r hashes each part
			take = h.Spool.TakeUnhashed
		}
		taken, err := take(p, r, -1, limits.MaxBody, spooledOf(attachments)...)
		if err != nil {
			return c, limits.spoolFault(err)
		}
		c.owned = append(c.owned, taken)
		c.payload, sums = taken.Payload, r.sums
		if n := len(r.ends); n > 0 {
			c.ends = r.ends[:n-1]
		}
	}
	if len(parts) == 1 {
		sum, err := c.payload.Hash()
		if err != nil {
			return c, err
		}
		sums = [][32]byte{sum}
	}
	for _, a := range attachments {
		c.names = append(c.names, a.file)
	}
	for _, info := range u.Parts {
		c.charsets = append(c.charsets, info.CharacterSet)
	}
	c.sha256 = dedup.PartsDigest(sums, u.Collaboration.Service, u.Collaboration.Action, u.From.ID, u.To.ID)
	return c, h.collectEvidence(p, c, u, attachments, parts)
}

// spooledOf returns the spooled payloads of attachments.
func spooledOf(list []*attachment) (held []*gateway.Spooled) {
	for _, a := range list {
		held = append(held, a.spooled)
	}
	return held
}

// collectEvidence stores each attachment as it was signed, so that the signature can be verified again. A compressed one is
// stored whole, because gzip output is not reproducible; any other is a range of the payload.
func (h *Handler) collectEvidence(p *partners.Partner, c *content, u *UserMessage, attachments []*attachment, parts []wssec.Part) error {
	for i := range parts {
		at := c.part(i)
		x := journal.Exhibit{Name: fmt.Sprintf("part-%d", i+1), MediaType: parts[i].MimeType}
		switch {
		case u.Parts[i].CompressionType == "":
			x.Body, x.Stretches = edi.Bytes(nil), []journal.Stretch{{Offset: at.From, Length: at.To - at.From}}
		case !parts[i].Encrypted:
			x.Body = attachments[i].spooled.Payload
		default:
			opened, err := parts[i].Open()
			if err != nil {
				return err
			}
			taken, err := h.Spool.TakeUnhashed(p, opened, -1, h.Limits.withDefaults().MaxBody, append(spooledOf(attachments), c.owned...)...)
			if err = errors.Join(err, opened.Close()); err != nil {
				return h.Limits.withDefaults().spoolFault(err)
			}
			c.owned = append(c.owned, taken)
			x.Body = taken.Payload
		}
		c.evidence = append(c.evidence, x)
	}
	return nil
}

// joined concatenates the decompressed attachments. If there are several, it also hashes each.
type joined struct {
	infos  []PartInfo
	parts  []wssec.Part
	limits Limits

	at   io.Reader
	from io.Closer
	sum  hash.Hash
	read int64
	sums [][32]byte
	ends []int64
}

func (j *joined) close() {
	if j.from != nil {
		_ = j.from.Close() // read-only
		j.from = nil
	}
}

// Read implements io.Reader.
func (j *joined) Read(b []byte) (int, error) {
	for {
		if j.at == nil {
			if len(j.ends) == len(j.parts) {
				return 0, io.EOF
			}
			if err := j.open(); err != nil {
				return 0, err
			}
		}
		n, err := j.at.Read(b)
		if j.read += int64(n); len(j.parts) > 1 {
			if j.sum.Write(b[:n]); err == io.EOF {
				j.sums = append(j.sums, [32]byte(j.sum.Sum(nil)))
			}
		}
		if err == io.EOF {
			j.ends = append(j.ends, j.read)
			j.close()
			j.at, err = nil, nil
		}
		if n > 0 || err != nil {
			return n, err
		}
	}
}

func (j *joined) open() error {
	i := len(j.ends)
	opened, err := j.parts[i].Open()
	if err != nil {
		return fmt.Errorf("open part %s: %w", j.parts[i].ContentID, err)
	}
	j.from, j.at, j.sum = opened, opened, sha256.New()
	if j.infos[i].CompressionType != "" {
		j.at = unzip{&httpbody.Unzip{From: opened, Ratio: j.limits.MaxRatio}, j.parts[i].ContentID}
	}
	return nil
}

// unzip maps decompression errors to ebMS errors (AS4 profile §3.2).
type unzip struct {
	*httpbody.Unzip
	id string
}

// Read implements io.Reader.
func (u unzip) Read(b []byte) (int, error) {
	n, err := u.Unzip.Read(b)
	switch {
	case errors.Is(err, httpbody.ErrRatio):
		err = &Error{Code: DecompressionFailure, Reason: "compression-ratio", Detail: fmt.Sprintf("attachment %.80q decompresses to more than %d times its size; send it uncompressed", u.id, u.Ratio)}
	case errors.Is(err, httpbody.ErrNotGzip):
		err = &Error{Code: DecompressionFailure, Detail: fmt.Sprintf("attachment %.80q has a CompressionType but is not valid gzip", u.id), Cause: err}
	}
	return n, err
}
