package redeliver.replication;

import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledFuture;
import kafka.cluster.DelayedOperations;
import kafka.cluster.Partition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.controller.RealController.Image;
import org.apache.kafka.metadata.LeaderAndIsr;
import org.apache.kafka.metadata.MetadataCache;
import org.apache.kafka.metadata.PartitionRegistration;
import org.apache.kafka.server.common.TopicIdPartition;
import org.apache.kafka.server.partition.AlterPartitionListener;
import org.apache.kafka.server.partition.AlterPartitionManager;
import org.apache.kafka.server.util.Scheduler;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.apache.kafka.storage.internals.log.LogDirFailureChannel;
import org.apache.kafka.storage.internals.log.LogSegment;
import org.apache.kafka.storage.internals.log.ProducerStateManagerConfig;
import org.apache.kafka.storage.internals.log.UnifiedLog;
import org.apache.kafka.storage.log.metrics.BrokerTopicStats;
import scala.Option;

/** One broker's copy of a partition: Kafka's Partition on Kafka's log, in real files. */
final class RealBroker {
    static final TopicPartition PARTITION = new TopicPartition("orders", 0);
    static final BrokerTopicStats STATS = new BrokerTopicStats();

    /** An AlterPartition request, and where its answer goes. */
    record Proposal(LeaderAndIsr change, CompletableFuture<LeaderAndIsr> answer) {}

    /** Runs single tasks at once. Periodic tasks and background flushes are the script's business. */
    private static final Scheduler SCHEDULER = new Scheduler() {
        public void startup() {}

        public void shutdown() {}

        public void resizeThreadPool(int size) {}

        public ScheduledFuture<?> schedule(String name, Runnable task, long delayMs, long periodMs) {
            if (periodMs < 0 && !name.equals("flush-log")) task.run();
            return null;
        }
    };

    final int id;
    long epoch;  // It is -1 from a crash until the broker has registered.
    Partition partition;
    UnifiedLog log;
    Image image;  // It is null until the broker has learned one.

    private final Path folder;
    private final Time time;
    private final Uuid topicId;
    private final Map<String, String> settings;
    private Proposal proposal;
    private long checkpointedHighWatermark = 0;

    RealBroker(int id, Path parent, Time time, Uuid topicId, Map<String, String> settings) throws IOException {
        this.id = id;
        this.epoch = id;
        this.folder = parent.resolve(id + "/" + PARTITION);
        this.time = time;
        this.topicId = topicId;
        this.settings = settings;
        start(0, 0);
    }

    private void start(long startOffset, long recoveryPoint) throws IOException {
        log = UnifiedLog.create(folder.toFile(), new LogConfig(settings), startOffset, recoveryPoint, SCHEDULER, STATS,
                time, 900_000, new ProducerStateManagerConfig(86_400_000, true), 600_000, new LogDirFailureChannel(1),
                false, Optional.of(topicId));
        log.updateHighWatermark(checkpointedHighWatermark);
        var listener = standIn(AlterPartitionListener.class);
        var waitingRequests = new DelayedOperations(Option.apply(topicId), PARTITION, null, null, null, null) {
            public void checkAndCompleteAll() {}

            public int numDelayedDelete() {
                return 0;
            }
        };
        var toController = new AlterPartitionManager() {
            public void start() {}

            public void shutdown() {}

            public CompletableFuture<LeaderAndIsr> submit(TopicIdPartition which, LeaderAndIsr change) {
                proposal = new Proposal(change, new CompletableFuture<>());
                return proposal.answer();
            }
        };
        // Partition truncates through the LogManager, which only passes the call on to the log.
        partition = new Partition(PARTITION, 30_000, id, () -> epoch, time, listener, waitingRequests, metadataCache(),
                null, toController, Option.apply(topicId)) {
            public void truncateTo(long offset, boolean isFuture) {
                RealBroker.this.log.truncateTo(offset);
            }

            public void truncateFullyAndStartAt(long offset, boolean isFuture, Optional<Long> logStart) {
                RealBroker.this.log.truncateFullyAndStartAt(offset, logStart);
            }
        };
        partition.setLog(log, false);
    }

    private static <T> T standIn(Class<T> type) {
        return type.cast(
                Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (self, call, with) -> null));
    }

    private MetadataCache metadataCache() {
        Class<?>[] types = {MetadataCache.class};
        return (MetadataCache) Proxy.newProxyInstance(types[0].getClassLoader(), types, (self, call, with) -> {
            var broker = image.brokers().get((Integer) with[0]);
            return switch (call.getName()) {
                case "isBrokerFenced" -> broker.fenced();
                case "isBrokerShuttingDown" -> broker.inControlledShutdown();
                case "getAliveBrokerEpoch" -> broker.fenced() ? Optional.empty() : Optional.of(broker.epoch());
                default -> throw new UnsupportedOperationException(call.getName());
            };
        });
    }

    /** What a request finds. A broker knows no partition until it has metadata. */
    Partition hosted() {
        if (image == null) throw new NotLeaderOrFollowerException();
        return partition;
    }

    int leader() {
        return image == null ? -1 : image.partitions().get(0).leader;
    }

    void learn(Image next, boolean truncatesToHighWatermark) {
        PartitionRegistration state = next.partitions().get(0);
        boolean hasChanged = image == null || !image.partitions().get(0).equals(state);
        image = next;
        if (!hasChanged) return;
        if (state.leader == id) {
            partition.makeLeader(state, false, null, Option.apply(topicId), Option.empty());
        } else {
            boolean isNewEpoch = partition.makeFollower(state, false, null, Option.apply(topicId), Option.empty());
            // Kafka 4.4 no longer has this step of versions before 0.11.
            if (truncatesToHighWatermark && isNewEpoch && state.leader != -1) log.truncateTo(log.highWatermark());
        }
    }

    /** The request that waits for the controller's answer, or null. */
    Proposal pending() {
        return partition.partitionState().isInflight() && !proposal.answer().isDone() ? proposal : null;
    }

    void checkpoint() {
        checkpointedHighWatermark = log.highWatermark();
    }

    /** Deletes the segments before the start of the log, and those that are older than `retentionMs`. */
    void deleteSegments(long retentionMs) throws IOException {
        // A follower would keep its last segment, and find records before the start of the log after a crash.
        if (log.logStartOffset() == log.logEndOffset() && log.activeSegment().size() > 0) log.roll();
        var withRetention = new HashMap<>(settings);
        withRetention.put("retention.ms", Long.toString(retentionMs));
        LogConfig before = log.updateConfig(new LogConfig(withRetention));
        log.deleteOldSegments();
        log.updateConfig(before);
    }

    long flushedOffset() {
        return Math.max(log.recoveryPoint(), log.logStartOffset());
    }

    /** Abandons the files as a killed process does, and lets Kafka recover the log from them. */
    void crash(boolean losesPower) throws IOException {
        var keptBytes = new HashMap<Path, Integer>();
        for (LogSegment segment : log.logSegments()) {
            var firstLost = segment.translateOffset(flushedOffset());
            if (losesPower && firstLost != null) keptBytes.put(segment.log().file().toPath(), firstLost.position);
            if (losesPower && segment.baseOffset() > flushedOffset()) keptBytes.put(segment.log().file().toPath(), -1);
        }
        log.closeQuietly();
        for (var file : keptBytes.entrySet()) {
            if (file.getValue() < 0) {
                Files.delete(file.getKey());
                continue;
            }
            try (var channel = FileChannel.open(file.getKey(), StandardOpenOption.WRITE)) {
                channel.truncate(file.getValue());
            }
        }
        epoch = -1;
        image = null;
        start(log.logStartOffset(), log.recoveryPoint());
    }
}
