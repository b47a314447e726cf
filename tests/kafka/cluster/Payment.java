package cluster;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.serialization.StringDeserializer;

/** A consumer that prints each order that it charges. At order 2 it waits between its two steps to be killed. */
public final class Payment {
    static final String WAITS = "waits";

    private Payment() {}

    /** The group has the name of the topic. */
    static KafkaConsumer<String, String> consumer(String servers, String topic) {
        return new KafkaConsumer<>(
                Map.of("bootstrap.servers", servers, "group.id", topic, "enable.auto.commit", "false",
                        "auto.offset.reset", "earliest", "max.poll.records", "1", "session.timeout.ms", "6000",
                        "heartbeat.interval.ms", "500"),
                new StringDeserializer(), new StringDeserializer());
    }

    /** The arguments are the servers, the topic, and whether it commits before the work. */
    public static void main(String[] arguments) throws InterruptedException {
        var consumer = consumer(arguments[0], arguments[1]);
        consumer.subscribe(List.of(arguments[1]));
        boolean commitsFirst = Boolean.parseBoolean(arguments[2]);
        while (true) {
            for (var order : consumer.poll(Duration.ofSeconds(1))) {
                Runnable work = () -> System.out.println(order.value());
                Runnable commit = consumer::commitSync;
                (commitsFirst ? commit : work).run();
                if (order.value().equals("order-2")) {
                    System.out.println(WAITS);
                    Thread.sleep(Long.MAX_VALUE);
                }
                (commitsFirst ? work : commit).run();
            }
        }
    }
}
