// Package invoicequeue has the kinds of problem that accounts payable registers with the work queue.
package invoicequeue

import "github.com/edigw/edigw/internal/api/queue"

// Destinations is the name of the kind that reports the health of the ERP destinations.
const Destinations = "erp_destination"

// Kinds lists the kinds. None has a fingerprint, because each invoice needs a decision of its own.
var Kinds = []queue.Kind{
	{Name: Destinations, Find: destinations, Ends: "working", Dismissal: queue.ForAWeek},
	{Name: "payment", Find: payments, Ends: "decided"},
	{Name: "response", Find: responses, Ends: "sent", Dismissal: queue.ForAWeek},
	{Name: "erp_handover", Find: handovers, Ends: "settled", Dismissal: queue.ForGood},
	{Name: "payment_switch", Find: switchRequests, Ends: "decided"},
}
