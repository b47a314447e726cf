package cluster;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Stories of the order system on real brokers. For each promise that it checks, it prints a line `STORY PROMISE
 * held|violated DETAILS`. It decides nothing: check.py compares the lines with the simulation.
 */
public final class Stories {
    private final RealCluster cluster;

    /** One story's topic and producer, and what the producer was told. */
    private final class Story {
        final String name;
        final KafkaProducer<String, String> producer;
        final List<String> acknowledged = new ArrayList<>();
        final List<String> rejected = new ArrayList<>();
        private Future<?> answer;
        private int orders = 0;

        /** Starts with one order that all three replicas have. */
        Story(String name, int minInsyncReplicas, boolean isUnclean, Map<String, String> settings) throws Exception {
            this.name = name;
            cluster.createTopic(name, minInsyncReplicas, isUnclean);
            var all = new HashMap<String, Object>(settings);
            all.put("bootstrap.servers", cluster.bootstrapServers);
            producer = new KafkaProducer<>(all, new StringSerializer(), new StringSerializer());
            send().awaitAnswer();
            cluster.await("the first order of " + name, () -> stored().contains("order-1"));
        }

        Story send() {
            answer = producer.send(new ProducerRecord<>(name, "order-" + ++orders));
            return this;
        }

        void awaitAnswer() throws Exception {
            try {
                answer.get();
                acknowledged.add("order-" + orders);
            } catch (ExecutionException failure) {
                if (!(failure.getCause() instanceof TimeoutException)) throw failure;
                rejected.add("order-" + orders);
            }
        }

        /** All that a consumer can read now. */
        List<String> stored() throws Exception {
            try (var consumer = Payment.consumer(cluster.bootstrapServers, name)) {
                var partition = new TopicPartition(name, 0);
                consumer.assign(List.of(partition));
                consumer.seek(partition, 0);
                long end = consumer.endOffsets(List.of(partition)).get(partition);
                var read = new ArrayList<String>();
                cluster.await("the records of " + name, () -> {
                    for (var order : consumer.poll(Duration.ofMillis(500))) read.add(order.value());
                    return consumer.position(partition) >= end;
                });
                return read;
            }
        }

        /**
         * All that a consumer can read once the cluster has settled. An order counts as lost only if a later one
         * has become visible without it.
         */
        List<String> storedInTheEnd() throws Exception {
            cluster.await("the full ISR of " + name, () -> cluster.isrSize(name) == 3);
            cluster.await("a last write to " + name, () ->
                    producer.send(new ProducerRecord<>(name, "end")).get() != null);
            cluster.await("the last record of " + name, () -> stored().contains("end"));
            return stored().stream().filter(order -> !order.equals("end")).toList();
        }

        /** Reports on the promises, if the consumers have charged these orders. */
        void report(List<String> charged) {
            String details = "acknowledged " + acknowledged + ", rejected " + rejected + ", charged " + charged;
            Map.of("charged_none_lost", charged.containsAll(acknowledged),
                            "charged_at_most_once", new HashSet<>(charged).size() == charged.size(),
                            "rejected_orders_are_not_paid", rejected.stream().noneMatch(charged::contains))
                    .forEach((promise, held) ->
                            System.out.println(name + " " + promise + (held ? " held " : " violated ") + details));
            producer.close(Duration.ZERO);
        }
    }

    private Stories(RealCluster cluster) {
        this.cluster = cluster;
    }

    /** The followers are stopped for less than their session, so they stay in the ISR. */
    private void killTheLeaderBeforeItReplicates() throws Exception {
        var leaderOnly = new Story("acks-1", 2, false, Map.of("acks", "1"));
        var all = new Story("acks-all", 2, false, Map.of("acks", "all"));
        cluster.stopFollowers();
        all.send();
        leaderOnly.send().awaitAnswer();
        // If the leader were to acknowledge the other order too, it would have the time for that.
        Thread.sleep(500);
        cluster.kill(1);
        cluster.resumeFollowers();
        for (Story story : List.of(leaderOnly, all)) {
            cluster.await("a new leader of " + story.name, () -> cluster.leader(story.name) > 1);
        }
        all.awaitAnswer();
        cluster.start(1);
        for (Story story : List.of(leaderOnly, all)) story.report(story.storedInTheEnd());
    }

    private void timeOutAfterTheAppend() throws Exception {
        var story = new Story("failed-send-is-delivered", 2, false,
                Map.of("retries", "0", "enable.idempotence", "false", "request.timeout.ms", "3000"));
        cluster.stopFollowers();
        story.send().awaitAnswer();
        cluster.resumeFollowers();
        story.report(story.storedInTheEnd());
    }

    private void killTheLastReplicaInTheIsr() throws Exception {
        var unclean = new Story("unclean-election", 1, true, Map.of());
        var clean = new Story("clean-election", 1, false, Map.of());
        cluster.stopFollowers();
        for (Story story : List.of(unclean, clean)) {
            cluster.await("an ISR of one in " + story.name, () -> cluster.isrSize(story.name) == 1);
            story.send().awaitAnswer();
        }
        cluster.kill(1);
        cluster.resumeFollowers();
        cluster.await("an unclean election", () -> cluster.leader(unclean.name) > 1);
        cluster.await("the partition to go offline", () -> cluster.leader(clean.name) == -1);
        Thread.sleep(3_000);
        if (cluster.leader(clean.name) != -1) throw new IllegalStateException("the partition has not stayed offline");
        cluster.start(1);
        for (Story story : List.of(unclean, clean)) story.report(story.storedInTheEnd());
    }

    private void killTheConsumer(String name, boolean commitsFirst) throws Exception {
        var story = new Story(name, 2, false, Map.of());
        story.send().awaitAnswer();
        story.send().awaitAnswer();
        var charged = new ArrayList<String>();
        Process first =
                RealCluster.java("cluster.Payment", cluster.bootstrapServers, name, Boolean.toString(commitsFirst))
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        first.inputReader().lines().takeWhile(line -> !line.equals(Payment.WAITS)).forEach(charged::add);
        RealCluster.signal(first, "9");
        try (var second = Payment.consumer(cluster.bootstrapServers, name)) {
            second.subscribe(List.of(name));
            cluster.await("the second consumer of " + name, () -> {
                for (var order : second.poll(Duration.ofMillis(500))) charged.add(order.value());
                return charged.contains("order-3");
            });
        }
        story.report(charged);
    }

    /** The argument is an empty folder. */
    public static void main(String[] arguments) {
        int status = 1;
        try {
            var stories = new Stories(new RealCluster(Path.of(arguments[0])));
            stories.killTheConsumer("crash-before-offset-commit", false);
            stories.killTheConsumer("commit-before-work", true);
            stories.timeOutAfterTheAppend();
            stories.killTheLeaderBeforeItReplicates();
            stories.killTheLastReplicaInTheIsr();
            status = 0;
        } catch (Exception failure) {
            failure.printStackTrace();
        } finally {
            ProcessHandle.current().children().forEach(ProcessHandle::destroyForcibly);
            System.exit(status);
        }
    }
}
