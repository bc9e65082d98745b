package dev.gramme.sim.checks;

import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Version;
import dev.gramme.protocol.core.Effect;
import dev.gramme.protocol.core.Event;
import dev.gramme.protocol.core.report.MetricEvent;
import dev.gramme.protocol.dataplane.DataEffect;
import dev.gramme.protocol.dataplane.DataEvent;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.ReplicaStatus;
import dev.gramme.sim.clients.BucketQuorums;
import dev.gramme.sim.cluster.RareCase;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.cluster.SimNode;
import dev.gramme.sim.engine.Timeline;
import dev.gramme.sim.history.Bucket;
import dev.gramme.sim.history.Excuse;
import dev.gramme.sim.scenario.Feature;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Checks that a sloppy read sees a write or delete if W owners have stored it and still hold it, R + W &gt; N, and one
 * of them can answer in time. An owner can't if the reader does not see it as up, if it refuses, or if the reader has
 * asked it and waited.
 */
public final class SloppyReadsSeeOwners extends LiveChecker {
    private static final Set<String> BUCKETS = Set.of(Bucket.SIBLINGS, Bucket.LAST_WRITE_WINS, Bucket.DOCUMENTS);
    private static final Effect OUTDATED_ANSWER = new DataEffect.Observed(MetricEvent.OUTDATED_ANSWER_PASSED_OVER, 1);

    /** As the manual promises. */
    private static final int TIMEOUT_MILLIS = 400;

    /**
     * @param lateNanos when the reader may give up on silent owners, by its own clock
     * @param able the owners that have been up all the time, and have refused nothing
     * @param ids of the messages that have asked for the key
     * @param answers the nodes that have answered those, and the reader, each with whether its copy was complete
     */
    private record Pending(
            OwnersCopies copies,
            int r,
            long lateNanos,
            Set<NodeId> able,
            Set<NodeId> asked,
            Set<Long> ids,
            SortedMap<NodeId, Boolean> answers) {}

    private final SimCluster cluster;

    public SloppyReadsSeeOwners(SimCluster cluster) {
        super(cluster.timeline());
        this.cluster = cluster;
    }

    public Watch watch(SimNode reader, ClusterView view) {
        return new Watch(reader, view);
    }

    /** Follows the reads of one data loop. */
    public final class Watch {
        private final SimNode reader;
        private final SortedMap<Long, Pending> reads = new TreeMap<>();
        private ClusterView view;

        private Watch(SimNode reader, ClusterView view) {
            this.reader = reader;
            this.view = view;
        }

        public void handled(Event event, List<Effect> effects) {
            if (event instanceof DataEvent.ViewChanged(ClusterView next)) {
                // A read that waits for the disk may use either ring.
                if (next.ring().version() != view.ring().version()) {
                    reads.clear();
                }
                view = next;
                disable(owner -> !next.isReadable(owner));
            } else if (event instanceof DataEvent.Get(long request, GetCommand get)
                    && !get.options().strict()
                    && BUCKETS.contains(get.key().bucket())
                    && view.serves(reader.id())) {
                reads.computeIfAbsent(request, first -> begin(get));
            }
            if (!reads.isEmpty()) {
                noteRefusals(event, effects);
                noteAnswers(event);
                effects.forEach(this::noteRequests);
                effects.forEach(this::judgeAnswer);
            }
        }

        private Pending begin(GetCommand get) {
            RequestOptions options = get.options();
            OwnersCopies copies = new OwnersCopies(cluster, get.key(), view.ring());
            Set<NodeId> able = new TreeSet<>(copies.owners());
            able.removeIf(owner -> !view.isReadable(owner));
            int ofBucket = cluster.bucketQuorums().of(get.key().bucket()) instanceof BucketQuorums.Choice choice
                    ? choice.r()
                    : cluster.bucketQuorum();
            int r = options.r() == 0 ? ofBucket : options.r();
            long lateNanos =
                    reader.now().nanos() + Math.min(TIMEOUT_MILLIS, options.timeoutMillis() / 2) * Timeline.MILLI;
            return new Pending(
                    copies, r, lateNanos, able, new TreeSet<>(Set.of(reader.id())), new TreeSet<>(), new TreeMap<>());
        }

        private void noteRefusals(Event event, List<Effect> effects) {
            if (event instanceof DataEvent.Undeliverable returned) {
                disable(returned.to()::equals);
            } else if (event instanceof DataEvent.Received(NodeId from, Message message) && isRefusal(message)) {
                disable(from::equals);
            }
            if (effects.contains(OUTDATED_ANSWER)) {
                disable(owner -> true);
            }
            for (Pending read : reads.values()) {
                if (reader.disk().readErrors().affects(cluster.partitionOf(read.copies.key()))) {
                    read.able.remove(reader.id());
                }
            }
        }

        private void noteAnswers(Event event) {
            for (Pending read : reads.values()) {
                int partition = cluster.partitionOf(read.copies.key());
                read.answers.merge(
                        reader.id(), !reader.disk().incompletePartitions().isIncomplete(partition), Boolean::logicalOr);
                if (event instanceof DataEvent.Received(NodeId from, Message.KeyReply received)) {
                    for (Message.KeyReply reply :
                            received instanceof Message.Replies bundle ? bundle.all() : List.of(received)) {
                        if (read.ids.contains(reply.id()) && !isRefusal(reply)) {
                            boolean isComplete =
                                    !(reply instanceof Message.ReplicaGetReply got) || got.status() == ReplicaStatus.OK;
                            read.answers.merge(from, isComplete, Boolean::logicalOr);
                        }
                    }
                }
            }
        }

        private void disable(Predicate<NodeId> owners) {
            reads.values().forEach(read -> read.able.removeIf(owners));
        }

        private void noteRequests(Effect effect) {
            if (effect instanceof DataEffect.Send send && send.message() instanceof Message.ReplicaGet get) {
                for (Pending read : reads.values()) {
                    if (get.key().equals(read.copies.key())) {
                        read.asked.add(send.to());
                        read.ids.add(get.id());
                    }
                }
            }
        }

        private void judgeAnswer(Effect effect) {
            if (effect instanceof DataEffect.Answer(long request, GetOutcome outcome)
                    && reads.remove(request) instanceof Pending pending
                    && outcome instanceof GetOutcome.Read read) {
                if (reader.now().nanos() >= pending.lateNanos) {
                    // With tiny queues, there may have been no room to ask.
                    pending.able.removeIf(owner ->
                            pending.asked.contains(owner) || cluster.scenario().has(Feature.TINY_QUEUES));
                }
                judge(reader.id(), pending, read);
            }
        }
    }

    private static boolean isRefusal(Message message) {
        return message instanceof Message.Replies bundle
                ? bundle.all().stream().anyMatch(SloppyReadsSeeOwners::isRefusal)
                : message instanceof Message.ReplicaGetReply reply
                        && !EnumSet.of(ReplicaStatus.OK, ReplicaStatus.INCOMPLETE, ReplicaStatus.DAMAGED)
                                .contains(reply.status());
    }

    private void judge(NodeId reader, Pending pending, GetOutcome.Read read) {
        OwnersCopies copies = pending.copies;
        cluster.denials().answered(copies, read, pending.answers);
        if (read.isUnconfirmedMiss() && copies.deniedBy(read).findAny().isPresent()) {
            cluster.reached(RareCase.OLD_KEY_READ_WITHOUT_OWNERS);
        }
        List<Version> onQuorum = copies.versions()
                .filter(version -> pending.r + copies.holders(version).size()
                        > copies.owners().size())
                .toList();
        List<Version> due = onQuorum.stream()
                .filter(version -> !Collections.disjoint(copies.holders(version), pending.able))
                .toList();
        if (!onQuorum.isEmpty() && judges(due.isEmpty() ? Excuse.SLOPPY_QUORUM : null)) {
            due.stream()
                    .filter(version -> !read.replicaState().context().covers(version.dot()))
                    .findFirst()
                    .ifPresent(version -> addFinding("a read of " + copies.key() + " through " + reader + " at R="
                            + pending.r + " lacks " + version.dot() + ", which " + copies.holders(version)
                            + " hold, although " + pending.able + " could answer"));
        }
    }
}
