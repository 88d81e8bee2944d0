package apiserver

import (
	"net/http"

	"github.com/edigw/edigw/accounts"
)

// Route is one API operation.
type Route struct {
	Method, Path string
	Role         accounts.Role // minimum role; if empty, no token is needed
	Query        []Parameter   // accepted parameters; others are rejected
	do           func(*call) error
}

// Routes lists every API operation with its required role.
var Routes = []Route{
	{http.MethodGet, "/openapi.json", "", nil, (*call).openAPI},
	{http.MethodGet, schemaPath, "", nil, (*call).documentSchema},
	{http.MethodGet, "/schemas/events.json", "", nil, (*call).eventSchema},

	{http.MethodGet, "/partners", accounts.Viewer, partnerFilters, (*call).listPartners},
	{http.MethodPut, "/partners", accounts.Admin, applyChoices, (*call).applyPartners},
	{http.MethodGet, "/partners/{partner}", accounts.Viewer, []Parameter{withHealth}, (*call).showPartner},
	{http.MethodPatch, "/partners/{partner}", accounts.Admin, nil, (*call).patchPartner},
	{http.MethodGet, "/partners/{partner}/sheet", accounts.Viewer, nil, (*call).partnerSheet},
	{http.MethodPost, "/partners/{partner}/our-keys", accounts.Admin, nil, (*call).supplyKeys},
	{http.MethodGet, "/partners/{partner}/habits", accounts.Viewer, nil, (*call).partnerHabits},
	{http.MethodPost, "/partners/{partner}/test", accounts.Operator, nil, (*call).tryPartner},
	{http.MethodGet, "/partners/{partner}/revisions", accounts.Viewer, paging, (*call).listPartnerRevisions},
	{http.MethodGet, "/partners/{partner}/revisions/{revision}", accounts.Viewer, nil, (*call).showPartnerRevision},
	{http.MethodPost, "/partners/{partner}/revisions/{revision}/restore", accounts.Admin, restoreChoices, (*call).restorePartner},
	{http.MethodGet, "/organisations", accounts.Viewer, paging, (*call).listOrganisations},
	{http.MethodGet, "/organisations/{organisation}/revisions", accounts.Viewer, paging, (*call).listOrganisationRevisions},
	{http.MethodGet, "/configuration", accounts.Admin, configurationFilters, (*call).exportConfiguration},
	{http.MethodPost, "/configuration/diff", accounts.Admin, nil, (*call).diffConfiguration},
	{http.MethodPost, "/partners/{partner}/tokens", accounts.Admin, nil, (*call).issuePartnerToken},
	{http.MethodDelete, "/partners/{partner}/tokens/{label}", accounts.Admin, nil, (*call).revokePartnerToken},

	{http.MethodGet, "/messages", accounts.Viewer, MessageFilters, (*call).listMessages},
	{http.MethodGet, "/messages/{partner}/{message_id}", accounts.Viewer, nil, (*call).showMessage},
	{http.MethodGet, "/messages/{partner}/{message_id}/raw", accounts.Operator, []Parameter{{"sha256", Digest, nil}, {"document_id", ID, nil}}, (*call).rawMessage},
	{http.MethodGet, "/messages/{partner}/{message_id}/segments", accounts.Operator, []Parameter{{"sha256", Digest, nil}, {"offset", Whole, nil}}, (*call).messageSegments},
	{http.MethodGet, "/messages/{partner}/{message_id}/events", accounts.Viewer, nil, (*call).listMessageEvents},
	{http.MethodGet, "/messages/{partner}/{message_id}/status", accounts.Viewer, []Parameter{{"sha256", Digest, nil}}, (*call).showMessageStatus},

	{http.MethodGet, "/deliveries/{partner}/{delivery_id}", accounts.Viewer, []Parameter{{"seq", Whole, nil}}, (*call).showDelivery},
	{http.MethodGet, "/deliveries/{partner}/{delivery_id}/raw", accounts.Operator, []Parameter{{"with", Text, []string{"header"}}}, (*call).rawDelivery},

	{http.MethodGet, "/messages/{partner}/{message_id}/evidence", accounts.Operator, nil, (*call).evidenceOf},

	{http.MethodGet, "/messages/refused", accounts.Viewer, letterFilters, (*call).listRefused},
	{http.MethodPost, "/messages/re-evaluate", accounts.Operator, nil, (*call).replayLetters},

	{http.MethodGet, "/drift", accounts.Viewer, DriftFilters, (*call).listDrift},
	{http.MethodGet, "/drift/{alert_id}", accounts.Viewer, []Parameter{{"digest", Digest, nil}, {"interchange", Whole, nil}}, (*call).showDrift},

	{http.MethodPost, "/drift/{alert_id}/assign", accounts.Operator, nil, (*call).assignDrift},
	{http.MethodPost, "/drift/{alert_id}/decide", accounts.Operator, nil, (*call).decideDrift},
	{http.MethodPost, "/drift/{alert_id}/approve", accounts.Approver, approvalChoices, (*call).approveDrift},
	{http.MethodPost, "/drift/{alert_id}/withdraw", accounts.Operator, []Parameter{{"proposed_at", Time, nil}}, (*call).withdrawDrift},

	{http.MethodGet, "/deadletters", accounts.Viewer, letterFilters, (*call).listDeadLetters},
	{http.MethodPost, "/deadletters/replay", accounts.Operator, nil, (*call).replayLetters},
	{http.MethodPost, "/deadletters/discard", accounts.Operator, nil, (*call).discardDeadLetters},

	{http.MethodGet, "/gaps", accounts.Viewer, gapFilters, (*call).listGaps},
	{http.MethodPost, "/gaps/{partner}/{gap_id}/dismiss", accounts.Operator, nil, (*call).dismissGap},

	{http.MethodGet, "/effects", accounts.Viewer, effectFilters, (*call).listEffects},
	{http.MethodPost, "/effects/resolve", accounts.Operator, nil, (*call).resolveEffect},

	{http.MethodGet, "/overview", accounts.Viewer, nil, (*call).showOverview},
	{http.MethodGet, "/failures", accounts.Viewer, failureFilters, (*call).listFailures},
	{http.MethodGet, "/settings", accounts.Admin, nil, (*call).showSettings},

	{http.MethodGet, "/outgoing", accounts.Viewer, nil, (*call).showOutgoing},
	{http.MethodPost, "/outgoing/hold", accounts.Operator, nil, (*call).holdOutgoing},
	{http.MethodPost, "/outgoing/confirm", accounts.Admin, nil, (*call).confirmOutgoing},
	{http.MethodGet, "/recovery", accounts.Viewer, recoveryFilters, (*call).showRecovery},

	{http.MethodGet, "/retention/status", accounts.Viewer, nil, (*call).showPurge},
	{http.MethodGet, "/retention/runs", accounts.Viewer, paging, (*call).listPurgeRuns},
	{http.MethodGet, "/retention/runs/{run_id}", accounts.Viewer, nil, (*call).showPurgeRun},
	{http.MethodGet, "/retention/preview", accounts.Operator, nil, (*call).previewPurge},
	{http.MethodPost, "/retention/preview", accounts.Operator, nil, (*call).previewConfiguration},
	{http.MethodGet, "/retention/holds", accounts.Viewer, holdFilters, (*call).listLegalHolds},
	{http.MethodPost, "/retention/holds", accounts.Admin, nil, (*call).addLegalHold},
	{http.MethodPost, "/retention/holds/end", accounts.Admin, nil, (*call).endLegalHold},
	{http.MethodGet, "/partners/{partner}/retention", accounts.Viewer, nil, (*call).showRetention},
	{http.MethodPost, "/partners/{partner}/retention/preview", accounts.Operator, nil, (*call).previewRetention},
	{http.MethodPost, "/retention/confirm-clock", accounts.Admin, nil, (*call).confirmClock},
	{http.MethodPost, "/retention/purge", accounts.Admin, nil, (*call).beginPurge},
	{http.MethodPost, "/retention/pause", accounts.Operator, nil, (*call).pausePurge},
	{http.MethodPost, "/retention/resume", accounts.Admin, nil, (*call).resumePurge},

	{http.MethodGet, "/acknowledgements", accounts.Viewer, acknowledgementFilters, (*call).listAcknowledgements},
	{http.MethodPost, "/acknowledgements/send", accounts.Operator, nil, (*call).sendAcknowledgement},

	{http.MethodGet, "/events", accounts.Viewer, feedFilters, (*call).listEvents},
	{http.MethodGet, "/events/{partner}/{event_id}", accounts.Viewer, nil, (*call).showEvent},

	{http.MethodGet, "/sources", accounts.Viewer, paging, (*call).listSources},
	{http.MethodGet, "/sources/{source}", accounts.Viewer, nil, (*call).showSource},
	{http.MethodPut, "/sources/{source}", accounts.Admin, nil, (*call).putSource},
	{http.MethodDelete, "/sources/{source}", accounts.Admin, nil, (*call).deleteSource},
	{http.MethodPost, "/sources/{source}/test", accounts.Admin, nil, (*call).testSource},
	{http.MethodPost, "/sources/{source}/pause", accounts.Operator, nil, (*call).pauseSource},
	{http.MethodPost, "/sources/{source}/resume", accounts.Operator, nil, (*call).resumeSource},
	{http.MethodGet, "/sources/{source}/rejected", accounts.Viewer, paging, (*call).listRejectedRecords},
	{http.MethodGet, "/sources/{source}/rejected/{record_id}/raw", accounts.Operator, nil, (*call).rawRejectedRecord},

	{http.MethodGet, "/subscriptions", accounts.Viewer, subscriptionFilters, (*call).listSubscriptions},
	{http.MethodGet, "/subscriptions/{subscription}", accounts.Viewer, nil, (*call).showSubscription},
	{http.MethodPut, "/subscriptions/{subscription}", accounts.Admin, nil, (*call).putSubscription},
	{http.MethodDelete, "/subscriptions/{subscription}", accounts.Admin, nil, (*call).deleteSubscription},
	{http.MethodGet, "/subscriptions/{subscription}/set-aside", accounts.Viewer, asideFilters, (*call).listSetAside},
	{http.MethodPost, "/subscriptions/{subscription}/test", accounts.Admin, nil, (*call).testSubscription},
	{http.MethodPost, "/subscriptions/{subscription}/backfill", accounts.Admin, nil, (*call).backfillSubscription},
	{http.MethodPost, "/subscriptions/{subscription}/pause", accounts.Operator, nil, (*call).pauseSubscription},
	{http.MethodPost, "/subscriptions/{subscription}/resume", accounts.Operator, nil, (*call).resumeSubscription},
	{http.MethodPost, "/subscriptions/{subscription}/resend", accounts.Operator, nil, (*call).resendEvents},
	{http.MethodPost, "/subscriptions/{subscription}/dismiss", accounts.Operator, nil, (*call).dismissEvent},

	{http.MethodGet, "/documents", accounts.Viewer, documentFilters, (*call).listDocuments},
	{http.MethodGet, "/documents/export", accounts.Consumer, exportFilters, (*call).exportDocuments},
	{http.MethodGet, "/documents/{document_id}", accounts.Viewer, documentRange, (*call).showDocument},

	{http.MethodPost, "/documents/{document_id}/report", accounts.Consumer, nil, (*call).reportDocument},
	{http.MethodGet, "/documents/{document_id}/attachments/{attachment}", accounts.Consumer, nil, (*call).downloadAttachment},

	{http.MethodGet, "/imports", accounts.Admin, importFilters, (*call).listImports},
	{http.MethodPost, "/imports", accounts.Admin, nil, (*call).beginImport},
	{http.MethodGet, "/imports/{import_id}", accounts.Admin, nil, (*call).showImport},
	{http.MethodPost, "/imports/{import_id}/rows", accounts.Admin, nil, (*call).importRows},

	{http.MethodGet, "/audit", accounts.Admin, auditFilters, (*call).listAudit},

	{http.MethodGet, "/users", accounts.Admin, userFilters, (*call).listUsers},
	{http.MethodPost, "/users", accounts.Admin, nil, (*call).addUser},
	{http.MethodPost, "/users/{person}/role", accounts.Admin, nil, (*call).setUserRole},
	{http.MethodPost, "/users/{person}/payloads", accounts.Admin, nil, (*call).setUserPayloads},
	{http.MethodPost, "/users/{person}/amounts", accounts.Admin, nil, (*call).setUserAmounts},
	{http.MethodPost, "/users/{person}/unlink", accounts.Admin, nil, (*call).unlinkUser},
	{http.MethodPost, "/users/{person}/link", accounts.Admin, nil, (*call).createUserLink},
	{http.MethodPost, "/users/{person}/disable", accounts.Admin, nil, (*call).disableUser},
	{http.MethodPost, "/users/{person}/enable", accounts.Admin, nil, (*call).enableUser},

	{http.MethodGet, "/tokens", accounts.Admin, tokenFilters, (*call).listTokens},
	{http.MethodPost, "/tokens", accounts.Admin, nil, (*call).createToken},
	{http.MethodDelete, "/tokens/{token_id}", accounts.Admin, nil, (*call).revokeToken},
}
