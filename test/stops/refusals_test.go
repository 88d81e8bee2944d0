//go:build integration

package stops_test

// refusals returns a scenario for each reason for which ingress refuses a known partner.
func refusals() []scenario {
	return []scenario{
		{name: "http/digest-mismatch", inCI: true, recover: resend, send: func(r *rig, n int) {
			request := r.request(n)
			request.Header.Set("Content-Digest", "sha-256=:47DEQpj8HBSa+/TImW+5JCeuQeRkm5NMpJWZG3hSuFU=:")
			r.do(request)
		}},
	}
}
