package kafka

import (
	"context"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// Cleanup holds the settings by which a topic removes records.
type Cleanup struct {
	Topic     string
	Compacted bool  // only the last record of each key is kept
	Retention int64 // milliseconds after which records expire, or -1 if they do not
}

// DescribeCleanup reads the settings of a topic. It returns false if that fails, as it does without the DescribeConfigs
// permission.
func DescribeCleanup(ctx context.Context, client *kgo.Client, topic string) (Cleanup, bool) {
	request := kmsg.NewPtrDescribeConfigsRequest()
	request.Resources = []kmsg.DescribeConfigsRequestResource{{
		ResourceType: kmsg.ConfigResourceTypeTopic, ResourceName: topic, ConfigNames: []string{"retention.ms", "cleanup.policy"},
	}}
	response, err := request.RequestWith(ctx, client)
	if err != nil || len(response.Resources) != 1 {
		return Cleanup{}, false
	}
	settings := map[string]string{}
	for _, c := range response.Resources[0].Configs {
		if c.Value != nil {
			settings[c.Name] = *c.Value
		}
	}
	policy := settings["cleanup.policy"]
	c := Cleanup{Topic: topic, Compacted: strings.Contains(policy, "compact")}
	if c.Retention, err = strconv.ParseInt(settings["retention.ms"], 10, 64); c.Retention < 0 || policy == "compact" {
		c.Retention = -1
	}
	return c, err == nil
}

// shortRetention is the retention that an overnight outage of the consumer can outlast.
const shortRetention = 24 * time.Hour

// Risks describes the settings that can remove unread records, each with its remedy.
func (c Cleanup) Risks() (risks []string) {
	if c.Compacted {
		risks = append(risks, fmt.Sprintf("topic %s is compacted, which keeps only the last record of each key; "+
			"set cleanup.policy=delete", c.Topic))
	}
	if c.Retention >= 0 && c.Retention < shortRetention.Milliseconds() {
		risks = append(risks, fmt.Sprintf("topic %s deletes records after %s, even if they are unread; set retention.ms to "+
			"at least a day", c.Topic, time.Duration(c.Retention)*time.Millisecond))
	}
	return risks
}
