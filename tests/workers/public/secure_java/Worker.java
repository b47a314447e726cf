import java.net.URI;
import java.net.URLConnection;
import java.sql.DriverManager;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.serialization.StringDeserializer;

/** Like ../../secure_worker.py, on Kafka's own client, and with URLConnection or JDBC for the effect. */
public final class Worker {
    public static void main(String[] arguments) throws Exception {
        URI broker = URI.create(arguments[0]);
        Map<String, Object> settings = new HashMap<>(Map.of(
            "bootstrap.servers", broker.getHost() + ":" + broker.getPort(),
            "group.id", "payment",
            "auto.offset.reset", "earliest",
            "enable.auto.commit", false));
        if (broker.getUserInfo() != null) {
            String[] login = broker.getUserInfo().split(":");
            settings.put("security.protocol", "SASL_SSL");
            settings.put("sasl.mechanism", login[0]);
            settings.put("sasl.jaas.config", "org.apache.kafka.common.security.scram.ScramLoginModule required "
                + "username=\"shop\" password=\"" + login[1] + "\";");
        }
        var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
        consumer.subscribe(List.of("orders"));
        while (true) {
            var records = consumer.poll(Duration.ofSeconds(1));
            for (var record : records) record(arguments[1], record.value());
            if (!records.isEmpty()) consumer.commitSync();
        }
    }

    private static void record(String effect, String order) throws Exception {
        if (effect.startsWith("http")) {
            URLConnection connection = URI.create(effect).toURL().openConnection();
            connection.setDoOutput(true);
            connection.getOutputStream().write(order.getBytes());
            connection.getInputStream().close();
            return;
        }
        try (var database = DriverManager.getConnection("jdbc:" + effect)) {
            var statement = database.prepareStatement("insert into paid values (?)");
            statement.setString(1, order);
            statement.execute();
        }
    }
}
