import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import org.springframework.dao.DataAccessException;
import org.springframework.data.domain.Range;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.data.redis.connection.stream.*;
import org.springframework.data.redis.core.StringRedisTemplate;
import org.springframework.data.redis.stream.StreamMessageListenerContainer;
import org.springframework.data.redis.stream.StreamMessageListenerContainer.StreamReadRequest;

/**
 * A Spring Data Redis stream listener that marks each order as paid. With FORM=wrong it keeps the
 * container's default: the first exception cancels the subscription, and the process lives on.
 */
public record Worker(StringRedisTemplate redis, String name) {
    static final String STREAM = "orders", GROUP = "payments";
    static final Duration MIN_IDLE = Duration.ofSeconds(30);

    public static void main(String[] args) throws InterruptedException {
        var factory = new LettuceConnectionFactory(
                LettuceConnectionFactory.createRedisConfiguration(System.getenv("REDIS_URL")));
        factory.start();
        var worker = new Worker(new StringRedisTemplate(factory), args[0]);
        try {
            worker.redis.opsForStream().createGroup(STREAM, ReadOffset.from("0"), GROUP);
        } catch (DataAccessException error) {
            if (!error.getMostSpecificCause().toString().contains("BUSYGROUP")) throw error;
        }

        var request = StreamReadRequest.builder(StreamOffset.create(STREAM, ReadOffset.lastConsumed()))
                .consumer(Consumer.from(GROUP, worker.name))
                .autoAcknowledge(false)
                .errorHandler(error -> {
                    System.err.println(error);
                    // The container has no back-off, and would spin during an outage.
                    LockSupport.parkNanos(Duration.ofSeconds(1).toNanos());
                });
        if (!"wrong".equals(System.getenv("FORM"))) request.cancelOnError(error -> false);
        var container = StreamMessageListenerContainer.create(factory);
        container.register(request.build(), worker::pay);
        container.start();

        while (true) {
            Thread.sleep(5000);
            try {
                worker.claimPending();
            } catch (DataAccessException error) {
                System.err.println(error);
            }
        }
    }

    void pay(MapRecord<String, String, String> message) {
        int cents = Integer.parseInt(message.getValue().get("cents"));
        if (cents > 0) redis.opsForValue().set("paid:" + message.getValue().get("order"), "1");
        redis.opsForStream().acknowledge(GROUP, message);
    }

    /** Retries pending messages, which the container never does, and sets malformed ones aside. */
    void claimPending() {
        var streams = redis.<String, String>opsForStream();
        for (var pending : streams.pending(STREAM, GROUP, Range.unbounded(), 100)) {
            for (var message : streams.claim(STREAM, GROUP, name, MIN_IDLE, pending.getId())) {
                try {
                    pay(message);
                } catch (NumberFormatException malformed) {
                    streams.add("orders:dead", message.getValue());
                    streams.acknowledge(GROUP, message);
                }
            }
        }
    }
}
