// A reader on segmentio/kafka-go: worker first|last says where it starts without a committed offset.
package main

import (
	"context"
	"log"
	"os"

	"github.com/segmentio/kafka-go"
)

func main() {
	reader := kafka.NewReader(kafka.ReaderConfig{
		Brokers:     []string{os.Getenv("KAFKA_BROKERS")},
		GroupID:     "payment",
		Topic:       "orders",
		StartOffset: map[string]int64{"first": kafka.FirstOffset, "last": kafka.LastOffset}[os.Args[1]],
	})
	for {
		message, err := reader.FetchMessage(context.Background())
		if err == nil {
			charge(message.Value)
			err = reader.CommitMessages(context.Background(), message)
		}
		if err != nil {
			log.Print(err)
		}
	}
}
