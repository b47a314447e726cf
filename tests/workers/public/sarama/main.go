// A consumer group on sarama with default settings.
package main

import (
	"context"
	"log"
	"os"
	"time"

	"github.com/IBM/sarama"
)

type handler struct{}

func (handler) Setup(sarama.ConsumerGroupSession) error   { return nil }
func (handler) Cleanup(sarama.ConsumerGroupSession) error { return nil }

func (handler) ConsumeClaim(session sarama.ConsumerGroupSession, claim sarama.ConsumerGroupClaim) error {
	for message := range claim.Messages() {
		charge(message.Value)
		session.MarkMessage(message, "")
	}
	return nil
}

func main() {
	group, err := sarama.NewConsumerGroup([]string{os.Getenv("KAFKA_BROKERS")}, "payment", sarama.NewConfig())
	check(err)
	for {
		if err := group.Consume(context.Background(), []string{"orders"}, handler{}); err != nil {
			log.Print(err)
			time.Sleep(100 * time.Millisecond)
		}
	}
}
