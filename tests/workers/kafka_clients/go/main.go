// Consumers on kafka-go, franz-go and sarama: worker CLIENT HABIT
package main

import (
	"bytes"
	"log"
	"net/http"
	"os"
	"strings"
	"time"
)

const (
	group = "payment"
	topic = "orders"
)

var brokers = strings.Split(os.Getenv("KAFKA_BROKERS"), ",")

func main() {
	clients := map[string]func(habit string){
		"kafka-go": runKafkaGo,
		"franz-go": runFranzGo,
		"sarama":   runSarama,
	}
	if len(os.Args) != 3 || clients[os.Args[1]] == nil {
		log.Fatal("usage: worker kafka-go|franz-go|sarama HABIT")
	}
	clients[os.Args[1]](os.Args[2])
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func tryToCharge(key, value []byte) bool {
	url := os.Getenv("REDELIVER_SERVICE_URL") + "/charges"
	request, err := http.NewRequest(http.MethodPost, url, bytes.NewReader(value))
	check(err)
	request.Header.Set("Idempotency-Key", string(key))
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return false
	}
	defer response.Body.Close()
	return response.StatusCode == http.StatusOK
}

func charge(key, value []byte) {
	for !tryToCharge(key, value) {
		time.Sleep(100 * time.Millisecond)
	}
}
