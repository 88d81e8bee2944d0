//go:build integration && samples

package as2

import (
	"bytes"
	"crypto"
	"encoding/base64"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/edigw/edigw/internal/testkit"
)

// TestForeignMDNs reads MDNs of other products.
func TestForeignMDNs(t *testing.T) {
	for _, c := range []struct{ name, file, original, disposition, mic string }{
		{"pyas2lib", "generated/sig.mdn", "<179597939730.31633.5854949290485313956@localhost>", "processed", "R2aEmC3p0FOt3p3N+QojUfhyCaCCRWahRFfJ3IdHe/4=, sha256"},
		{"pyas2lib, of a compressed message", "generated/sec.mdn", "<179597939746.31633.5758367310394999920@localhost>", "processed", "kAFy1p2h9oOoG3epgDsLVGaUFUGOWsRhgmbmIUlI07k=, sha256"},
		{"pyas2lib, of a copy", "generated/sig.dupmdn", "<179597939730.31633.5854949290485313956@localhost>", "processed/warning: duplicate-document", ""},
		{"phase2, its header in quotation marks", "phase2/mdn/issue97", "<mftas2_07102019213832125_ctm_mft_ctm_mft_dedc08b2181a4553a0996dc5eb258615_mfttest_0>", "processed", "WX3WE/vT631XugOIxrcgSd1YPVo=, sha-1"},
		{"phase2", "phase2/mdn/20190925-david", "", "", ""},
		{"Sterling", "phase2/mdn/4af6f84c-d882-4466-8e0c-305a7fbe37b3", "", "", ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			var raw []byte
			if strings.HasPrefix(c.file, "phase2") {
				raw = append(bytes.TrimSpace(testkit.Sample(t, "as2/"+c.file+".header")), "\n\n"...)
				raw = append(raw, testkit.Sample(t, "as2/"+c.file+".payload")...)
			} else {
				raw = testkit.Sample(t, "as2/"+c.file)
			}
			_, e := request(t, raw)
			report := e
			if e.ContentType().Word == "multipart/signed" {
				m, err := e.Multipart()
				if err != nil || len(m.Parts) != 2 {
					t.Fatal(err)
				}
				report = m.Parts[0]
			}
			n, err := ParseReport(report)
			if err != nil {
				t.Fatal(err)
			}
			if n.Original == "" || n.Disposition.Kind != "processed" {
				t.Errorf("got %+v", n)
			}
			if c.original == "" {
				return
			}
			got := []string{n.Original, strings.TrimPrefix(n.Disposition.String(), "automatic-action/MDN-sent-automatically; "), n.MIC.String()}
			if diff := cmp.Diff([]string{c.original, c.disposition, c.mic}, got); diff != "" {
				t.Error(diff)
			}
		})
	}
	t.Run("pyas2lib's are verified with its certificate", func(t *testing.T) {
		for _, file := range []string{"sig.mdn", "sec.mdn", "sig.dupmdn", "sec.dupmdn"} {
			c := testkit.Sample(t, "as2/generated/pyas2-key.crt")
			h, e := request(t, testkit.Sample(t, "as2/generated/"+file))
			m, err := sampleOpener(t, c, nil, nil).Open(e, wantedOf(h))
			if err != nil || !m.Signed || m.Report == nil || m.Hash == crypto.SHA1 {
				t.Errorf("%s: %+v, %v", file, m, err)
			}
		}
	})
}

func TestSamples(t *testing.T) {
	const generated, libas2 = "as2/generated/", "as2/node-libas2/"
	pyas2 := func(t *testing.T) *Opener {
		c, k := testkit.Sample(t, generated+"pyas2-key.crt"), testkit.Sample(t, generated+"pyas2-key.key")
		return sampleOpener(t, c, c, k)
	}
	for _, c := range []struct{ name, file, mic, begins string }{
		{"pyas2lib, signed", generated + "sig.http", "R2aEmC3p0FOt3p3N+QojUfhyCaCCRWahRFfJ3IdHe/4=, sha256", "UNB+"},
		{"pyas2lib, compressed, signed and encrypted with 3DES", generated + "sec.http", "kAFy1p2h9oOoG3epgDsLVGaUFUGOWsRhgmbmIUlI07k=, sha256", "UNB+"},
		{"pyas2lib, a PSS that leaves its parameters out, and RSA-OAEP", generated + "pssoaep.http", "R2aEmC3p0FOt3p3N+QojUfhyCaCCRWahRFfJ3IdHe/4=, sha256", "UNB+"},
		{"pyas2lib, plain", generated + "plain.http", "", "UNB+"},
		{"pyas2lib, compressed", generated + "comp.http", "", "UNB+"},
		{"pyas2lib, encrypted", generated + "enc.http", "", "UNB+"},
	} {
		t.Run(c.name, func(t *testing.T) {
			h, e := request(t, testkit.Sample(t, c.file))
			m, err := pyas2(t).Open(e, wantedOf(h))
			if err != nil {
				t.Fatal(err)
			}
			if len(m.Parts) != 1 || !bytes.HasPrefix(m.Parts[0].Body, []byte(c.begins)) || m.Parts[0].Filename != "order.edi" {
				t.Errorf("the payload is %.80q, %q", m.Parts[0].Body, m.Parts[0].Filename)
			}
			if c.mic != "" && m.MIC.String() != c.mic {
				t.Errorf("got %s, want %s", m.MIC, c.mic)
			}
			if from, err := ParseName(h.Get("AS2-From")); err != nil || from.Plain != "some organization" {
				t.Errorf("from %+v", from)
			}
		})
	}
	t.Run("libas2, kept with LF: the signature is over CRLF", func(t *testing.T) {
		h, e := request(t, testkit.Sample(t, libas2+"content.signed.txt"))
		m, err := sampleOpener(t, testkit.Sample(t, libas2+"libas2community.cer"), nil, nil).Open(e, wantedOf(h))
		if err != nil {
			m, err = sampleOpener(t, testkit.Sample(t, libas2+"as2testing.cer"), nil, nil).Open(e, wantedOf(h))
		}
		if err != nil {
			t.Fatal(err)
		}
		if !m.Signed || !bytes.HasPrefix(m.Parts[0].Body, []byte("ISA*")) || m.Parts[0].Filename != "message.edi" {
			t.Errorf("got %+v", m)
		}
	})
	t.Run("libas2, encrypted", func(t *testing.T) {
		h, e := request(t, testkit.Sample(t, libas2+"content.encrypted.txt"))
		c := testkit.Sample(t, libas2+"libas2community.cer")
		m, err := sampleOpener(t, nil, c, testkit.Sample(t, libas2+"libas2community.key")).Open(e, wantedOf(h))
		if err != nil {
			t.Fatal(err)
		}
		if !m.Encrypted || !bytes.HasPrefix(m.Parts[0].Body, []byte("ISA*")) {
			t.Errorf("got %.60q", m.Parts[0].Body)
		}
	})
	t.Run("openssl's messages are opened, or fail, as their algorithms say", func(t *testing.T) {
		const dir = generated + "cms/"
		content := testkit.Sample(t, dir+"p.mime")
		for _, f := range []struct{ file, key, want string }{
			{"sig-sha256", "s", "ok"}, {"sig-sha384", "s", "ok"}, {"sig-sha512", "s", "ok"}, {"sig-pss", "s", "ok"}, {"sig-noattr", "s", "ok"},
			{"sig-nocerts", "s", "ok"}, {"sig-keyid", "s", "ok"}, {"sig-sha1", "s", "ok"}, {"sig-sha224", "s", insufficientSecurity}, {"sig-md5", "s", insufficientSecurity},
			{"sig-ecdsa", "e", "ok"},
		} {
			der := testkit.Sample(t, dir+f.file+".der")
			body := "--b\r\n" + string(content) + "\r\n--b\r\nContent-Type: application/pkcs7-signature\r\nContent-Transfer-Encoding: base64\r\n\r\n" + base64.StdEncoding.EncodeToString(der) + "\r\n--b--\r\n"
			e := received(Composed{ContentType: "multipart/signed; boundary=b", Body: []byte(body)})
			m, err := sampleOpener(t, testkit.Sample(t, dir+f.key+".crt"), nil, nil).Open(e, Wanted{})
			if got := says(m, err); got != f.want {
				t.Errorf("%s: %s, %v", f.file, got, err)
			}
		}
		for _, f := range []struct{ file, key, want string }{
			{"enc-des-ede3-cbc", "r", "ok"}, {"enc-aes128", "r", "ok"}, {"enc-aes192", "r", "ok"}, {"enc-aes256", "r", "ok"}, {"enc-aes-128-gcm", "r", "ok"}, {"enc-aes-256-gcm", "r", "ok"},
			{"enc-oaep", "r", "ok"}, {"enc-oaep256", "r", "ok"}, {"enc-gcm-oaep256", "r", "ok"}, {"enc-keyid", "r", "ok"}, {"enc-two", "r", "ok"}, {"enc-ber", "r", "ok"},
			{"enc-ec", "e", "ok"}, {"enc-ec-gcm", "e", "ok"}, {"enc-ec-kdf256", "e", "ok"}, {"enc-ec-keyid", "e", "ok"},
			{"enc-des", "r", decryptionFailed}, {"enc-camellia128", "r", decryptionFailed}, {"enc-rc2-40", "r", decryptionFailed}, {"enc-aes128", "e", decryptionFailed},
		} {
			e := received(Composed{ContentType: "application/pkcs7-mime", Body: testkit.Sample(t, dir+f.file+".der")})
			m, err := sampleOpener(t, nil, testkit.Sample(t, dir+f.key+".crt"), testkit.Sample(t, dir+f.key+".key")).Open(e, Wanted{})
			if got := says(m, err); got != f.want {
				t.Errorf("%s: %s, %v", f.file, got, err)
			}
		}
	})
}
