package dev.gramme.sim.cluster;

import dev.gramme.model.access.StoredAccessKeys;
import dev.gramme.model.request.ByteBudget;
import dev.gramme.model.ring.FullName;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.antientropy.ExchangeLimits;
import dev.gramme.protocol.codec.ContextToken;
import dev.gramme.protocol.codec.StateDigest;
import dev.gramme.protocol.controlplane.ControlPlane;
import dev.gramme.protocol.controlplane.ControlSettings;
import dev.gramme.protocol.controlplane.transition.PersistedTopology;
import dev.gramme.protocol.core.Effect;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.core.report.MetricEvent;
import dev.gramme.protocol.dataplane.DataPlaneSettings;
import dev.gramme.protocol.hints.HintLimits;
import dev.gramme.protocol.membership.Timings;
import dev.gramme.protocol.message.KeyDigest;
import dev.gramme.protocol.tombstone.PurgeLimits;
import dev.gramme.sim.backups.BackupSchedule;
import dev.gramme.sim.checks.AcknowledgementsAreDurable;
import dev.gramme.sim.checks.BackgroundWorkIsAdmitted;
import dev.gramme.sim.checks.CachedStatesAreCurrent;
import dev.gramme.sim.checks.CatalogueKeepsChanges;
import dev.gramme.sim.checks.ClustersStayApart;
import dev.gramme.sim.checks.CompleteBackupsHaveEverything;
import dev.gramme.sim.checks.IdempotencyKeysNameOneWrite;
import dev.gramme.sim.checks.ItemUpdatesCountOnce;
import dev.gramme.sim.checks.LeasesEndOnTime;
import dev.gramme.sim.checks.LiveChecker;
import dev.gramme.sim.checks.LocalWritesStayReadable;
import dev.gramme.sim.checks.LossesHaveWitnesses;
import dev.gramme.sim.checks.MajoritiesAreServed;
import dev.gramme.sim.checks.OnlyOwnersDenyKeys;
import dev.gramme.sim.checks.ReachableQuorumsSucceed;
import dev.gramme.sim.checks.RingChangesFollowRules;
import dev.gramme.sim.checks.RollbacksAreNoticed;
import dev.gramme.sim.checks.SettledRings;
import dev.gramme.sim.checks.SitesWaitForNoOther;
import dev.gramme.sim.checks.SloppyReadsSeeOwners;
import dev.gramme.sim.checks.TimeFollowsMajority;
import dev.gramme.sim.checks.VotesAreDurable;
import dev.gramme.sim.checks.WritesStayReadable;
import dev.gramme.sim.clients.BucketQuorums;
import dev.gramme.sim.clients.BulkDeleter;
import dev.gramme.sim.clients.ClientQuorums;
import dev.gramme.sim.disk.DiskContents;
import dev.gramme.sim.engine.Randomness;
import dev.gramme.sim.engine.SimClock;
import dev.gramme.sim.engine.Timeline;
import dev.gramme.sim.engine.Trace;
import dev.gramme.sim.faults.Fault;
import dev.gramme.sim.faults.RollingUpgrade;
import dev.gramme.sim.faults.SmallDisks;
import dev.gramme.sim.faults.pods.SimStatefulSet;
import dev.gramme.sim.history.Bucket;
import dev.gramme.sim.history.History;
import dev.gramme.sim.history.PurgedStates;
import dev.gramme.sim.network.SimNetwork;
import dev.gramme.sim.network.SimSites;
import dev.gramme.sim.scenario.Feature;
import dev.gramme.sim.scenario.Limits;
import dev.gramme.sim.scenario.Scenario;
import dev.gramme.sim.scenario.Workload;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * A simulated cluster with its clients' history, its network, clocks and disks. It runs in one thread, and a seed
 * decides everything that happens.
 */
public final class SimCluster {
    /** Time in which each pair of owners compares once. */
    private static final int EXCHANGE_MILLIS = 10_000;
    /** Longer than clients retry a write. */
    private static final int PURGE_AFTER_MILLIS = 5_000;

    /** Limits that a node reaches while another one is briefly away. */
    private static final HintLimits TIGHT_HINT_LIMITS = new HintLimits(2_048, 1_500);

    /** The scenario whose writes are not in the history. */
    private static final String COSTS = "costs";

    private static final String LATENCIES = "latencies and " + COSTS;

    private final Scenario scenario;
    private final long seed;
    private final Tampering tampering;
    private final Randomness random;
    private final Timeline timeline = new Timeline();
    private final Trace trace;
    private final SimNetwork network;
    private final History history;
    private final Limits limits;
    private final BucketQuorums bucketQuorums;
    private final ContextToken tokens = new ContextToken(Bytes.utf8("the key of a simulated cluster"));
    private final NodePool pool;
    private final int loops;
    private final HintLimits hintLimits;
    private final Workload workload;
    private final boolean purging;
    private final Map<MetricEvent, Long> metricEvents = new EnumMap<>(MetricEvent.class);
    private final Map<RareCase, Long> rareCases = new EnumMap<>(RareCase.class);
    private final SettledRings rings = new SettledRings(this);
    private final AcknowledgementsAreDurable acknowledgements = new AcknowledgementsAreDurable(this);
    private final TimeFollowsMajority times = new TimeFollowsMajority(this);
    private final LeasesEndOnTime leases = new LeasesEndOnTime(this);
    private final SloppyReadsSeeOwners sloppyReads = new SloppyReadsSeeOwners(this);
    private final OnlyOwnersDenyKeys denials = new OnlyOwnersDenyKeys(timeline);
    private final WritesStayReadable readability = new WritesStayReadable(this);
    private final RingChangesFollowRules ringChangeRules = new RingChangesFollowRules(this);
    private final BackgroundWorkIsAdmitted admittedWork = new BackgroundWorkIsAdmitted(timeline);
    private final TransferProgress transferProgress = new TransferProgress(this);
    private final ClustersStayApart separation = new ClustersStayApart(timeline);
    private final IdempotencyKeysNameOneWrite idempotencyKeys = new IdempotencyKeysNameOneWrite(timeline);
    private final CachedStatesAreCurrent cachedStates = new CachedStatesAreCurrent(timeline);
    private final LossesHaveWitnesses witnesses = new LossesHaveWitnesses(this);
    private final VotesAreDurable votes = new VotesAreDurable(this);
    private final RollbacksAreNoticed rollbacks = new RollbacksAreNoticed(this);
    private final ReachableQuorumsSucceed reachableQuorums = new ReachableQuorumsSucceed(this);
    private final MajoritiesAreServed strongMajorities = new MajoritiesAreServed(this);
    private final ItemUpdatesCountOnce itemUpdates = new ItemUpdatesCountOnce();
    private final @Nullable BulkDeleter bulkDeleter;
    private final RollingUpgrade upgrade;
    private final BackupSchedule backups;
    private final CompleteBackupsHaveEverything completeBackups = new CompleteBackupsHaveEverything(this);
    private final SimSites sites;
    private final @Nullable SimStatefulSet statefulSet;
    private final LocalWritesStayReadable localWrites = new LocalWritesStayReadable(this);
    private final SitesWaitForNoOther siteLatency = new SitesWaitForNoOther(this);
    private final SmallDisks smallDisks = new SmallDisks(this);
    private long lastNodeFaultNanos;
    private long lastDisturbedNanos;
    private boolean hasStrongBucket;
    private Consumer<SimNode> onWaitingWrite = node -> {};
    private BiConsumer<NodeId, Effect> onEffect = (node, effect) -> {};
    private final CatalogueKeepsChanges catalogue = new CatalogueKeepsChanges();

    public SimCluster(Scenario scenario, long seed, Tampering tampering, Trace trace) {
        this.scenario = scenario;
        this.seed = seed;
        this.tampering = tampering;
        this.random = new Randomness(seed);
        this.trace = trace;
        this.network = new SimNetwork(timeline, trace, random.fork("network"));
        this.limits = new Limits(scenario, random.fork("limits"), note -> trace.note(timeline.nowNanos(), note));
        this.bucketQuorums = new BucketQuorums(this);
        this.history = new History(scenario.replicas(), scenario.maxUnsyncedNanos());
        Randomness shape = random.fork("shape");
        this.pool = new NodePool(this, shape);
        history.losses().inspectDisksWith(new InspectedDisks(this));
        this.backups = new BackupSchedule(this);
        this.sites = new SimSites(this);
        this.statefulSet = scenario.hasPods() ? new SimStatefulSet(this) : null;
        this.workload = shape.pick(List.of(scenario.workload()));
        this.loops = shape.chance(0.4) ? 2 : 1;
        this.hintLimits =
                shape.chance(0.4) || scenario.has(Fault.ABSENCES_IN_TURN) ? TIGHT_HINT_LIMITS : HintLimits.DEFAULT;
        Set<Fault> faults = scenario.faults();
        this.upgrade = new RollingUpgrade(
                this, pool.remaining().stream().map(SimNode::id).toList(), random.fork("older programs"));
        this.purging = workload.equals(Workload.MANY_DELETES)
                || workload.equals(Workload.STRONG)
                || workload.equals(Workload.HISTORY)
                || workload.equals(Workload.BANK)
                || scenario.has(Feature.ERASURE)
                || random.fork("collecting").chance(0.4);
        this.bulkDeleter = scenario.has(Feature.BACKGROUND_DELETES) ? new BulkDeleter(this) : null;
    }

    /**
     * Returns a cluster of four nodes, not yet started, that has no faults and no clients of its own. It purges
     * tombstones after five seconds, and keeps hints within the default limits.
     */
    public static SimCluster forScript(Tampering tampering) {
        Scenario scenario = Scenario.of("a script").withNodes(4, 4).with(Workload.STRONG);
        return LongStream.iterate(1, seed -> seed + 1)
                .mapToObj(seed -> new SimCluster(scenario, seed, tampering, new Trace(null)))
                .filter(cluster -> cluster.hintLimits.equals(HintLimits.DEFAULT))
                .findFirst()
                .orElseThrow();
    }

    /** Returns three nodes, not yet started, that have no faults and no clients of their own, and keep their hints. */
    public static SimCluster ofThree(Randomness dice, Tampering tampering) {
        Scenario scenario = Scenario.of("three nodes").withNodes(3, 3).with(Workload.CHANGED_KEYS);
        return LongStream.generate(dice::next)
                .mapToObj(seed -> new SimCluster(scenario, seed, tampering, new Trace(null)))
                .filter(cluster -> cluster.hintLimits.equals(HintLimits.DEFAULT))
                .findFirst()
                .orElseThrow();
    }

    /** Returns a cluster, not yet started, that has no faults and no clients of its own, and purges nothing. */
    public static SimCluster withoutPurges(Randomness dice) {
        return withoutPurges(dice, 4);
    }

    public static SimCluster withoutPurges(Randomness dice, int mostNodes) {
        Scenario scenario = Scenario.of("no purges").withNodes(3, mostNodes);
        return LongStream.generate(dice::next)
                .mapToObj(seed -> new SimCluster(scenario, seed, Tampering.NONE, new Trace(null)))
                .filter(cluster -> !cluster.purging && cluster.hintLimits.equals(HintLimits.DEFAULT))
                .findFirst()
                .orElseThrow();
    }

    /** Returns a cluster of four nodes with 16 partitions, not yet started, that is like {@link #withoutPurges}. */
    public static SimCluster forCosts(Randomness dice, Tampering tampering, Trace trace) {
        return ofFour(Scenario.of(COSTS), dice, tampering, trace);
    }

    /** Returns a cluster like {@link #forCosts}, in which an evicted member rejoins by itself. */
    public static SimCluster forEvictions(Randomness dice, Tampering tampering) {
        return ofFour(Scenario.of(COSTS, Fault.EVICT).with(Feature.RARE_TICKS), dice, tampering, new Trace(null));
    }

    private static SimCluster ofFour(Scenario kind, Randomness dice, Tampering tampering, Trace trace) {
        Scenario scenario = kind.withNodes(4, 4);
        return LongStream.generate(dice::next)
                .mapToObj(seed -> new SimCluster(scenario, seed, tampering, trace))
                .filter(cluster ->
                        !cluster.purging && cluster.hintLimits.equals(HintLimits.DEFAULT) && cluster.partitions() == 16)
                .findFirst()
                .orElseThrow();
    }

    /** Returns a cluster, not yet started, that has no faults and no clients of its own, and purges after seconds. */
    public static SimCluster withPurges(Randomness dice, Tampering tampering) {
        Scenario scenario = Scenario.of("purges").withNodes(3, 4).with(Workload.STRONG);
        return new SimCluster(scenario, dice.next(), tampering, new Trace(null));
    }

    /** Like {@link #withPurges}, with this N and up to two more nodes. */
    public static SimCluster withReplicas(int replicas, Randomness dice, Tampering tampering) {
        Scenario scenario = Scenario.of("losses")
                .withReplicas(replicas)
                .withNodes(replicas, replicas + 2)
                .with(Workload.STRONG);
        return new SimCluster(scenario, dice.next(), tampering, new Trace(null));
    }

    /** Returns another installation with the same settings, not yet started. */
    public SimCluster twin() {
        SimCluster twin = new SimCluster(scenario, seed, tampering, new Trace(null));
        // Otherwise its nodes would draw the same boot ids.
        twin.nodes()
                .forEach(node ->
                        IntStream.range(0, 10_000).forEach(i -> node.dice().next()));
        return twin;
    }

    /** Returns a cluster like {@link #withPurges}, with this many nodes and 16 partitions. */
    public static SimCluster forVolumes(Randomness dice, int nodes, int replicas, Tampering tampering) {
        Scenario scenario = Scenario.of(COSTS)
                .withReplicas(replicas)
                .withNodes(nodes, nodes)
                .with(Workload.STRONG);
        return LongStream.generate(dice::next)
                .mapToObj(each -> new SimCluster(scenario, each, tampering, new Trace(null)))
                .filter(cluster -> cluster.partitions() == 16)
                .findFirst()
                .orElseThrow();
    }

    /** Returns a cluster like {@link #forCosts}, with this many nodes. */
    public static SimCluster forLatencies(Randomness dice, int nodes, boolean hasSlowReads, Tampering tampering) {
        Scenario cached = Scenario.of(LATENCIES).withNodes(nodes, nodes);
        Scenario scenario = hasSlowReads ? cached.with(Feature.SLOW_READS) : cached;
        Trace trace = new Trace(Boolean.getBoolean("sick.trace") ? System.out::println : null);
        return LongStream.generate(dice::next)
                .mapToObj(seed -> new SimCluster(scenario, seed, tampering, trace))
                .filter(cluster ->
                        !cluster.purging && cluster.hintLimits.equals(HintLimits.DEFAULT) && cluster.partitions() == 16)
                .findFirst()
                .orElseThrow();
    }

    /** Like {@link #forLatencies}, with 64 partitions. */
    public static SimCluster forReadCosts(int nodes, Tampering tampering) {
        Scenario scenario = Scenario.of(LATENCIES).withNodes(nodes, nodes);
        return LongStream.iterate(1, seed -> seed + 1)
                .mapToObj(seed -> new SimCluster(scenario, seed, tampering, new Trace(null)))
                .filter(cluster -> !cluster.purging && cluster.partitions() == 64)
                .findFirst()
                .orElseThrow();
    }

    public boolean measuresLatencies() {
        return scenario.name().endsWith(LATENCIES);
    }

    SloppyReadsSeeOwners sloppyReads() {
        return sloppyReads;
    }

    public OnlyOwnersDenyKeys denials() {
        return denials;
    }

    public ClustersStayApart separation() {
        return separation;
    }

    public Scenario scenario() {
        return scenario;
    }

    public TransferProgress transferProgress() {
        return transferProgress;
    }

    public Limits limits() {
        return limits;
    }

    public Workload workload() {
        return workload;
    }

    /** Returns null if this simulation has no background deletes. */
    public @Nullable BulkDeleter bulkDeleter() {
        return bulkDeleter;
    }

    public CatalogueKeepsChanges catalogue() {
        return catalogue;
    }

    public Tampering tampering() {
        return tampering;
    }

    public Randomness random() {
        return random;
    }

    public Timeline timeline() {
        return timeline;
    }

    public Trace trace() {
        return trace;
    }

    public SimNetwork network() {
        return network;
    }

    public History history() {
        return history;
    }

    public NodePool pool() {
        return pool;
    }

    public Optional<SimStatefulSet> statefulSet() {
        return Optional.ofNullable(statefulSet);
    }

    public BackupSchedule backups() {
        return backups;
    }

    public CompleteBackupsHaveEverything completeBackups() {
        return completeBackups;
    }

    public SimSites sites() {
        return sites;
    }

    LocalWritesStayReadable localWrites() {
        return localWrites;
    }

    public SmallDisks smallDisks() {
        return smallDisks;
    }

    public SitesWaitForNoOther siteLatency() {
        return siteLatency;
    }

    public SettledRings rings() {
        return rings;
    }

    public RollingUpgrade upgrade() {
        return upgrade;
    }

    /** Returns a numbered key of the clients. If the scenario has records, two of three lie beneath one of two keys. */
    public Key key(String bucket, String stem, int number) {
        return scenario.has(Feature.RECORDS) && number % 3 != 0
                ? record(bucket, stem + (1 + number % 2), String.valueOf(number))
                : Key.of(bucket, stem + number);
    }

    public Key record(String bucket, String key, String sort) {
        return Key.of(bucket, new FullName(Bytes.utf8(key), Bytes.utf8(sort)), partitions());
    }

    public int partitionOf(Key key) {
        return pool.founding().partitionOf(key);
    }

    /** Returns Q. */
    public int partitions() {
        return pool.founding().partitions();
    }

    /** Returns the number of data planes per node. */
    int loops() {
        return loops;
    }

    /** Returns the nodes that are not destroyed, ordered by id. */
    public List<SimNode> nodes() {
        return pool.remaining();
    }

    public SimNode node(NodeId id) {
        return pool.get(id);
    }

    /**
     * Returns whether this process is a wiped founder that has founded its cluster a second time, and has not given
     * that up. Nothing on its disk tells it about them, so its reads may miss their writes.
     */
    public boolean hasFoundedAgain(NodeProcess process) {
        return process.topology().latest().members().size() == 1
                && (rings.settled().members().size() > 1 || isMemberElsewhere(process.node()));
    }

    /** Returns whether another node has begun to change a first ring that this one has made with an earlier disk. */
    private boolean isMemberElsewhere(NodeId founder) {
        return nodes().stream()
                .anyMatch(other -> other.topologyFile().content() instanceof PersistedTopology saved
                        && saved.table().proposal() != null
                        && saved.table().settled().lists(founder)
                        && other.clusterId() != node(founder).clusterId());
    }

    public boolean hasFoundedAgain(NodeId node) {
        NodeProcess process = node(node).process();
        return process != null && hasFoundedAgain(process);
    }

    /** Returns the processes that serve clients by their own ring. */
    public List<NodeProcess> serving() {
        List<NodeProcess> serving = new ArrayList<>();
        for (SimNode node : nodes()) {
            NodeProcess process = node.process();
            if (process != null && process.topology().serves(node.id()) && !hasFoundedAgain(process)) {
                serving.add(process);
            }
        }
        return serving;
    }

    public boolean isPurging() {
        return purging;
    }

    /** Returns how long a client may retry a write. Later the cluster may have purged it. */
    public long maxRetryNanos() {
        return purging ? PURGE_AFTER_MILLIS * Timeline.MILLI : Long.MAX_VALUE / 4;
    }

    DataPlaneSettings settings(NodeId self) {
        PurgeLimits purges = purging ? new PurgeLimits(PURGE_AFTER_MILLIS, 300, 10) : PurgeLimits.DEFAULT;
        DataPlaneSettings settings = DataPlaneSettings.of(
                self, loops, new ExchangeLimits(4, EXCHANGE_MILLIS), hintLimits, purges, ByteBudget.BASE_HEAP_BYTES);
        return limits.appliedTo(settings);
    }

    ControlPlane controlPlane(SimNode node, long bootId) {
        Ring founding = pool.founding();
        return new ControlPlane(
                new ControlSettings(
                        node.id(),
                        bootId,
                        "simulated",
                        founding.partitions(),
                        founding.replicas(),
                        statefulSet == null ? node.claim().zone() : statefulSet.zoneOf(node),
                        node.claim().weight(),
                        node.address(),
                        node.id() + ":8080",
                        "simulated",
                        loops,
                        Timings.DEFAULT.withZoneRoundTrip(sites.roundTripMillis()),
                        pool.isFounder(node.id()) ? founding : null,
                        pool.configuredPeers(node.id()),
                        /* isListedHere= */ false,
                        upgrade.releaseOf(node.id())),
                node.buckets(),
                StoredAccessKeys.NONE,
                tampering.epochs(node.disk().epochs()),
                node.topologyFile().content());
    }

    /** Returns whether all nodes are up, all partitions complete and all hints delivered. */
    public boolean isFullyReplicated() {
        Ring settled = rings.settled();
        return pendingHints() == 0
                && nodes().stream().allMatch(SimNode::isUp)
                && settled.memberIds().stream().allMatch(member -> isComplete(member, settled));
    }

    private boolean isComplete(NodeId member, Ring settled) {
        for (int p = 0; p < settled.partitions(); p++) {
            if (settled.owns(member, p)
                    && node(member).disk().incompletePartitions().isIncomplete(p)) {
                return false;
            }
        }
        return true;
    }

    public AcknowledgementsAreDurable acknowledgements() {
        return acknowledgements;
    }

    public WritesStayReadable readability() {
        return readability;
    }

    public RingChangesFollowRules ringChangeRules() {
        return ringChangeRules;
    }

    BackgroundWorkIsAdmitted admittedWork() {
        return admittedWork;
    }

    public IdempotencyKeysNameOneWrite idempotencyKeys() {
        return idempotencyKeys;
    }

    CachedStatesAreCurrent cachedStates() {
        return cachedStates;
    }

    public RollbacksAreNoticed rollbacks() {
        return rollbacks;
    }

    public LossesHaveWitnesses witnesses() {
        return witnesses;
    }

    VotesAreDurable votes() {
        return votes;
    }

    public ItemUpdatesCountOnce itemUpdates() {
        return itemUpdates;
    }

    public MajoritiesAreServed strongMajorities() {
        return strongMajorities;
    }

    /** Returns whether all members have heard of the strong bucket once. The REST API waits for that too. */
    public boolean hasStrongBucket() {
        hasStrongBucket = hasStrongBucket
                || rings.settled().memberIds().stream()
                        .allMatch(member -> node(member).buckets().containsKey(Bucket.STRONG));
        return hasStrongBucket;
    }

    public TimeFollowsMajority times() {
        return times;
    }

    public LeasesEndOnTime leases() {
        return leases;
    }

    public List<LiveChecker> liveCheckers() {
        return List.of(
                times,
                leases,
                acknowledgements,
                readability,
                sloppyReads,
                denials,
                completeBackups,
                ringChangeRules,
                admittedWork,
                cachedStates,
                rings,
                separation,
                upgrade.checker(),
                witnesses,
                idempotencyKeys,
                votes,
                rollbacks,
                reachableQuorums,
                strongMajorities,
                localWrites,
                smallDisks.checker(),
                siteLatency);
    }

    /** Returns the R and W that a client means if it names none. */
    public int bucketQuorum() {
        return Math.min(2, scenario.replicas());
    }

    public BucketQuorums bucketQuorums() {
        return bucketQuorums;
    }

    public ContextToken tokens() {
        return tokens;
    }

    public ClientQuorums quorums() {
        return new ClientQuorums(this);
    }

    public ReachableQuorumsSucceed reachableQuorums() {
        return reachableQuorums;
    }

    public void count(MetricEvent metricEvent, long amount) {
        metricEvents.merge(metricEvent, amount, Long::sum);
    }

    public Map<MetricEvent, Long> metricEvents() {
        return metricEvents;
    }

    public void reached(RareCase rareCase) {
        rareCases.merge(rareCase, 1L, Long::sum);
    }

    public Map<RareCase, Long> rareCases() {
        return rareCases;
    }

    /** Tells the checkers about a mutation that a node is about to store. */
    public void recordMutation(NodeId node, Mutation mutation, long nowNanos) {
        long aheadMillis = node(node).clock().aheadMillis();
        switch (mutation) {
            case Mutation.SetState set ->
                recordStored(
                        node,
                        set.key(),
                        node(node).disk().visible().state(set.key()),
                        set.state(),
                        nowNanos,
                        aheadMillis);
            case Mutation.SetHint set ->
                recordStored(node, set.key(), VersionSet.EMPTY, set.state(), nowNanos, aheadMillis);
            case Mutation.DropHint ignored -> {}
            case Mutation.DropPartition drop -> readability.dropping(node, drop.partition());
            case Mutation.QuarantinePartition ignored -> {}
            case Mutation.Barrier ignored -> {}
            case Mutation.SetPendingUpdate ignored -> {}
            case Mutation.DropPendingUpdate ignored -> {}
            case Mutation.Purge purge -> recordPurge(node, purge, nowNanos);
            case Mutation.PromiseFence ignored -> {}
        }
    }

    private void recordStored(
            NodeId node, Key key, VersionSet before, VersionSet state, long nowNanos, long aheadMillis) {
        if (state.register() != null && history.strongOperations().containsKey(key)) {
            history.proposedWrites(key).recordStored(state.register(), nowNanos);
        }
        if (state.register() == null
                && !scenario.name().endsWith(COSTS)
                && !Bucket.isStrong(key)
                && !Bucket.isAboutIndexes(key)) {
            history.ledger().forgetting().recordStored(node, key, before, state, limits.retryWindow(), nowNanos);
            if (!Bucket.hasDocuments(key)) {
                history.ledger().recordStored(node, key, state, nowNanos, aheadMillis);
            }
        }
    }

    /** Records the listed states that the node still has unchanged. It purges only those. */
    private void recordPurge(NodeId id, Mutation.Purge purge, long nowNanos) {
        for (KeyDigest purged : purge.keys()) {
            VersionSet state = node(id).disk().visible().state(purged.key());
            // A drop removes live values, for which DropsLeaveNothing answers.
            if (!state.isEmpty()
                    && StateDigest.of(state) == purged.digest()
                    && !purged.key().bucket().equals(Bucket.DROPPED)) {
                // The time may have gone back since the owners voted.
                SimClock clock = node(id).clock();
                long aheadMillis = Math.max(clock.aheadMillis(), history.times().reachedAheadMillis(0, nowNanos));
                history.purgedStates().record(purged.key(), state, clock.trueMillis() + aheadMillis, nowNanos);
                history.tally().judged(PurgedStates.class);
            }
        }
    }

    /** Marks the versions of {@code before} as lost that no node has any more. */
    void recordDataLoss(DiskContents before) {
        history.ledger()
                .markLost(version -> before.knows(version.key(), version.version())
                        && nodes().stream().noneMatch(n -> n.disk().visible().knows(version.key(), version.version())));
    }

    /** Runs the action once, as soon as a forwarded write waits for the next round of its proposer. */
    public void whenStrongWriteWaits(Consumer<SimNode> action) {
        onWaitingWrite = action;
    }

    void strongWriteWaits(SimNode proposer) {
        Consumer<SimNode> action = onWaitingWrite;
        onWaitingWrite = node -> {};
        action.accept(proposer);
    }

    /** Shows the watcher each effect of each node, before it is carried out. */
    public void watchEffects(BiConsumer<NodeId, Effect> watcher) {
        onEffect = watcher;
    }

    void effectBegins(NodeId node, Effect effect) {
        onEffect.accept(node, effect);
    }

    /** Records that a fault has just begun or ended. */
    public void disturbed() {
        linkDisturbed();
        lastNodeFaultNanos = timeline.nowNanos();
    }

    /** Records that the link between sites has just been cut or mended. */
    public void linkDisturbed() {
        lastDisturbedNanos = timeline.nowNanos();
        timeline.after(0, reachableQuorums::observe);
    }

    /** Returns when the last fault began or ended, other than a cut between sites. */
    public long nodesUndisturbedSinceNanos() {
        return lastNodeFaultNanos;
    }

    /** Returns when the last fault began or ended. */
    public long undisturbedSinceNanos() {
        return lastDisturbedNanos;
    }

    /** Merges the states and hints that the members of the settled ring have of the key. */
    public VersionSet mergedState(Key key) {
        VersionSet merged = VersionSet.EMPTY;
        for (NodeId member : rings.settled().memberIds()) {
            merged = merged.mergeAndRemember(node(member).disk().visible().mergedState(key));
        }
        return merged;
    }

    /** Returns the number of hints on all nodes. */
    public long pendingHints() {
        return nodes().stream().mapToLong(n -> n.disk().visible().hintCount()).sum();
    }
}
