package console

import (
	"encoding/pem"
	"fmt"
	"net/http"
	"net/netip"
	"net/url"
	"slices"
	"strings"

	"github.com/edigw/edigw/internal/api"
)

// partnersOurCertificate downloads a certificate from the connection sheet: the whole chain as PEM, or the
// end-entity certificate as DER.
func (v *visit) partnersOurCertificate() error {
	s, err := get[api.Sheet](v, at("partners", v.param("partner"), "sheet"))
	if err != nil {
		return err
	}
	i := slices.IndexFunc(s.Ours, func(k api.SheetKey) bool { return k.Fingerprint == v.field("sha256") })
	if i < 0 {
		return objection(http.StatusNotFound, "partners.download.unknown")
	}
	body, mediaType, extension := []byte(s.Ours[i].PEM), "application/x-pem-file", "pem"
	if block, _ := pem.Decode(body); block != nil && v.field("format") == "der" {
		body, mediaType, extension = block.Bytes, "application/pkix-cert", "cer"
	}
	name := fmt.Sprintf("%s-%.6s.%s", s.Organisation.ID, strings.ReplaceAll(s.Ours[i].Fingerprint, ":", ""), extension)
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
