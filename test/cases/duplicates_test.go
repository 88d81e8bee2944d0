package cases_test

// dated is what a file of case 38 is told beside its receipt: its invoice is of a year
// after its interchange.
const dated = "warning date-implausible, segment 3 DTM"

// duplicates are the situations of duplicates and drift.
var duplicates = []situation{
	{number: 36, words: "Same control reference from two senders",
		does: "Both accepted",
		tries: []try{{steps: []step{
			{send: "36-same-ref-other-sender-a.edi", want: accepted("00001", "RG-20"), stored: invoice("RG-20", "")},
			{send: "36-same-ref-other-sender-b.edi", by: "second", want: accepted("00001", "RG-21"), stored: both(invoice("RG-20", ""), invoice("RG-21", ""))},
		}}}},

	{number: 38, words: "Control reference reused a year later",
		does: "Drift, unless `reuse_after` has passed",
		tries: []try{
			{name: "reuse_after: off", steps: []step{
				{send: "38-ref-reuse-after-year-a.edi", want: accepted("04711", "RG-25-900", dated), stored: invoice("RG-25-900", "")},
				{send: "38-ref-reuse-after-year-b.edi", aged: 380 * day, want: []string{"422 drift payload-drift", "04711 quarantined"}},
			}, run: showsDrift("business")},
			{name: "reuse_after: 365d", settings: "reuse_after: 365d", steps: []step{
				{send: "38-ref-reuse-after-year-a.edi", want: accepted("04711", "RG-25-900", dated), stored: invoice("RG-25-900", "")},
				{send: "38-ref-reuse-after-year-b.edi", aged: 380 * day,
					want:   append([]string{"201 reuse"}, accepted("04711", "RG-26-900")[1:]...),
					stored: both(invoice("RG-25-900", ""), invoice("RG-26-900", ""))},
			}},
			{name: "reuse_after: 365d, within it", settings: "reuse_after: 365d", steps: []step{
				{send: "38-ref-reuse-after-year-a.edi", want: accepted("04711", "RG-25-900", dated), stored: invoice("RG-25-900", "")},
				{send: "38-ref-reuse-after-year-b.edi", aged: 300 * day, want: []string{"422 drift payload-drift", "04711 quarantined"}},
			}}}},

	{number: 40, words: "Sender ID padded with spaces",
		does: "Drift of class `formatting`",
		tries: []try{
			{name: "as it is", steps: []step{
				{send: "40-padded-ids-a.edi", want: accepted("REF000405", "RG-24"), stored: invoice("RG-24", "")},
				{send: "40-padded-ids-b.edi", want: []string{"422 drift payload-drift", "REF000405 quarantined"}},
			}, run: showsDrift("formatting")},
			{name: "absorb: [formatting]", settings: "absorb: [formatting]", steps: []step{
				{send: "40-padded-ids-a.edi", want: accepted("REF000405", "RG-24"), stored: invoice("RG-24", "")},
				{send: "40-padded-ids-b.edi", want: []string{"201 drift", "REF000405 accepted", "INVOIC RG-24 absorbed", "note 12 padded-identifier, segment 1 UNB", "UCI 7"}},
			}},
			{name: "blank ISA02 and ISA04", steps: []step{{send: "40-padded-ids-c.edi", want: accepted810("000000432", "INV-33"), stored: invoice810("INV-33", "10.00", "100.00")}}}}},

	{number: 42, words: "Resend with only a new envelope time",
		does: "Drift of class `envelope`",
		tries: []try{
			{name: "as it is", steps: []step{
				{send: "42-resend-new-time-a.edi", want: accepted("REF000407", "RG-26"), stored: invoice("RG-26", "")},
				{send: "42-resend-new-time-b.edi", want: []string{"422 drift payload-drift", "REF000407 quarantined"}},
			}, run: showsOnlyTheTime},
			{name: "drift_acknowledgement: reject", settings: "drift_acknowledgement: reject", steps: []step{
				{send: "42-resend-new-time-a.edi", want: accepted("REF000407", "RG-26"), stored: invoice("RG-26", "")},
				{send: "42-resend-new-time-b.edi", want: []string{"422 drift payload-drift", "REF000407 quarantined", "UCI 4 26"}},
			}},
			{name: "absorb: [envelope]", settings: "absorb: [envelope]", steps: []step{
				{send: "42-resend-new-time-a.edi", want: accepted("REF000407", "RG-26"), stored: invoice("RG-26", "")},
				{send: "42-resend-new-time-b.edi", want: []string{"201 drift", "REF000407 accepted", "INVOIC RG-26 absorbed", "UCI 7"}},
			}},
			{name: "X12, drift_acknowledgement: reject", settings: "drift_acknowledgement: reject", steps: []step{
				{send: "42-resend-new-time-c.edi", want: accepted810("000000433", "INV-34"), stored: invoice810("INV-34", "10.00", "100.00")},
				{send: "42-resend-new-time-d.edi", want: []string{"422 drift payload-drift", "000000433 quarantined", "TA1*000000433*261129*1345*R*025"}},
			}, run: showsDrift("envelope")},
			{name: "X12, absorb: [envelope]", settings: "absorb: [envelope]", steps: []step{
				{send: "42-resend-new-time-c.edi", want: accepted810("000000433", "INV-34"), stored: invoice810("INV-34", "10.00", "100.00")},
				{send: "42-resend-new-time-d.edi", want: []string{"201 drift", "000000433 accepted", "810 INV-34 absorbed", "AK1*IN*433", "AK2*810*0001", "AK5*A", "AK9*A*1*1*1"}},
			}}}},

	{number: 44, words: "20 concurrent copies",
		does: "One is processed; the others get its response or are asked to retry",
		tries: []try{
			{name: "all within the wait", run: copiesWait, files: []string{"44-concurrent-duplicate.http"}},
			{name: "past the wait", run: copiesAreBusy},
			{name: "the first is rolled back", run: oneCopyTakesOver},
			{name: "AS2, all within the wait", settings: unsignedAS2, run: copiesWaitOverAS2},
			{name: "AS2, past the wait", settings: unsignedAS2, run: copiesAreBusyOverAS2}}},

	{number: 46, words: "Resend after a failed attempt",
		does: "Accepted after a rollback; a stored rejection is repeated until the settings change",
		tries: []try{
			{name: "rolled back", run: rolledBackGoesThrough},
			{name: "refused", settings: "types: [DESADV]", steps: []step{
				{send: "46-failed-then-resent.edi", want: []string{"422 first unsupported", "REF000412 rejected", "INVOIC RG-32 refused",
					"error 14 unsupported-message-type, segment 1 UNH", "UCI 4", "UCM 1 INVOIC 4 14 UNH"}, stored: nothing},
				{send: "46-failed-then-resent.edi", settings: "types: [DESADV, INVOIC]",
					want: append([]string{"201 re-evaluation"}, accepted("REF000412", "RG-32")[1:]...), stored: invoice("RG-32", "")},
			}}}},
}
