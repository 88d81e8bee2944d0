package main

import (
	"context"
	"errors"
	"fmt"
	"net"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// partitions is the number of partitions of each topic.
const partitions = 4

// readTopic returns the events in a topic, in order within each partition.
func readTopic(ctx context.Context, address, topic string) (list []arrival, err error) {
	client, err := kgo.NewClient(kgo.SeedBrokers(address), kgo.ConsumeTopics(topic), kgo.ConsumeResetOffset(kgo.NewOffset().AtStart()))
	if err != nil {
		return nil, err
	}
	defer client.Close()
	for {
		quiet, cancel := context.WithTimeout(ctx, 5*time.Second)
		fetches := client.PollFetches(quiet)
		cancel()
		if fetches.NumRecords() == 0 {
			if err := fetches.Err0(); err != nil && !errors.Is(err, context.DeadlineExceeded) {
				return nil, err
			}
			return list, nil
		}
		for it := fetches.RecordIter(); !it.Done(); {
			r := it.Next()
			a, err := arrivalOf(r.Value)
			if err != nil {
				return nil, err
			}
			if a.Partner != string(r.Key) {
				return nil, fmt.Errorf("event %s of partner %s has the wrong record key %s", a.ID, a.Partner, r.Key)
			}
			list = append(list, a)
		}
	}
}

// freePorts gives ports that nobody listens on.
func freePorts(n int) (ports []int, err error) {
	for range n {
		l, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			return nil, err
		}
		defer func() { _ = l.Close() }() // it has only shown a port
		ports = append(ports, l.Addr().(*net.TCPAddr).Port)
	}
	return ports, nil
}
