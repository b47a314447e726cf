#!/bin/sh
# Builds the worker against a copy of asynq with shorter timers.
#
# asynq recovers the task of a dead worker after one to two minutes, and has no setting for that.
# The copy in vendor/ takes about 5 s. To test asynq unchanged, build with `go build -mod=mod` and
# pass `--patience 150` to test.sh.
set -eu
cd "$(dirname "$0")"
go mod vendor
asynq=vendor/github.com/hibiken/asynq
# A lease lasts 3 s, and the allowance for clock skew is 1 s.
sed -i 's/LeaseDuration = 30 /LeaseDuration = 3 /' $asynq/internal/rdb/rdb.go
sed -i 's/Add(-30 \* time.Second)/Add(-time.Second)/' $asynq/recoverer.go
# Heartbeats, repeats of failed acknowledgements and the search for expired leases run every second.
sed -i -E 's/(interval: +)(5 \* time.Second|1 \* time.Minute)/\1time.Second/' $asynq/server.go
go build
