package redeliver.replication;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.message.AlterPartitionRequestData.BrokerState;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.Records;
import org.apache.kafka.controller.RealController.Image;
import org.apache.kafka.metadata.LeaderAndIsr;
import org.apache.kafka.metadata.PartitionRegistration;
import org.apache.kafka.metadata.Replicas;

/** Kafka's state in the words of the answers. model/replication/descriptions.cpp writes the same. */
final class Descriptions {
    private Descriptions() {}

    static String joined(Stream<?> items) {
        return items.map(Object::toString).collect(Collectors.joining(","));
    }

    private static String brokers(int[] ids) {
        return joined(Arrays.stream(ids).sorted().boxed());
    }

    static String of(Image image) {
        var text = new StringBuilder("brokers=");
        text.append(joined(image.brokers().values().stream().map(each -> each.epoch() + (each.fenced() ? "f" : ""))));
        for (PartitionRegistration state : image.partitions()) {
            text.append(" | leader=" + state.leader + " epochs=" + state.leaderEpoch + "/" + state.partitionEpoch
                    + " isr=" + brokers(state.isr) + " elr=" + brokers(state.elr) + " last="
                    + brokers(state.lastKnownElr));
        }
        return text.toString();
    }

    /** How the first partition has come by its leader. */
    static String election(Image earlier, Image later) {
        PartitionRegistration before = earlier.partitions().get(0);
        int leader = later.partitions().get(0).leader;
        if (leader == before.leader) return "same-leader";
        if (leader == -1) return "offline";
        if (Replicas.contains(before.isr, leader)) return "from-isr";
        if (Replicas.contains(before.elr, leader)) return "from-elr";
        return Replicas.contains(before.lastKnownElr, leader) ? "last-known" : "unclean";
    }

    static String of(LeaderAndIsr change) {
        return change.leaderEpoch() + "/" + change.partitionEpoch() + ":" + joined(change.isrWithBrokerEpoch().stream()
                .sorted(Comparator.comparing(BrokerState::brokerId))
                .map(member -> member.brokerId() + "@" + member.brokerEpoch()));
    }

    static String of(RealBroker broker) {
        var log = broker.log;
        String text = "start=" + log.logStartOffset() + " hw=" + log.highWatermark() + " end=" + log.logEndOffset()
                + " flushed=" + broker.flushedOffset() + " epochs="
                + joined(log.leaderEpochCache().epochEntries().stream().map(each ->
                        each.epoch() + "@" + each.startOffset()));
        if (!broker.partition.isLeader()) return text;
        var isr = broker.partition.partitionState().isr();
        text += " leads lso=" + log.lastStableOffset() + " isr=" + joined(isr.stream().sorted());
        if (log.lastStableOffset() < log.highWatermark()) text += " unstable";
        if (broker.pending() == null) return text;
        LeaderAndIsr change = broker.pending().change();
        return text + (change.isr().size() > isr.size() ? " expanding " : " shrinking ") + of(change);
    }

    static String of(Records records) {
        List<String> batches = new ArrayList<>();
        for (RecordBatch batch : records.batches()) {
            String text = batch.baseOffset() + "-" + batch.nextOffset() + "@" + batch.partitionLeaderEpoch();
            if (batch.hasProducerId()) text += ":" + batch.producerId() + "/" + batch.producerEpoch();
            var first = batch.iterator().next();
            text += ":" + (batch.isControlBatch() ? ControlRecordType.parse(first.key())
                    : first.timestamp() - Cluster.START_MS);
            batches.add(text);
        }
        return batches.isEmpty() ? "empty" : "records " + String.join(",", batches);
    }

    static String of(FetchResponseData.PartitionData answer) {
        if (answer.errorCode() != 0) return Errors.forCode(answer.errorCode()).name();
        var divergence = answer.divergingEpoch();
        if (divergence.epoch() >= 0) return "diverged " + divergence.epoch() + "@" + divergence.endOffset();
        return of((Records) answer.records()) + " hw=" + answer.highWatermark();
    }
}
