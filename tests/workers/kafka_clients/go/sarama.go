package main

import (
	"context"
	"log"
	"time"

	"github.com/IBM/sarama"
)

type claimHandler struct{ marksFirst bool }

func (claimHandler) Setup(sarama.ConsumerGroupSession) error   { return nil }
func (claimHandler) Cleanup(sarama.ConsumerGroupSession) error { return nil }

func (h claimHandler) ConsumeClaim(session sarama.ConsumerGroupSession, claim sarama.ConsumerGroupClaim) error {
	for message := range claim.Messages() {
		if h.marksFirst {
			// A timer commits every message that is marked.
			session.MarkMessage(message, "")
		}
		charge(message.Key, message.Value)
		session.MarkMessage(message, "")
	}
	return nil
}

func runSarama(habit string) {
	consumer, err := sarama.NewConsumerGroup(brokers, group, sarama.NewConfig())
	check(err)
	handler := claimHandler{marksFirst: habit == "marks_first"}
	for {
		if err := consumer.Consume(context.Background(), []string{topic}, handler); err != nil {
			log.Print(err)
			time.Sleep(100 * time.Millisecond)
		}
	}
}
