package web

import (
	"cmp"
	"crypto/sha256"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"io"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/apiserver"
	"github.com/edigw/edigw/partners"
)

// partnersGiven is what a "partners-drop" holds: the file if there is one, else what was pasted.
func (v *visit) partnersGiven(name string) ([]byte, error) {
	form := v.r.MultipartForm
	if form == nil || len(form.File[name+"_file"]) == 0 {
		return []byte(v.field(name)), nil
	}
	f, err := form.File[name+"_file"][0].Open()
	if err != nil {
		return nil, err
	}
	defer f.Close()
	return io.ReadAll(f)
}

// partnersCertificate is the one in a field of the form, or nil. A form that is shown again has it as
// text, since a browser forgets the file; anything else may be a private key, and is not sent back.
func (v *visit) partnersCertificate(name string) (*x509.Certificate, error) {
	text, err := v.partnersGiven(name)
	if err != nil {
		return nil, err
	}
	v.r.PostForm.Del(name)
	v.r.Form.Del(name)
	if len(text) == 0 {
		return nil, nil
	}
	cert, err := partners.ParseCertificate(text)
	if err != nil {
		return nil, partners.Faults{{Key: name, Text: err.Error()}}
	}
	v.r.PostForm.Set(name, string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: cert.Raw})))
	v.r.Form[name] = v.r.PostForm[name]
	return cert, nil
}

// partnersCertificateEntry is an item of certificates; without a label it is called by the
// year in which it begins and the start of its fingerprint.
func partnersCertificateEntry(cert *x509.Certificate, label string, purposes []string) map[string]any {
	label = cmp.Or(label, cert.NotBefore.Format("2006-")+hexOf(sha256.Sum256(cert.Raw))[:6])
	return map[string]any{"label": label, "certificate": partners.EncodeCertificate(cert), "purposes": append([]string{}, purposes...)}
}

// partnersCertificateRow is a certificate with the time in which it is taken.
type partnersCertificateRow struct {
	partnersSign
	Label, Subject, Fingerprint string
	Purposes, Overlaps          []string
	From, Until                 time.Time
	Ended                       bool
	X, Width                    int // of its bar, in days from half a year ago
}

// A bar shows the days from partnersBarBefore ago to partnersBarAfter ahead, as its viewBox does.
const partnersBarBefore, partnersBarAfter = 180, 730

func partnersCertificateRows(specs []partners.CertificateSpec, now time.Time) (rows []partnersCertificateRow) {
	place := func(t time.Time) int {
		return partnersBarBefore + min(max(apiserver.DaysOf(t.Sub(now)), -partnersBarBefore), partnersBarAfter)
	}
	for _, spec := range specs {
		r := partnersCertificateRow{Label: spec.Label, Purposes: spec.Purposes}
		cert, err := partners.ParseCertificate([]byte(spec.Certificate))
		if err != nil {
			r.Subject = err.Error()
		} else {
			r.Subject, r.Fingerprint = cert.Subject.String(), partners.Fingerprint(cert)
			r.From, r.Until = (&partners.Certificate{X509: cert, From: orZero(spec.From), Until: orZero(spec.Until)}).Window()
		}
		r.X, r.Width = place(r.From), max(0, place(r.Until)-place(r.From))
		switch left := r.Until.Sub(now); {
		case left <= 0:
			r.Text, r.Ended = say("partners.certificate.ended"), true
		case r.From.After(now):
			r.Tone, r.Text = "info", say("partners.certificate.coming")
		case left < partnersSoon:
			r.Tone, r.Text = "warn", sayCount("partners.certificate.ending", apiserver.DaysOf(left)+1)
		default:
			r.Tone, r.Text = "good", say("partners.certificate.valid")
		}
		rows = append(rows, r)
	}
	slices.SortStableFunc(rows, func(a, b partnersCertificateRow) int { return a.Until.Compare(b.Until) })
	for i, r := range rows {
		for _, next := range rows[i+1:] {
			if !r.Ended && next.From.Before(r.Until) && slices.ContainsFunc(r.Purposes, func(p string) bool { return slices.Contains(next.Purposes, p) }) {
				rows[i].Overlaps = append(rows[i].Overlaps, next.Label)
			}
		}
	}
	return rows
}

func (v *visit) partnersCertificates() error {
	return v.partnersTab("certificates", func(p partnersView) (any, error) {
		rows, chosen := partnersCertificateRows(p.Spec.Certificates, time.Now()), v.r.PostForm["purposes"]
		if v.r.PostForm.Get("act") != "add" {
			if chosen = p.certificatePurposes(); len(rows) > 0 { // most are added as a successor
				chosen = rows[len(rows)-1].Purposes
			}
		}
		return struct {
			Rows             []partnersCertificateRow
			Purposes, Chosen []string
		}{rows, partners.Purposes, chosen}, nil
	})
}

func (v *visit) partnersChangeCertificates() error {
	p, err := v.partnersOpen()
	if err != nil {
		return err
	}
	list, act := []any{}, v.field("act")
	for _, spec := range p.Spec.Certificates {
		switch {
		case spec.Label != v.r.PostForm.Get("which"):
		case act == "remove":
			continue
		case v.field("until") == "":
			spec.Until = new(time.Now().UTC().Truncate(time.Second))
		default:
			day, err := time.Parse(time.DateOnly, v.field("until"))
			if err != nil || day.Year() > 9000 {
				return objection(http.StatusUnprocessableEntity, "partners.bad_day", v.field("until")).About("until")
			}
			spec.Until = new(day.AddDate(0, 0, 1))
		}
		list = append(list, spec)
	}
	if act == "add" {
		cert, err := v.partnersCertificate("certificates")
		if err != nil {
			return err
		}
		if cert == nil {
			return partners.Faults{{Key: "certificates", Text: say("partners.needed")}}
		}
		entry := partnersCertificateEntry(cert, v.field("label"), v.r.PostForm["purposes"])
		if from := v.field("from"); from != "" {
			entry["from"] = from
		}
		list = append(list, entry)
	}
	err = v.partnersPatch(map[string]any{"certificates": list}, "certificates")
	faults, _ := errors.AsType[partners.Faults](err)
	for i, f := range faults { // these keys of an item have fields of their own
		_, key, _ := strings.Cut(f.Key, "].")
		if key, _, _ = strings.Cut(key, "["); act == "retire" {
			faults[i].Key = "until"
		} else if slices.Contains([]string{"label", "purposes", "from"}, key) {
			faults[i].Key = key
		}
	}
	if len(faults) > 0 && v.field("from") != "" && strings.HasSuffix(faults[0].Key, "]") { // of the item as a whole: it and its day do not go together
		return apiserver.AsProblem(err).About("from")
	}
	return err
}

func (v *visit) partnersTokens() error { return v.partnersTab("tokens", nil) }

func (v *visit) partnersChangeTokens() error {
	id := v.param("partner")
	if label := v.r.PostForm.Get("revoke"); label != "" {
		if _, err := ask[any](v, http.MethodDelete, at("partners", id, "tokens", label), nil); err != nil {
			return err
		}
		return v.done(at("partners", id, "tokens"), say("partners.token.revoked", label))
	}
	asked := map[string]any{"label": v.field("label")}
	if v.field("days") != "never" {
		days, err := strconv.ParseUint(v.field("days"), 10, 12)
		if err != nil {
			return objection(http.StatusBadRequest, "error.form")
		}
		asked["expires_at"] = time.Now().UTC().AddDate(0, 0, int(days))
	}
	return v.partnersIssue(id, asked)
}

// partnersIssue shows a new token in the answer to the form: it stands in no address and no cookie.
func (v *visit) partnersIssue(id string, asked map[string]any) error {
	s, err := get[api.Sheet](v, at("partners", id, "sheet"))
	if err != nil {
		return err
	}
	made, err := post[api.IssuedPartnerToken](v, at("partners", id, "tokens"), asked)
	if err != nil {
		return err
	}
	return v.show("partner_token", struct {
		api.Sheet
		Token string
	}{s, made.Token})
}
