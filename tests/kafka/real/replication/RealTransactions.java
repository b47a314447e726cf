package redeliver.replication;

import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import kafka.coordinator.transaction.TransactionCoordinator;
import kafka.coordinator.transaction.TransactionMarkerChannelManager;
import kafka.coordinator.transaction.TransactionStateManager;
import kafka.server.ReplicaManager;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ProduceResponse;
import org.apache.kafka.common.requests.TransactionResult;
import org.apache.kafka.common.utils.internals.LogContext;
import org.apache.kafka.common.utils.internals.ProducerIdAndEpoch;
import org.apache.kafka.coordinator.transaction.InitProducerIdResult;
import org.apache.kafka.coordinator.transaction.TransactionConfig;
import org.apache.kafka.coordinator.transaction.TransactionMetadata;
import org.apache.kafka.coordinator.transaction.TxnTransitMetadata;
import org.apache.kafka.metadata.MetadataCache;
import org.apache.kafka.server.common.FinalizedFeatures;
import org.apache.kafka.server.common.MetadataVersion;
import org.apache.kafka.server.common.RequestLocal;
import org.apache.kafka.server.common.TransactionVersion;
import org.apache.kafka.server.util.MockTime;
import org.mockito.Mockito;
import scala.Function1;
import scala.Option;
import scala.jdk.javaapi.CollectionConverters;
import scala.runtime.BoxedUnit;

/** Kafka's transaction coordinator at transaction.version 1. Writes to its own log succeed at once. */
final class RealTransactions {
    record Markers(TransactionResult result, ProducerIdAndEpoch producer, Set<TopicPartition> partitions,
            TxnTransitMetadata completed) {}

    private static final RequestLocal LOCAL = RequestLocal.noCaching();
    private static final int COORDINATOR_EPOCH = 1;

    final Map<String, Markers> pending = new TreeMap<>();
    private final TransactionStateManager states;
    private final TransactionCoordinator coordinator;

    @SuppressWarnings("unchecked")
    RealTransactions(MockTime time) {
        var log = RealFetcher.mock(ReplicaManager.class, call -> switch (call.getMethod().getName()) {
            case "topicIdPartition" -> new TopicIdPartition(new Uuid(5, 5), call.getArgument(0));
            case "appendRecords" -> {
                var written = new HashMap<Object, Object>();
                CollectionConverters.asJava((scala.collection.Map<Object, Object>) call.getArgument(4))
                        .forEach((partition, records) ->
                                written.put(partition, new ProduceResponse.PartitionResponse(Errors.NONE)));
                ((Function1<Object, Object>) call.getArgument(5)).apply(written);
                yield null;
            }
            default -> Mockito.RETURNS_DEFAULTS.answer(call);
        });
        var features =
                FinalizedFeatures.of(MetadataVersion.latestProduction(), Map.of("transaction.version", (short) 1), 0);
        var metadata = RealFetcher.mock(MetadataCache.class, call ->
                call.getMethod().getName().equals("features") ? features : null);
        var toLeaders = RealFetcher.mock(TransactionMarkerChannelManager.class, call -> {
            if (!call.getMethod().getName().equals("addTxnMarkersToSend")) return Mockito.RETURNS_DEFAULTS.answer(call);
            TransactionMetadata decided = call.getArgument(2);
            var producer = new ProducerIdAndEpoch(decided.producerId(), decided.producerEpoch());
            pending.put(decided.transactionalId(),
                    new Markers(
                            call.getArgument(1), producer, Set.copyOf(decided.topicPartitions()), call.getArgument(3)));
            return null;
        });
        var config = new TransactionConfig();
        var nextId = new AtomicLong();
        states = new TransactionStateManager(1, time.scheduler, log, metadata, config, time, new Metrics());
        coordinator =
                new TransactionCoordinator(config, time.scheduler, () -> nextId::getAndIncrement, states, toLeaders,
                time, new LogContext());
        coordinator.startup(() -> 1, false);
        states.addLoadedTransactionsToCache(0, COORDINATOR_EPOCH, new ConcurrentHashMap<>());
    }

    /** Makes a call that answers through a callback, and returns the answer. */
    private static <T> T answerOf(Consumer<Function1<T, BoxedUnit>> call) {
        var answer = new AtomicReference<T>();
        call.accept(value -> {
            answer.set(value);
            return BoxedUnit.UNIT;
        });
        return answer.get();
    }

    InitProducerIdResult init(String id, int timeoutMs, ProducerIdAndEpoch current) {
        return answerOf(reply ->
                coordinator.handleInitProducerId(id, timeoutMs, false, false, Option.apply(current), reply, LOCAL));
    }

    /** Saves thousands of calls of `init`. */
    void setEpoch(String id, short epoch) {
        states.getTransactionState(id).toOption().get().get().transactionMetadata().setProducerEpoch(epoch);
    }

    Errors add(String id, ProducerIdAndEpoch producer, TopicPartition partition) {
        return answerOf(reply -> coordinator.handleAddPartitionsToTransaction(id, producer.producerId, producer.epoch,
                Set.of(partition), reply, TransactionVersion.TV_0, LOCAL));
    }

    Errors verify(String id, ProducerIdAndEpoch producer, TopicPartition partition) {
        Errors error = answerOf(reply -> coordinator.handleVerifyPartitionsInTransaction(id, producer.producerId,
                producer.epoch, Set.of(partition), result -> reply.apply(Errors.forCode(result.topicResults()
                        .find(partition.topic()).resultsByPartition().find(
                                partition.partition()).partitionErrorCode()))));
        // A broker's AddPartitionsToTxnManager translates these two for clients of this version.
        return switch (error) {
            case PRODUCER_FENCED -> Errors.INVALID_PRODUCER_EPOCH;
            case TRANSACTION_ABORTABLE -> Errors.INVALID_TXN_STATE;
            default -> error;
        };
    }

    Errors end(String id, ProducerIdAndEpoch producer, TransactionResult result) {
        return answerOf(reply -> coordinator.handleEndTransaction(id, producer.producerId, producer.epoch, result,
                TransactionVersion.TV_0, (error, newId, newEpoch) -> reply.apply(error), LOCAL));
    }

    void markersWritten(String id) {
        states.appendTransactionToLog(id, COORDINATOR_EPOCH, pending.remove(id).completed(), error -> BoxedUnit.UNIT,
                error -> false, LOCAL);
    }

    String describePending() {
        var text = new StringBuilder();
        pending.forEach((id, markers) ->
                text.append(" | " + id + " " + markers.result() + " " + markers.producer().producerId
                + "/" + markers.producer().epoch + " to=" + Descriptions.joined(markers.partitions().stream()
                        .sorted(Comparator.comparing(TopicPartition::toString)))));
        return text.toString();
    }
}
