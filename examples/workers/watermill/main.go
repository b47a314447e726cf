// A Watermill worker on a Redis stream. It marks each order as paid: ./worker CONSUMER
// With FORM=wrong it increments a counter, so a message that is delivered again pays twice.
package main

import (
	"context"
	"log"
	"os"
	"time"

	"github.com/ThreeDotsLabs/watermill"
	"github.com/ThreeDotsLabs/watermill-redisstream/pkg/redisstream"
	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/ThreeDotsLabs/watermill/message/router/plugin"
	"github.com/redis/go-redis/v9"
)

func main() {
	options, err := redis.ParseURL(os.Getenv("REDIS_URL"))
	check(err)
	client := redis.NewClient(options)
	logger := watermill.NewStdLogger(false, false)

	subscriber, err := redisstream.NewSubscriber(redisstream.SubscriberConfig{
		Client:        client,
		ConsumerGroup: "payments",
		Consumer:      os.Args[1],
		// By default, a failed message is retried without a pause.
		NackResendSleep: 500 * time.Millisecond,
		// By default, the first read blocks until a message arrives, which delays a shutdown.
		DisableIndefiniteInitialBlock: true,
		// These two are shortened for the test. The defaults are 5 s and 60 s.
		ClaimInterval: 500 * time.Millisecond,
		MaxIdleTime:   3 * time.Second,
	}, logger)
	check(err)

	router, err := message.NewRouter(message.RouterConfig{}, logger)
	check(err)
	router.AddPlugin(plugin.SignalsHandler)
	// The router acknowledges a message when the handler returns nil.
	router.AddConsumerHandler("pay", "orders", subscriber, func(msg *message.Message) error {
		key := "paid:" + string(msg.Payload)
		if os.Getenv("FORM") == "wrong" {
			return client.Incr(msg.Context(), key).Err()
		}
		return client.Set(msg.Context(), key, 1, 0).Err()
	})
	check(router.Run(context.Background()))
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
