package dev.gramme.sim.scripts;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.protocol.codec.MessageCodec;
import dev.gramme.protocol.controlplane.ControlEffect;
import dev.gramme.protocol.controlplane.ControlEvent;
import dev.gramme.protocol.controlplane.admin.ClusterCommand;
import dev.gramme.protocol.controlplane.admin.ClusterCommandOutcome;
import dev.gramme.protocol.core.Effect;
import dev.gramme.protocol.core.Event;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.core.WriteId;
import dev.gramme.protocol.dataplane.DataEffect;
import dev.gramme.protocol.dataplane.DataEvent;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.RepairRequest;
import dev.gramme.sim.cluster.NodeProcess;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.cluster.SimNode;
import dev.gramme.sim.cluster.Tampering;
import dev.gramme.sim.engine.Timeline;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;

/**
 * A simulated cluster in which the messages about one key arrive one at a time, and are written down as they do. It
 * takes them out of the nodes' effects, so they never meet the random latencies of the simulated network.
 */
final class SteppedCluster implements Tampering {
    private static final long STEP_NANOS = 50 * Timeline.MICRO;
    private static final int MAX_WAIT_SECONDS = 60;
    private static final String UNDELIVERABLE = " (undeliverable)";

    private record Envelope(NodeId from, NodeId to, Message message, String text) {}

    private record Request(NodeId sender, long id) {}

    private record Write(NodeId node, WriteId writeId) {}

    private final UnaryOperator<Effect> mutant;
    private final SimCluster cluster;
    private final List<NodeId> preferenceList;
    private final Notation notation;
    private final List<Envelope> inFlight = new ArrayList<>();
    private final List<Envelope> delivered = new ArrayList<>();
    private final Set<Request> shownRequests = new HashSet<>();
    private final Set<NodeId> heldSenders = new HashSet<>();
    /** The lines to print when each write is durable. */
    private final Map<Write, List<String>> pendingWrites = new HashMap<>();

    private final List<String> output = new ArrayList<>();
    private final AgreedStates agreedStates = new AgreedStates();
    private final RingMilestones ringMilestones;
    private boolean isRecording;
    private boolean isSummarizing;

    /**
     * Starts the nodes, creates the key's bucket, and waits until the cluster is ready.
     *
     * @param mutant changes each effect of a node, to show that a script can fail
     */
    SteppedCluster(Key key, ConflictPolicy policy, UnaryOperator<Effect> mutant) {
        this.mutant = mutant;
        this.cluster = SimCluster.forScript(this);
        this.preferenceList = cluster.pool().founding().walk(cluster.partitionOf(key));
        this.notation = new Notation(preferenceList);
        this.ringMilestones = new RingMilestones(preferenceList.size());
        cluster.nodes().forEach(SimNode::start);
        advance(3 * Timeline.SECOND);
        int quorum = cluster.bucketQuorum();
        process("A")
                .post(new ControlEvent.SetBucket(
                        1,
                        BucketProperties.builder(key.bucket())
                                .policy(policy)
                                .quorums(quorum, quorum)
                                .build()));
        advance(2 * Timeline.SECOND);
        runUntil(cluster::isFullyReplicated, "the cluster did not become ready");
        isRecording = true;
    }

    Notation notation() {
        return notation;
    }

    List<SimNode> preferenceList() {
        return preferenceList.stream().map(cluster::node).toList();
    }

    SimNode node(String name) {
        return cluster.node(notation.node(name));
    }

    NodeProcess process(String name) {
        return Objects.requireNonNull(node(name).process(), name + " is down");
    }

    void print(NodeId node, String text) {
        output.add(notation.name(node) + ": " + text);
    }

    /** Returns the output since the last call. */
    List<String> takeOutput() {
        List<String> taken = List.copyOf(output);
        output.clear();
        return taken;
    }

    void hold(NodeId sender) {
        heldSenders.add(sender);
    }

    void release(NodeId sender) {
        heldSenders.remove(sender);
    }

    void replayFirst(NodeId from, NodeId to) {
        inFlight.add(delivered.stream()
                .filter(envelope -> envelope.from.equals(from) && envelope.to.equals(to))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("no such message has been delivered")));
    }

    /** Runs until the disks are idle and no message can be delivered. Hardly any time passes. */
    void settle() {
        advance(STEP_NANOS);
        runUntil(() -> pendingWrites.isEmpty() && next().isEmpty(), "the nodes keep sending messages");
    }

    void runFor(int seconds) {
        long endNanos = cluster.timeline().nowNanos() + seconds * Timeline.SECOND;
        while (cluster.timeline().nowNanos() < endNanos) {
            step();
        }
        settle();
        // The number of attempts to reach a dead node depends on how soon gossip reports it.
        output.removeIf(line -> line.endsWith(UNDELIVERABLE));
    }

    void runUntilNextMessageIs(String word) {
        runUntil(() -> next().filter(it -> it.text.startsWith(word + " ")).isPresent(), "no such message was sent");
    }

    /** From now on, shows what the owners of strong keys agree on instead of their messages and writes. */
    void summarize() {
        isSummarizing = true;
    }

    /** Stops with idle disks, and before the proposer has learned of the agreement. */
    void runUntilAgreed(String lastWord) {
        runUntil(
                () -> pendingWrites.isEmpty() && output.stream().anyMatch(line -> line.endsWith(lastWord)),
                "the owners agreed on no such state");
    }

    void runUntilAllAre(String phase) {
        runUntil(() -> output.addAll(ringMilestones.takeUntil(phase)), "the ring change did not get so far");
    }

    ClusterCommandOutcome administer(String node, ClusterCommand command) {
        List<ClusterCommandOutcome> answers = new ArrayList<>();
        process(node).administer(command, answers::add);
        runUntil(() -> !answers.isEmpty(), "the command was not answered");
        if (!answers.getFirst().refusal().isEmpty()) {
            throw new IllegalArgumentException(answers.getFirst().refusal());
        }
        return answers.getFirst();
    }

    private void runUntil(BooleanSupplier isDone, String otherwise) {
        long endNanos = cluster.timeline().nowNanos() + MAX_WAIT_SECONDS * Timeline.SECOND;
        while (!isDone.getAsBoolean()) {
            if (cluster.timeline().nowNanos() > endNanos) {
                throw new IllegalStateException(otherwise + "; the output so far:\n" + String.join("\n", output));
            }
            step();
        }
    }

    private void step() {
        next().ifPresent(this::deliver);
        advance(STEP_NANOS);
    }

    private void advance(long nanos) {
        cluster.timeline().runUntil(cluster.timeline().nowNanos() + nanos);
    }

    /** Returns the oldest message that may arrive now; none while a disk is busy. */
    private Optional<Envelope> next() {
        if (inFlight.isEmpty() || !pendingWrites.isEmpty()) {
            return Optional.empty();
        }
        return inFlight.stream()
                .filter(envelope -> !heldSenders.contains(envelope.from) && !isPaused(cluster.node(envelope.to)))
                .findFirst();
    }

    private static boolean isPaused(SimNode node) {
        return node.isUp() && !node.isWorking();
    }

    private void deliver(Envelope envelope) {
        inFlight.remove(envelope);
        SimNode receiver = cluster.node(envelope.to);
        String line = notation.name(envelope.from) + " -> " + notation.name(envelope.to) + "  " + envelope.text;
        if (!isSummarizing) {
            output.add(receiver.isUp() ? line : line + UNDELIVERABLE);
        }
        if (receiver.isUp()) {
            delivered.add(envelope);
            receiver.receive(envelope.from, MessageCodec.decode(MessageCodec.encode(envelope.message)));
        } else {
            cluster.node(envelope.from).undeliverable(envelope.to, envelope.message);
        }
    }

    @Override
    public Event event(NodeId self, Event event) {
        if (event instanceof DataEvent.Persisted persisted) {
            List<String> stored = pendingWrites.remove(new Write(self, persisted.writeId()));
            if (stored != null) {
                output.addAll(stored);
            }
        }
        return event;
    }

    @Override
    public List<Effect> effects(NodeId self, Event cause, List<Effect> effects) {
        List<Effect> passedOn = new ArrayList<>();
        int sentBefore = inFlight.size();
        for (Effect original : effects) {
            Effect effect = mutant.apply(original);
            if (isRecording && effect instanceof DataEffect.Persist persist) {
                record(self, persist);
            } else if (isRecording && effect instanceof ControlEffect.PersistTopology persist) {
                ringMilestones.stored(self, persist.topology());
            }
            if (!(isRecording && effect instanceof DataEffect.Send send && intercept(self, send))) {
                passedOn.add(effect);
            }
        }
        inFlight.subList(sentBefore, inFlight.size()).sort(Comparator.comparing(sent -> notation.name(sent.to)));
        return passedOn;
    }

    private void record(NodeId self, DataEffect.Persist persist) {
        pendingWrites.put(
                new Write(self, persist.writeId()),
                persist.mutations().stream()
                        .map(mutation -> describe(self, mutation))
                        .flatMap(Optional::stream)
                        .toList());
    }

    private Optional<String> describe(NodeId self, Mutation mutation) {
        if (isSummarizing && mutation instanceof Mutation.SetState set) {
            return agreedStates.stored(self, set.key(), set.state());
        }
        return Optional.ofNullable(notation.mutation(self, mutation)).map(text -> notation.name(self) + ": " + text);
    }

    /** Queues a message about the key, and drops one of anti-entropy. Returns false for all others. */
    private boolean intercept(NodeId self, DataEffect.Send send) {
        Message message = send.message();
        if (message instanceof Message.KeyReply reply && !shownRequests.contains(new Request(send.to(), reply.id()))) {
            return false;
        }
        String text = notation.message(message);
        if (text == null) {
            return message instanceof RepairRequest;
        }
        if (message instanceof Message.KeyRequest request) {
            shownRequests.add(new Request(self, request.id()));
        } else if (message instanceof Message.PartitionRequest request) {
            shownRequests.add(new Request(self, request.id()));
        }
        inFlight.add(new Envelope(self, send.to(), message, text));
        return true;
    }
}
