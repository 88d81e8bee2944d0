package invoices

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/payables/erp"
	"github.com/edigw/edigw/internal/payables/payment"
	"github.com/edigw/edigw/internal/postgres/pgbulk"
	"github.com/edigw/edigw/internal/store/paymentchecks"
	"github.com/edigw/edigw/partners"
)

// setAside selects the documents that the payment job has set aside.
const setAside = `select subject_id from job_set_aside where job = '` + payment.Job + `'`

// postedColumns are read by scanPosted, from a source of documents d followed by postedJoins. Each join is one index
// lookup per invoice. Findings affect only the effect of rare types, so the detail of the usual ones is not read.
var (
	postedColumns = `d.document_id, d.partner_id, d.message_id, coalesce(d.arrived_at, d.received_at),
		coalesce(d.erp_key, d.document_id), d.supersedes, d.superseded_by,
		d.class, d.type_code, d.function_code, d.message_type, d.line_count, d.test, d.number, coalesce(d.supplier_name, ''),
		coalesce(d.order_reference, ''), coalesce(to_char(d.issue_date::timestamp, 'YYYY-MM-DD'), ''),
		coalesce(to_char(d.due_date::timestamp, 'YYYY-MM-DD'), h.progress #>> '{ref,due_date}', ''),
		coalesce(nullif(d.currency, ''), h.progress #>> '{ref,currency}', ''),
		d.tax_exclusive, d.tax_total, d.tax_inclusive, d.rounding, d.payable,
		case when d.class = 'invoice' and d.type_code not in ('380', '381') then d.detail -> 'findings' end,
		d.cancelled_by is not null, d.superseded_by is not null, d.report,
		coalesce(d.received_at < greatest((select began_at from payment_start), ` + paymentchecks.Since("d.partner_id") + `), false),
		exists (` + setAside + ` and subject_id = d.document_id offset 0),
		coalesce(p.status, ''), coalesce(p.reasons #>> '{0,code}', ''), coalesce(p.attention, false), p.proposal is not null,
		coalesce(p.reasons #>> '{0,text}', ''), coalesce(p.vendor_number, ''),
		case when not p.decision ? 'standing_releases' then p.decision ->> 'note' end,
		coalesce(p.decision #>> '{accepted,0,code}', ''),
		coalesce(h.state, ''), coalesce(h.problem, ''), coalesce(h.progress #>> '{entry,status}', ''),
		h.progress -> 'attempted' is not null, h.progress -> 'absent' is not null, coalesce(h.progress ->> 'detail', ''),
		coalesce(h.progress #>> '{entry,number}', d.report_number, ''),
		coalesce(case when h.progress #> '{entry,currency}' <> h.progress #> '{ref,currency}' then null
			else h.progress #>> '{entry,total}' end, h.progress #>> '{ref,total}')::numeric`
	postedJoins = ` as d
		left join lateral (select * from payment
			where d.class = 'invoice' and partner_id = d.partner_id and document_id = d.document_id offset 0) as p on true
		left join lateral (select * from erp_handover
			where d.class = 'invoice' and partner_id = d.partner_id and document_id = d.document_id offset 0) as h on true`

	// historyColumns say whether an invoice was reviewed before it was posted, and list the steps of its hand-over.
	historyColumns = `, exists (select from drift_alert a where a.partner_id = d.partner_id and a.message_id = d.message_id
			and a.decision not in ('', 'keep_original', 'reject_and_notify')
			and (a.kind <> 'document' or d.number = any (a.documents)) offset 0),
		jsonb_path_query_array(h.progress, '$.history[*].what')`
	noHistoryColumns = `, false, null::jsonb`
)

// scanPosted leaves the status empty for a document of another class.
func scanPosted(row pgx.CollectableRow) (*Invoice, error) {
	var (
		i                       Invoice
		d                       model.Document
		note                    *string
		reason, accepted, fault string
		erpTotal                model.Number
		reviewed                bool
		steps                   []erp.Problem
	)
	f, t := &i.Facts, &d.Totals
	err := row.Scan(&i.ID, &i.Partner, &i.MessageID, &i.ReceivedAt, &i.Key, &i.supersedes, &i.supersededBy,
		&d.Class, &d.TypeCode, &d.Function, &d.MessageType, &d.LineCount, &d.Test, &d.Number, &d.Supplier.Name,
		&d.OrderReference, &d.IssueDate, &d.DueDate, &d.Currency,
		&t.TaxExclusive, &t.Tax, &t.TaxInclusive, &t.Rounding, &t.Payable, &d.Detail.Findings,
		&f.Cancelled, &f.Replaced, &f.Reported, &f.Unchecked, &f.SetAside,
		&f.Payment, &f.Reason, &f.Attention, &f.Proposed, &reason, &i.VendorNumber, &note, &accepted,
		&f.Handover, &f.Problem, &f.Entry, &f.Sent, &f.Absent, &fault, &i.ERPNumber, &erpTotal, &reviewed, &steps)
	if err != nil || d.Class != model.ClassInvoice {
		return &i, err
	}
	i.Header = headerOf(&d)
	f.Test, f.Cancellation = i.Test, i.Cancellation
	f.RequestsNothing = d.Effect() == string(msgtype.NotPayable)
	i.Verdict = Derive(*f)

	switch {
	case i.Cause != "" && i.Cause == string(f.Problem):
		i.Detail = fault
	case i.Situation == "rejected" && note != nil:
		i.Detail = *note
	case i.Cause != "":
		i.Detail = reason
	}
	if i.inBooks() {
		i.BookedTotal = i.bookedTotal(erpTotal)
	}
	switch problem := slices.IndexFunc(steps, func(p erp.Problem) bool { return slices.Contains(erp.Problems, p) }); {
	case reviewed:
		i.handled = CauseReview
	case note != nil:
		i.handled = cmp.Or(accepted, f.Reason, CauseDecision)
	case problem >= 0:
		i.handled = string(steps[problem])
	case f.Handover == erp.Manual:
		i.handled = CauseDecision
	}
	return &i, nil
}

// bookedTotal returns the signed total of an invoice's entry. An ERP may report a credit without its sign, but a negative
// total is always a credit, even if the invoice is not.
func (h Header) bookedTotal(reported model.Number) model.Number {
	switch {
	case !reported.Valid():
		return h.Total
	case reported.Sign() > 0 && (h.Total.Sign() < 0 || h.Total.Sign() == 0 && h.Credit):
		return negated(reported)
	}
	return reported
}

// posted returns the latest documents in the range r that may match f.
func (s Store) posted(ctx context.Context, f *Filter, r idRange) ([]*Invoice, error) {
	list, err := s.readPosted(ctx, f, r)
	if err != nil {
		return nil, err
	}
	return list, s.addEarlier(ctx, list, f.history)
}

// withIDs returns the arguments for which posted returns the given documents.
func withIDs(ids []uuid.UUID, history bool) (*Filter, idRange) {
	return &Filter{Search: &Search{Documents: ids}, history: history}, idRange{before: uuid.Max, limit: len(ids)}
}

// readPosted is posted without regard to earlier versions. Each source is written so that one index fits.
func (s Store) readPosted(ctx context.Context, f *Filter, r idRange) ([]*Invoice, error) {
	var q pgbulk.Search
	within := q.Bind(`document_id >= ? and document_id < ?`, r.first, r.before)
	limit := q.Bind(` limit ?`, r.limit)
	const all = `select * from document where octet_length(partner_id) > 0 and `
	byID := func(ids string) string {
		return `select x.* from (select distinct document_id as id from (` + ids + `) as ids (document_id)
			where ` + within + ` order by 1 desc) as k, lateral (` + all + `document_id = k.id offset 0) as x` + limit
	}
	ofPartners := func(partners []string) string {
		return q.Bind(`select x.document_id from unnest(?::text[]) as k (id), `, partners) + `lateral (select document_id
			from document where partner_id = k.id and ` + within + ` order by document_id desc` + limit + `) as x`
	}
	var source string
	switch {
	case f.Original != uuid.Nil:
		source = byID(q.Bind(`select document_id from payment
			where jsonb_path_query_first(reasons, '$[*].original') = to_jsonb(?::text) offset 0`, f.Original.String()))
	case f.Search != nil:
		source = byID(q.Bind(`select unnest(?::uuid[]) union all `, f.Search.Documents) + ofPartners(f.Search.Partners))
	case f.Number != "":
		source = byID(q.Bind(`select document_id from document where number || '' = ? offset 0`, f.Number))
	case f.Status == Held:
		return nil, nil
	case f.Status == Blocked:
		source = byID(`select document_id from payment where attention
			union all select document_id from erp_handover where problem <> '' union all ` + setAside)
	case f.Partner != "":
		source = byID(ofPartners([]string{f.Partner}))
	default:
		source = all + within + ` order by document_id desc nulls last` + limit
	}
	history := noHistoryColumns
	if f.history {
		history = historyColumns
	}
	return pgbulk.Page(ctx, s.Pool, `select `+postedColumns+history+` from (`+source+`)`+postedJoins, q.Args, scanPosted)
}

// Of returns those of the documents that are invoices.
func (s Store) Of(ctx context.Context, ids ...uuid.UUID) (map[uuid.UUID]*Invoice, error) {
	if len(ids) == 0 {
		return nil, nil
	}
	f, r := withIDs(ids, false)
	list, err := s.posted(ctx, f, r)
	found := make(map[uuid.UUID]*Invoice, len(list))
	for _, i := range list {
		if s.hasStatus(i) {
			found[i.ID] = i
		}
	}
	return found, err
}

// CountUnchecked counts the partners' invoices that have no payment status.
func CountUnchecked(ctx context.Context, tx pgx.Tx, list []*partners.Partner) (n int, err error) {
	var ids []string
	for _, p := range list {
		ids = append(ids, p.ID)
	}
	if err := tx.QueryRow(ctx, `
		select count(*) from document d where partner_id = any ($1) and class = 'invoice' and not test
			and not exists (select from payment p where p.partner_id = d.partner_id and p.document_id = d.document_id)`,
		ids).Scan(&n); err != nil {
		return 0, fmt.Errorf("count the unchecked invoices: %w", err)
	}
	return n, nil
}
