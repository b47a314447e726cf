package redeliver.replication;

import static redeliver.replication.RealBroker.PARTITION;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import kafka.server.FailedPartitions;
import kafka.server.InitialFetchState;
import kafka.server.KafkaConfig;
import kafka.server.ReplicaAlterLogDirsManager;
import kafka.server.ReplicaFetcherThread;
import kafka.server.ReplicaManager;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderPartition;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData.EpochEndOffset;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.FileRecords;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Records;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.server.LeaderEndPoint;
import org.apache.kafka.server.PartitionFetchState;
import org.apache.kafka.server.ReplicaFetch;
import org.apache.kafka.server.ResultWithPartitions;
import org.apache.kafka.server.common.OffsetAndEpoch;
import org.apache.kafka.server.network.BrokerEndPoint;
import org.apache.kafka.server.quota.ReplicaQuota;
import org.apache.kafka.server.storage.log.FetchIsolation;
import org.apache.kafka.server.storage.log.FetchParams;
import org.mockito.MockMakers;
import org.mockito.Mockito;
import org.mockito.stubbing.Answer;
import scala.Option;
import scala.jdk.javaapi.CollectionConverters;

/** Runs single rounds of Kafka's ReplicaFetcherThread, and stands in for the network to the leader. */
final class RealFetcher implements LeaderEndPoint {
    /** A follower's request, which the network may deliver again. */
    record Request(RealBroker leader, int follower, long brokerEpoch, FetchRequest.PartitionData partition) {
        FetchResponseData.PartitionData serve(Time time) {
            var answer = new FetchResponseData.PartitionData();
            var params =
                    new FetchParams(follower, brokerEpoch, 0, 1, 1 << 20, FetchIsolation.LOG_END, Optional.empty());
            try {
                var read = leader.hosted().fetchRecords(
                        params, partition, time.milliseconds(), partition.maxBytes, true, true);
                read.divergingEpoch().ifPresent(answer::setDivergingEpoch);
                return answer.setRecords(inMemory(read.fetchedData().records))
                        .setHighWatermark(read.highWatermark())
                        .setLogStartOffset(read.logStartOffset());
            } catch (ApiException refusal) {
                return answer.setErrorCode(Errors.forException(refusal).code());
            }
        }
    }

    private final FailedPartitions failed = new FailedPartitions();
    private final ReplicaFetcherThread thread;
    private Time time;
    private RealBroker follower;
    private RealBroker leader;
    private int maxBytes;
    private boolean sendsEpoch;
    private boolean losesAnswer;
    Request lastRequest;
    FetchResponseData.PartitionData lastAnswer;

    RealFetcher() {
        var otherDisks = mock(ReplicaAlterLogDirsManager.class, call -> null);
        var manager = mock(ReplicaManager.class, call -> switch (call.getMethod().getName()) {
            case "localLogOrException" -> follower.log;
            case "getPartitionOrException" -> follower.partition;
            case "localLog" -> Option.apply(follower.log);
            case "brokerTopicStats" -> RealBroker.STATS;
            case "replicaAlterLogDirsManager" -> otherDisks;
            default -> Mockito.RETURNS_DEFAULTS.answer(call);
        });
        var config = new KafkaConfig(Map.of(
                "process.roles", "broker",
                "node.id", "1",
                "controller.quorum.voters", "9@127.0.0.1:1",
                "controller.listener.names", "CONTROLLER",
                "replica.fetch.backoff.ms", "0"), false);
        var quota = mock(ReplicaQuota.class, Mockito.RETURNS_DEFAULTS);
        thread = new ReplicaFetcherThread("fetcher", this, config, failed, manager, quota, "");
    }

    /** A subclass is much quicker to make than Mockito's default, which rewrites the class itself. */
    static <T> T mock(Class<T> type, Answer<?> answer) {
        return Mockito.mock(
                type, Mockito.withSettings().mockMaker(MockMakers.SUBCLASS).stubOnly().defaultAnswer(answer));
    }

    static MemoryRecords inMemory(Records records) {
        if (!(records instanceof FileRecords file)) return (MemoryRecords) records;
        ByteBuffer bytes = ByteBuffer.allocate(file.sizeInBytes());
        try {
            file.readInto(bytes, 0);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
        return MemoryRecords.readableRecords(bytes);
    }

    void fetchOnce(
            Time time, RealBroker follower, RealBroker leader, int maxBytes, boolean sendsEpoch, boolean losesAnswer) {
        this.time = time;
        this.follower = follower;
        this.leader = leader;
        this.maxBytes = maxBytes;
        this.sendsEpoch = sendsEpoch;
        this.losesAnswer = losesAnswer;
        lastAnswer = null;
        var start = new InitialFetchState(follower.partition.topicId(), brokerEndPoint(),
                follower.partition.getLeaderEpoch(), follower.log.logEndOffset());
        thread.addPartitions(CollectionConverters.asScala(Map.of(PARTITION, start)));
        thread.doWork();
        thread.removePartitions(CollectionConverters.asScala(Set.of(PARTITION)));
        // The thread catches every exception, and only logs it.
        if (lastAnswer == null || (failed.contains(PARTITION) && lastAnswer.errorCode() == 0)) {
            throw new IllegalStateException("the fetcher has given up the partition");
        }
    }

    public ResultWithPartitions<Optional<ReplicaFetch>> buildFetch(Map<TopicPartition, PartitionFetchState> states) {
        PartitionFetchState state = states.get(PARTITION);
        var wanted = new FetchRequest.PartitionData(state.topicId().get(), state.fetchOffset(),
                follower.log.logStartOffset(), maxBytes, Optional.of(state.currentLeaderEpoch()),
                sendsEpoch ? state.lastFetchedEpoch() : Optional.empty());
        lastRequest = new Request(leader, follower.id, follower.epoch, wanted);
        return new ResultWithPartitions<>(Optional.of(new ReplicaFetch(Map.of(PARTITION, wanted), null)), Set.of());
    }

    public Map<TopicPartition, FetchResponseData.PartitionData> fetch(FetchRequest.Builder unused) {
        lastAnswer = lastRequest.serve(time);
        return losesAnswer ? Map.of() : Map.of(PARTITION, lastAnswer);
    }

    public OffsetAndEpoch fetchEarliestOffset(TopicPartition partition, int epoch) {
        return new OffsetAndEpoch(leader.log.logStartOffset(), epoch);
    }

    public OffsetAndEpoch fetchLatestOffset(TopicPartition partition, int epoch) {
        return new OffsetAndEpoch(leader.log.logEndOffset(), epoch);
    }

    public boolean isTruncationOnFetchSupported() {
        return true;
    }

    public BrokerEndPoint brokerEndPoint() {
        return new BrokerEndPoint(0, "127.0.0.1", 1);
    }

    public void initiateClose() {}

    public void close() {}

    public Map<TopicPartition, EpochEndOffset> fetchEpochEndOffsets(Map<TopicPartition, OffsetForLeaderPartition> all) {
        throw new UnsupportedOperationException("a fetch finds the divergence");
    }

    public OffsetAndEpoch fetchEarliestLocalOffset(TopicPartition partition, int epoch) {
        throw new UnsupportedOperationException("there is no tiered storage");
    }

    public OffsetAndEpoch fetchEarliestPendingUploadOffset(TopicPartition partition, int epoch) {
        throw new UnsupportedOperationException("there is no tiered storage");
    }
}
