import java.io.IOException;
import java.net.URI;
import java.net.URLConnection;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.errors.RebalanceInProgressException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.StringDeserializer;

/** Consumers on Kafka's own client: Worker right|executor */
public final class Worker {
    public static void main(String[] arguments) {
        // With an executor, the next poll commits records that are still being processed.
        boolean usesExecutor = arguments[0].equals("executor");
        Executor executor = usesExecutor ? Executors.newSingleThreadExecutor() : Runnable::run;
        Map<String, Object> settings = Map.of(
            "bootstrap.servers", System.getenv("KAFKA_BOOTSTRAP_SERVERS"),
            "group.id", "payment",
            "enable.auto.commit", usesExecutor);
        var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new ByteArrayDeserializer());
        consumer.subscribe(List.of("orders"));
        while (true) {
            var records = consumer.poll(Duration.ofSeconds(1));
            records.forEach(record -> executor.execute(() -> charge(record)));
            if (!usesExecutor && !records.isEmpty()) commit(consumer);
        }
    }

    private static void commit(KafkaConsumer<?, ?> consumer) {
        try {
            consumer.commitSync();
        } catch (CommitFailedException | RebalanceInProgressException | RetriableException error) {
            System.err.println(error);
        }
    }

    private static void charge(ConsumerRecord<String, byte[]> record) {
        while (!tryToCharge(record)) LockSupport.parkNanos(Duration.ofMillis(500).toNanos());
    }

    private static boolean tryToCharge(ConsumerRecord<String, byte[]> record) {
        try {
            URI address = URI.create(System.getenv("REDELIVER_SERVICE_URL") + "/charges");
            URLConnection connection = address.toURL().openConnection();
            connection.setRequestProperty("Idempotency-Key", record.key());
            connection.setDoOutput(true);
            connection.getOutputStream().write(record.value());
            connection.getInputStream().close();
            return true;
        } catch (IOException error) {
            return false;
        }
    }
}
