package msgtype

// Revision is the effect of a document on an earlier one with the same number.
type Revision int

// The revisions. Their values are those of model.Revision.
const (
	Original Revision = iota
	Replacement
	Cancellation
	Copy
	Part // it carries only part of a document
)

// Stage says whether the function of an invoice leaves its type's effect in place.
type Stage uint8

// The stages.
const (
	Unclear     Stage = iota // the function says nothing about payment, or is not known
	Final                    // the type decides
	Provisional              // it requests no payment; a later document may
)

// Function is the meaning of a message function code.
type Function struct {
	Name     string // empty if the code has no entry
	Revision Revision
	Stage    Stage
}

// FunctionOf returns the meaning of a stored function code. A code without an entry is an Unclear original.
func FunctionOf(code string) Function { return functions[code] }

// MayBeVoid reports whether a stored function code says that a document of any class may not be in force, although it is
// not a cancellation: the document is a test, a draft (which includes a proposal or a provisional document), on hold or withdrawn.
func MayBeVoid(code string) bool {
	switch code {
	case "16", "23", "40", "46", "50", "53", "x12:16", "x12:21", "x12:24", "x12:42", "x12:46", "x12:48", "x12:77":
		return true
	}
	return false
}

// MarksTest reports whether a stored function code says that a document is test data.
func MarksTest(code string) bool { return code == "53" || code == "x12:77" }

// ProvisionalFunctions returns the stored codes of the functions whose stage is Provisional, in no particular order.
func ProvisionalFunctions() (codes []string) {
	for code, f := range functions {
		if f.Stage == Provisional {
			codes = append(codes, code)
		}
	}
	return codes
}

// FunctionOfX12 returns the stored function code for a code of X12 element 353. Content digests depend on the result.
func FunctionOfX12(purpose string) string {
	switch purpose {
	case "", "17", "18":
		return purpose
	case "00":
		return "9"
	case "01", "03": // cancellation, deletion
		return "1"
	case "02", "04", "05", "07":
		return purpose[1:]
	case "22": // information copy
		return "31"
	}
	return "x12:" + purpose
}

// functions holds UNTDID 1225, and the codes of X12 element 353 (release 4010) that FunctionOfX12 does not convert.
var functions = map[string]Function{
	"":   {"original", Original, Final},
	"1":  {"cancellation", Cancellation, Final},
	"2":  {"addition", Part, Final},
	"3":  {"deletion", Part, Final},
	"4":  {"change", Part, Final},
	"5":  {"replacement", Replacement, Final},
	"6":  {"confirmation", Original, Final},
	"7":  {"duplicate", Copy, Final},
	"8":  {"status", Original, Unclear},
	"9":  {"original", Original, Final},
	"10": {"not found", Original, Unclear},
	"11": {"response", Original, Unclear},
	"12": {"not processed", Original, Unclear},
	"13": {"request", Original, Unclear},
	"14": {"advance notification", Original, Provisional},
	"15": {"reminder", Original, Unclear},
	"16": {"proposal", Original, Provisional},
	"17": {"cancelled, to be reissued", Cancellation, Final},
	"18": {"reissue", Replacement, Final},
	"19": {"change initiated by the seller", Original, Unclear},
	"20": {"replacement of the heading", Part, Final},
	"21": {"replacement of the items and summary", Part, Final},
	"22": {"final transmission", Original, Final},
	"23": {"on hold", Original, Provisional},
	"24": {"delivery instruction", Original, Unclear},
	"25": {"forecast", Original, Provisional},
	"26": {"delivery instruction and forecast", Original, Unclear},
	"27": {"not accepted", Original, Unclear},
	"28": {"accepted with an amended heading", Original, Unclear},
	"29": {"accepted without amendment", Original, Unclear},
	"30": {"accepted with amended items", Original, Unclear},
	"31": {"copy", Copy, Final},
	"32": {"approval", Original, Unclear},
	"33": {"change in the heading", Part, Final},
	"34": {"accepted with amendment", Original, Unclear},
	"35": {"retransmission", Original, Final},
	"36": {"change in the items", Part, Final},
	"37": {"reversal of a debit", Original, Unclear},
	"38": {"reversal of a credit", Original, Unclear},
	"39": {"reversal for cancellation", Original, Unclear},
	"40": {"request for deletion", Original, Unclear},
	"41": {"closing order", Original, Unclear},
	"42": {"confirmation by other means", Original, Final},
	"43": {"additional transmission", Original, Final},
	"44": {"accepted without reserves", Original, Unclear},
	"45": {"accepted with reserves", Original, Unclear},
	"46": {"provisional", Original, Provisional},
	"47": {"definitive", Original, Final},
	"48": {"accepted, contents rejected", Original, Unclear},
	"49": {"settled dispute", Original, Unclear},
	"50": {"withdrawal", Original, Unclear},
	"51": {"authorisation", Original, Unclear},
	"52": {"proposed amendment", Original, Provisional},
	"53": {"test", Original, Provisional},
	"54": {"extract", Original, Unclear},
	"55": {"notification only", Original, Unclear},
	"56": {"advice of booked items", Original, Unclear},
	"57": {"advice of items to be booked", Original, Unclear},
	"58": {"pre-advice of items that need further information", Original, Unclear},
	"59": {"pre-advice of items", Original, Unclear},
	"60": {"no action since the last message", Original, Unclear},
	"61": {"complete schedule", Original, Unclear},
	"62": {"schedule update", Original, Unclear},
	"63": {"provisionally not accepted", Original, Unclear},
	"64": {"verification", Original, Unclear},
	"65": {"unsettled dispute", Original, Unclear},
	"66": {"discharge of a guarantee", Original, Unclear},
	"67": {"termination of a guarantee", Original, Unclear},
	"68": {"start of a guarantee", Original, Unclear},
	"69": {"cargo or declaration data", Original, Unclear},
	"70": {"amended declaration data", Original, Unclear},
	"71": {"refusal to start a guarantee", Original, Unclear},
	"72": {"seals at the start of an operation", Original, Unclear},
	"73": {"seals at the end of an operation", Original, Unclear},

	"x12:06": {"confirmation", Original, Final},
	"x12:08": {"status", Original, Unclear},
	"x12:10": {"not found", Original, Unclear},
	"x12:11": {"response", Original, Unclear},
	"x12:12": {"not processed", Original, Unclear},
	"x12:13": {"request", Original, Unclear},
	"x12:14": {"advance notification", Original, Provisional},
	"x12:15": {"resubmission", Original, Final},
	"x12:16": {"proposed", Original, Provisional},
	"x12:19": {"change initiated by the seller", Original, Unclear},
	"x12:20": {"final transmission", Original, Final},
	"x12:21": {"on hold", Original, Provisional},
	"x12:24": {"draft", Original, Provisional},
	"x12:25": {"incremental", Original, Unclear},
	"x12:26": {"replacement of specified parts", Original, Unclear},
	"x12:27": {"verify", Original, Unclear},
	"x12:28": {"query", Original, Unclear},
	"x12:30": {"renewal", Original, Unclear},
	"x12:31": {"allowance or addition", Original, Unclear},
	"x12:32": {"recovery or deduction", Original, Unclear},
	"x12:33": {"request for payment", Original, Unclear},
	"x12:34": {"payment declined", Original, Unclear},
	"x12:35": {"request for authority", Original, Unclear},
	"x12:36": {"authority to deduct", Original, Unclear},
	"x12:37": {"authority declined", Original, Unclear},
	"x12:38": {"no financial value", Original, Unclear},
	"x12:39": {"response to a trip plan", Original, Unclear},
	"x12:40": {"commitment advice", Original, Unclear},
	"x12:41": {"corrected and verified", Original, Unclear},
	"x12:42": {"temporary record", Original, Provisional},
	"x12:43": {"request for permission to service", Original, Unclear},
	"x12:44": {"rejection", Original, Unclear},
	"x12:45": {"follow-up", Original, Unclear},
	"x12:46": {"cancellation with refund", Original, Unclear},
	"x12:47": {"transfer", Original, Unclear},
	"x12:48": {"suspended", Original, Unclear},
	"x12:49": {"original, no response necessary", Original, Final},
	"x12:50": {"registration", Original, Unclear},
	"x12:51": {"historical inquiry", Original, Unclear},
	"x12:52": {"response to a historical inquiry", Original, Unclear},
	"x12:53": {"completion", Original, Unclear},
	"x12:54": {"approval", Original, Unclear},
	"x12:55": {"excavation", Original, Unclear},
	"x12:56": {"expiration notification", Original, Unclear},
	"x12:5C": {"chargeable resubmission", Original, Unclear},
	"x12:77": {"simulation exercise", Original, Provisional},
	"x12:CN": {"completion notification", Original, Unclear},
	"x12:CO": {"corrected", Original, Unclear},
	"x12:EX": {"final loading configuration", Original, Unclear},
	"x12:GR": {"granted", Original, Unclear},
	"x12:PR": {"proposed loading configuration", Original, Unclear},
	"x12:RH": {"release from hold", Original, Unclear},
	"x12:RV": {"revised loading configuration", Original, Unclear},
	"x12:SU": {"status update", Original, Unclear},
	"x12:ZZ": {"mutually defined", Original, Unclear},
}
