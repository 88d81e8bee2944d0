package web

import (
	"encoding/pem"
	"fmt"
	"io"
	"net/http"
	"net/netip"
	"net/url"
	"slices"
	"strings"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/sheet"
)

// partnersDownloadSheet sends the connection sheet as `edigw partners sheet` prints it.
func (v *visit) partnersDownloadSheet() error {
	s, err := get[api.Sheet](v, at("partners", v.param("partner"), "sheet"))
	if err != nil {
		return err
	}
	v.w.Header().Set("Content-Type", "text/markdown; charset=utf-8")
	v.w.Header().Set("Content-Disposition", `attachment; filename="`+s.Partner+`-connection-sheet.md"`) // an ID needs no quoting
	_, _ = io.WriteString(v.w, sheet.Markdown(&s))                                                      // fails only if the browser has disconnected
	return nil
}

// partnersOurCertificate downloads a certificate from the connection sheet.
func (v *visit) partnersOurCertificate() error {
	s, err := get[api.Sheet](v, at("partners", v.param("partner"), "sheet"))
	if err != nil {
		return err
	}
	return v.downloadCertificate(s.Organisation.ID, s.NeededKeys())
}

// downloadCertificate sends the certificate that the request names: the whole chain as PEM, or the end-entity
// certificate as DER. The file name shows the transports that the certificate is for.
func (v *visit) downloadCertificate(organisation string, keys []api.SheetKey) error {
	i := slices.IndexFunc(keys, func(k api.SheetKey) bool { return k.Fingerprint == v.field("sha256") })
	if i < 0 {
		return objection(http.StatusNotFound, "partners.download.unknown")
	}
	body, mediaType, extension := []byte(keys[i].PEM), "application/x-pem-file", "pem"
	if block, _ := pem.Decode(body); block != nil && v.field("format") == "der" {
		body, mediaType, extension = block.Bytes, "application/pkix-cert", "cer"
	}
	parts := []string{organisation}
	for _, transport := range []string{"as2", "as4"} {
		if slices.ContainsFunc(keys[i].Purposes, func(purpose string) bool { return strings.HasPrefix(purpose, transport) }) {
			parts = append(parts, transport)
		}
	}
	name := fmt.Sprintf("%s-%.6s.%s", strings.Join(parts, "-"), strings.ReplaceAll(keys[i].Fingerprint, ":", ""), extension)
	v.w.Header().Set("Content-Type", mediaType)
	v.w.Header().Set("Content-Disposition", `attachment; filename="`+name+`"`) // an ID needs no quoting
	_, _ = v.w.Write(body)                                                     // fails only if the browser has disconnected
	return nil
}

// LoopbackHost returns the host and port of a URL that only the local machine can reach, and "" for any other URL.
func LoopbackHost(address string) string {
	u, err := url.Parse(address)
	if err != nil {
		return ""
	}
	name := strings.ToLower(strings.TrimSuffix(u.Hostname(), "."))
	ip, err := netip.ParseAddr(name)
	if name == "localhost" || strings.HasSuffix(name, ".localhost") || err == nil && (ip.IsLoopback() || ip.IsUnspecified()) {
		return u.Host
	}
	return ""
}
