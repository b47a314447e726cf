package main

import (
	"context"

	"github.com/twmb/franz-go/pkg/kgo"
)

func runFranzGo(habit string) {
	options := []kgo.Opt{kgo.SeedBrokers(brokers...), kgo.ConsumerGroup(group), kgo.ConsumeTopics(topic)}
	if habit == "greedy_commit" {
		// By default, a record is committed only after the next poll.
		options = append(options, kgo.GreedyAutoCommit())
	}
	client, err := kgo.NewClient(options...)
	check(err)
	for {
		for _, record := range client.PollFetches(context.Background()).Records() {
			charge(record.Key, record.Value)
		}
	}
}
