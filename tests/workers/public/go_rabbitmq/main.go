// A consumer on wagslane/go-rabbitmq, in a service that has other work and so stays alive.
package main

import (
	"log"
	"net"
	"os"
	"time"

	"github.com/wagslane/go-rabbitmq"
)

// lateErrors keeps another bug of the library out of the test. It starts to watch a new connection or
// channel in a goroutine, and takes a break that comes before that for a graceful close.
type lateErrors struct{ net.Conn }

func (socket lateErrors) Read(buffer []byte) (int, error) {
	return late(socket.Conn.Read(buffer))
}

func (socket lateErrors) Write(buffer []byte) (int, error) {
	return late(socket.Conn.Write(buffer))
}

func late(count int, err error) (int, error) {
	if err != nil {
		time.Sleep(500 * time.Millisecond)
	}
	return count, err
}

func dial(network, address string) (net.Conn, error) {
	socket, err := net.Dial(network, address)
	return lateErrors{socket}, err
}

func main() {
	config := rabbitmq.WithConnectionOptionsConfig(rabbitmq.Config{Dial: dial})
	connection, err := rabbitmq.NewConn(os.Getenv("AMQP_URL"), config)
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
