package web

import (
	"bytes"
	"crypto/rand"
	"crypto/rsa"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"fmt"
	"html"
	"math/big"
	"mime/multipart"
	"net/http"
	"net/http/httptest"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/testkit/webtest"
	"github.com/edigw/edigw/partners"
)

var sharedPartnerKey = sync.OnceValues(func() (*rsa.PrivateKey, error) { return rsa.GenerateKey(rand.Reader, 2048) })

func partnerRSAKey(t *testing.T) *rsa.PrivateKey {
	t.Helper()
	key, err := sharedPartnerKey()
	if err != nil {
		t.Fatal(err)
	}
	return key
}

// partnerCertificatePEM returns a self-signed certificate for signing and encryption.
func partnerCertificatePEM(t *testing.T, key *rsa.PrivateKey, from, until time.Time) string {
	t.Helper()
	c := &x509.Certificate{SerialNumber: big.NewInt(until.Unix()), Subject: pkix.Name{CommonName: "partner.example"},
		NotBefore: from, NotAfter: until, KeyUsage: x509.KeyUsageDigitalSignature | x509.KeyUsageKeyEncipherment}
	der, err := x509.CreateCertificate(rand.Reader, c, c, key.Public(), key)
	if err != nil {
		t.Fatal(err)
	}
	return string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der}))
}

// pageAs returns the unescaped HTML of a console page.
func (r *rig) pageAs(role accounts.Role, path string) string {
	r.T.Helper()
	a := r.browse(r.sessionOf(role, 0, 0), http.MethodGet, path, nil)
	if a.Status != http.StatusOK {
		r.T.Fatalf("GET %s: status %d", path, a.Status)
	}
	return html.UnescapeString(a.Body)
}

// submit posts pairs of field name and value as an admin, checks the status and returns the body.
func (r *rig) submit(path string, status int, fields ...string) string {
	r.T.Helper()
	form := url.Values{}
	for pair := range slices.Chunk(fields, 2) {
		form.Set(pair[0], pair[1])
	}
	a := r.browse(r.sessionOf(accounts.Admin, 0, 0), http.MethodPost, path, form)
	if a.Status != status {
		_, main, _ := strings.Cut(a.Body, "<main")
		r.T.Fatalf("POST %s: status %d, want %d: %.1200s", path, a.Status, status, main)
	}
	return a.Body
}

// createPartner resets the organisation north, puts it under console management and adds a partner through the form.
func (r *rig) createPartner(id, transport string, fields ...string) {
	r.T.Helper()
	if _, err := r.ApplyOn(r.T.Context(), accounts.Identity{}, []byte(webtest.Configuration), nil, partners.ByConsole); err != nil {
		r.T.Fatal(err)
	}
	r.submit("/partners/_new", http.StatusSeeOther, append([]string{
		"id", id, "identifiers", "ZZ:" + id, "organisation", "north", "transport", transport}, fields...)...)
}

func (r *rig) storedCertificates(partner string) []partners.CertificateSpec {
	r.T.Helper()
	spec, err := r.Services.Partners.Spec(r.T.Context(), partner)
	if err != nil {
		r.T.Fatal(err)
	}
	return spec.Certificates
}

func isFieldMarkedInvalid(page, name string) bool {
	return regexp.MustCompile(`name="` + regexp.QuoteMeta(name) + `"[^>]*aria-invalid="true"`).MatchString(page)
}

func TestConsoleRotatesPartnerCertificate(t *testing.T) {
	t.Parallel()
	r, now := newRig(t), time.Now().UTC()
	const path = "/partners/dune/certificates"
	r.createPartner("dune", "as2", "as2.names", "DUNE", "our.as2.names", "NORTH",
		"certificates", partnerCertificatePEM(t, partnerRSAKey(t), now.AddDate(-1, 0, 0), now.AddDate(1, 0, 0)))
	first := r.storedCertificates("dune")[0]
	if !slices.Contains(first.Purposes, partners.AS2Sign) || !slices.Contains(first.Purposes, partners.AS2Encrypt) {
		t.Errorf("purposes of an RSA certificate: %v", first.Purposes)
	}
	change := func(status int, fields ...string) string {
		t.Helper()
		var p api.PartnerDetail
		r.Get(accounts.Admin, "/partners/dune", &p)
		return r.submit(path, status, append(fields, "revision", fmt.Sprint(p.Revision))...)
	}
	next := partnerCertificatePEM(t, partnerRSAKey(t), now.AddDate(0, 0, -1), now.AddDate(2, 0, 0))
	add := []string{"act", "add", "label", "next", "purposes", partners.AS2Sign, "certificates", next}
	for field, fields := range map[string][]string{
		"label":    slices.Concat(add, []string{"label", first.Label}),
		"purposes": slices.Concat(add, []string{"purposes", "unknown"}),
		"from":     slices.Concat(add, []string{"from", now.AddDate(3, 0, 0).Format(time.DateOnly)}),
		"until":    {"act", "retire", "which", first.Label, "until", "tomorrow"},
	} {
		if !isFieldMarkedInvalid(change(http.StatusUnprocessableEntity, fields...), field) {
			t.Errorf("field %s is not marked invalid", field)
		}
	}

	start := now.Truncate(24*time.Hour).AddDate(0, 0, 10)
	change(http.StatusSeeOther, slices.Concat(add, []string{"from", start.Format(time.DateOnly)})...)
	change(http.StatusSeeOther, "act", "retire", "which", first.Label, "until", start.Format(time.DateOnly))
	stored := r.storedCertificates("dune")
	if len(stored) != 2 || !orZero(stored[0].Until).Equal(start.AddDate(0, 0, 1)) || !orZero(stored[1].From).Equal(start) {
		t.Fatalf("the certificates must overlap for the whole of the last day: %+v", stored)
	}
	if page := r.pageAs(accounts.Admin, path); !strings.Contains(page, `value="`+partners.AS2Sign+`" checked`) {
		t.Error("the purpose of the latest certificate is not preselected")
	}
	for _, c := range []struct {
		when     time.Time
		tones    [2]string
		overlaps []string
	}{
		{now, [2]string{"warn", "info"}, []string{"next"}},
		{start.AddDate(0, 0, 1), [2]string{"", "good"}, nil},
	} {
		rows := partnersCertificateRows(stored, c.when)
		if [2]string{rows[0].Tone, rows[1].Tone} != c.tones || !slices.Equal(rows[0].Overlaps, c.overlaps) {
			t.Errorf("at %v: %+v", c.when, rows)
		}
	}

	change(http.StatusSeeOther, "act", "retire", "which", first.Label)
	if until := orZero(r.storedCertificates("dune")[0].Until); until.IsZero() || until.After(time.Now()) {
		t.Errorf("a certificate retired without a date is valid until %v", until)
	}
	change(http.StatusSeeOther, "act", "remove", "which", first.Label)
	if stored = r.storedCertificates("dune"); len(stored) != 1 || stored[0].Label != "next" {
		t.Errorf("after removal: %+v", stored)
	}
}

func TestConsoleTestsUploadedCertificateWithoutStoringIt(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	text := partnerCertificatePEM(t, partnerRSAKey(t), time.Now().AddDate(-1, 0, 0), time.Now().AddDate(1, 0, 0))
	var body bytes.Buffer
	form := multipart.NewWriter(&body)
	file, err := form.CreateFormFile("certificates_file", "partner.pem")
	if err == nil {
		_, err = file.Write([]byte(text))
	}
	if err != nil || form.Close() != nil {
		t.Fatal("cannot build the form:", err)
	}
	req := httptest.NewRequestWithContext(t.Context(), http.MethodPost, "/partners/acme/test", &body)
	req.Header.Set("Content-Type", form.FormDataContentType())
	req.AddCookie(&http.Cookie{Name: sessionCookie, Value: r.sessionOf(accounts.Operator, 0, 0)})
	w := httptest.NewRecorder()
	r.Handler.ServeHTTP(w, req)
	if w.Code != http.StatusOK || !strings.Contains(w.Body.String(), "CN=partner.example") {
		t.Errorf("status %d, want 200 and the subject of the certificate", w.Code)
	}
	if stored := r.storedCertificates("acme"); len(stored) != 0 {
		t.Errorf("stored %+v", stored)
	}

	key := pem.EncodeToMemory(&pem.Block{Type: "RSA PRIVATE KEY", Bytes: x509.MarshalPKCS1PrivateKey(partnerRSAKey(t))})
	page := r.submit("/partners/acme/test", http.StatusUnprocessableEntity, "certificates", string(key))
	if strings.Contains(html.UnescapeString(page), strings.Split(string(key), "\n")[2]) {
		t.Error("a pasted private key is sent back to the browser")
	}
	page = r.submit("/partners/acme/test", http.StatusOK, "payload", webtest.Invoice{Reference: "1", Number: "RE-1", Total: "119.00"}.Text())
	if n := r.One(`select count(*)::text from document`); n != "0" || isFieldMarkedInvalid(page, "payload") {
		t.Errorf("a test payload must be accepted but not stored; there are %s documents", n)
	}
}

func TestConsoleRejectsAS2NameMissingFromFileManagedOrganisation(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	page := r.submit("/partners/_new", http.StatusUnprocessableEntity, "id", "dune", "identifiers", "ZZ:dune",
		"organisation", "north", "transport", "as2", "as2.names", "DUNE", "our.as2.names", "NORTH")
	if !isFieldMarkedInvalid(page, "our.as2.names") {
		t.Error("the organisation's AS2 name is not marked invalid")
	}
	if a := r.Ask(r.Tokens[accounts.Admin], http.MethodGet, "/partners/dune", ""); a.Status != http.StatusNotFound {
		t.Errorf("GET of the rejected partner: status %d", a.Status)
	}
}
