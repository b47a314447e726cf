package groups;

import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.metadata.PartitionRecord;
import org.apache.kafka.common.metadata.TopicRecord;
import org.apache.kafka.common.network.ClientInformation;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.TransactionResult;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.common.utils.MockTime;
import org.apache.kafka.common.utils.internals.LogContext;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.common.runtime.CoordinatorResult;
import org.apache.kafka.coordinator.common.runtime.CoordinatorTimer;
import org.apache.kafka.coordinator.common.runtime.KRaftCoordinatorMetadataDelta;
import org.apache.kafka.coordinator.common.runtime.KRaftCoordinatorMetadataImage;
import org.apache.kafka.coordinator.common.runtime.MockCoordinatorExecutor;
import org.apache.kafka.coordinator.group.Group;
import org.apache.kafka.coordinator.group.GroupConfigManager;
import org.apache.kafka.coordinator.group.GroupCoordinatorConfig;
import org.apache.kafka.coordinator.group.GroupCoordinatorService;
import org.apache.kafka.coordinator.group.GroupCoordinatorShard;
import org.apache.kafka.coordinator.group.GroupMetadataManager;
import org.apache.kafka.coordinator.group.classic.ClassicGroup;
import org.apache.kafka.coordinator.group.classic.ClassicGroupMember;
import org.apache.kafka.coordinator.group.metrics.GroupCoordinatorMetrics;
import org.apache.kafka.coordinator.group.modern.share.ShareGroupConfig;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.MetadataProvenance;
import org.apache.kafka.timeline.SnapshotRegistry;
import org.objenesis.ObjenesisStd;

/**
 * Kafka's GroupCoordinatorShard with one group, `g`. This class stands in for the runtime around it: the
 * clock, the timer, and the offsets topic, where every write succeeds at once.
 */
final class Coordinator implements CoordinatorTimer<CoordinatorRecord> {
    static final String GROUP = "g";
    private static final GroupCoordinatorMetrics METRICS = new GroupCoordinatorMetrics();

    private record Timer(String key, long deadline, TimeoutOperation<CoordinatorRecord> operation) { }

    GroupCoordinatorShard shard;
    /** Kafka's member ids are random. These are the ids that the model gives the same members. */
    final Map<String, String> aliases = new HashMap<>();

    private final MockTime time = new MockTime(0, 1_000_000, 0);
    private final GroupCoordinatorConfig config;
    private final Map<String, Timer> timers = new HashMap<>();
    private final List<Consumer<GroupCoordinatorShard>> offsetsTopic = new ArrayList<>();
    private SnapshotRegistry snapshots;
    private MetadataImage image = MetadataImage.EMPTY;

    Coordinator(String initialDelay, String assignmentInterval) {
        config = GroupCoordinatorConfig.fromProps(Map.of(
            "group.initial.rebalance.delay.ms", initialDelay,
            "group.consumer.assignment.interval.ms", assignmentInterval,
            "group.consumer.migration.policy", "disabled",
            "offsets.retention.minutes", "4",
            "offsets.retention.check.interval.ms", "60000"));
        load();
    }

    /** Builds a new shard from the offsets topic, as the next coordinator does. */
    void load() {
        timers.clear();
        snapshots = new SnapshotRegistry(new LogContext());
        shard = new GroupCoordinatorShard.Builder(
                config, new GroupConfigManager(config, ShareGroupConfig.fromProps(Map.of())))
            .withAuthorizerPlugin(Optional.empty())
            .withLogContext(new LogContext())
            .withTime(time)
            .withTimer(this)
            .withExecutor(new MockCoordinatorExecutor<>())
            .withCoordinatorMetrics(METRICS)
            .withTopicPartition(new TopicPartition("__consumer_offsets", 0))
            .withSnapshotRegistry(snapshots)
            .build();
        offsetsTopic.forEach(entry -> entry.accept(shard));
        shard.onLoaded(new KRaftCoordinatorMetadataImage(image));
    }

    static RequestContext context(ApiKeys api, int version, String client) {
        return new RequestContext(new RequestHeader(api, (short) version, client, 0), "1",
            InetAddress.getLoopbackAddress(), KafkaPrincipal.ANONYMOUS, new ListenerName("PLAINTEXT"),
            SecurityProtocol.PLAINTEXT, ClientInformation.EMPTY, false);
    }

    <T> T write(CoordinatorResult<T, CoordinatorRecord> result) {
        return write(result, -1);
    }

    <T> T write(CoordinatorResult<T, CoordinatorRecord> result, long producer) {
        for (CoordinatorRecord record : result.records()) {
            long offset = offsetsTopic.size();
            append(into -> into.replay(offset, producer, (short) 0, record), result.replayRecords());
        }
        if (result.appendFuture() != null) result.appendFuture().complete(null);
        return result.response();
    }

    void writeMarker(long producer, TransactionResult result) {
        append(into -> into.replayEndTransactionMarker(producer, (short) 0, result), true);
    }

    private void append(Consumer<GroupCoordinatorShard> entry, boolean replay) {
        offsetsTopic.add(entry);
        if (replay) entry.accept(shard);
    }

    /** Kafka reads a stable offset from the latest state, and any other from a snapshot of what is committed. */
    OffsetFetchResponseGroup fetchOffsets(OffsetFetchRequestGroup request, boolean stable) {
        if (stable) return shard.fetchOffsets(request, Long.MAX_VALUE);
        snapshots.idempotentCreateSnapshot(0);
        try {
            return shard.fetchOffsets(request, 0);
        } finally {
            snapshots.deleteSnapshot(0);
        }
    }

    /** The hashes of these ids are in the order of the topics. */
    static Uuid topicId(int topic) {
        return new Uuid(0, 8 + topic);
    }

    static int topicOf(Uuid id) {
        return (int) id.getLeastSignificantBits() - 8;
    }

    void growTopic(int topic, int partitions) {
        Uuid id = topicId(topic);
        MetadataDelta delta = new MetadataDelta.Builder().setImage(image).build();
        var known = image.topics().getTopic(id);
        if (known == null) delta.replay(new TopicRecord().setTopicId(id).setName("" + topic));
        for (int next = known == null ? 0 : known.partitions().size(); next < partitions; next++) {
            delta.replay(new PartitionRecord().setTopicId(id).setPartitionId(next));
        }
        image = delta.apply(MetadataProvenance.EMPTY);
        shard.onMetadataUpdate(new KRaftCoordinatorMetadataDelta(delta), new KRaftCoordinatorMetadataImage(image));
    }

    /** Null if there is none. */
    Group group() {
        try {
            var manager = (GroupMetadataManager) field(GroupCoordinatorShard.class, "groupMetadataManager").get(shard);
            return manager.groupIds().contains(GROUP) ? manager.group(GROUP) : null;
        } catch (ReflectiveOperationException error) {
            throw new AssertionError(error);
        }
    }

    /** Kafka elects the first member in a hash map of random ids. This makes it the smallest alias. */
    void sortClassicMembers() {
        if (!(group() instanceof ClassicGroup classic)) return;
        Map<String, ClassicGroupMember> sorted = new LinkedHashMap<>();
        classic.allMembers().stream()
            .sorted(Comparator.comparing(member -> aliases.get(member.memberId())))
            .forEach(member -> sorted.put(member.memberId(), member));
        try {
            field(ClassicGroup.class, "members").set(classic, sorted);
        } catch (ReflectiveOperationException error) {
            throw new AssertionError(error);
        }
    }

    /** Runs the checks that GroupCoordinatorService makes before a shard sees the request. */
    static void validate(ConsumerGroupHeartbeatRequestData request) {
        try {
            var service = new ObjenesisStd().newInstance(GroupCoordinatorService.class);
            field(GroupCoordinatorService.class, "consumerGroupAssignors").set(service, Set.of("uniform", "range"));
            Method check = GroupCoordinatorService.class.getDeclaredMethod(
                "throwIfConsumerGroupHeartbeatRequestIsInvalid", request.getClass(), int.class);
            check.setAccessible(true);
            check.invoke(service, request, 1);
        } catch (InvocationTargetException refusal) {
            throw (RuntimeException) refusal.getCause();
        } catch (ReflectiveOperationException error) {
            throw new AssertionError(error);
        }
    }

    private static Field field(Class<?> owner, String name) throws NoSuchFieldException {
        Field field = owner.getDeclaredField(name);
        field.setAccessible(true);
        return field;
    }

    /** Runs each timer at its deadline. */
    void sleep(long milliseconds) {
        long end = time.milliseconds() + milliseconds;
        while (true) {
            Timer next = timers.values().stream()
                .min(Comparator.comparingLong(Timer::deadline).thenComparing(this::rank)).orElseThrow();
            time.sleep(Math.min(next.deadline, end) - time.milliseconds());
            if (next.deadline > end) return;
            timers.remove(next.key);
            write(next.operation.generateRecords());
        }
    }

    /**
     * Kafka promises no order for timers that end in the same millisecond. The model takes classic sessions
     * by member id, then the other timers of the group, then the retention check.
     */
    private String rank(Timer timer) {
        if (timer.key.startsWith("expire-group-metadata")) return "2";
        String alias = aliases.get(timer.key.replace("heartbeat-" + GROUP + "-", ""));
        return alias == null ? "1" + timer.key : "0" + alias;
    }

    @Override
    public void schedule(String key, long delay, TimeUnit unit, boolean retry,
                         TimeoutOperation<CoordinatorRecord> operation) {
        timers.put(key, new Timer(key, time.milliseconds() + unit.toMillis(delay), operation));
    }

    @Override
    public void schedule(String key, long delay, TimeUnit unit, boolean retry, long backoff,
                         TimeoutOperation<CoordinatorRecord> operation) {
        schedule(key, delay, unit, retry, operation);
    }

    @Override
    public void scheduleIfAbsent(String key, long delay, TimeUnit unit, boolean retry,
                                 TimeoutOperation<CoordinatorRecord> operation) {
        if (!isScheduled(key)) schedule(key, delay, unit, retry, operation);
    }

    @Override
    public void cancel(String key) {
        timers.remove(key);
    }

    @Override
    public boolean isScheduled(String key) {
        return timers.containsKey(key);
    }
}
