package web

import (
	"encoding/json"
	"fmt"
	"html/template"
	"slices"
	"strconv"
	"strings"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/partners"
)

// partnersField is a field of a form. Its name is its key in YAML, so that a fault finds its
// field; its words are partners.field.<name> and partners.hint.<name>.
type partnersField struct {
	Name, Value string
	Hint        string
	Options     []string         // of a choice
	Choices     *partnersChoices // of a list
	Channel     string           // the channel for documents to which alone it applies
	Lines       bool             // one value a line
	Need        string           // when the field is required: "always", "with_url", "for_edi" or ""
	Faults      []string
	Unusual     []unusualIdentifier
	Invalid     template.HTMLAttr
}

// partnersOptions are the values of a key that is a choice.
func partnersOptions(name string) (options []string) {
	switch name {
	case "preset":
		for _, p := range partners.Presets {
			options = append(options, p.Name)
		}
	case "as4.profile":
		for _, p := range partners.AS4Profiles {
			if p.Name != partners.AS4None {
				options = append(options, p.Name)
			}
		}
	case "on_drift":
		return []string{"reject", "hold"}
	case "acceptance":
		return []string{"interchange", "message"}
	case "four_eyes":
		return []string{"invoices", "off"}
	case "control_reference":
		return []string{"unique", "unique_per_day", "unreliable"}
	case "http.credentials":
		return []string{partners.AnyCredential, partners.TokenAlone, partners.CertificateAlone, partners.BothCredentials}
	case "acknowledge_by":
		return []string{"response", "as2", "as4", "webhook", "folder", "none"}
	case "contrl":
		return []string{"requested", "always", "never"}
	case "advise_by":
		return []string{"none", "as_acknowledged", "as2", "as4", "webhook", "folder"}
	case "as2.send.encryption":
		return []string{"aes128-cbc", "aes192-cbc", "aes256-cbc", "aes128-gcm", "aes192-gcm", "aes256-gcm", "3des", "none"}
	case "send.by":
		return []string{"none", "as2", "as4", "http", "sftp", "folder", partners.SendVia}
	case "send.format":
		return []string{"none", "eancom-d96a", "eancom-d01b", "x12-004010", "x12-005010", "peppol-ubl"}
	case "send.expect_acknowledgement":
		return []string{"auto", "always", "never"}
	case "send.order":
		return []string{"dependencies", "strict"}
	case "send.on_unknown":
		return []string{"retry", "hold"}
	case "send.on_rejection":
		return []string{"none", "notify"}
	case "send.sftp.upload":
		return []string{"rename", "direct"}
	case "send.charset":
		return []string{"UNOA", "UNOB", "UNOC", "UNOD", "UNOE", "UNOF", "UNOW", "UNOY"}
	case "advise_findings", "send.test", "send.renumber", "as2.send.compression":
		return []string{"false", "true"}
	case "as2.send.signature":
		return []string{"sha256", "sha384", "sha512", "sha1", "none"}
	case "as2.send.key_encryption":
		return []string{"rsa-pkcs1", "rsa-oaep"}
	case "as2.send.mdn":
		return []string{"signed", "unsigned", "none"}
	case "as2.signature_scheme":
		return []string{"rsa-pkcs1", "rsa-pss"}
	case "as2.expired_certificates":
		return []string{"refuse", "accept"}
	case "as2.mdn_digest":
		return []string{partners.AS2Requested, "sha256", "sha384", "sha512", "sha1"}
	case "as2.mic":
		return []string{"signature", "requested"}
	case "as2.compressed_mic":
		return partners.AS2CompressedMICs
	case "as2.signature":
		return []string{"required", "optional"}
	case "as2.encryption":
		return []string{"optional", "required", "authenticated"}
	default:
		return slices.Clone(routeOptions[name])
	}
	return options
}

// PartnerField returns the data for the templates "partners-field" and "partners-drop". The argument named otherwise
// has the same meaning as in Field.
func (s screen) PartnerField(name string, otherwise ...any) partnersField {
	f := partnersField{Name: name, Value: s.Field(name, otherwise...), Options: partnersOptions(name), Invalid: s.Invalid(name),
		Lines: strings.HasSuffix(name, "identifiers") || name == "as2.names" || name == "organisation.as2.names" ||
			name == "send.sftp.host_keys" || name == routeHeaders}
	f.Hint = s.visit.sayWithPayables("partners.hint." + name)
	f.Choices, f.Channel = choicesOf(name, f.Value), channelOf(name)
	p, existing := s.Data.(partnersView)
	switch {
	case existing && (name == "send.by" || name == "acknowledge_by" || name == "advise_by"): // offer only the choices that have fields
		f.Options = slices.DeleteFunc(f.Options, func(by string) bool { return !p.uses(by) })
	case name == "speaks_for":
		all, _ := p.Own.([]api.PartnerItem) // loaded by partnersSettings
		f.Choices = partnerChoices(all, p.ID, f.Value)
	case name == "send.by":
		f.Options = []string{"auto", "http", "sftp", "folder", "none"}
	case s.Name == "partner_new" && name == "identifiers":
		f.Need = "for_edi"
	case holdsCertificates(name):
		f.Lines, f.Value = true, withoutPrivateKeys(f.Value)
	case name == "as4.reply.service", name == "as4.reply.action":
		f.Need = "with_url"
	case s.Name == "partner_new" && slices.Contains([]string{"as2.names", "as4.from.id", "as4.to.id"}, name):
		f.Need = "always"
	}
	for _, id := range s.visit.unusual[name] {
		f.Unusual = append(f.Unusual, unusualIdentifier{id, s.visit.confirmedIdentifier(name, id)})
	}
	if s.Problem == nil {
		return f
	}
	for _, wrong := range s.Problem.Faults {
		if formField(wrong) == name {
			f.Faults = append(f.Faults, wrong.Detail)
		}
	}
	return f
}

// partnersSet puts what was typed under its dotted key.
func partnersSet(into map[string]any, key, typed string) {
	value := partnersValue(key, typed)
	for above, rest, ok := strings.Cut(key, "."); ok; above, rest, ok = strings.Cut(key, ".") {
		if into[above] == nil {
			into[above] = map[string]any{}
		}
		into, key = into[above].(map[string]any), rest
	}
	into[key] = value
}

// partnersValue is what was typed as YAML has it; nil is the default.
func partnersValue(key, typed string) any {
	switch {
	case key == "identifiers":
		return parseIdentifiers(typed)
	case key == "as2.names":
		return nonBlankLines(typed)
	case key == "as2.old_algorithms": // empty means none, not the default
		return append([]string{}, splitList(typed)...)
	case typed == "":
		return nil
	case key == "send.sftp.host_keys":
		return nonBlankLines(typed)
	case key == routeHeaders:
		return parseHeaderLines(typed)
	case key == "send.from", key == "send.to":
		return parseIdentifiers(typed)[0]
	case key == "as2.mdn_hosts", slices.Contains(listFields, key):
		return splitList(typed)
	}
	return typed
}

// Setting returns the value of a dotted key in the form that partnersValue parses.
func (p partnersView) Setting(key string) string {
	switch key {
	case "send.by":
		if p.Spec.Send == nil && p.route().Via != "" {
			return partners.SendVia
		}
		if p.Spec.Send == nil {
			return partners.SendDefaults().By
		}
	case routeHeaders:
		return p.headerLines()
	case "send.in_flight":
		if s := p.Spec.Send; s != nil {
			return strconv.Itoa(max(s.InFlight, 1))
		}
	case "send.order":
		if s := p.Spec.Send; s != nil && s.Order == "" {
			return "dependencies"
		}
	case "send.on_rejection":
		if s := p.Spec.Send; s != nil && s.OnRejection == "" {
			return "none"
		}
	case "send.batch.max_documents":
		if s := p.Spec.Send; s != nil && s.Batch != nil {
			return strconv.Itoa(s.Batch.MaxDocuments)
		}
	case "send.first_control_number":
		if s := p.Spec.Send; s != nil && s.FirstControlNumber > 0 {
			return strconv.FormatInt(s.FirstControlNumber, 10)
		}
	case "send.from", "send.to":
		if s := p.Spec.Send; s != nil {
			if id := map[string]*partners.Identifier{"send.from": s.From, "send.to": s.To}[key]; id != nil {
				return formatIdentifiers([]partners.Identifier{*id})
			}
		}
	case "send.sftp.host_keys":
		if s := p.Spec.Send; s != nil && s.SFTP != nil {
			return strings.Join(s.SFTP.HostKeys, "\n")
		}
	case "send.sftp.upload":
		if s := p.Spec.Send; s == nil || s.SFTP == nil {
			return "rename"
		}
	case "as2.names":
		return strings.Join(p.Spec.AS2.Names, "\n")
	case "identifiers":
		return formatIdentifiers(p.Identifiers)
	}
	var value any
	_ = json.Unmarshal(p.Configuration, &value) // partnersOpen has read it
	for part := range strings.SplitSeq(key, ".") {
		object, _ := value.(map[string]any)
		value = object[part]
	}
	if text, ok := value.(string); ok {
		if text == partnersUnset[key] {
			return ""
		}
		return text
	}
	if options := routeOptions[key]; options != nil {
		return options[0]
	}
	if on, ok := value.(bool); ok {
		return strconv.FormatBool(on)
	}
	var texts []string
	list, _ := value.([]any)
	for _, item := range list {
		texts = append(texts, fmt.Sprint(item))
	}
	return strings.Join(texts, ", ")
}

// partnersGroup is a card of the settings.
type partnersGroup struct {
	Name string
	Keys []string
}

// Groups returns the settings shown in the form. All other settings can be edited as YAML.
func (p partnersView) Groups() []partnersGroup {
	groups := slices.DeleteFunc([]partnersGroup{
		{"who", []string{"name", "identifiers", "types", "documents.opt_in", "silence"}},
		{"stage", []string{"agreed_types.receive", "agreed_types.send"}},
		{"network", []string{"speaks_for"}},
		{"handling", []string{"on_drift", "absorb", "four_eyes", "acceptance", "control_reference", "price_tolerance", "quantity_tolerance",
			"amount_tolerance"}},
		{"as2", []string{"as2.names", "as2.signature", "as2.encryption", "as2.mdn_hosts", "as2.old_algorithms",
			"as2.expired_certificates", "as2.mdn_digest", "as2.mic", "as2.compressed_mic"}},
		{"as2_sending", []string{"as2.send.url", "as2.send.from", "as2.send.to", "as2.send.signature", "as2.signature_scheme",
			"as2.send.encryption", "as2.send.key_encryption", "as2.send.compression", "as2.send.mdn", "as2.send.mdn_to"}},
		{"as4", []string{"as4.from.id", "as4.from.type", "as4.to.id", "as4.to.type"}},
		{"acknowledgements", p.acknowledgementKeys()},
		{"sending", p.sendingKeys()},
		{"envelope", envelopeKeys},
		{"route", p.routeKeys()},
		{"route_as4", p.routeAS4Keys()},
		{"as2_connection", connectionKeys("as2.send")},
		{"as4_connection", connectionKeys("as4")},
		{"http", []string{"http.credentials"}},
	}, func(g partnersGroup) bool {
		return len(g.Keys) == 0 || strings.HasPrefix(g.Name, "as4") && !p.uses("as4") || strings.HasPrefix(g.Name, "as2_") && !p.uses("as2") ||
			g.Name == "stage" && !p.Testing() || g.Name == "envelope" && p.Spec.Send == nil ||
			g.Name == "network" && p.Spec.Preset != "van" && len(p.Spec.SpeaksFor) == 0
	})
	for i, g := range groups {
		groups[i].Keys = slices.DeleteFunc(slices.Clone(g.Keys), func(key string) bool { return slices.Contains(p.hidden, key) })
	}
	return groups
}

func (v *visit) partnersSettings() error {
	return v.partnersTab("settings", func(p partnersView) (any, error) {
		var fields []string
		for _, group := range p.Groups() {
			fields = append(fields, group.Keys...)
		}
		if v.sortFaults(fields); !slices.Contains(fields, "speaks_for") {
			return nil, nil
		}
		return getAll[api.PartnerItem](v, "/partners")
	})
}

// partnersSave sends only what was changed.
func (v *visit) partnersSave() error {
	p, err := v.partnersOpen()
	if err != nil {
		return err
	}
	patch, d := map[string]any{}, &partnersDraft{visit: v}
	v.joinLists()
	v.acceptAgreedTypes(p.Spec)
	d.checkChannel()
	for _, group := range p.Groups() {
		for _, key := range group.Keys {
			if v.r.Form.Has(key) && strings.ReplaceAll(v.r.Form.Get(key), "\r", "") != p.Setting(key) {
				partnersSet(patch, key, v.field(key))
				switch key {
				case "as2.send.url", "as4.url":
					d.checkEgress(key)
				case "identifiers":
					d.checkIdentifiers(key, p.Identifiers)
				}
			}
		}
	}
	if len(d.faults) > 0 {
		return d.faults
	}
	dropClearedChannels(patch)
	p.dropClearedRoute(patch)
	return v.partnersPatch(patch, "settings")
}
