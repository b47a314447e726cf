// An asynq worker that marks each order as paid.
// With FORM=wrong it increments a counter, so a task that runs again pays twice.
//
//	./worker                  processes tasks
//	./worker publish o-1 o-2  enqueues one task for each order
package main

import (
	"context"
	"log"
	"os"
	"time"

	"github.com/hibiken/asynq"
	"github.com/redis/go-redis/v9"
)

func main() {
	options, err := redis.ParseURL(os.Getenv("REDIS_URL"))
	check(err)
	client := redis.NewClient(options)

	if len(os.Args) > 1 && os.Args[1] == "publish" {
		queue := asynq.NewClientFromRedisClient(client)
		for _, order := range os.Args[2:] {
			// A task is retried 25 times by default.
			_, err := queue.Enqueue(asynq.NewTask("pay", []byte(order)))
			check(err)
		}
		return
	}

	mux := asynq.NewServeMux()
	mux.HandleFunc("pay", func(ctx context.Context, task *asynq.Task) error {
		key := "paid:" + string(task.Payload())
		if os.Getenv("FORM") == "wrong" {
			return client.Incr(ctx, key).Err()
		}
		return client.Set(ctx, key, 1, 0).Err()
	})

	// These timers are shortened for the test. build.sh shortens those that have no setting.
	server := asynq.NewServerFromRedisClient(client, asynq.Config{
		Concurrency:              1,
		TaskCheckInterval:        200 * time.Millisecond,
		DelayedTaskCheckInterval: 500 * time.Millisecond,
		RetryDelayFunc:           func(int, error, *asynq.Task) time.Duration { return time.Second },
	})
	check(server.Run(mux))
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
