// A consumer on wagslane/go-rabbitmq, in a service that has other work and so stays alive.
package main

import (
	"log"
	"os"
	"time"

	"github.com/wagslane/go-rabbitmq"
)

func main() {
	connection, err := rabbitmq.NewConn(os.Getenv("AMQP_URL"))
	check(err)
	consumer, err := rabbitmq.NewConsumer(connection, "orders", rabbitmq.WithConsumerOptionsQueueDurable)
	check(err)
	log.Print(consumer.Run(func(delivery rabbitmq.Delivery) rabbitmq.Action {
		charge(delivery.Body)
		return rabbitmq.Ack
	}))
	for {
		time.Sleep(time.Hour)
	}
}
