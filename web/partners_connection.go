package web

import "strings"

// connectionKeys returns the settings of an endpoint's connection section, which lies below prefix.
func connectionKeys(prefix string) (keys []string) {
	for _, key := range []string{"user", "password_secret", "ca", "client_certificate", "client_key_secret"} {
		keys = append(keys, prefix+".connection."+key)
	}
	return keys
}

// holdsCertificates reports whether a field takes certificates in PEM.
func holdsCertificates(key string) bool {
	return strings.HasSuffix(key, ".connection.ca") || strings.HasSuffix(key, ".connection.client_certificate")
}
