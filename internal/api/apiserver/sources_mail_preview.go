package apiserver

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"

	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/transport/source/mailpreview"
	"github.com/edigw/edigw/partners"
)

// maxPreviewErrors bounds MailPreview.Errors.
const maxPreviewErrors = 5

func (c *call) previewMail() error {
	m, err := c.keptMail(c.text["partner"])
	if err != nil {
		return err
	}
	if err := c.recordPayloadRead(recordSubject(m.record.ID), "", map[string]any{"preview": true}); err != nil {
		return err
	}
	contents, err := mailpreview.Read(c.api.Gateway, m.content, m.partner)
	if err != nil {
		return err
	}
	preview := api.MailPreview{Documents: contents.Documents, Unlisted: contents.Unlisted}
	if p := m.partner; p != nil {
		preview.Partner, preview.NeedsApproval = p.ID, c.needsApproval(p, contents)
		if err := contents.Compare(c.ctx(), c.api.Documents, p, c.api.Payments.KnownAccounts); err != nil {
			return err
		}
		if len(contents.Documents)+contents.Unlisted > 0 {
			if err := c.foreseeMail(&preview, p, m.content); err != nil {
				return err
			}
		}
	}
	return c.reply(http.StatusOK, preview)
}

// needsApproval reports whether assigning an email to p needs a second person. Its invoices may be posted under any
// partner that p speaks for, so their settings count too.
func (c *call) needsApproval(p *partners.Partner, contents *mailpreview.Contents) bool {
	return contents.MayHoldInvoice && (p.Policy.FourEyes != "off" || slices.ContainsFunc(p.SpeaksFor, func(id string) bool {
		owner := c.api.Gateway.Partner(id)
		return owner == nil || owner.Policy.FourEyes != "off"
	}))
}

// foreseeMail adds the result of a dry run to a preview.
func (c *call) foreseeMail(preview *api.MailPreview, p *partners.Partner, content []byte) error {
	if !p.CanDeliver() {
		preview.Errors = []string{"the partner is paused"}
		return nil
	}
	receipt, err := c.api.Foresee(c.ctx(), p, "", content)
	if rejection, ok := errors.AsType[*gateway.Rejection](err); ok {
		preview.Errors = []string{rejection.Detail}
		return nil
	}
	if err != nil {
		return err
	}
	preview.Posts, preview.Verdict = receipt.Posted, receipt.Verdict
	for _, item := range receipt.Items {
		var ic gateway.InterchangeReceipt
		if err := json.Unmarshal(item.JSON, &ic); err != nil {
			return fmt.Errorf("read the receipt of a dry run: %w", err)
		}
		if ic.Problem != "" && ic.Detail != "" {
			preview.Errors = append(preview.Errors, ic.Detail)
		}
		for _, f := range ic.Findings {
			if f.Refuses() && f.Message != ic.Detail {
				preview.Errors = append(preview.Errors, f.Message)
			}
		}
	}
	preview.Errors = preview.Errors[:min(len(preview.Errors), maxPreviewErrors)]
	return nil
}
