//go:build integration

package deploy_test

import (
	"strings"
	"testing"
)

func TestChartRefusesAServiceThatItsPolicyBlocks(t *testing.T) {
	t.Parallel()
	for values, ok := range map[string]bool{
		`{"ingress": {"type": "LoadBalancer"}}`:                                                                         false,
		`{"ingress": {"type": "NodePort"}}`:                                                                             false,
		`{"ingress": {"type": "LoadBalancer"}, "networkPolicy": {"enabled": false}}`:                                    true,
		`{"ingress": {"type": "LoadBalancer"}, "networkPolicy": {"ingressFrom": [{"ipBlock": {"cidr": "0.0.0.0/0"}}]}}`: true,
	} {
		_, err := helm(t, values, "template", "edigw")
		if (err == nil) != ok || err != nil && !strings.Contains(err.Error(), "networkPolicy.ingressFrom") {
			t.Errorf("%s: %v", values, err)
		}
	}
}

func TestChartAdmitsPrometheusFromItsNamespace(t *testing.T) {
	t.Parallel()
	const named = `{"serviceMonitor": {"enabled": true, "prometheusNamespace": "monitoring"}}`
	rule := at(render(t, named)["NetworkPolicy edigw"], "spec", "ingress", 1)
	if at(rule, "ports", 0, "port") != "operations" || at(rule, "from", 0, "podSelector") == nil ||
		at(rule, "from", 1, "namespaceSelector", "matchLabels", "kubernetes.io/metadata.name") != "monitoring" {
		t.Errorf("the rule for the operations listener is %v", rule)
	}
	for values, warns := range map[string]bool{
		named:                                   false,
		`{"serviceMonitor": {"enabled": true}}`: true,
		`{"serviceMonitor": {"enabled": true}, "networkPolicy": {"operationsFrom": [{"namespaceSelector": {}}]}}`: false,
	} {
		out, err := helm(t, values, "install", "edigw", "--dry-run=client")
		if _, notes, _ := strings.Cut(string(out), "NOTES:"); err != nil || strings.Contains(notes, "prometheusNamespace") != warns {
			t.Errorf("%s: %v\n%s", values, err, notes)
		}
	}
}

func TestChartDrainsBeforeShutdown(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		values, delay string
		grace         uint64
	}{
		{`{}`, "10s", 100},
		{`{"drainSeconds": 45}`, "45s", 135},
		{`{"database": {"mode": "embedded"}}`, "0s", 90},
	} {
		pod := at(render(t, c.values)["StatefulSet edigw"], "spec", "template", "spec")
		var delay any
		for _, variable := range at(pod, "containers", 0, "env").([]any) {
			if at(variable, "name") == "EDIGW_DRAIN_DELAY" {
				delay = at(variable, "value")
			}
		}
		if grace := at(pod, "terminationGracePeriodSeconds"); delay != c.delay || grace != c.grace {
			t.Errorf("%s: delay %v and grace period %v, want %s and %d", c.values, delay, grace, c.delay, c.grace)
		}
	}
}

func TestChartRoutesOnlyToReadyPods(t *testing.T) {
	t.Parallel()
	services := 0
	for name, object := range render(t, `{}`) {
		if object["kind"] != "Service" {
			continue
		}
		services++
		if at(object, "spec", "publishNotReadyAddresses") == true {
			t.Errorf("%s includes pods that are not ready", name)
		}
	}
	if services != 2 {
		t.Errorf("%d services, want 2", services)
	}
}
