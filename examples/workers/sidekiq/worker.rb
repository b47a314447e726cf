# A Sidekiq worker with default timers. It marks each order as paid.
# With FORM=wrong it increments a counter, so a job that runs again pays twice.
#
# Sidekiq removes a job from Redis when it fetches the job. In both forms, a job is lost if its
# worker is killed before the payment, or if the reply to the fetch is lost.

require 'sidekiq'

# Sidekiq schedules retries in Redis, so it loses a job that fails during an outage. With these
# settings, a command waits more than two minutes for Redis to come back.
Sidekiq.configure_server do |config|
  config.redis = { reconnect_attempts: 30, reconnect_delay: 0.5, reconnect_delay_max: 5 }
end

class Pay
  include Sidekiq::Job

  def perform(order)
    key = "paid:#{order}"
    Sidekiq.redis { |redis| ENV['FORM'] == 'wrong' ? redis.incr(key) : redis.set(key, 1) }
  end
end
