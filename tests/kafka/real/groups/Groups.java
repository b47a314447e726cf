package groups;

import static groups.Coordinator.GROUP;
import static groups.Coordinator.context;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.message.*;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.TransactionResult;
import org.apache.kafka.coordinator.group.classic.ClassicGroup;
import org.apache.kafka.coordinator.group.modern.consumer.ConsumerGroup;

/** Kafka's side of the suites `classic` and `consumer`. model/groups/commands.h describes the commands. */
public final class Groups {
    private record Partition(int topic, int index) {
        static final Comparator<Partition> ORDER =
            Comparator.comparingInt(Partition::topic).thenComparingInt(Partition::index);

        @Override
        public String toString() {
            return topic + "." + index;
        }
    }

    /** What a client has learned from its answers. */
    private static final class Client {
        String id = "unknown";
        String firstInstance;
        int generation;
        int previousGeneration;
        List<String> followers = List.of();
        List<Partition> assigned = List.of();
        List<Partition> previouslyAssigned = List.of();

        void setGeneration(int next) {
            if (next != generation) previousGeneration = generation;
            generation = next;
        }
    }

    private record Waiting(Client client, CompletableFuture<?> answer) { }

    private final Coordinator coordinator;
    private final String topics;
    private final String assignor;
    private final Map<String, Client> clients = new HashMap<>();
    private final Map<Integer, Waiting> waiting = new TreeMap<>();
    private int lineNumber;
    private String[] words;

    private Groups(String[] reset) {
        coordinator = new Coordinator(reset[1], reset[2]);
        topics = reset[3];
        assignor = reset[4];
    }

    public static void main(String[] arguments) throws IOException {
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in));
        Groups script = null;
        for (String line; (line = input.readLine()) != null; ) {
            String[] words = line.split(" ");
            if (words[0].equals("reset")) script = new Groups(words);
            System.out.println(words[0].equals("reset") ? "done" : script.answer(words));
        }
    }

    private String answer(String[] command) {
        words = command;
        lineNumber++;
        int members = members().size();
        int offsets = fetch(null, -1, null, false).size();

        String outcome;
        try {
            outcome = run();
        } catch (ApiException refusal) {
            outcome = Errors.forException(refusal).name();
        }
        coordinator.sortClassicMembers();
        outcome += takeAnswers();
        if (members().size() < members) outcome += " fewer-members";
        if (fetch(null, -1, null, false).size() < offsets) outcome += " fewer-offsets";
        return outcome + " | " + describe();
    }

    private String run() {
        switch (words[0]) {
            case "heartbeat": return heartbeat();
            case "leave": return leave(memberId(), instanceId());
            case "expel": return expel();
            case "beat": return beat();
            case "commit", "txncommit": return commit();
            case "fetch": return fetch();
            case "join": join(); break;
            case "sync": sync(); break;
            case "marker":
                coordinator.writeMarker(number(1), TransactionResult.forId(words[2].equals("commit")));
                break;
            case "partitions": coordinator.growTopic(number(1), number(2)); break;
            case "sleep": coordinator.sleep(number(1)); break;
            case "failover": coordinator.load(); waiting.clear(); break;
            default: throw new IllegalArgumentException("unknown command " + words[0]);
        }
        return "done";
    }

    /** Version 3 is the last that accepts a new member without MEMBER_ID_REQUIRED. */
    private void join() {
        if (coordinator.group() instanceof ConsumerGroup consumer && consumer.isEmpty()) words[2] = "none";

        var request = new JoinGroupRequestData().setGroupId(GROUP).setMemberId(memberId())
            .setGroupInstanceId(instanceId()).setSessionTimeoutMs(number(5)).setRebalanceTimeoutMs(number(6))
            .setProtocolType(words[7]);
        for (String protocol : list(words[8])) {
            request.protocols().add(new JoinGroupRequestData.JoinGroupRequestProtocol()
                .setName(protocol.split(":")[0]).setMetadata(protocol.split(":")[1].getBytes()));
        }
        var answer = new CompletableFuture<JoinGroupResponseData>();
        waiting.put(lineNumber, new Waiting(client(), answer));
        try {
            coordinator.write(
                coordinator.shard.classicGroupJoin(context(ApiKeys.JOIN_GROUP, 3, words[1]), request, answer, true));
        } catch (ApiException refusal) {
            answer.complete(new JoinGroupResponseData().setErrorCode(Errors.forException(refusal).code()));
        }
        if (coordinator.group() instanceof ClassicGroup classic) {
            for (String id : classic.allMemberIds()) {
                coordinator.aliases.putIfAbsent(id, words[1] + "-" + (coordinator.aliases.size() + 1));
            }
        }
    }

    private void sync() {
        var request = new SyncGroupRequestData().setGroupId(GROUP).setMemberId(memberId())
            .setGroupInstanceId(instanceId()).setGenerationId(generation());
        for (String id : words[5].equals("-") ? List.<String>of() : client().followers) {
            request.assignments().add(new SyncGroupRequestData.SyncGroupRequestAssignment()
                .setMemberId(id).setAssignment((words[5] + alias(id)).getBytes()));
        }
        var answer = new CompletableFuture<SyncGroupResponseData>();
        waiting.put(lineNumber, new Waiting(client(), answer));
        try {
            coordinator.write(
                coordinator.shard.classicGroupSync(context(ApiKeys.SYNC_GROUP, 5, words[1]), request, answer));
        } catch (ApiException refusal) {
            answer.complete(new SyncGroupResponseData().setErrorCode(Errors.forException(refusal).code()));
        }
    }

    private String heartbeat() {
        var request = new HeartbeatRequestData().setGroupId(GROUP).setMemberId(memberId())
            .setGroupInstanceId(instanceId()).setGenerationId(generation());
        return name(coordinator.write(
            coordinator.shard.classicGroupHeartbeat(context(ApiKeys.HEARTBEAT, 4, words[1]), request)).errorCode());
    }

    private String leave(String memberId, String instanceId) {
        var request = new LeaveGroupRequestData().setGroupId(GROUP).setMembers(List.of(
            new LeaveGroupRequestData.MemberIdentity().setMemberId(memberId).setGroupInstanceId(instanceId)));
        var answer = coordinator.write(
            coordinator.shard.classicGroupLeave(context(ApiKeys.LEAVE_GROUP, 4, words[1]), request));
        return name(answer.members().get(0).errorCode());
    }

    private String expel() {
        return leave(members().stream().filter(id -> alias(id).startsWith(words[1]))
            .max(Comparator.comparing(this::alias)).orElse("unknown"), null);
    }

    private String beat() {
        Client client = client();
        if (client.firstInstance == null) client.firstInstance = words[4];
        if (generation() == 0) {
            words[4] = client.firstInstance;
            if (words[6].equals("none")) words[6] = "0";
        }

        var request = new ConsumerGroupHeartbeatRequestData().setGroupId(GROUP)
            .setMemberId(words[2].equals("own") ? words[1] : "").setMemberEpoch(generation())
            .setInstanceId(instanceId()).setServerAssignor(words[7].equals("agreed") ? assignor : optional(7));
        if (topics.equals("any")) request.setServerAssignor("range");
        if (optional(5) != null) request.setRebalanceTimeoutMs(number(5));
        if (optional(6) != null) request.setSubscribedTopicNames(list(topics.equals("any") ? words[6] : topics));
        if (optional(8) != null) {
            request.setTopicPartitions(partitions(words[8]).stream()
                .map(owned -> new ConsumerGroupHeartbeatRequestData.TopicPartitions()
                    .setTopicId(Coordinator.topicId(owned.topic)).setPartitions(List.of(owned.index)))
                .toList());
        }
        Coordinator.validate(request);
        var answer = coordinator.write(
            coordinator.shard.consumerGroupHeartbeat(context(ApiKeys.CONSUMER_GROUP_HEARTBEAT, 1, words[1]), request));

        client.id = words[1];
        if (answer.memberEpoch() < 0) return "left epoch=" + answer.memberEpoch();
        client.setGeneration(answer.memberEpoch());
        String line = "NONE epoch=" + answer.memberEpoch() + " interval=" + answer.heartbeatIntervalMs();
        if (answer.assignment() == null) return line + " unchanged";
        Map<Uuid, Collection<Integer>> byTopic = new HashMap<>();
        answer.assignment().topicPartitions().forEach(topic -> byTopic.put(topic.topicId(), topic.partitions()));
        if (!sorted(byTopic).equals(client.assigned)) {
            client.previouslyAssigned = client.assigned;
            client.assigned = sorted(byTopic);
        }
        return line + " assigned " + text(client.assigned);
    }

    private String commit() {
        List<Partition> partitions = partitions(words[5]);
        if (partitions.isEmpty()) return "nothing";
        return name(words[0].equals("commit") ? commitPlain(partitions) : commitInTransaction(partitions));
    }

    private short commitPlain(List<Partition> partitions) {
        var request = new OffsetCommitRequestData().setGroupId(GROUP).setMemberId(memberId())
            .setGroupInstanceId(instanceId()).setGenerationIdOrMemberEpoch(generation());
        for (Partition partition : partitions) {
            request.topics().add(new OffsetCommitRequestData.OffsetCommitRequestTopic()
                .setName("" + partition.topic).setTopicId(Coordinator.topicId(partition.topic))
                .setPartitions(List.of(new OffsetCommitRequestData.OffsetCommitRequestPartition()
                    .setPartitionIndex(partition.index).setCommittedOffset(number(6)))));
        }
        return coordinator.write(coordinator.shard.commitOffset(context(ApiKeys.OFFSET_COMMIT, 9, words[1]), request))
            .topics().get(0).partitions().get(0).errorCode();
    }

    private short commitInTransaction(List<Partition> partitions) {
        var request = new TxnOffsetCommitRequestData().setGroupId(GROUP).setMemberId(memberId())
            .setGroupInstanceId(instanceId()).setGenerationIdOrMemberEpoch(generation()).setProducerId(number(7));
        for (Partition partition : partitions) {
            request.topics().add(new TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic()
                .setName("" + partition.topic).setTopicId(Coordinator.topicId(partition.topic))
                .setPartitions(List.of(new TxnOffsetCommitRequestData.TxnOffsetCommitRequestPartition()
                    .setPartitionIndex(partition.index).setCommittedOffset(number(6)))));
        }
        var result =
            coordinator.shard.commitTransactionalOffset(context(ApiKeys.TXN_OFFSET_COMMIT, 3, words[1]), request);
        return coordinator.write(result, number(7)).topics().get(0).partitions().get(0).errorCode();
    }

    /** Asks for all offsets, and then for that of partition 0.0. */
    private String fetch() {
        String id = memberId().isEmpty() && generation() < 0 ? null : memberId();
        boolean stable = words[5].equals("stable");
        var first = new OffsetFetchRequestData.OffsetFetchRequestTopics().setName("0").setPartitionIndexes(List.of(0));
        List<String> offsets = new ArrayList<>(fetch(id, generation(), null, stable));
        offsets.addAll(fetch(id, generation(), List.of(first), stable));
        return "NONE " + String.join(" ", offsets);
    }

    private List<String> fetch(String id, int epoch, List<OffsetFetchRequestData.OffsetFetchRequestTopics> asked,
                               boolean stable) {
        var request = new OffsetFetchRequestData.OffsetFetchRequestGroup().setGroupId(GROUP).setMemberId(id)
            .setMemberEpoch(epoch).setTopics(asked);
        List<String> offsets = new ArrayList<>();
        for (var topic : coordinator.fetchOffsets(request, stable).topics()) {
            for (var partition : topic.partitions()) {
                offsets.add(topic.name() + "." + partition.partitionIndex() + " "
                    + (partition.errorCode() == 0 ? partition.committedOffset() : name(partition.errorCode())));
            }
        }
        offsets.sort(null);
        return offsets;
    }

    private String takeAnswers() {
        StringBuilder line = new StringBuilder();
        for (int request : List.copyOf(waiting.keySet())) {
            Object answer = waiting.get(request).answer.getNow(null);
            if (answer == null) continue;
            Client client = waiting.remove(request).client;
            if (answer instanceof JoinGroupResponseData joined) {
                line.append(request == lineNumber ? " " : " #" + request + " join:").append(learn(client, joined));
            } else if (answer instanceof SyncGroupResponseData synced) {
                line.append(request == lineNumber ? " " : " #" + request + " sync:").append(name(synced.errorCode()))
                    .append(" assignment=").append(new String(synced.assignment()));
            }
        }
        return line + (waiting.containsKey(lineNumber) ? " waits" : "");
    }

    private String learn(Client client, JoinGroupResponseData answer) {
        if (answer.errorCode() != 0) return name(answer.errorCode());
        client.id = answer.memberId();
        client.setGeneration(answer.generationId());
        client.followers = answer.members().stream().map(member -> member.memberId()).toList();
        return "NONE id=" + alias(answer.memberId()) + " generation=" + answer.generationId()
            + " protocol=" + answer.protocolName() + " leader=" + alias(answer.leader())
            + answer.members().stream()
                .sorted(Comparator.comparing(member -> alias(member.memberId())))
                .map(member -> " " + alias(member.memberId()) + "/" + Objects.toString(member.groupInstanceId(), "-")
                    + "/" + new String(member.metadata()))
                .collect(Collectors.joining());
    }

    private List<String> members() {
        Collection<String> ids = List.of();
        if (coordinator.group() instanceof ClassicGroup classic) ids = classic.allMemberIds();
        if (coordinator.group() instanceof ConsumerGroup consumer) ids = consumer.members().keySet();
        return ids.stream().sorted(Comparator.comparing(this::alias)).toList();
    }

    private String describe() {
        StringBuilder line = new StringBuilder();
        if (coordinator.group() instanceof ClassicGroup classic) {
            line.append("classic:" + classic.stateAsString() + " " + classic.generationId());
            for (String id : members()) line.append(" " + alias(id) + "=" + new String(classic.member(id).assignment()));
        } else if (coordinator.group() instanceof ConsumerGroup consumer) {
            line.append("consumer:" + consumer.stateAsString() + " " + consumer.groupEpoch());
            for (String id : members()) {
                Map<Uuid, Collection<Integer>> byTopic = new HashMap<>();
                consumer.members().get(id).assignedPartitions().forEach((topic, all) -> byTopic.put(topic, all.keySet()));
                line.append(" " + id + "=" + text(sorted(byTopic)));
            }
        }
        return line.isEmpty() ? "no-group" : line.toString();
    }

    private Client client() {
        return clients.computeIfAbsent(words[1], name -> new Client());
    }

    private String memberId() {
        return words[2].equals("own") ? client().id : "";
    }

    private int generation() {
        return switch (words[3]) {
            case "current" -> client().generation;
            case "previous" -> client().previousGeneration;
            case "next" -> client().generation + 1;
            default -> number(3);
        };
    }

    private String instanceId() {
        return optional(4);
    }

    private List<Partition> partitions(String word) {
        if (word.equals("assigned")) return client().assigned;
        if (word.equals("previous")) return client().previouslyAssigned;
        return list(word).stream().map(name -> name.split("\\."))
            .map(parts -> new Partition(Integer.parseInt(parts[0]), Integer.parseInt(parts[1]))).toList();
    }

    private String alias(String id) {
        return coordinator.aliases.getOrDefault(id, id);
    }

    private String optional(int word) {
        return words[word].equals("-") ? null : words[word];
    }

    private int number(int word) {
        return Integer.parseInt(words[word]);
    }

    private static List<String> list(String word) {
        return word.equals("none") ? List.of() : Arrays.asList(word.split(","));
    }

    private static List<Partition> sorted(Map<Uuid, Collection<Integer>> byTopic) {
        return byTopic.entrySet().stream()
            .flatMap(topic -> topic.getValue().stream()
                .map(index -> new Partition(Coordinator.topicOf(topic.getKey()), index)))
            .sorted(Partition.ORDER).toList();
    }

    private static String text(List<Partition> partitions) {
        return partitions.toString().replace(" ", "");
    }

    private static String name(short errorCode) {
        return Errors.forCode(errorCode).name();
    }
}
