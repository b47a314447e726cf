package redeliver.replication;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.message.AlterPartitionRequestData;
import org.apache.kafka.common.message.AlterPartitionResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.controller.RealController;
import org.apache.kafka.controller.RealController.Image;
import org.apache.kafka.metadata.LeaderAndIsr;
import org.apache.kafka.metadata.LeaderRecoveryState;
import org.apache.kafka.server.util.MockTime;

/** A controller, its brokers, and the requests between them. model/replication/cluster.h lists the commands. */
final class Cluster {
    /** Kafka takes the time 0 for "never", so the clock starts well after it. */
    static final long START_MS = 1_000_000;
    private static final RealFetcher FETCHER = new RealFetcher();

    /** A broker, and its messages that the network holds. */
    private static final class Node {
        RealBroker broker;
        long incarnation;
        long previousEpoch = -1;
        int nextVersion;
        RealFetcher.Request fetch;
        RealBroker.Proposal sent;
        long sentWithEpoch;
        RealBroker.Proposal answered;
        AlterPartitionResponseData.PartitionData answer;
    }

    final MockTime time = new MockTime(START_MS, 0);
    final boolean hasEpochs;
    final long retentionMs;
    private final Path folder = Files.createTempDirectory("cluster");
    private final RealController controller;
    private final List<Node> nodes = new ArrayList<>();
    private final List<Image> versions = new ArrayList<>();

    Cluster(Command reset) throws IOException {
        int brokers = reset.number(1);
        hasEpochs = reset.word(5).equals("epoch");
        retentionMs = reset.number(7);
        controller = new RealController(time, reset.word(4).equals("elr"));
        for (int id = 1; id <= brokers; id++) controller.heartbeat(id, controller.register(id, id));
        var settings = new HashMap<>(Map.of(
                "min.insync.replicas", reset.word(2),
                "unclean.leader.election.enable", Boolean.toString(reset.word(3).equals("unclean"))));
        controller.createTopic(replicas(brokers, brokers), settings);
        versions.add(controller.image());

        settings.putAll(Map.of("retention.ms", "-1", "segment.index.bytes", "1024"));
        if (reset.number(6) > 0) settings.put("flush.messages", reset.word(6));
        // Kafka deletes segments, and the model deletes batches. No two batches fit into this size.
        if (retentionMs > 0) settings.put("internal.segment.bytes", "130");
        for (int id = 1; id <= brokers; id++) {
            var node = new Node();
            node.broker = new RealBroker(id, folder, time, controller.topicId(), settings);
            node.incarnation = id;
            nodes.add(node);
            learn(node, "latest");
        }
    }

    void close() throws IOException {
        for (Node node : nodes) node.broker.log.closeQuietly();
        Utils.delete(folder.toFile());
    }

    private static List<Integer> replicas(int first, int brokers) {
        return IntStream.range(0, brokers).mapToObj(each -> (first - 1 + each) % brokers + 1).toList();
    }

    RealBroker broker(int id) {
        return nodes.get(id - 1).broker;
    }

    /** The size of a fetch. One of a single byte still gets a whole batch. */
    int maxBytes(String size) {
        return size.equals("one") || retentionMs > 0 ? 1 : 1 << 20;
    }

    String answer(Command command) throws IOException {
        switch (command.name()) {
            case "expire": return decide(controller::expire);
            case "failover": return decide(controller::failOver);
            case "partition":
                if (!controller.addPartition(replicas(command.number(1), nodes.size()))) return "all-fenced";
                return decide(() -> {});
            default: break;
        }
        Node node = nodes.get(command.number(1) - 1);
        RealBroker broker = node.broker;
        switch (command.name()) {
            case "heartbeat": return decide(() -> controller.heartbeat(broker.id, broker.epoch));
            case "zombie": return decide(() -> controller.heartbeat(broker.id, node.previousEpoch));
            case "register": return register(node);
            case "alter": return alter(node);
            default: break;
        }
        long start = broker.log.logStartOffset();
        long end = broker.log.logEndOffset();
        String outcome = onBroker(node, command);
        if (broker.log.logEndOffset() < end) outcome += " truncated";
        if (broker.log.logStartOffset() > start) outcome += " deleted";
        return outcome + " | " + Descriptions.of(broker);
    }

    private String onBroker(Node node, Command command) throws IOException {
        RealBroker broker = node.broker;
        switch (command.name()) {
            case "learn": return learn(node, command.word(2));
            case "fetch": return fetch(node, command.word(2));
            case "refetch":
                if (node.fetch == null) return "nothing";
                return Descriptions.of(node.fetch.serve(time)) + " | " + Descriptions.of(node.fetch.leader());
            case "propose":
                if (broker.pending() == null) return "nothing";
                node.sent = broker.pending();
                node.sentWithEpoch = broker.epoch;
                return "sent";
            case "answer": return deliverAnswer(node);
            case "lag": broker.partition.maybeShrinkIsr(); break;
            case "flush": broker.log.flush(false); break;
            case "checkpoint": broker.checkpoint(); break;
            case "retention": broker.deleteSegments(retentionMs > 0 ? retentionMs : -1); break;
            case "crash", "power":
                if (broker.epoch != -1) node.previousEpoch = broker.epoch;
                node.incarnation += 100;
                broker.crash(command.name().equals("power"));
                break;
            default: throw new IllegalArgumentException("unknown command " + command.name());
        }
        return "done";
    }

    private String decide(Runnable request) {
        Image before = versions.get(versions.size() - 1);
        try {
            request.run();
        } catch (ApiException refusal) {
            return Errors.forException(refusal).name();
        }
        Image after = controller.image();
        if (Descriptions.of(after).equals(Descriptions.of(before))) return "unchanged";
        versions.add(after);
        return Descriptions.election(before, after) + " " + Descriptions.of(after);
    }

    private String register(Node node) {
        return decide(() -> {
            long epoch = controller.register(node.broker.id, node.incarnation);
            // A broker does not act on metadata from before its registration.
            if (epoch != node.broker.epoch) node.nextVersion = versions.size();
            node.broker.epoch = epoch;
        });
    }

    private String learn(Node node, String which) {
        if (node.broker.epoch == -1 || node.nextVersion == versions.size()) return "nothing";
        if (which.equals("latest")) node.nextVersion = versions.size() - 1;
        node.broker.learn(versions.get(node.nextVersion++), !hasEpochs);
        return node.nextVersion == versions.size() ? "current" : "stale";
    }

    private String fetch(Node node, String size) throws IOException {
        RealBroker follower = node.broker;
        if (follower.leader() == -1 || follower.leader() == follower.id) return "nothing";
        RealBroker leader = broker(follower.leader());
        FETCHER.fetchOnce(time, follower, leader, maxBytes(size), hasEpochs, size.equals("lost"));
        node.fetch = FETCHER.lastRequest;
        if (retentionMs > 0) follower.deleteSegments(-1);
        return Descriptions.of(FETCHER.lastAnswer) + " | " + Descriptions.of(leader);
    }

    private String alter(Node node) {
        if (node.sent == null) return "nothing";
        LeaderAndIsr change = node.sent.change();
        var request = new AlterPartitionRequestData.PartitionData()
                .setLeaderEpoch(change.leaderEpoch())
                .setPartitionEpoch(change.partitionEpoch())
                .setLeaderRecoveryState(change.leaderRecoveryState().value())
                .setNewIsrWithEpochs(change.isrWithBrokerEpoch());
        String decision =
                decide(() -> node.answer = controller.alterPartition(node.broker.id, node.sentWithEpoch, request));
        node.answered = node.sent;
        return Errors.forCode(node.answer.errorCode()).name() + " " + decision;
    }

    private String deliverAnswer(Node node) {
        if (node.answer == null) return "nothing";
        // The leader may have made the same request again. This answers that one too.
        RealBroker.Proposal pending = node.broker.pending();
        boolean isPending = pending != null && pending.change().equals(node.answered.change());
        var waiting = (isPending ? pending : node.answered).answer();
        var answer = node.answer;
        if (answer.errorCode() != 0) {
            waiting.completeExceptionally(Errors.forCode(answer.errorCode()).exception());
        } else {
            var recovery = LeaderRecoveryState.of(answer.leaderRecoveryState());
            waiting.complete(
                    new LeaderAndIsr(
                            answer.leaderId(), answer.leaderEpoch(), answer.isr(), recovery, answer.partitionEpoch()));
        }
        return isPending ? Errors.forCode(answer.errorCode()).name() : "late";
    }
}
