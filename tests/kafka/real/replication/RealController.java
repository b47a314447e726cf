// The controller's builders are private to its package.
package org.apache.kafka.controller;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import kafka.server.KafkaRaftServer;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.message.AlterPartitionRequestData;
import org.apache.kafka.common.message.AlterPartitionResponseData;
import org.apache.kafka.common.message.BrokerHeartbeatRequestData;
import org.apache.kafka.common.message.BrokerRegistrationRequestData;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.metadata.FeatureLevelRecord;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.internals.LogContext;
import org.apache.kafka.metadata.BrokerRegistration;
import org.apache.kafka.metadata.FinalizedControllerFeatures;
import org.apache.kafka.metadata.KafkaConfigSchema;
import org.apache.kafka.metadata.PartitionRegistration;
import org.apache.kafka.metadata.RecordTestUtils;
import org.apache.kafka.metadata.placement.StripedReplicaPlacer;
import org.apache.kafka.server.common.MetadataVersion;
import org.apache.kafka.timeline.SnapshotRegistry;

/** Kafka's controller with one topic. Its records take effect at once, without a quorum. */
public final class RealController {
    /** One version of what the controller has decided. */
    public record Image(Map<Integer, BrokerRegistration> brokers, List<PartitionRegistration> partitions) {}

    private static final KafkaConfigSchema SCHEMA = KafkaRaftServer.configSchema();
    private static final short METADATA_VERSION = MetadataVersion.latestProduction().featureLevel();

    private final ClusterControlManager cluster;
    private final ConfigurationControlManager configs;
    private ReplicationControlManager replication;
    private long lastBrokerEpoch = 0;
    private int partitions = 0;
    private Uuid topicId;

    public RealController(Time time, boolean hasElr) {
        var snapshots = new SnapshotRegistry(new LogContext());
        var features = new FeatureControlManager.Builder()
                .setSnapshotRegistry(snapshots)
                .setQuorumFeatures(new QuorumFeatures(0, QuorumFeatures.defaultSupportedFeatureMap(true), List.of(0)))
                .build();
        features.replay(new FeatureLevelRecord().setName("metadata.version").setFeatureLevel(METADATA_VERSION));
        if (hasElr) {
            features.replay(
                    new FeatureLevelRecord().setName("eligible.leader.replicas.version").setFeatureLevel((short) 1));
        }
        cluster = new ClusterControlManager.Builder()
                .setClusterId("cluster")
                .setTime(time)
                .setSnapshotRegistry(snapshots)
                .setSessionTimeoutNs(9_000_000_000L)
                .setReplicaPlacer(new StripedReplicaPlacer(new Random(1)))
                .setFeatureControlManager(features)
                .setBrokerShutdownHandler((id, isClean, out) -> replication.handleBrokerShutdown(id, isClean, out))
                .build();
        configs = new ConfigurationControlManager.Builder()
                .setSnapshotRegistry(snapshots)
                .setFeatureControl(features)
                .setKafkaConfigSchema(SCHEMA)
                .build();
        replication = new ReplicationControlManager.Builder()
                .setSnapshotRegistry(snapshots)
                .setConfigurationControl(configs)
                .setClusterControl(cluster)
                .setFeatureControl(features)
                .build();
        cluster.activate();
    }

    private <T> T commit(ControllerResult<T> result) {
        for (var record : result.records()) {
            for (Object manager : List.of(cluster, configs, replication)) {
                RecordTestUtils.replayAll(manager, List.of(record));
            }
        }
        return result.response();
    }

    private static ControllerRequestContext context(ApiKeys api) {
        return ControllerRequestContextUtil.anonymousContextFor(api);
    }

    public Uuid topicId() {
        return topicId;
    }

    public Image image() {
        return new Image(
                new TreeMap<>(cluster.brokerRegistrations()),
                IntStream.range(0, partitions).mapToObj(each -> replication.getPartition(topicId, each)).toList());
    }

    public void createTopic(List<Integer> replicas, Map<String, String> settings) {
        var topic = new CreateTopicsRequestData.CreatableTopic()
                .setName("orders")
                .setNumPartitions(-1)
                .setReplicationFactor((short) -1);
        topic.assignments().add(new CreateTopicsRequestData.CreatableReplicaAssignment().setBrokerIds(replicas));
        settings.forEach((name, value) ->
                topic.configs().add(new CreateTopicsRequestData.CreatableTopicConfig().setName(name).setValue(value)));
        var request = new CreateTopicsRequestData();
        request.topics().add(topic);
        topicId = commit(replication.createTopics(context(ApiKeys.CREATE_TOPICS), request, Set.of("orders"), false))
                .topics()
                .find("orders")
                .topicId();
        partitions = 1;
    }

    /** Returns false if the controller refuses. */
    public boolean addPartition(List<Integer> replicas) {
        var assignment = new CreatePartitionsRequestData.CreatePartitionsAssignment().setBrokerIds(replicas);
        var topic = new CreatePartitionsRequestData.CreatePartitionsTopic()
                .setName("orders")
                .setCount(partitions + 1)
                .setAssignments(List.of(assignment));
        var results = commit(replication.createPartitions(context(ApiKeys.CREATE_PARTITIONS), List.of(topic)));
        if (results.get(0).errorCode() != 0) return false;
        partitions++;
        return true;
    }

    /** Registers a broker that has not shut down cleanly, and returns its epoch. */
    public long register(int broker, long incarnation) {
        var request = new BrokerRegistrationRequestData()
                .setClusterId("cluster")
                .setBrokerId(broker)
                .setIncarnationId(new Uuid(1, incarnation))
                .setLogDirs(List.of(new Uuid(2, broker)))
                .setPreviousBrokerEpoch(-1);
        request.listeners()
                .add(new BrokerRegistrationRequestData.Listener().setName("PLAINTEXT").setHost("127.0.0.1").setPort(1));
        request.features()
                .add(new BrokerRegistrationRequestData.Feature()
                        .setName("metadata.version")
                        .setMinSupportedVersion(METADATA_VERSION)
                        .setMaxSupportedVersion(METADATA_VERSION));
        var finalized = new FinalizedControllerFeatures(Map.of("metadata.version", METADATA_VERSION), 0);
        long epoch = commit(cluster.registerBroker(request, lastBrokerEpoch + 1, finalized, true)).epoch();
        lastBrokerEpoch = Math.max(lastBrokerEpoch, epoch);
        return epoch;
    }

    public void heartbeat(int broker, long epoch) {
        cluster.trackBrokerHeartbeat(broker, epoch);
        var request = new BrokerHeartbeatRequestData().setBrokerId(broker).setBrokerEpoch(epoch);
        commit(replication.processBrokerHeartbeat(request.setCurrentMetadataOffset(0), 0));
    }

    /** Kafka fences expired brokers in the order of a hash table. Here the longest silent one comes first. */
    public void expire() {
        record Session(BrokerIdAndEpoch broker, long lastHeartbeat) {}
        var tracker = cluster.heartbeatManager().tracker();
        var sessions = new ArrayList<Session>();
        for (var registration : cluster.brokerRegistrations().values()) {
            var broker = new BrokerIdAndEpoch(registration.id(), registration.epoch());
            tracker.contactTime(broker).ifPresent(at -> sessions.add(new Session(broker, at)));
        }
        sessions.sort(Comparator.comparing(Session::lastHeartbeat).thenComparing(each -> each.broker().id()));
        for (var session : sessions) tracker.updateContactTime(session.broker());
        for (var session : sessions) {
            tracker.updateContactTime(session.broker(), session.lastHeartbeat());
            while (commit(replication.maybeFenceOneStaleBroker())) continue;
        }
    }

    public void failOver() {
        cluster.deactivate();
        cluster.activate();
    }

    public AlterPartitionResponseData.PartitionData alterPartition(
            int broker, long epoch, AlterPartitionRequestData.PartitionData change) {
        var topic = new AlterPartitionRequestData.TopicData().setTopicId(topicId).setPartitions(List.of(change));
        var request =
                new AlterPartitionRequestData().setBrokerId(broker).setBrokerEpoch(epoch).setTopics(List.of(topic));
        try {
            var response = commit(replication.alterPartition(context(ApiKeys.ALTER_PARTITION), request));
            return response.topics().get(0).partitions().get(0);
        } catch (ApiException refusal) {
            return new AlterPartitionResponseData.PartitionData().setErrorCode(Errors.forException(refusal).code());
        }
    }
}
