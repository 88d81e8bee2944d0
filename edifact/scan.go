package edifact

import "github.com/edigw/edigw/edi"

// Scan parses, in a single pass, an interchange that Split has located. It sets Groups, Messages, ContentSHA256,
// Segments and Complete, and records findings with their 0085 codes in Errors and MessageErrors.
//
// If visit is not nil, it is called in order for every message that has a UNT, valid or not. ic.MessageErrors[i] is
// complete at that point, but ic.Errors is not complete until Scan returns. The Body is valid until visit returns. An
// error from visit ends the scan and is returned unchanged; any other error means that the payload cannot be read.
//
// Memory use is bounded by the size of the largest message, or, if the interchange is wrapped across lines, by the size
// of the whole interchange. An interchange that exceeds a limit is rejected and not read further. Its ContentSHA256 is
// then derived from PayloadSHA256.
func (r Reader) Scan(p *edi.Payload, ic *edi.Interchange, visit func(i int, b *edi.Body) error) error {
	s := r.pass(p, ic, visit)
	defer s.End()
	from, err := behindUNA(p, ic)
	if err != nil {
		return err
	}
	return s.Read(from, s.segments, s.finish)
}

// pass prepares a scan of ic.
func (r Reader) pass(p *edi.Payload, ic *edi.Interchange, visit func(i int, b *edi.Body) error) *scan {
	s := &scan{reader: r, Pass: edi.Pass{Payload: p, Tolerance: r.Tolerance, Limit: r.messageLimit(), Chunk: r.chunk, Undigested: r.Undigested, Check: r.Check, Visit: visit}}
	s.charset, _ = r.charset(ic.SyntaxID, ic.Encoding) // scan.unb reports an unknown one
	s.Begin(ic, dialect, s.charset.Decode, s.charset.digested())
	s.Lex.SetLayout(r.layout(ic, nil))
	return s
}

// dialect holds the ISO 9735 terms, limits and CONTRL error codes for the syntax-independent checks of edi.Pass.
var dialect = &edi.Dialect{
	Syntax: "edifact", Message: "message", MaxSegments: MaxSegments, MaxMessages: MaxMessages, MaxHeader: MaxHeader,
	TooLarge: "18", TooMany: "18", LongValue: "39", Stray: "21", Wrapped: "21",
}

// scan is the state of one pass.
type scan struct {
	edi.Pass
	reader  Reader
	charset charset

	utf8     bool                        // the current message is UTF-8 despite its declared character set
	loose    bool                        // a message was found outside any group
	orphans  bool                        // in a run of segments outside messages
	types    map[string]*edi.MessageType // by S009 as sent
	parcel   *parcel                     // of the open package, nil in a message
	packages *edi.MessageType            // of the last package
}

// behindUNA returns the payload offset of UNB.
func behindUNA(p *edi.Payload, ic *edi.Interchange) (int64, error) {
	if !ic.Delimiters.Explicit {
		return ic.Offset, nil
	}
	b, err := p.Slice(ic.Offset, min(ic.Length, 2*MaxHeader))
	if err != nil {
		return 0, err
	}
	_, n := acceptedUNA(b, ic)
	return ic.Offset + int64(len(b)-len(edi.SkipLead(b[min(n, len(b)):]))), nil
}

// segments processes the complete segments that the lexer has produced.
func (s *scan) segments() error {
	for s.Next < len(s.Lex.Segments) && !s.Stopped {
		if s.Open >= 0 && s.parcel == nil && s.Ordinary() {
			break
		}
		seg := &s.Lex.Segments[s.Next]
		if !s.Count(seg) {
			return nil
		}
		if err := s.segment(seg, seg.RawTag()); err != nil {
			return err
		}
		s.Next++
	}
	return nil
}

// segment handles a service segment, or a segment that is misplaced or malformed.
func (s *scan) segment(seg *edi.Segment, tag []byte) error {
	if len(tag) == 3 && tag[0] == 'U' && tag[1] == 'N' {
		if known, err := s.service(seg, tag[2]); known || err != nil {
			return err
		}
	}
	s.Content.Add(seg, s.High())
	if err := s.header(seg); err != nil {
		return err
	}
	if s.Open < 0 {
		s.orphan(seg)
	} else if !seg.ValidTag() {
		s.Report(s.Message(), edi.SeverityError, "tag-invalid", "12", seg.Location(0, 0),
			"invalid segment tag %q: expected three capital letters or digits", edi.Clip(tag))
	}
	return nil
}

// orphan handles a segment outside any message. Only the first of a consecutive run is reported.
func (s *scan) orphan(seg *edi.Segment) {
	if !s.orphans {
		s.Report(-1, edi.SeverityError, "segment-outside-message", "33", seg.Location(0, 0),
			"segment %s is outside any message: UNH is missing, or UNT is misplaced", edi.Clip(seg.RawTag()))
	}
	s.orphans = true
	s.characters(-1, s.Lex.Segments[s.Next:s.Next+1])
}

// finish processes the text after the last segment terminator, and reports missing trailers.
func (s *scan) finish() error {
	open, dangling := s.Lex.End()
	if err := s.segments(); err != nil || s.Stopped {
		return err
	}
	end := edi.Location{Offset: s.IC.Offset + s.IC.Length, Segment: s.IC.Segments}
	if dangling {
		s.Report(-1, edi.SeverityError, "release-at-end", "22", end, "the text ends with a dangling release character")
	}
	if s.Open >= 0 {
		s.untMissing(end)
	}
	if s.Group >= 0 {
		s.uneMissing(end)
	}
	switch {
	case !s.IC.Complete:
		s.Report(-1, edi.SeverityError, "unz-missing", "13", end, "the interchange trailer UNZ is missing; the file may be truncated")
	case open:
		s.Report(-1, edi.SeverityWarning, "terminator-missing", "", end, "the last segment has no terminator")
	}
	return nil
}
