package cluster;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.metadata.storage.Formatter;
import org.apache.kafka.server.common.MetadataVersion;

/** Brokers 1 to 3 and a controller, each in its own JVM on loopback. The controller never fails. */
final class RealCluster {
    private static final int CONTROLLER = 0;
    private static final long TIMEOUT_MS = 180_000;

    final String bootstrapServers;
    private final Path folder;
    private final int[] ports = freePorts(4);
    private final Map<Integer, Process> processes = new HashMap<>();
    private final Admin admin;

    RealCluster(Path folder) throws Exception {
        this.folder = folder;
        bootstrapServers = String.join(",", address(1), address(2), address(3));
        String clusterId = Uuid.randomUuid().toString();
        for (int id = 0; id <= 3; id++) {
            Files.writeString(folder.resolve(id + ".properties"), settings(id));
            String data = folder.resolve("data-" + id).toString();
            new Formatter()
                    .setPrintStream(System.err)
                    .setNodeId(id)
                    .setClusterId(clusterId)
                    .setControllerListenerName("CONTROLLER")
                    .setReleaseVersion(MetadataVersion.latestProduction())
                    .setDirectories(List.of(data))
                    .setMetadataLogDirectory(data)
                    .run();
            start(id);
        }
        // A stopped broker accepts a request and never answers, so give up on it early.
        admin = Admin.create(Map.of("bootstrap.servers", bootstrapServers, "request.timeout.ms", "3000"));
        awaitBrokers();
    }

    private static int[] freePorts(int count) throws IOException {
        var sockets = new ArrayList<ServerSocket>();
        while (sockets.size() < count) sockets.add(new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1")));
        for (ServerSocket socket : sockets) socket.close();
        return sockets.stream().mapToInt(ServerSocket::getLocalPort).toArray();
    }

    private String address(int id) {
        return "127.0.0.1:" + ports[id];
    }

    private String settings(int id) {
        return String.join("\n",
                "node.id=" + id,
                "process.roles=" + (id == CONTROLLER ? "controller" : "broker"),
                "listeners=" + (id == CONTROLLER ? "CONTROLLER://" : "PLAINTEXT://") + address(id),
                "controller.listener.names=CONTROLLER",
                "controller.quorum.voters=" + CONTROLLER + "@" + address(CONTROLLER),
                "log.dirs=" + folder.resolve("data-" + id),
                "log.cleaner.dedupe.buffer.size=2097152",
                "auto.create.topics.enable=false",
                "broker.heartbeat.interval.ms=500",
                "initial.broker.registration.timeout.ms=" + TIMEOUT_MS,
                "replica.fetch.wait.max.ms=100",
                "group.initial.rebalance.delay.ms=0",
                "offsets.topic.num.partitions=1");
    }

    /** A JVM with this one's class path. */
    static ProcessBuilder java(String... arguments) {
        var command = new ArrayList<>(List.of("java", "-Xmx384m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1",
                "-XX:-UsePerfData", "-Dorg.slf4j.simpleLogger.defaultLogLevel=warn", "-cp",
                System.getProperty("java.class.path")));
        command.addAll(List.of(arguments));
        return new ProcessBuilder(command);
    }

    void start(int id) throws IOException {
        processes.put(id, java("kafka.Kafka", folder.resolve(id + ".properties").toString())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(folder.resolve(id + ".log").toFile()))
                .start());
    }

    static void signal(Process process, String name) throws Exception {
        int status = new ProcessBuilder("sh", "-c", "kill -" + name + " " + process.pid()).start().waitFor();
        if (status != 0) throw new IllegalStateException("process " + process.pid() + " has ended by itself");
    }

    void kill(int id) throws Exception {
        signal(processes.get(id), "9");
        processes.remove(id).waitFor();
    }

    void stopFollowers() throws Exception {
        for (int id : List.of(2, 3)) signal(processes.get(id), "STOP");
        // A fetch that waits at the leader would still get the next record into the follower's socket.
        Thread.sleep(1_000);
    }

    void resumeFollowers() throws Exception {
        for (int id : List.of(2, 3)) signal(processes.get(id), "CONT");
    }

    void await(String what, Callable<Boolean> condition) throws Exception {
        for (long end = System.currentTimeMillis() + TIMEOUT_MS; System.currentTimeMillis() < end; Thread.sleep(200)) {
            for (var each : processes.entrySet()) {
                if (each.getValue().isAlive()) continue;
                String log = Files.readString(folder.resolve(each.getKey() + ".log"));
                throw new IllegalStateException("node " + each.getKey() + " has ended by itself:\n" + log);
            }
            try {
                if (condition.call()) return;
            } catch (ExecutionException failure) {
                if (!(failure.getCause() instanceof RetriableException)) throw failure;
            }
        }
        throw new IllegalStateException("timed out while waiting for " + what);
    }

    void awaitBrokers() throws Exception {
        await("three brokers", () -> admin.describeCluster().nodes().get().size() == 3);
    }

    /** The topic has one partition, which broker 1 leads. */
    void createTopic(String name, int minInsyncReplicas, boolean allowsUncleanElection) throws Exception {
        var topic = new NewTopic(name, Map.of(0, List.of(1, 2, 3))).configs(Map.of(
                "min.insync.replicas", Integer.toString(minInsyncReplicas),
                "unclean.leader.election.enable", Boolean.toString(allowsUncleanElection)));
        admin.createTopics(List.of(topic)).all().get();
        await("the full ISR of " + name, () -> leader(name) == 1 && isrSize(name) == 3);
    }

    private TopicPartitionInfo partition(String topic) throws Exception {
        return admin.describeTopics(List.of(topic)).allTopicNames().get().get(topic).partitions().get(0);
    }

    /** It is -1 while the partition is offline. */
    int leader(String topic) throws Exception {
        var leader = partition(topic).leader();
        return leader == null ? -1 : leader.id();
    }

    int isrSize(String topic) throws Exception {
        return partition(topic).isr().size();
    }
}
