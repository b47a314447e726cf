// Like ../../secure_worker.py, on amqp091-go and kafka-go, and with net/http or lib/pq for the effect.
package main

import (
	"bytes"
	"context"
	"crypto/tls"
	"database/sql"
	"encoding/json"
	"net/http"
	"net/url"
	"os"
	"strings"

	_ "github.com/lib/pq"
	amqp "github.com/rabbitmq/amqp091-go"
	"github.com/segmentio/kafka-go"
	"github.com/segmentio/kafka-go/sasl/scram"
)

func record(body []byte) {
	if strings.HasPrefix(os.Args[2], "http") {
		response, err := http.Post(os.Args[2], "application/json", bytes.NewReader(body))
		check(err)
		check(response.Body.Close())
		return
	}
	var message struct{ Order string }
	check(json.Unmarshal(body, &message))
	database, err := sql.Open("postgres", os.Args[2])
	check(err)
	_, err = database.Exec("insert into paid values ($1)", message.Order)
	check(err)
	check(database.Close())
}

func readKafka(broker *url.URL) {
	dialer := &kafka.Dialer{}
	if password, isSet := broker.User.Password(); isSet {
		mechanism, err := scram.Mechanism(scram.SHA512, "shop", password)
		check(err)
		dialer.TLS, dialer.SASLMechanism = &tls.Config{}, mechanism
	}
	reader := kafka.NewReader(kafka.ReaderConfig{
		Brokers: []string{broker.Host}, GroupID: "payment", Topic: "orders", Dialer: dialer})
	for {
		message, err := reader.FetchMessage(context.Background())
		check(err)
		record(message.Value)
		check(reader.CommitMessages(context.Background(), message))
	}
}

func main() {
	broker, err := url.Parse(os.Args[1])
	check(err)
	if broker.Scheme == "kafka" {
		readKafka(broker)
	}
	connection, err := amqp.Dial(os.Args[1])
	check(err)
	channel, err := connection.Channel()
	check(err)
	_, err = channel.QueueDeclare("orders", true, false, false, false, nil)
	check(err)
	deliveries, err := channel.Consume("orders", "", false, false, false, false, nil)
	check(err)
	for delivery := range deliveries {
		record(delivery.Body)
		check(delivery.Ack(false))
	}
}
