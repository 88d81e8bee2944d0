package shipment

import (
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/edigw/edigw/internal/doc/docnumber"
	"github.com/edigw/edigw/internal/doc/model"
)

const (
	// minLabel is the length from which a package number is a label. Shorter ones count the cartons of one shipment.
	minLabel = 4
	// vdaSerial is the length to which VDA 4987 pads the serial number of a label, however low it is.
	vdaSerial = 9
	// maxExpanded bounds the labels that the ranges of one advice stand for. Further ranges count by their ends.
	maxExpanded = 10_000
)

// Codes of UNTDID 7405 and X12 element 88.
var (
	// labelSchemes number a package for one journey. The last is the scheme of a UBL line's further packages.
	labelSchemes = []string{"BJ", "ML", "AW", "GM", "AA", "AI", "CP", "2I", "E1", "E2", "E3", "package"}
	// shipperSchemes are X12 case, master carton, pallet, roll and skid numbers. Beside an SSCC, they may name the
	// enclosing unit, so they count only where there is none.
	shipperSchemes = []string{"CA", "MC", "W", "SM", "SR", "SS"}
	// assetSchemes identify a returnable container on all its journeys: the GIAI and the GRAI.
	assetSchemes = []string{"CU", "DA", "DB", "RAG", "GR", "GS"}
)

var (
	// licencePlate is the barcode of a Global Transport Label: a data identifier, UN, a DUNS number and the serial number.
	licencePlate = regexp.MustCompile(`^(?:[1-6]J)?UN\d{9}(\d{9})$`)
	// notAPackage is a GS1 element string with a GTIN alone (01, 02), a GRAI (8003) or a GIAI (8004, in parentheses).
	notAPackage = regexp.MustCompile(`^(?:\(?0[12]\)?\d{14}$|80030\d{13}|\(800[34]\))`)
	// counter is a normalised mark such as "Pallet 1" or "2 of 12".
	counter = regexp.MustCompile(`^(?:PAL(?:LET|ETTE)?|PLT|BOX|[CK]ARTON|CTN|CASE|PACK(?:AGE)?|PKG|[CK]OLLI)?` +
		`\d{1,3}(?:OF\d{1,3})?$`)
)

func (r *reader) ofPackage(keys []Key, p *model.Package) []Key {
	last := ""
	if d := p.Detail; d != nil {
		last = d.SSCCTo
		keys = r.references(r.identifiers(keys, d.Identifiers, isSSCC(p.SSCC)), d.References)
		keys = r.trackingLabels(keys, p)
	}
	if r.isAsset(p.SSCC) {
		return keys
	}
	if p.SSCC == "" && model.FormatOf(r.d.MessageType).IsXML() { // the ID of a handling unit
		return r.labels(keys, p.HierarchyID, "")
	}
	return r.labels(keys, p.SSCC, last)
}

// isAsset reports whether a package's SSCC was sent as an asset identifier. The mappers index any value with the form of
// an SSCC, as one in ten GRAIs of 18 digits has.
func (r *reader) isAsset(sscc string) bool {
	if r.assets == nil {
		r.assets = map[string]bool{}
		for i := range r.d.Packages {
			if d := r.d.Packages[i].Detail; d != nil {
				r.addAssets(d.Identifiers)
			}
		}
		for i := range r.d.Lines {
			if d := r.d.Lines[i].Detail; d != nil {
				r.addAssets(d.Identifiers)
			}
		}
	}
	return r.assets[sscc]
}

func (r *reader) addAssets(list []model.Identifier) {
	for _, id := range list {
		if value := model.TrimSSCC(id.Value); slices.Contains(assetSchemes, id.Scheme) && model.ValidSSCC(value) {
			r.assets[value] = true
		}
	}
}

func (r *reader) inSSCC(l *model.Line) bool {
	return l.Package > 0 && l.Package <= len(r.d.Packages) && isSSCC(r.d.Packages[l.Package-1].SSCC)
}

func (r *reader) identifiers(keys []Key, list []model.Identifier, hasSSCC bool) []Key {
	for i, id := range list {
		byShipper := !hasSSCC && slices.Contains(shipperSchemes, id.Scheme) &&
			model.FormatOf(r.d.MessageType) == model.FormatX12
		if id.Raw == "to" || !byShipper && !slices.Contains(labelSchemes, id.Scheme) {
			continue
		}
		last := ""
		if i+1 < len(list) && list[i+1].Raw == "to" {
			last = list[i+1].Value
		}
		keys = r.labels(keys, id.Value, last)
	}
	return keys
}

// isSSCC reports whether s is a valid SSCC with a company prefix. QUIRK: some pad a carton counter to 18 digits.
func isSSCC(s string) bool { return model.ValidSSCC(s) && !strings.HasPrefix(s, "000000000000") }

// bareLabel returns an SSCC without its application identifier, or the serial number in a licence plate. VDA 4987 sends
// the serial number and the plate of one label in the two components that otherwise form a range.
func bareLabel(s string) string {
	if plate := licencePlate.FindStringSubmatch(s); plate != nil {
		return plate[1]
	}
	return model.TrimSSCC(s)
}

// isLabel reports whether a mark that is not an SSCC identifies one package among those of its supplier.
func isLabel(mark string) bool {
	if len(mark) == vdaSerial && model.IsDigits(mark) {
		return isNumber(mark)
	}
	number := docnumber.Joined(mark)
	return isNumber(mark) && len(number) >= minLabel && !counter.MatchString(number) && !notAPackage.MatchString(mark)
}

// labels appends a label, or the range that ends with last. An SSCC with a wrong check digit is an ordinary label.
func (r *reader) labels(keys []Key, first, last string) []Key {
	first, last = bareLabel(first), bareLabel(last)
	kind := Label
	if isSSCC(first) {
		kind = SSCC
	} else if !isLabel(first) {
		if last == "" {
			return keys
		}
		return r.labels(keys, last, "")
	}
	keys = append(keys, KeyOf(kind, first))
	if last == "" || docnumber.Joined(last) == docnumber.Joined(first) {
		return keys
	}
	keys = r.labels(keys, last, "")
	prefix := strings.TrimRight(first, "0123456789")
	end, samePrefix := strings.CutPrefix(last, prefix)
	from, errFrom := strconv.ParseUint(first[len(prefix):], 10, 64)
	to, errTo := strconv.ParseUint(end, 10, 64)
	if kind == SSCC { // without the check digits
		from, to = from/10, to/10
	}
	if !samePrefix || errFrom != nil || errTo != nil || to <= from || to-from > maxExpanded-r.expanded {
		return keys
	}
	r.expanded += to - from
	for serial := from + 1; serial < to; serial++ {
		number := strconv.FormatUint(serial, 10)
		if kind == SSCC {
			number += strconv.Itoa(model.CheckDigit(number))
		}
		padding := strings.Repeat("0", max(0, len(first)-len(prefix)-len(number)))
		keys = append(keys, KeyOf(kind, prefix+padding+number))
	}
	return keys
}

// marksOneUnit reports whether an X12 package has several marks, each with another qualifier, such as a case number and
// a tracking number.
func marksOneUnit(d *model.PackageDetail) bool {
	n := len(d.Identifiers) + len(d.References)
	if d.RawLevel == "" || d.SSCCTo != "" || n < 2 {
		return false
	}
	qualifiers := map[string]bool{}
	for _, id := range d.Identifiers {
		qualifiers["MAN"+id.Scheme] = true
	}
	for _, ref := range d.References {
		qualifiers[ref.Qualifier] = true
	}
	return len(qualifiers) == n
}
