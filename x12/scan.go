package x12

import "github.com/edigw/edigw/edi"

// Scan parses, in a single pass, an interchange that Split has located. It sets Groups, Messages, ContentSHA256,
// Segments and Complete, and records findings: in Errors with I18 codes, in each group with 716 codes, and in
// MessageErrors with 718, 720 or 723 codes.
//
// visit, if not nil, is called in order for every transaction set that has an SE, valid or not. ic.MessageErrors[i] is
// complete at that point, but the findings of the group and the interchange are not complete until Scan returns. The
// Body is valid until visit returns. An error from visit ends the scan and is returned unchanged; any other error means
// that the payload cannot be read.
//
// Memory use is bounded by the size of the largest transaction set, or by the size of the interchange if it is wrapped
// across lines. An interchange that exceeds a limit is rejected and not read further. Its ContentSHA256 is then derived
// from PayloadSHA256.
func (r Reader) Scan(p *edi.Payload, ic *edi.Interchange, visit func(i int, b *edi.Body) error) error {
	s := r.pass(p, ic, visit)
	defer s.End()
	return s.Read(ic.Offset, s.segments, s.finish)
}

// pass prepares a scan of ic.
func (r Reader) pass(p *edi.Payload, ic *edi.Interchange, visit func(i int, b *edi.Body) error) *scan {
	s := &scan{reader: r, Pass: edi.Pass{Payload: p, Tolerance: r.Tolerance, Limit: r.messageLimit(), Chunk: r.chunk, Undigested: r.Undigested, Check: r.Check, Visit: visit}}
	s.charset, s.assumed = r.charset()
	s.Begin(ic, dialect, s.charset.Decode, digested(s.charset))
	s.Lex.SetLayout(r.layout())
	return s
}

// dialect holds the X12.5 terms, limits and TA1 note codes for the syntax-independent checks of edi.Pass.
var dialect = &edi.Dialect{
	Syntax: "x12", Message: "transaction set", MaxSegments: MaxSegments, MaxMessages: MaxMessages, MaxHeader: MaxHeader, ShortTags: true,
	TooLarge: "024", TooMany: "024", LongValue: "024", Stray: "022",
}

// scan is the state of one pass.
type scan struct {
	edi.Pass
	reader   Reader
	charset  edi.Charset
	declared bool // the transport has declared the character set of the segments that are being checked
	assumed  bool // no character set is configured

	answers int                         // number of TA1 segments
	orphans bool                        // in a run of segments outside transaction sets
	opaque  int64                       // payload offset of the last BIN or BDS that was read by its length
	types   map[string]*edi.MessageType // by ST01, ST03 and GS08
	kind    kind                        // type of the previous transaction set
}

// segments processes the complete segments that the lexer has produced. It returns early at a binary segment, which the
// lexer must tokenise again because it may have mistaken data for delimiters.
func (s *scan) segments() error {
	for s.Next < len(s.Lex.Segments) && !s.Stopped {
		if s.Open >= 0 && s.Ordinary() {
			break
		}
		seg := &s.Lex.Segments[s.Next]
		if seg.Is("BIN") || seg.Is("BDS") {
			if again, err := s.binary(seg); again || err != nil {
				return err
			}
			seg = &s.Lex.Segments[s.Next]
		}
		if !s.Count(seg) {
			return nil
		}
		if err := s.segment(seg); err != nil {
			return err
		}
		s.Next++
	}
	return nil
}

func capital(b byte) bool { return b-'A' <= 25 || b-'0' <= 9 }

// binary marks the data of a BIN or BDS as opaque, and reports whether the segment must be tokenised again. The
// declared length is trusted only if a terminator follows the data.
func (s *scan) binary(seg *edi.Segment) (again bool, err error) {
	at := seg.Offset()
	if at == s.opaque && at > 0 || s.Breaks != nil { // removing line wraps invalidates the declared length
		return false, nil
	}
	head, err := s.Payload.Slice(at, min(binaryHead, s.Payload.Size()-at))
	if err != nil {
		return false, err
	}
	data, behind, ok := binary(head, at, s.IC.Delimiters, s.IC.Offset+s.IC.Length)
	if ok {
		b, err := s.Payload.Slice(behind, 1)
		if err != nil {
			return false, err
		}
		ok = b[0] == s.IC.Delimiters.Terminator
	}
	if !ok {
		return false, nil
	}
	s.opaque = at
	s.Lex.Opaque(s.Next, data, behind)
	return true, nil
}

// segment handles a service segment, or a segment that is misplaced or malformed.
func (s *scan) segment(seg *edi.Segment) error {
	tag := seg.RawTag()
	if known, err := s.service(seg, string(tag)); known || err != nil {
		return err
	}
	s.Content.Add(seg, s.High())
	switch {
	case s.Open < 0:
		s.orphan(seg)
	case !edi.ShortTag(tag):
		s.Report(s.Message(), edi.SeverityError, "tag-invalid", "1", seg.Location(0, 0),
			"invalid segment identifier %q: expected two or three capital letters or digits", edi.Clip(tag))
	case string(tag) == "BIN" || string(tag) == "BDS":
		if s.opaque != seg.Offset() {
			s.binaryLength(seg)
		}
	}
	return nil
}

// binaryLength reports a BIN or BDS whose declared length does not match its data.
func (s *scan) binaryLength(seg *edi.Segment) {
	e := 1
	if seg.Is("BDS") {
		e = 2
	}
	s.Report(s.Message(), edi.SeverityError, "binary-length", "7", seg.Location(e, 1),
		"%s declares a data length of %q, but no segment terminator follows that many bytes", seg.Tag(), edi.Clip(seg.RawElement(e)))
}

// orphan handles a segment outside any transaction set. Only the first of a consecutive run is reported.
func (s *scan) orphan(seg *edi.Segment) {
	if !s.orphans {
		const text = "segment %s is outside any transaction set: ST is missing, or SE is misplaced"
		if s.Group >= 0 {
			s.Report(edi.OfGroup(s.Group), edi.SeverityError, "segment-outside-message", "", seg.Location(0, 0), text, edi.Clip(seg.RawTag()))
		} else {
			s.Report(-1, edi.SeverityError, "segment-outside-message", "022", seg.Location(0, 0), text, edi.Clip(seg.RawTag()))
		}
	}
	s.orphans = true
	s.characters(-1, s.Lex.Segments[s.Next:s.Next+1])
}

// finish processes the text after the last segment terminator, and reports missing trailers.
func (s *scan) finish() error {
	open, _ := s.Lex.End()
	if err := s.segments(); err != nil || s.Stopped {
		return err
	}
	end := edi.Location{Offset: s.IC.Offset + s.IC.Length, Segment: s.IC.Segments}
	if s.Open >= 0 {
		s.seMissing(end)
	}
	if s.Group >= 0 {
		s.geMissing(end)
	}
	switch {
	case !s.IC.Complete:
		s.Report(-1, edi.SeverityError, "iea-missing", "023", end, "the interchange trailer IEA is missing; the file may be truncated")
	case open:
		s.Report(-1, edi.SeverityWarning, "terminator-missing", "", end, "the last segment has no terminator")
	}
	return nil
}
