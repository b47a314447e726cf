// The payment consumer as tutorials teach it. It has bugs: see the README.
package main

import (
	"bytes"
	"context"
	"database/sql"
	"encoding/json"
	"fmt"
	"log"
	"net/http"
	"os"
	"strings"
	"time"

	_ "github.com/jackc/pgx/v5/stdlib"
	"github.com/segmentio/kafka-go"
)

// A stage reads a topic, and forwards the messages that fail to the next topic.
type stage struct {
	topic, group string
	delay        time.Duration
	next         string
}

var stages = []stage{
	{"orders", "payment", 0, "orders.retry.1m"},
	{"orders.retry.1m", "payment.retry.1m", time.Minute, "orders.retry.10m"},
	{"orders.retry.10m", "payment.retry.10m", 10 * time.Minute, "orders.dlq"},
}

var (
	brokers  = strings.Split(os.Getenv("KAFKA_BROKERS"), ",")
	provider = &http.Client{Timeout: 30 * time.Second}
)

func main() {
	db, err := sql.Open("pgx", os.Getenv("DATABASE_URL"))
	if err != nil {
		log.Fatal(err)
	}
	ended := make(chan error)
	for _, s := range stages {
		go func() { ended <- s.consume(context.Background(), db) }()
	}
	log.Fatal(<-ended)
}

func (s stage) consume(ctx context.Context, db *sql.DB) error {
	reader := kafka.NewReader(kafka.ReaderConfig{Brokers: brokers, GroupID: s.group, Topic: s.topic})
	defer reader.Close()
	writer := &kafka.Writer{Addr: kafka.TCP(brokers...), Topic: s.next}
	defer writer.Close()
	for {
		m, err := reader.FetchMessage(ctx)
		if err != nil {
			return err
		}
		time.Sleep(time.Until(m.Time.Add(s.delay)))
		if err := handle(ctx, db, m.Value); err != nil {
			log.Printf("forwarding %s to %s: %v", m.Key, s.next, err)
			if err := writer.WriteMessages(ctx, kafka.Message{Key: m.Key, Value: m.Value}); err != nil {
				return err
			}
		}
		if err := reader.CommitMessages(ctx, m); err != nil {
			return err
		}
	}
}

func handle(ctx context.Context, db *sql.DB, value []byte) error {
	var order struct {
		ID    string `json:"order"`
		Cents int64  `json:"cents"`
	}
	if err := json.Unmarshal(value, &order); err != nil {
		return err
	}
	if order.Cents <= 0 {
		return fmt.Errorf("the amount of %s is not positive", order.ID)
	}
	tx, err := db.BeginTx(ctx, nil)
	if err != nil {
		return err
	}
	defer tx.Rollback()
	result, err := tx.ExecContext(ctx,
		"insert into processed_messages (consumer, order_id) values ('payment', $1) on conflict do nothing", order.ID)
	if err != nil {
		return err
	}
	if inserted, err := result.RowsAffected(); err != nil || inserted == 0 {
		return err
	}
	if err := charge(ctx, value); err != nil {
		return err
	}
	return tx.Commit()
}

func charge(ctx context.Context, body []byte) error {
	request, err := http.NewRequestWithContext(ctx, "POST", os.Getenv("PAYMENTS_URL")+"/charges", bytes.NewReader(body))
	if err != nil {
		return err
	}
	request.Header.Set("Content-Type", "application/json")
	response, err := provider.Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return fmt.Errorf("the payment provider answered %s", response.Status)
	}
	return nil
}
