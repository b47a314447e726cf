package main

import (
	"context"
	"log"

	"github.com/segmentio/kafka-go"
)

func runKafkaGo(habit string) {
	ctx := context.Background()
	reader := kafka.NewReader(kafka.ReaderConfig{Brokers: brokers, GroupID: group, Topic: topic})
	// A writer asks for the list of all topics, and never for its own by name.
	writer := &kafka.Writer{Addr: kafka.TCP(brokers...), Topic: "copies", BatchSize: 1}
	if habit != "copies_without_acks" {
		writer.RequiredAcks = kafka.RequireAll
	}
	next := reader.FetchMessage
	if habit == "read_message" {
		// ReadMessage commits before it returns.
		next = reader.ReadMessage
	}
	for {
		message, err := next(ctx)
		if err != nil {
			log.Print(err)
			continue
		}
		if habit == "copies" || habit == "copies_without_acks" {
			check(writer.WriteMessages(ctx, kafka.Message{Key: message.Key, Value: message.Value}))
		} else {
			charge(message.Key, message.Value)
		}
		if err := reader.CommitMessages(ctx, message); err != nil {
			log.Print(err)
		}
	}
}
