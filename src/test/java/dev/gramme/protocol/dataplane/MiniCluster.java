package dev.gramme.protocol.dataplane;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.Catalogue;
import dev.gramme.model.bucket.IndexCheckRequest;
import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.ListCommand;
import dev.gramme.model.request.ListOutcome;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.Quorum;
import dev.gramme.model.request.Renewal;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.ClusterVersion;
import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.Liveness;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.ring.RingMember;
import dev.gramme.model.ring.Topologies;
import dev.gramme.model.ring.Topology;
import dev.gramme.model.ring.Views;
import dev.gramme.model.ring.claim.Claim;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.HybridLogicalClock;
import dev.gramme.model.version.Now;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.backup.BackupReply;
import dev.gramme.protocol.backup.BackupRequest;
import dev.gramme.protocol.backup.BackupSection;
import dev.gramme.protocol.backup.restore.RestoreOptions;
import dev.gramme.protocol.backup.restore.RestoreOutcome;
import dev.gramme.protocol.controlplane.ControlEvent;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.core.reads.ReadLane;
import dev.gramme.protocol.core.report.MetricEvent;
import dev.gramme.protocol.dataplane.background.BackgroundAdmission;
import dev.gramme.protocol.dataplane.background.BackgroundController;
import dev.gramme.protocol.dataplane.background.BackgroundPace;
import dev.gramme.protocol.erasure.ErasureTask;
import dev.gramme.protocol.erasure.StepProgress;
import dev.gramme.protocol.message.Message;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A few data planes on one message queue, with a clock that the test advances: for tests of single decisions. The full
 * simulator, with faults from a seed, is {@code dev.gramme.sim}.
 */
public final class MiniCluster {
    /** A message in transit. */
    public record Flight(NodeId from, NodeId to, Message message) {}

    private record Delivery(NodeId at, DataEvent event) {}

    public final List<NodeId> ids = new ArrayList<>();
    public final Map<NodeId, MemoryDisk> disks = new HashMap<>();
    public final Map<NodeId, DataPlane> planes = new HashMap<>();
    public final Map<Long, PutOutcome> puts = new HashMap<>();
    public final Map<Long, GetOutcome> gets = new HashMap<>();
    public final Map<Long, ListOutcome> lists = new HashMap<>();
    final Map<Long, Explanation> explanations = new HashMap<>();
    final Map<Long, BackupReply> backups = new HashMap<>();
    public final Map<Long, RestoreOutcome> restores = new HashMap<>();
    public final Map<Long, Boolean> indexWaits = new HashMap<>();
    public final Map<MetricEvent, Long> metrics = new EnumMap<>(MetricEvent.class);
    public final Ring ring;
    private final DataPlaneSettings settings;
    /** Messages that are lost without notice. */
    public Predicate<Flight> lost = flight -> false;
    /** Messages that are returned to their sender as undeliverable. */
    public Predicate<Flight> refused = flight -> false;
    /** Whether every message arrives twice. */
    public boolean doubled;
    /** Nodes whose writes never become durable. */
    public Predicate<NodeId> stuckDisk = node -> false;
    /** Nodes whose time no majority has confirmed. */
    public Predicate<NodeId> unconfirmedTime = node -> false;

    /** How long writes take to become durable. */
    public long diskMillis;

    /** The log entries of all nodes so far. On an idle node, each takes one fsync. */
    public int logWrites;

    private final SortedMap<Long, List<Delivery>> slowWrites = new TreeMap<>();

    /** Nodes whose writes wait for room on the disk. They become durable at the first tick after that. */
    public Predicate<NodeId> waitingLog = node -> false;

    private final List<Delivery> waitingWrites = new ArrayList<>();

    /** If set, the order of messages is random, and each message may be lost or doubled. */
    @Nullable
    public Random chaos;

    /** The controller of background work for a node that starts. */
    public Function<NodeId, BackgroundAdmission> control = node -> new BackgroundController(BackgroundPace.UNLIMITED);

    /** Applies a log entry. A test may put its own planes into {@link #planes}, and their entries elsewhere. */
    public BiConsumer<NodeId, List<Mutation>> log = (node, entry) -> entry.forEach(disks.get(node)::apply);

    private final ArrayDeque<Delivery> queue = new ArrayDeque<>();

    /** Reads that have seen the disk, and whose planes do not know yet. */
    private final List<Delivery> heldReads = new ArrayList<>();
    /** The topology of each node; a node without an entry uses {@link #ring} as a settled ring. */
    public final SortedMap<NodeId, Topology> topologies = new TreeMap<>();
    /** The reports of the data planes to their control planes, by node. */
    public final SortedMap<NodeId, List<Object>> reports = new TreeMap<>();

    private final SortedMap<NodeId, Liveness> liveness = new TreeMap<>();
    private final SortedMap<String, BucketProperties> buckets = new TreeMap<>();
    private long nanos = 1_000_000_000L;
    private long lastRequest;
    private StepProgress erasureProgress = new StepProgress(0, List.of());
    private long lastIdempotencyKey;

    private ClusterVersion version = ClusterVersion.V1_0;

    public MiniCluster(int nodes, int replicas) {
        this(nodes, replicas, 4_096);
    }

    public MiniCluster(int nodes, int replicas, int maxRequests) {
        this(
                nodes,
                nodes,
                replicas,
                PlaneSettings.builder().requests(maxRequests, 4_096).build());
    }

    /** @param inRing how many of the nodes are in the ring */
    public MiniCluster(int nodes, int inRing, int replicas, DataPlaneSettings settings) {
        this(nodes, inRing, replicas, settings, 8);
    }

    public MiniCluster(int nodes, int inRing, int replicas, DataPlaneSettings settings, int partitions) {
        List<RingMember> members = new ArrayList<>();
        for (int i = 1; i <= nodes; i++) {
            NodeId id = new NodeId("n" + i);
            ids.add(id);
            if (i <= inRing) {
                members.add(new RingMember(id, "z" + i, RingMember.DEFAULT_WEIGHT));
            }
            liveness.put(id, Liveness.UP);
            disks.put(id, new MemoryDisk(i));
        }
        ring = Claim.first(partitions, replicas, members);
        this.settings = settings;
        ids.forEach(this::start);
    }

    /** Starts a new process of the node, with the present contents of its disk. */
    public void start(NodeId id) {
        MemoryDisk disk = disks.get(id);
        planes.put(
                id,
                new DataPlane(
                        PlaneSettings.from(settings).self(id).build(),
                        0,
                        view(id),
                        disk,
                        disk.trees(ring.partitions()),
                        disk.hints(),
                        new EmptyOutboxStore(),
                        disk,
                        disk.losses,
                        control.apply(id)));
    }

    List<ReadLane> readsInFlight() {
        return heldReads.stream()
                .map(held -> ((DataEvent.ReadEnded) held.event()).read().lane())
                .toList();
    }

    /** Ends the reads that are in flight now, and returns whether there were any. */
    public boolean endReads() {
        boolean wereAny = queue.addAll(heldReads);
        heldReads.clear();
        run();
        return wereAny;
    }

    public void handle(NodeId at, DataEvent event) {
        queue.add(new Delivery(at, event));
        run();
    }

    public ClusterView view() {
        return Views.of(ring, liveness);
    }

    public ClusterView view(NodeId node) {
        return Views.of(topologies.getOrDefault(node, Topologies.settled(ring)), liveness, version);
    }

    public void setVersion(ClusterVersion other) {
        version = other;
        ids.forEach(node -> setView(node, view(node)));
    }

    public void setTopology(NodeId node, Topology topology) {
        topologies.put(node, topology);
        queue.add(new Delivery(node, new DataEvent.ViewChanged(view(node))));
        run();
    }

    /** Gives {@code node} this view until the next one is published. */
    public void setView(NodeId node, ClusterView view) {
        queue.add(new Delivery(node, new DataEvent.ViewChanged(view)));
        run();
    }

    /** The reports of {@code type}, in order. */
    public <T> List<T> reports(NodeId node, Class<T> type) {
        return reports.getOrDefault(node, List.of()).stream()
                .filter(type::isInstance)
                .map(type::cast)
                .toList();
    }

    public List<NodeId> owners(Key key) {
        return ring.owners(ring.partitionOf(key));
    }

    public NodeId nonOwner(Key key) {
        return ids.stream().filter(n -> !owners(key).contains(n)).findFirst().orElseThrow();
    }

    public void down(NodeId node) {
        silentlyDown(node);
        publish(node, Liveness.DOWN);
    }

    /** The node is down, and no other node has noticed. */
    public void silentlyDown(NodeId node) {
        Predicate<Flight> before = lost;
        lost = flight ->
                before.test(flight) || flight.to().equals(node) || flight.from().equals(node);
    }

    /** Ends all network faults and makes all nodes see each other. */
    public void heal() {
        lost = flight -> false;
        refused = flight -> false;
        ids.forEach(id -> liveness.put(id, Liveness.UP));
        ids.forEach(id -> queue.add(new Delivery(id, new DataEvent.ViewChanged(view(id)))));
        run();
    }

    public void publish(NodeId node, Liveness now) {
        liveness.put(node, now);
        ids.forEach(id -> queue.add(new Delivery(id, new DataEvent.ViewChanged(view(id)))));
        run();
    }

    public void bucket(String name, ConflictPolicy policy) {
        bucket(BucketProperties.builder(name)
                .policy(policy)
                .quorums(2, 2)
                .time(1)
                .build());
    }

    public void bucket(BucketProperties properties) {
        buckets.put(properties.bucket(), properties);
        announceBuckets();
    }

    public Catalogue catalogue() {
        return Catalogue.of(buckets);
    }

    /** Takes the part of the control planes, which put the data planes' requests into the catalogue. */
    public void grantIndexChecks() {
        for (List<Object> ofNode : List.copyOf(reports.values())) {
            if (ofNode.removeIf(ControlEvent.CheckIndexes.class::isInstance)) {
                catalogue()
                        .list(Catalogue.Kind.INDEXED)
                        .forEach(each ->
                                bucket(IndexCheckRequest.addTo(each, HybridLogicalClock.firstOf(wallMillis()))));
            }
        }
    }

    public void announceBuckets() {
        ids.forEach(id -> queue.add(new Delivery(id, new DataEvent.BucketsChanged(new TreeMap<>(buckets)))));
        run();
    }

    public PutCommand command(Key key, CausalContext seen, String value) {
        Content content = Content.value(Bytes.utf8(value), "text/plain")
                .withIdempotencyKey(Bytes.utf8("key" + ++lastIdempotencyKey));
        return new PutCommand(key, seen, 0, content, RequestOptions.DEFAULT);
    }

    public static PutCommand with(PutCommand command, RequestOptions options) {
        return new PutCommand(command.key(), command.seen(), command.seenTime(), command.action(), options);
    }

    public static RequestOptions options(int r, int w, boolean strict, int timeoutMillis) {
        return RequestOptions.DEFAULT
                .withQuorum(strict ? Quorum.STRICT : Quorum.SLOPPY)
                .withR(r)
                .withW(w)
                .withTimeoutMillis(timeoutMillis);
    }

    public long send(NodeId at, PutCommand command) {
        queue.add(new Delivery(at, new DataEvent.Put(++lastRequest, command)));
        run();
        return lastRequest;
    }

    public void sendTogether(NodeId at, List<PutCommand> commands) {
        handle(
                at,
                new DataEvent.PutTogether(commands.stream()
                        .map(command -> new DataEvent.Put(++lastRequest, command))
                        .toList()));
    }

    public long send(NodeId at, GetCommand command) {
        queue.add(new Delivery(at, new DataEvent.Get(++lastRequest, command)));
        run();
        return lastRequest;
    }

    public long send(NodeId at, ListCommand command) {
        handle(at, new DataEvent.ListPage(++lastRequest, command));
        return lastRequest;
    }

    /** Sends the request, and returns the answer if it came within the request's deadline. */
    public ListOutcome list(NodeId at, ListCommand.Page command) {
        long request = send(at, command);
        sleep(command.options().timeoutMillis() + 10);
        return lists.get(request);
    }

    /** Returns the last dots of all members, as far as they answer. */
    public CausalContext lastDots(NodeId at) {
        queue.add(new Delivery(at, new DataEvent.ListPage(++lastRequest, new ListCommand.Dots(0))));
        run();
        return ((ListOutcome.Dots) lists.get(lastRequest)).last();
    }

    public Explanation explain(NodeId at, Key key) {
        queue.add(new Delivery(at, new DataEvent.Explain(++lastRequest, key)));
        run();
        pass(1_100);
        return explanations.get(lastRequest);
    }

    public BackupReply backUp(NodeId at, int partition, BackupSection part, @Nullable Key after) {
        return backUp(at, new BackupRequest(partition, part, after));
    }

    public BackupReply backUp(NodeId at, BackupRequest asked) {
        queue.add(new Delivery(at, new DataEvent.BackUp(++lastRequest, asked)));
        run();
        return backups.get(lastRequest);
    }

    /** Restores the records. The answer is in {@link #restores} when they are durable. */
    public long restore(NodeId at, List<Message.KeyState> records) {
        return restore(at, PurgeFence.NONE, records);
    }

    public long restore(NodeId at, PurgeFence fence, List<Message.KeyState> records) {
        return restore(at, new RestoreOptions(fence, false, false), records);
    }

    public long restore(NodeId at, RestoreOptions options, List<Message.KeyState> records) {
        queue.add(new Delivery(at, new DataEvent.Restore(++lastRequest, options, records)));
        run();
        return lastRequest;
    }

    public PutOutcome put(NodeId at, PutCommand command) {
        long request = send(at, command);
        sleep(command.options().timeoutMillis() + 10);
        return puts.get(request);
    }

    public PutOutcome.Written put(NodeId at, Key key, CausalContext seen, String value) {
        return (PutOutcome.Written) put(at, command(key, seen, value));
    }

    public long sendRenewal(NodeId at, Key key, GetOutcome.Read read, RequestOptions options) {
        return send(at, new Renewal(key, read.replicaState(), read.fence(), options));
    }

    public long send(NodeId at, Renewal renewal) {
        queue.add(new Delivery(at, new DataEvent.Renew(++lastRequest, renewal)));
        run();
        return lastRequest;
    }

    public PutOutcome renew(NodeId at, Renewal renewal) {
        long request = send(at, renewal);
        pass(renewal.options().timeoutMillis() + 10);
        return puts.get(request);
    }

    public PutOutcome renew(NodeId at, Key key, GetOutcome.Read read, int ttlSeconds) {
        RequestOptions options = options(0, 0, false, 1_000).withTtlSeconds(ttlSeconds);
        long request = sendRenewal(at, key, read, options);
        sleep(options.timeoutMillis() + 10);
        return puts.get(request);
    }

    public GetOutcome get(NodeId at, Key key, RequestOptions options) {
        long request = send(at, new GetCommand(key, options));
        sleep(options.timeoutMillis() + 10);
        return gets.get(request);
    }

    public GetOutcome.Read get(NodeId at, Key key) {
        return (GetOutcome.Read) get(at, key, options(0, 0, false, 1_000));
    }

    public StepProgress erase(NodeId at, @Nullable ErasureTask task) {
        handle(at, new DataEvent.Erase(++lastRequest, task));
        return erasureProgress;
    }

    public void deliver(NodeId from, NodeId to, Message message) {
        queue.add(new Delivery(to, new DataEvent.Received(from, message)));
        run();
    }

    /** Advances the clock, tick by tick. */
    public void pass(long millis) {
        pass(millis, plane -> true);
    }

    /** Lets time pass as a node does, which ticks a plane only when that is due. Returns the number of ticks. */
    public int sleep(long millis) {
        return pass(millis, plane -> plane.dueNanos(nanos) <= nanos);
    }

    private int pass(long millis, Predicate<DataPlane> isTicked) {
        int ticks = 0;
        for (long passed = 0; passed < millis; passed += DataPlane.TICK_MILLIS) {
            nanos += DataPlane.TICK_MILLIS * 1_000_000L;
            waitingWrites.removeIf(write -> !waitingLog.test(write.at()) && queue.add(write));
            while (!slowWrites.isEmpty() && slowWrites.firstKey() <= nanos) {
                queue.addAll(slowWrites.pollFirstEntry().getValue());
            }
            for (NodeId id : ids) {
                if (isTicked.test(planes.get(id))) {
                    ticks++;
                    queue.add(new Delivery(id, new DataEvent.Tick()));
                }
            }
            run();
        }
        return ticks;
    }

    /** Advances the clock without ticks, as if all processes were paused. */
    public void pause(long millis) {
        nanos += millis * 1_000_000L;
    }

    public long nanos() {
        return nanos;
    }

    public Now now(NodeId at) {
        return new Now(
                nanos,
                wallMillis(),
                wallMillis(),
                unconfirmedTime.test(at) ? Now.Trust.UNCONFIRMED : Now.Trust.CONFIRMED);
    }

    public long wallMillis() {
        return 1_700_000_000_000L + nanos / 1_000_000;
    }

    private void run() {
        while (!queue.isEmpty()) {
            if (chaos != null) {
                // Turns the queue a few times, so that messages overtake each other.
                for (int turns = chaos.nextInt(4); turns > 0; turns--) {
                    queue.add(queue.remove());
                }
            }
            Delivery next = queue.remove();
            Now.Trust trust = unconfirmedTime.test(next.at()) ? Now.Trust.UNCONFIRMED : Now.Trust.CONFIRMED;
            Now now = new Now(nanos, wallMillis(), wallMillis(), trust);
            for (DataEffect effect : planes.get(next.at()).handle(next.event(), now)) {
                carryOut(next.at(), effect);
            }
        }
    }

    private void carryOut(NodeId at, DataEffect effect) {
        switch (effect) {
            case DataEffect.Send send -> transmit(new Flight(at, send.to(), send.message()));
            case DataEffect.Persist persist -> {
                logWrites++;
                log.accept(at, persist.mutations());
                if (waitingLog.test(at)
                        || waitingWrites.stream().anyMatch(write -> write.at().equals(at))) {
                    waitingWrites.add(new Delivery(at, new DataEvent.Persisted(persist.writeId())));
                } else if (!stuckDisk.test(at)) {
                    Collection<Delivery> due = diskMillis == 0
                            ? queue
                            : slowWrites.computeIfAbsent(nanos + diskMillis * 1_000_000, time -> new ArrayList<>());
                    due.add(new Delivery(at, new DataEvent.Persisted(persist.writeId())));
                }
            }
            case DataEffect.Read read -> {
                read.read().run();
                heldReads.add(new Delivery(at, new DataEvent.ReadEnded(read.read())));
            }
            case DataEffect.Resume resume -> queue.add(new Delivery(at, new DataEvent.Resumed(resume.id())));
            case DataEffect.Answer answer -> answered(answer.request(), answer.outcome());
            case DataEffect.Observed observed -> metrics.merge(observed.metricEvent(), observed.amount(), Long::sum);
            case DataEffect.CaughtUp caughtUp -> report(at, caughtUp);
            case DataEffect.TellControl told -> report(at, told.event());
            case DataEffect.ExchangeEnded ended -> report(at, ended);
            case DataEffect.VersionAltered altered -> report(at, altered);
            case DataEffect.Overdue overdue -> throw new IllegalStateException("no transaction runs here: " + overdue);
            case DataEffect.PurgeRoundEnded ended -> report(at, ended);
        }
    }

    private void report(NodeId at, Object report) {
        reports.computeIfAbsent(at, n -> new ArrayList<>()).add(report);
    }

    private static void requireFirst(Object before) {
        if (before != null) {
            throw new IllegalStateException("answered twice, first: " + before);
        }
    }

    private void answered(long request, Object outcome) {
        switch (outcome) {
            case PutOutcome put -> requireFirst(puts.put(request, put));
            case GetOutcome get -> requireFirst(gets.put(request, get));
            case ListOutcome list -> requireFirst(lists.put(request, list));
            case Explanation explanation -> explanations.put(request, explanation);
            case StepProgress progress -> erasureProgress = progress;
            case BackupReply reply -> backups.put(request, reply);
            case RestoreOutcome restore -> requireFirst(restores.put(request, restore));
            case Boolean areStored -> requireFirst(indexWaits.put(request, areStored));
            default -> throw new AssertionError("nobody asked for " + outcome);
        }
    }

    private void transmit(Flight flight) {
        if (refused.test(flight)) {
            queue.add(new Delivery(flight.from(), new DataEvent.Undeliverable(flight.to(), flight.message())));
        } else if (!lost.test(flight) && (chaos == null || chaos.nextInt(20) > 0)) {
            Delivery arrival = new Delivery(flight.to(), new DataEvent.Received(flight.from(), flight.message()));
            queue.add(arrival);
            if (doubled || (chaos != null && chaos.nextInt(20) == 0)) {
                queue.add(arrival);
            }
        }
    }

    public long count(MetricEvent metricEvent) {
        return metrics.getOrDefault(metricEvent, 0L);
    }

    public VersionSet held(NodeId node, Key key) {
        return disks.get(node).owned.getOrDefault(key, VersionSet.EMPTY);
    }

    public long hints() {
        return disks.values().stream()
                .flatMap(d -> d.counts().values().stream())
                .mapToLong(Long::longValue)
                .sum();
    }

    public long hints(NodeId owner) {
        return disks.values().stream()
                .mapToLong(d -> d.counts().getOrDefault(owner, 0L))
                .sum();
    }

    public static List<String> texts(VersionSet state) {
        return state.values().stream()
                .map(v -> v.content().value().text())
                .sorted()
                .toList();
    }

    /** The node takes only deletes from now on, and all know it. */
    public void fillUpToReserve(NodeId node) {
        disks.get(node).writable = false;
        disks.get(node).hasReserve = true;
        publish(node, new Liveness(Liveness.State.UP, false));
    }
}
