#!/bin/sh
# Usage: ./test.sh right|wrong [redeliver options]
# Install first: apt-get install ruby-sidekiq
set -eu
cd "$(dirname "$0")"
export FORM="${1:?pass right or wrong}"
shift
exec redeliver test --publish 'ruby publish.rb {keys}' --effects-in 'paid:{}' \
    --accept library-faults.txt "$@" -- sidekiq --require ./worker.rb --concurrency 1
