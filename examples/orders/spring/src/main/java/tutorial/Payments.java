package tutorial;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.http.MediaType;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.kafka.annotation.DltHandler;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.annotation.RetryableTopic;
import org.springframework.retry.annotation.Backoff;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.web.client.RestClient;

/** The payment consumer as tutorials teach it. It has bugs: see the README. */
@SpringBootApplication
public class Payments {
    record Order(String order, long cents) {}

    private final ObjectMapper json;
    private final JdbcTemplate database;
    private final RestClient provider;

    Payments(ObjectMapper json, JdbcTemplate database, RestClient.Builder http, @Value("${payments.url}") String url) {
        this.json = json;
        this.database = database;
        this.provider = http.baseUrl(url).build();
    }

    // The intent is to retry after 1 minute, and again after 10 minutes.
    @RetryableTopic(attempts = "3", backoff = @Backoff(delay = 60_000, multiplier = 10))
    @KafkaListener(topics = "orders", groupId = "payment")
    @Transactional
    public void onOrder(String value) throws JsonProcessingException {
        Order order = json.readValue(value, Order.class);
        if (order.cents() <= 0) {
            throw new IllegalArgumentException("the amount of " + order.order() + " is not positive");
        }
        int inserted = database.update(
                "insert into processed_messages (consumer, order_id) values ('payment', ?) on conflict do nothing",
                order.order());
        if (inserted == 0) {
            return;
        }
        provider.post().uri("/charges")
                .contentType(MediaType.APPLICATION_JSON)
                .body(value)
                .retrieve().toBodilessEntity();
    }

    @DltHandler
    public void onDeadLetter(String value) {
        System.err.println("dead letter: " + value);
    }

    public static void main(String[] arguments) {
        SpringApplication.run(Payments.class, arguments);
    }
}
