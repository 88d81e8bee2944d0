package locale

import "strings"

// PaymentWarning returns the advice for a value of payment_warning. An item without one is about its bank account.
func PaymentWarning(found string) string {
	if text := Optional("drift.warning." + found); text != "" {
		return text
	}
	return Say("payments.fraud")
}

// SettingEffect explains a setting that is recommended for a cause of drift, given as a line of YAML.
func SettingEffect(setting string) string {
	key, value, _ := strings.Cut(setting, ": ")
	if key == "control_reference" {
		return Word("cause.means", value)
	}
	return Word("cause.means", key)
}
