package dev.gramme.sim.cluster;

import dev.gramme.model.request.Action;
import dev.gramme.model.request.ByteBudget;
import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.ListCommand;
import dev.gramme.model.request.ListOutcome;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.Quorum;
import dev.gramme.model.request.Renewal;
import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.LoopPartitions;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Topology;
import dev.gramme.model.version.Bytes;
import dev.gramme.protocol.antientropy.RebuildStatus;
import dev.gramme.protocol.backup.BackupReply;
import dev.gramme.protocol.backup.BackupRequest;
import dev.gramme.protocol.backup.BackupSection;
import dev.gramme.protocol.backup.restore.RestoreOptions;
import dev.gramme.protocol.backup.restore.RestoreOutcome;
import dev.gramme.protocol.backup.snapshot.SnapshotReply;
import dev.gramme.protocol.backup.snapshot.SnapshotStep;
import dev.gramme.protocol.changes.ChangeStreams;
import dev.gramme.protocol.clock.ClusterTime;
import dev.gramme.protocol.controlplane.ControlEffect;
import dev.gramme.protocol.controlplane.ControlEvent;
import dev.gramme.protocol.controlplane.ControlPlane;
import dev.gramme.protocol.controlplane.admin.ClusterCommand;
import dev.gramme.protocol.controlplane.admin.ClusterCommandOutcome;
import dev.gramme.protocol.controlplane.admin.ClusterSnapshot;
import dev.gramme.protocol.controlplane.admin.KeyComparison;
import dev.gramme.protocol.controlplane.identity.HeldMessages;
import dev.gramme.protocol.core.Effect;
import dev.gramme.protocol.core.Event;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.core.background.BackgroundWork;
import dev.gramme.protocol.core.hedge.RequestKind;
import dev.gramme.protocol.core.replica.IncompletePartitions;
import dev.gramme.protocol.core.report.MetricEvent;
import dev.gramme.protocol.dataplane.DataEffect;
import dev.gramme.protocol.dataplane.DataEvent;
import dev.gramme.protocol.dataplane.DataPlane;
import dev.gramme.protocol.dataplane.Explanation;
import dev.gramme.protocol.dataplane.RequestIds;
import dev.gramme.protocol.dataplane.background.BackgroundAdmission;
import dev.gramme.protocol.dataplane.background.BackgroundController;
import dev.gramme.protocol.dataplane.background.BackgroundPace;
import dev.gramme.protocol.dataplane.reads.DiskRead;
import dev.gramme.protocol.deletion.BackgroundDeletes;
import dev.gramme.protocol.erasure.ErasureTask;
import dev.gramme.protocol.erasure.StepProgress;
import dev.gramme.protocol.message.IndexRequest;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.ShardMessage;
import dev.gramme.protocol.message.TransactionMessage;
import dev.gramme.protocol.transaction.Transactions;
import dev.gramme.sim.changes.StreamsOfProcess;
import dev.gramme.sim.checks.SloppyReadsSeeOwners;
import dev.gramme.sim.clients.BulkDeleter;
import dev.gramme.sim.clients.strong.UnreliableClient;
import dev.gramme.sim.disk.SimHints;
import dev.gramme.sim.disk.SimOutboxStore;
import dev.gramme.sim.engine.Timeline;
import dev.gramme.sim.faults.BusyPeriods;
import dev.gramme.sim.faults.Evictions;
import dev.gramme.sim.faults.pods.SimStatefulSet;
import dev.gramme.sim.history.Bucket;
import dev.gramme.sim.scenario.Feature;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * One run of the production node, from start to stop. It has the node's control plane and data planes, and queues their
 * events as {@code runtime} does in production. An {@link EffectRunner} carries out their effects.
 */
public final class NodeProcess {
    private static final Effect HINT_RETIRED = new DataEffect.Observed(MetricEvent.HINT_RETIRED, 1);
    private static final Effect PARKED = new DataEffect.Observed(MetricEvent.REQUEST_WAITED_FOR_DISK, 1);

    /** How long an event waits in the queue of a loop. */
    static final long QUEUEING_NANOS = 5 * Timeline.MICRO;

    /** The number of the control plane's loop. The data planes have the loops from 0. */
    static final int CONTROL = -1;

    /** Time between the scrubs of two partitions. */
    private static final long SCRUB_NANOS = 100 * Timeline.MILLI;

    private static final long RARE_TICK_NANOS = 30 * Timeline.MILLI;
    private static final long SEEDS_NANOS = 5 * Timeline.SECOND;

    private final SimNode node;
    private final SimCluster cluster;
    private final ControlPlane control;
    private final HeldMessages held = new HeldMessages();
    private final List<DataPlane> planes = new ArrayList<>();
    private final List<SloppyReadsSeeOwners.Watch> readWatches = new ArrayList<>();
    private final ClientRequests requests;
    private final RecordingIncompletePartitions losses;
    private final String address;
    private final boolean hasMoved;
    private final long startedNanos;
    private final long timerStepNanos;
    private final boolean hasSeeds;
    private int sizeOfLoneFounder;
    private final EffectRunner effectRunner;
    private final ChangeStreams streams;
    private final @Nullable SlowReads slowReads;
    private final @Nullable BackgroundDeletes bulkDeletes;
    private final Transactions transactions;
    /** The last topology that each data plane received. */
    private final Topology[] topologies;
    /** The time of each plane's next tick; the control plane comes first. */
    private final long[] ticksAt;

    /** By the number of the request, from 2 on. Nobody waits for the answers to number 1. */
    private final Map<Long, Consumer<ControlEffect.BucketSet>> bucketRequests = new HashMap<>();

    private final Map<Long, Consumer<KeyComparison>> comparisons = new HashMap<>();
    private boolean areBucketsWithheld;
    private long lastBucketRequest = 1;
    private long reportedFsyncs;
    private boolean ended;

    /** @param hasSeeds whether the configuration names addresses at which the node can find the cluster */
    NodeProcess(SimNode node, long bootId, boolean hasSeeds) {
        this.node = node;
        this.cluster = node.cluster();
        this.startedNanos = cluster.timeline().nowNanos();
        this.timerStepNanos = cluster.scenario().has(Feature.LATE_TIMERS)
                ? 20 * Timeline.MILLI - Math.floorMod(bootId, Timeline.MILLI)
                : 1;
        this.hasSeeds = hasSeeds;
        this.requests = new ClientRequests(this, cluster);
        this.address = node.address();
        this.hasMoved = isKnownElsewhere(node);
        this.topologies = new Topology[cluster.loops()];
        this.ticksAt = new long[1 + cluster.loops()];
        Arrays.fill(ticksAt, Long.MAX_VALUE);
        Tampering tampering = cluster.tampering();
        tampering.started(node);
        this.control = cluster.controlPlane(node, bootId);
        node.disk().attempt().ifPresent(control::resume);
        node.clock().correctBy(machine -> tampering.time(machine, control.time().at(machine)));
        ClusterView view = control.view();
        Arrays.fill(topologies, view.topology());
        BackgroundAdmission controller = new BackgroundController(BackgroundPace.ADAPTIVE);
        BackgroundAdmission withClients = bootId % 2 == 0 ? new BusyPeriods(controller, bootId) : controller;
        BackgroundAdmission background =
                tampering.background(node.id(), cluster.admittedWork().watch(node.id(), withClients));
        this.slowReads = cluster.scenario().has(Feature.SLOW_READS) ? new SlowReads(node, this, bootId) : null;
        this.losses = new RecordingIncompletePartitions(node);
        IncompletePartitions incompletePartitions = tampering.incompletePartitions(node.id(), losses);
        this.effectRunner = new EffectRunner(this, node, requests, incompletePartitions, view);
        for (int loop = 0; loop < cluster.loops(); loop++) {
            readWatches.add(cluster.sloppyReads().watch(node, view));
            planes.add(new DataPlane(
                    cluster.settings(node.id()),
                    loop,
                    view,
                    tampering.store(node.id(), new SimStore(node, slowReads)),
                    tampering.trees(node.id(), new SimStore(node, slowReads), cluster.partitions()),
                    tampering.hints(node.id(), new SimHints(node.disk())),
                    tampering.outboxStore(new SimOutboxStore(node.disk())),
                    new RecordingDotSource(cluster, node.id(), tampering.dots(node.id(), node.dots())),
                    incompletePartitions,
                    background));
        }
        this.streams = new StreamsOfProcess(
                        node, this, (to, message) -> effectRunner.run(CONTROL, new DataEffect.Send(to, message)))
                .start(bootId);
        UnreliableClient commands = new UnreliableClient(
                node, this, bootId, (to, message) -> effectRunner.run(CONTROL, new DataEffect.Send(to, message)));
        this.transactions = new Transactions(
                node.id(), bootId, tampering.transactions(commands), commands, ByteBudget.BASE_HEAP_BYTES);
        BulkDeleter deleter = cluster.bulkDeleter();
        this.bulkDeletes = deleter == null ? null : deleter.startOn(node, this, background.of(BackgroundWork.DELETES));
    }

    void start() {
        cluster.history()
                .losses()
                .removals()
                .started(node.id(), cluster.timeline().nowNanos());
        cluster.rings().published(node, topology(), topology());
        cluster.ringChangeRules().published(node.id(), topology());
        for (int loop = 0; loop < planes.size(); loop++) {
            post(loop, new DataEvent.BucketsChanged(node.buckets()));
        }
        selfChanged();
        resolveSeeds();
        streams.begin();
        if (cluster.scenario().hasEvictions()) {
            control.evict(Evictions.timings(cluster.scenario()));
            Evictions.observe(node, this);
        }
        cluster.statefulSet().ifPresent(set -> {
            control.follow(SimStatefulSet.TIMINGS, set.wantedReplicas());
            set.started(node, this);
        });
        for (int loop = CONTROL; loop < planes.size(); loop++) {
            tickWhenDue(loop);
        }
        cluster.timeline().after(SCRUB_NANOS, () -> scrub(0));
    }

    /** Reads the partitions one after the other to find corrupt states. */
    private void scrub(int partition) {
        if (!ended) {
            if (!node.isPaused()
                    && !node.disk().readErrors().scrub(partition)
                    && node.disk().corruptStates().isAny(partition)) {
                node.quarantineCorruptPartition(partition, RareCase.CORRUPT_RECORD_SCRUBBED);
            }
            cluster.timeline().after(SCRUB_NANOS, () -> scrub((partition + 1) % cluster.partitions()));
        }
    }

    private void resolveSeeds() {
        if (hasSeeds && !ended) {
            post(CONTROL, new ControlEvent.SeedsResolved(cluster.pool().someAddresses(node.dice())));
            cluster.timeline().after(SEEDS_NANOS, this::resolveSeeds);
        }
    }

    void end() {
        ended = true;
    }

    public long startedNanos() {
        return startedNanos;
    }

    /** Whether a running node had another address for this one when this process started. */
    public boolean hasMoved() {
        return hasMoved;
    }

    private static boolean isKnownElsewhere(SimNode node) {
        return node.cluster().nodes().stream()
                .anyMatch(other -> other.process() instanceof NodeProcess peer
                        && peer.effectRunner.addressOf(node.id()) instanceof String known
                        && !known.equals(node.address()));
    }

    public NodeId node() {
        return node.id();
    }

    public long changesLagMillis() {
        return planes.stream()
                .mapToLong(plane -> plane.changesLagMillis(node.now().wallMillis()))
                .max()
                .orElse(0);
    }

    public void hangReads(long nanos) {
        Objects.requireNonNull(slowReads).hang(nanos);
    }

    public ChangeStreams streams() {
        return streams;
    }

    public Transactions transactions() {
        return transactions;
    }

    public BackgroundDeletes bulkDeletes() {
        return Objects.requireNonNull(bulkDeletes);
    }

    /** Returns host:port of the node's bridge. */
    String address() {
        return address;
    }

    /** Returns the view that the control plane published last. */
    public ClusterView view() {
        return effectRunner.view();
    }

    /**
     * Whether this process has forwarded a write that returns an item to a node that has crashed since the given time,
     * or that it has suspected since. That node may be back by now.
     */
    public boolean hasProposerFailed(Bytes idempotencyKey, long sinceNanos) {
        return effectRunner.forwardedWrites().hasProposerFailed(idempotencyKey, sinceNanos, view());
    }

    /** Whether the wait for a member with the same catalogue is over. A process waits only once. */
    public boolean hasFetchedCatalogue() {
        return effectRunner.hasFetchedCatalogue();
    }

    /** Returns what a readiness probe says once the waits with a time limit are over. */
    public boolean isReady() {
        return view().takesRequests(node.id())
                && (cluster.tampering().isReadyWithoutData()
                        || RebuildStatus.of(node.id(), view(), losses::isAwaited)
                                .isDone());
    }

    public Topology topology() {
        return view().topology();
    }

    public ClusterTime time() {
        return control.time();
    }

    /** Returns the topology by which this data plane decides, which may be older than {@link #topology}. */
    Topology topologyOf(int loop) {
        return topologies[loop];
    }

    /** The same for the data plane that serves a key. */
    public Topology topologyFor(Key key) {
        return topologyOf(loopOf(key));
    }

    /** Tells the control plane that the node's own descriptor changed, for example because its disk is full. */
    void selfChanged() {
        post(CONTROL, new ControlEvent.SelfChanged(true, !node.disk().isKnownFull()));
    }

    public void put(PutCommand command, Consumer<PutOutcome> answer) {
        post(loopOf(command.key()), putEvent(command, answer));
    }

    /** @param puts of records beneath one key, with the receivers of their answers */
    public void putTogether(SequencedMap<PutCommand, Consumer<PutOutcome>> puts) {
        List<DataEvent.Put> events = new ArrayList<>();
        puts.forEach((command, answer) -> events.add(putEvent(command, answer)));
        post(loopOf(puts.firstEntry().getKey().key()), new DataEvent.PutTogether(events));
    }

    private DataEvent.Put putEvent(PutCommand command, Consumer<PutOutcome> answer) {
        if (!(command.action() instanceof Action.Repeatable)) {
            cluster.idempotencyKeys().sent(command);
        }
        int loop = loopOf(command.key());
        long asked = cluster.timeline().nowNanos();
        Consumer<PutOutcome> judged =
                cluster.reachableQuorums().watch(this, cluster.quorums().sent(command), answer);
        long request = requests.put(loop, outcome -> {
            if (outcome instanceof PutOutcome.Written) {
                boolean isLocal = command.options().quorum() == Quorum.LOCAL;
                cluster.history()
                        .losses()
                        .removals()
                        .acknowledged(
                                node.id(), isLocal, asked, cluster.timeline().nowNanos());
            }
            cluster.leases().answered(command, outcome);
            cluster.completeBackups().answered(this, command, outcome, asked);
            if (!Bucket.isStrong(command.key()) && !Bucket.isAboutIndexes(command.key())) {
                cluster.acknowledgements().answered(node.id(), command, outcome, asked);
                cluster.readability().answered(node.id(), command, outcome, asked);
                cluster.localWrites().answered(this, command, outcome, asked);
            }
            judged.accept(outcome);
        });
        return new DataEvent.Put(request, cluster.quorums().sent(command));
    }

    public void renew(Renewal renewal, Consumer<PutOutcome> answer) {
        int loop = loopOf(renewal.key());
        post(
                loop,
                new DataEvent.Renew(
                        requests.put(loop, answer), cluster.quorums().sent(renewal)));
    }

    public void get(GetCommand command, Consumer<GetOutcome> client) {
        Consumer<GetOutcome> answer =
                cluster.reachableQuorums().watch(this, cluster.quorums().sent(command), client);
        int loop = loopOf(command.key());
        post(
                loop,
                new DataEvent.Get(
                        requests.get(loop, cluster.leases().checking(node, command.key(), answer)),
                        cluster.quorums().sent(command)));
    }

    public void list(ListCommand command, Consumer<ListOutcome> answer) {
        int loop = LoopPartitions.loopOf(command.partition(), planes.size());
        post(
                loop,
                new DataEvent.ListPage(
                        requests.list(loop, answer), cluster.quorums().sent(command)));
    }

    public void explain(Key key, Consumer<Explanation> answer) {
        int loop = loopOf(key);
        post(loop, new DataEvent.Explain(requests.explain(loop, answer), key));
    }

    public void backUp(int partition, BackupSection section, @Nullable Key after, Consumer<BackupReply> answer) {
        backUp(new BackupRequest(partition, section, after), answer);
    }

    public void backUp(BackupRequest asked, Consumer<BackupReply> answer) {
        int loop = LoopPartitions.loopOf(asked.partition(), planes.size());
        post(loop, new DataEvent.BackUp(requests.backUp(loop, answer), asked));
    }

    /** Takes a step of a snapshot in all loops. */
    public void snapshot(long id, SnapshotStep step, long maxBytes, Consumer<SnapshotReply> answer) {
        boolean isWriting = step.applyTo(transactions(), id);
        List<SnapshotReply> replies = new ArrayList<>();
        Consumer<SnapshotReply> collect = reply -> {
            replies.add(reply);
            if (replies.size() == planes.size()) {
                answer.accept(SnapshotReply.ofMember(step, isWriting, replies));
            }
        };
        for (int loop = 0; loop < planes.size(); loop++) {
            post(loop, new DataEvent.Snapshot(requests.snapshot(loop, collect), id, step, maxBytes));
        }
    }

    /** Has all loops work on a step of an erasure, or stop. */
    public void erase(@Nullable ErasureTask task, Consumer<StepProgress> answer) {
        List<StepProgress> parts = new ArrayList<>();
        Consumer<StepProgress> collect = part -> {
            parts.add(part);
            if (parts.size() == planes.size()) {
                answer.accept(StepProgress.sum(parts));
            }
        };
        for (int loop = 0; loop < planes.size(); loop++) {
            post(loop, new DataEvent.Erase(requests.erase(loop, collect), task));
        }
    }

    /** @param records all states of the partition */
    public void restore(
            int partition, RestoreOptions options, List<Message.KeyState> records, Consumer<RestoreOutcome> answer) {
        int loop = LoopPartitions.loopOf(partition, planes.size());
        post(loop, new DataEvent.Restore(requests.restore(loop, answer), options, records));
    }

    public void administer(ClusterCommand command, Consumer<ClusterCommandOutcome> answer) {
        post(CONTROL, new ControlEvent.Administer(requests.administer(answer), command));
    }

    /** @param event makes the event from the number of the request */
    public void changeBuckets(LongFunction<ControlEvent> event, Consumer<ControlEffect.BucketSet> answer) {
        bucketRequests.put(++lastBucketRequest, answer);
        post(CONTROL, event.apply(lastBucketRequest));
    }

    /** Brings all members that answer up to date on the buckets. */
    public void compareWithAll(Consumer<KeyComparison> answer) {
        comparisons.put(++lastBucketRequest, answer);
        post(new ControlEvent.CompareAccessKeys(lastBucketRequest, /* toAll= */ true));
    }

    void answer(ControlEffect.AccessKeysCompared compared) {
        note(compared);
        comparisons.remove(compared.request()).accept(compared.result());
    }

    /** Keeps changes of buckets from the data planes while {@code meanwhile} runs, as if gossip were slow. */
    public void withholdBuckets(Runnable meanwhile) {
        areBucketsWithheld = true;
        meanwhile.run();
        areBucketsWithheld = false;
        postToDataPlanes(new DataEvent.BucketsChanged(node.buckets()));
    }

    void answer(ControlEffect.BucketSet set) {
        note(set);
        Optional.ofNullable(bucketRequests.remove(set.request())).ifPresent(requester -> requester.accept(set));
    }

    void receive(NodeId from, Message message) {
        if (HeldMessages.passes(from, message, view()) || cluster.tampering().servesUnadmittedNodes()) {
            route(from, message);
        } else {
            held.hold(from, message, node.now().nanos(), () -> route(from, message));
        }
    }

    void releaseHeldMessages() {
        held.release(view(), node.now().nanos());
    }

    public ClusterSnapshot status() {
        return control.snapshot(node.now());
    }

    private void route(NodeId from, Message message) {
        for (Message part : EffectRunner.partsOf(message)) {
            if (part instanceof Message.ReplicaPut put) {
                cluster.acknowledgements().requested(from, node.id(), put);
            }
        }
        if (message instanceof ShardMessage.Flush || message instanceof ShardMessage.Pace) {
            for (int loop = 0; loop < planes.size(); loop++) {
                post(loop, new DataEvent.Received(from, message));
            }
        } else if (message instanceof ShardMessage about) {
            cluster.timeline().after(QUEUEING_NANOS, () -> node.run(this, () -> streams.received(from, about)));
        } else if (message instanceof TransactionMessage about) {
            cluster.timeline().after(QUEUEING_NANOS, () -> node.run(this, () -> transactions.received(from, about)));
        } else if (message instanceof IndexRequest request) {
            request.byLoop(partition -> LoopPartitions.loopOf(partition, planes.size()))
                    .forEach((loop, part) -> post(loop, new DataEvent.Received(from, part)));
        } else if (message instanceof Message.Control about) {
            post(new ControlEvent.Received(from, about));
        } else {
            post(loopFor(message), new DataEvent.Received(from, message));
        }
    }

    void undeliverable(NodeId to, Message message) {
        if (message instanceof Message.Control about) {
            post(new ControlEvent.Undeliverable(to, about));
        } else if (!(message instanceof ShardMessage || message instanceof TransactionMessage)) {
            post(loopFor(message), new DataEvent.Undeliverable(to, message));
        }
    }

    /** Returns the number of requests without an answer. */
    public int unansweredRequests() {
        return requests.unanswered();
    }

    /**
     * Returns the number of requests that the data planes still track. Some are answered and wait for a last replica.
     */
    public int requestsInFlight() {
        return planes.stream().mapToInt(DataPlane::requestsInFlight).sum();
    }

    /** The same for the loop that handles this key. */
    public int requestsInFlight(Key key) {
        return planes.get(loopOf(key)).requestsInFlight();
    }

    /** Returns how long the loop of this key lets a healthy node take, by the latencies that it has measured. */
    public long underLoadMillis(Key key, RequestKind kind) {
        return planes.get(loopOf(key)).underLoadMillis(kind, node.now().nanos());
    }

    public void post(ControlEvent event) {
        post(CONTROL, event);
    }

    private int loopFor(Message message) {
        return switch (message) {
            case Message.KeyRequest request -> loopOf(request.key());
            case Message.KeyReply reply -> RequestIds.loopOf(reply.id(), planes.size());
            case Message.PartitionRequest request -> LoopPartitions.loopOf(request.partition(), planes.size());
            case IndexRequest request -> RequestIds.loopOf(request.id(), planes.size());
            case Message.Control ignored -> CONTROL;
            case TransactionMessage about ->
                throw new IllegalArgumentException("no loop handles this message: " + about);
            case ShardMessage about -> throw new IllegalArgumentException("no loop handles this message: " + about);
            case Message.Fragment fragment -> throw new IllegalArgumentException("a fragment has left the network");
            case Message.ReportMessage load ->
                throw new IllegalArgumentException("no loop handles this message: " + load);
        };
    }

    private int loopOf(Key key) {
        return LoopPartitions.loopOf(cluster.partitionOf(key), planes.size());
    }

    /** Schedules a plane's next tick for the time that the plane asks for, as in production. */
    private void tickWhenDue(int loop) {
        tickWhenDue(loop, 0);
    }

    private void tickWhenDue(int loop, long minDelayNanos) {
        long nowNanos = node.now().nanos();
        long dueNanos =
                loop == CONTROL ? control.dueNanos(nowNanos) : planes.get(loop).dueNanos(nowNanos);
        tickAfter(loop, Math.max(minDelayNanos, dueNanos - nowNanos));
    }

    private void tickAfter(int loop, long delayNanos) {
        long dueAt = cluster.timeline().nowNanos() + delayNanos;
        long at = dueAt + Math.floorMod(startedNanos - dueAt, timerStepNanos);
        if (at < ticksAt[loop + 1]) {
            ticksAt[loop + 1] = at;
            cluster.timeline().at(at, () -> tick(loop, at));
        }
    }

    private void tick(int loop, long at) {
        // Another call may have scheduled an earlier tick.
        if (ended || ticksAt[loop + 1] != at) {
            return;
        }
        ticksAt[loop + 1] = Long.MAX_VALUE;
        if (node.isPaused()) {
            tickAfter(loop, DataPlane.TICK_MILLIS * Timeline.MILLI);
        } else if (loop != CONTROL
                && planes.get(loop).dueNanos(node.now().nanos()) > node.now().nanos()) {
            // The request that needed this tick has ended.
            tickWhenDue(loop);
        } else {
            handle(loop, loop == CONTROL ? new ControlEvent.Tick() : new DataEvent.Tick());
            if (loop == CONTROL && reportedFsyncs != node.disk().fsyncs()) {
                reportedFsyncs = node.disk().fsyncs();
                post(new ControlEvent.LogAdvanced());
            }
        }
    }

    void post(int loop, Event event) {
        cluster.timeline().after(QUEUEING_NANOS, () -> node.run(this, () -> handle(loop, event)));
    }

    void read(int loop, DiskRead read) {
        if (slowReads != null) {
            slowReads.start(loop, read);
            return;
        }
        cluster.timeline()
                .after(
                        Timeline.MILLI,
                        () -> node.run(this, () -> {
                            read.run();
                            post(loop, new DataEvent.ReadEnded(read));
                        }));
    }

    /** The runtime reports the size before each sync. A lone founder acts on it, so it is simulated for that node. */
    private void reportSizeOfLoneFounder(Event next) {
        if (next instanceof ControlEvent.Received received && received.message() instanceof Message.Sync) {
            boolean isAlone = topology().latest().isOfLoneFounder();
            int size = isAlone ? node.disk().visible().partitionsWithStates().size() : 0;
            if (size != sizeOfLoneFounder) {
                sizeOfLoneFounder = size;
                handle(CONTROL, new ControlEvent.StoredBytesChanged(size));
            }
        }
    }

    private void handle(int loop, Event arrived) {
        Event handled = cluster.tampering().event(node.id(), arrived);
        if (loop == CONTROL) {
            reportSizeOfLoneFounder(arrived);
            carryOut(
                    loop,
                    arrived,
                    control.handle((ControlEvent) handled, node.clock().machine()));
            cluster.times().observe(this, false);
        } else {
            DataEvent event = planes.get(loop).unwrap((DataEvent) arrived);
            carryOut(loop, event, handleOnDataPlane(loop, event, (DataEvent) handled));
        }
    }

    private void recordTime(DataEvent event) {
        if (event instanceof DataEvent.Put put) {
            cluster.leases().dating(this, put.command());
            recordArrival(put.command());
        } else if (event instanceof DataEvent.Received received
                && received.message() instanceof Message.CoordinatePut put
                && put.command() instanceof PutCommand command) {
            recordArrival(command);
        }
        cluster.times().observe(this, event instanceof DataEvent.Put || event instanceof DataEvent.PutTogether);
    }

    private void recordArrival(PutCommand copy) {
        cluster.history()
                .shortenedWindows()
                .recordArrival(
                        copy, cluster.limits().retryWindow(), cluster.timeline().nowNanos());
    }

    /** @param handled what the plane gets in place of {@code event}, if that was parked or a mutant has changed it */
    private List<DataEffect> handleOnDataPlane(int loop, DataEvent event, DataEvent handled) {
        if (event instanceof DataEvent.ViewChanged changed) {
            topologies[loop] = changed.view().topology();
            // The new view may end a pause, so look before the plane handles it.
            requests.recordPauses(loop, topologies[loop].epoch(), planes.get(loop));
        }

        recordTime(event);
        long actor = node.dots().actor();
        DataPlane plane = planes.get(loop);
        boolean mayWait = cluster.tampering().hidesHints() || plane.mayWaitForDisk(handled);
        List<DataEffect> effects = node.disk().quickEvents().handle(mayWait, () -> plane.handle(handled, node.now()));
        if (!effects.contains(PARKED)) {
            requests.recordHandling(event, topologies[loop].epoch());
        }
        requests.recordEffects(event, effects);
        if (effects.stream().anyMatch(DataEffect.CaughtUp.class::isInstance)) {
            requests.recordPauses(loop, topologies[loop].epoch(), plane);
        }
        if (cluster.scenario().has(Feature.TINY_QUEUES) && plane.requestsInFlight() > 1) {
            cluster.reachableQuorums().queueFilled(this);
        }
        if (slowReads != null) {
            slowReads.eventEnded();
        }
        if (effects.isEmpty()
                && event instanceof DataEvent.Received(NodeId from, Message.CoordinatePut put)
                && Bucket.isStrong(put.key())
                && put.command() instanceof PutCommand command
                && !command.action().idempotencyKey().isEmpty()) {
            cluster.strongWriteWaits(node);
        }
        effects.forEach(effect -> record(effect, actor));
        if (effects.contains(HINT_RETIRED)) {
            effects.forEach(this::recordGivenUpHints);
        }
        return effects;
    }

    private void carryOut(int loop, Event event, List<? extends Effect> effects) {
        List<Effect> changed = cluster.tampering().effects(node.id(), event, Collections.unmodifiableList(effects));
        if (loop != CONTROL) {
            readWatches.get(loop).handled(event, changed);
        }
        for (Effect effect : changed) {
            if (!ended) {
                effectRunner.run(loop, effect);
            }
        }
        if (loop == CONTROL && !ended) {
            cluster.catalogue().handled(cluster, this, event, changed);
        }
        boolean wasIdle = event instanceof DataEvent.Tick && effects.isEmpty();
        tickWhenDue(loop, wasIdle && cluster.scenario().has(Feature.RARE_TICKS) ? RARE_TICK_NANOS : 0);
    }

    /** Records what the node itself did, before a mutant changes it. */
    private void record(Effect effect, long actor) {
        if (effect instanceof DataEffect.Persist persist) {
            long now = cluster.timeline().nowNanos();
            cluster.ringChangeRules().recordDrops(persist, node.id(), actor);
            persist.mutations().forEach(m -> cluster.recordMutation(node.id(), m, now));
        }
    }

    private void recordGivenUpHints(Effect effect) {
        if (effect instanceof DataEffect.Persist persist) {
            persist.mutations().forEach(m -> {
                if (m instanceof Mutation.DropHint drop) {
                    cluster.acknowledgements().gaveUpHint(node.id(), drop.key());
                }
            });
        }
    }

    public void postToDataPlanes(DataEvent event) {
        if (areBucketsWithheld && event instanceof DataEvent.BucketsChanged) {
            return;
        }
        for (int loop = 0; loop < planes.size(); loop++) {
            post(loop, event);
        }
    }

    public void note(Object what) {
        String text = node.id() + " " + what;
        cluster.trace().note(cluster.timeline().nowNanos(), text);
    }
}
