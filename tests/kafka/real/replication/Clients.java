package redeliver.replication;

import static redeliver.replication.RealBroker.PARTITION;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.kafka.clients.producer.internals.BuiltInPartitioner;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.TransactionResult;
import org.apache.kafka.common.utils.internals.ProducerIdAndEpoch;
import org.apache.kafka.coordinator.transaction.InitProducerIdResult;
import org.apache.kafka.server.common.RequestLocal;
import org.apache.kafka.server.storage.log.FetchIsolation;
import org.apache.kafka.server.storage.log.FetchParams;
import org.apache.kafka.storage.internals.log.AppendOrigin;
import org.apache.kafka.storage.internals.log.VerificationGuard;

/** Producers and consumers of a cluster. model/replication/clients.h lists the commands. */
final class Clients {
    private record Batch(ProducerIdAndEpoch producer, int sequence, int count, boolean isTransactional) {}

    private static final class Client {
        String transactionalId;
        ProducerIdAndEpoch producer;
        ProducerIdAndEpoch previous;
        int nextSequence;
        final List<Batch> sent = new ArrayList<>();

        void become(ProducerIdAndEpoch next) {
            if (next.equals(producer)) return;
            previous = producer;
            producer = next;
            nextSequence = 0;
        }
    }

    final Cluster cluster;
    private final RealTransactions transactions;
    private final List<Client> clients = new ArrayList<>();
    private final Map<String, RealTransactions.Markers> lastMarkers = new HashMap<>();

    Clients(Command reset) throws IOException {
        cluster = new Cluster(reset);
        transactions = new RealTransactions(cluster.time);
        for (int number = 1; number <= 4; number++) {
            var client = new Client();
            client.transactionalId = "t" + (number + 1) / 2;
            client.previous = client.producer = new ProducerIdAndEpoch(100 + number, (short) 0);
            clients.add(client);
        }
    }

    String answer(Command command) throws IOException {
        return switch (command.name()) {
            case "key" -> "partition "
                    + BuiltInPartitioner.partitionForKey(
                            command.word(1).getBytes(StandardCharsets.UTF_8), command.number(2));
            case "sleep" -> sleep(command.number(1)) + transactions.describePending();
            case "produce", "send", "write", "resend", "marker", "acked", "consume" -> {
                RealBroker broker = cluster.broker(command.number(1));
                yield orError(() -> toBroker(broker, command)) + " | " + Descriptions.of(broker);
            }
            case "bump", "init", "exhaust", "add", "offsets", "verify", "end", "written" ->
                toCoordinator(clients.get(command.number(1) - 1), command) + transactions.describePending();
            default -> cluster.answer(command);
        };
    }

    private static String orError(Supplier<String> request) {
        try {
            return request.get();
        } catch (ApiException refusal) {
            return Errors.forException(refusal).name();
        }
    }

    /** The mock scheduler runs a task at the end of a sleep, so stop whenever the coordinator's scan is due. */
    private String sleep(long ms) {
        int before = transactions.pending.size();
        while (ms > 0) {
            long step = Math.min(ms, 10_000 - cluster.time.milliseconds() % 10_000);
            cluster.time.sleep(step);
            ms -= step;
        }
        return transactions.pending.size() > before ? "timed-out" : "done";
    }

    private String toBroker(RealBroker broker, Command command) {
        switch (command.name()) {
            case "produce":
                return append(broker, new Batch(ProducerIdAndEpoch.NONE, -1, command.number(3), false),
                        command.number(2), null);
            case "acked":
                var outcome =
                        broker.hosted().checkEnoughReplicasReachOffset(broker.log.logEndOffset() - command.number(2));
                return outcome._2() == Errors.NONE && !(Boolean) outcome._1() ? "waits" : outcome._2().name();
            case "consume": return consume(broker, command);
            default: break;
        }
        Client client = clients.get(command.number(2) - 1);
        if (command.name().equals("marker")) return writeMarker(broker, client.transactionalId);
        if (command.name().equals("resend")) {
            int at = client.sent.size() - 1 - command.number(3);
            return at < 0 ? "nothing" : append(broker, client.sent.get(at), -1, client.transactionalId);
        }
        int sequence = DefaultRecordBatch.incrementSequence(client.nextSequence, command.number(3));
        var batch = new Batch(client.producer, sequence, command.number(4), command.name().equals("write"));
        client.nextSequence = DefaultRecordBatch.incrementSequence(sequence, batch.count());
        client.sent.add(batch);
        return append(broker, batch, -1, client.transactionalId);
    }

    private String append(RealBroker broker, Batch batch, int acks, String transactionalId) {
        var producer = batch.producer();
        var guard = VerificationGuard.SENTINEL;
        if (batch.isTransactional()) {
            guard = broker.hosted().maybeStartTransactionVerification(
                    producer.producerId, batch.sequence(), producer.epoch, false);
            if (guard != VerificationGuard.SENTINEL) {
                transactions.verify(transactionalId, producer, PARTITION).maybeThrow();
            }
        }
        var each = new SimpleRecord[batch.count()];
        Arrays.fill(each, new SimpleRecord(cluster.time.milliseconds(), new byte[0]));
        var records = batch.isTransactional()
                ? MemoryRecords.withTransactionalRecords(
                        Compression.NONE, producer.producerId, producer.epoch, batch.sequence(), each)
                : MemoryRecords.withIdempotentRecords(
                        Compression.NONE, producer.producerId, producer.epoch, batch.sequence(), each);
        return append(broker, records, AppendOrigin.CLIENT, acks, guard);
    }

    private static String append(
            RealBroker broker, MemoryRecords records, AppendOrigin from, int acks, VerificationGuard guard) {
        long end = broker.log.logEndOffset();
        var at = broker.hosted().appendRecordsToLeader(records, from, acks, RequestLocal.noCaching(), guard, (short) 1);
        return (broker.log.logEndOffset() > end ? "appended " : "duplicate ") + at.firstOffset() + "-"
                + (at.lastOffset() + 1);
    }

    private String writeMarker(RealBroker broker, String id) {
        var markers = transactions.pending.getOrDefault(id, lastMarkers.get(id));
        if (markers == null || !markers.partitions().contains(PARTITION)) return "nothing";
        var type = markers.result() == TransactionResult.COMMIT ? ControlRecordType.COMMIT : ControlRecordType.ABORT;
        var records = MemoryRecords.withEndTransactionMarker(cluster.time.milliseconds(), markers.producer().producerId,
                markers.producer().epoch, new EndTransactionMarker(type, 1));
        return append(broker, records, AppendOrigin.COORDINATOR, -1, VerificationGuard.SENTINEL);
    }

    private String consume(RealBroker broker, Command command) {
        var isolation = command.word(4).equals("committed") ? FetchIsolation.TXN_COMMITTED
                : FetchIsolation.HIGH_WATERMARK;
        int maxBytes = cluster.maxBytes(command.word(3));
        var params = new FetchParams(FetchRequest.CONSUMER_REPLICA_ID, -1, 0, 1, maxBytes, isolation, Optional.empty());
        var wanted = new FetchRequest.PartitionData(broker.log.topicId().get(),
                broker.log.logEndOffset() - command.number(2), 0, maxBytes, Optional.empty());
        var data = broker.hosted().fetchRecords(
                params, wanted, cluster.time.milliseconds(), maxBytes, true, true).fetchedData();
        var records = RealFetcher.inMemory(data.records);
        // Kafka may also list transactions that start after the last record. They mean nothing to the consumer.
        long end = records.lastBatch().map(batch -> batch.nextOffset()).orElse(0L);
        String aborted = Descriptions.joined(data.abortedTransactions.orElse(List.of()).stream()
                .filter(each -> each.firstOffset() < end)
                .map(each -> each.producerId() + "@" + each.firstOffset()));
        return Descriptions.of(records) + (aborted.isEmpty() ? "" : " aborted " + aborted);
    }

    /** A group stands for its partition of the offsets topic. */
    private static TopicPartition target(String kind, int number) {
        return new TopicPartition(kind.equals("group") ? "group" : PARTITION.topic(), number);
    }

    private String toCoordinator(Client client, Command command) {
        String id = client.transactionalId;
        switch (command.name()) {
            case "bump":
                client.become(new ProducerIdAndEpoch(
                        client.producer.producerId, (short) Math.min(client.producer.epoch + 1, Short.MAX_VALUE)));
                return "done";
            case "init":
                var current = Map.of("bump", client.producer, "retry", client.previous).get(command.word(3));
                boolean hasId = !command.word(3).equals("idempotent");
                return adopt(client, transactions.init(hasId ? id : null, command.number(2), current));
            case "exhaust":
                var result = transactions.init(id, 60_000, null);
                if (result.error() == Errors.NONE && result.producerEpoch() < 32_765) {
                    transactions.setEpoch(id, (short) 32_764);
                    result = transactions.init(id, 60_000, null);
                }
                return adopt(client, result);
            case "add": return transactions.add(id, client.producer, target("partition", command.number(2))).name();
            case "offsets": return transactions.add(id, client.producer, target("group", command.number(2))).name();
            case "verify":
                return transactions.verify(id, client.producer, target(command.word(2), command.number(3))).name();
            case "end":
                var outcome = TransactionResult.forId(command.word(2).equals("commit"));
                return transactions.end(id, client.producer, outcome).name();
            default:
                if (!transactions.pending.containsKey(id)) return "nothing";
                lastMarkers.put(id, transactions.pending.get(id));
                transactions.markersWritten(id);
                return "done";
        }
    }

    private static String adopt(Client client, InitProducerIdResult result) {
        if (result.error() != Errors.NONE) return result.error().name();
        var producer = new ProducerIdAndEpoch(result.producerId(), result.producerEpoch());
        String how = producer.equals(client.producer) ? "repeated " : producer.epoch == 0 ? "new-id " : "new-epoch ";
        client.become(producer);
        return how + producer.producerId + "/" + producer.epoch;
    }
}
