//go:build integration && long && linux

package browser_test

import "testing"

func TestEveryPage(t *testing.T) {
	tours := map[string]func(*testing.T){
		"failures": failuresTour,
		"people":   peopleTour, "drift": driftTour, "messages": messagesTour, "partners": partnersTour, "operations": operationsTour, "retention": retentionTour,
		"access":      accessTour,
		"connections": connectionsTour,
		"gateway":     gatewayTour,
		"onboarding":  onboardingTour,
		"stage":       stageTour,
		"documents":   documentsTour,
		"lists":       listsTour,
		"sent":        sentTour,
		"guides":      guidesTour,
		"mappings":    mappingsTour,
		"queue":       queueTour,
		"changes":     changesTour,
		"flood":       floodTour,
		"problems":    problemsTour,
	}
	runTours(t, tours, func(page string) bool { return !isPayablesPage(page) })
}
