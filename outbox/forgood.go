package outbox

// ForGood reports whether status is a permanent rejection of the request body (RFC 9110 §15.5). Other failures are
// retried, because they affect every request and can be fixed at the target. A proxy can also answer 400 for reasons
// unrelated to the body, so a subscription is paused after five consecutive rejections.
func ForGood(status int) bool {
	switch status {
	case 400, 413, 422:
		return true
	}
	return false
}
