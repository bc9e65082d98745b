package dev.gramme.http;

import dev.gramme.api.backup.LastBackup;
import dev.gramme.api.cluster.Scrub;
import dev.gramme.model.access.AccessKey;
import dev.gramme.model.access.AccessKeyChange;
import dev.gramme.model.access.AccessKeyTable;
import dev.gramme.model.access.KeyRestore;
import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.BucketProperty;
import dev.gramme.model.bucket.Index;
import dev.gramme.model.document.DocumentState;
import dev.gramme.model.document.RefusedChangeException;
import dev.gramme.model.request.Actions;
import dev.gramme.model.request.ClientContext;
import dev.gramme.model.request.Failure;
import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.KeyPage;
import dev.gramme.model.request.ListCommand;
import dev.gramme.model.request.ListOutcome;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.Renewal;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.request.TimeToLive;
import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.Liveness;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.ring.RingMember;
import dev.gramme.model.ring.Views;
import dev.gramme.model.ring.claim.Claim;
import dev.gramme.model.table.TableBuckets;
import dev.gramme.model.text.Objection;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.HybridLogicalClock;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.RetryWindow;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.antientropy.RebuildStatus;
import dev.gramme.protocol.backup.BackupReply;
import dev.gramme.protocol.backup.BackupRequest;
import dev.gramme.protocol.backup.BackupSection;
import dev.gramme.protocol.backup.CopyState;
import dev.gramme.protocol.backup.restore.RestoreOptions;
import dev.gramme.protocol.backup.restore.RestoreOutcome;
import dev.gramme.protocol.backup.snapshot.SnapshotReply;
import dev.gramme.protocol.backup.snapshot.SnapshotStep;
import dev.gramme.protocol.catalogue.TableAgreement;
import dev.gramme.protocol.codec.BackupPage;
import dev.gramme.protocol.codec.ContextToken;
import dev.gramme.protocol.codec.StateDigest;
import dev.gramme.protocol.controlplane.admin.ClusterCommand;
import dev.gramme.protocol.controlplane.admin.ClusterCommandOutcome;
import dev.gramme.protocol.controlplane.admin.ClusterSnapshot;
import dev.gramme.protocol.controlplane.admin.KeyComparison;
import dev.gramme.protocol.controlplane.admin.SiteStatus;
import dev.gramme.protocol.core.ExchangeReport;
import dev.gramme.protocol.core.ExchangeStatus;
import dev.gramme.protocol.dataplane.DataEffect;
import dev.gramme.protocol.dataplane.Explanation;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.NodeLoad;
import dev.gramme.protocol.message.ReplicaStatus;
import dev.gramme.runtime.beans.AccessKeys;
import dev.gramme.runtime.beans.AntiEntropy;
import dev.gramme.runtime.beans.Backups;
import dev.gramme.runtime.beans.Buckets;
import dev.gramme.runtime.beans.ClusterLoad;
import dev.gramme.runtime.beans.LocalNode;
import dev.gramme.runtime.beans.LocalNode.NodeState;
import dev.gramme.runtime.beans.RequestCoordinator;
import dev.gramme.runtime.beans.RingAdmin;
import dev.gramme.runtime.beans.VectorClocks;
import dev.gramme.runtime.metrics.ExchangeStatistics;
import dev.gramme.runtime.metrics.PurgeStatistics;
import dev.gramme.runtime.settings.NodeConfig;
import dev.gramme.testing.generators.StatePages;
import io.quarkus.test.Mock;
import io.smallrye.mutiny.Uni;
import jakarta.enterprise.context.ApplicationScoped;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** A fake node for tests of the REST API. It keeps real version sets in memory, and tests can make it fail. */
@Mock
@ApplicationScoped
public class MemoryNode
        implements LocalNode,
                RequestCoordinator,
                RingAdmin,
                Buckets,
                VectorClocks,
                AntiEntropy,
                Backups,
                AccessKeys,
                ClusterLoad {
    private volatile int incomplete;
    /** The answer of a cluster whose members all have the same access keys. */
    public static final KeyComparison ALL_AGREE = new KeyComparison(true, List.of());

    private static final long ACTOR = 0xACE0L;
    private static final int REPLICAS = 3;
    /** The number of records on a page of a backup. */
    private static final int PAGE = 2;
    /** The fence of all partitions. The node restores nothing that is older. */
    public static final PurgeFence FENCE = PurgeFence.of(7);

    public static final PurgeFence PURGED_FENCE = PurgeFence.of(6);
    public static final PurgeFence CLUSTER_FENCE = PurgeFence.of(5);
    /** Of each partition's Merkle tree, whatever it holds. */
    public static final long ROOT = 0xBEEL;

    private final SortedMap<Key, VersionSet> store = new TreeMap<>();
    private final List<List<Key>> putsTogether = new ArrayList<>();
    private final SortedMap<String, BucketProperties> buckets = new TreeMap<>();
    private final SortedMap<NodeId, Liveness> liveness = new TreeMap<>();
    private final HybridLogicalClock clock = new HybridLogicalClock();
    private final ContextToken contextTokens = new ContextToken(Bytes.utf8("a key of 32 bytes for the tests!"));
    private final Ring ring;
    private final MemoryRing cluster;
    private PurgeStatistics purges = new PurgeStatistics();
    private ExchangeStatistics repairs = new ExchangeStatistics(1);
    private Scrub scrub = new Scrub("n1", 0, 0, 0, 0, 0, "never", List.of());
    private long counter;
    private long aheadMillis;
    private AccessKeyTable accessKeys = AccessKeyTable.OPEN;
    private KeyComparison keyComparison = ALL_AGREE;
    private UnaryOperator<AccessKeyTable> accessKeysOfMembers = UnaryOperator.identity();
    private @Nullable PutOutcome nextPut;
    private @Nullable CompletableFuture<Void> puts;
    private int heldPuts;
    private int resets;
    private @Nullable GetOutcome nextGet;
    private @Nullable ListOutcome nextList;
    private @Nullable RuntimeException failure;
    private @Nullable RestoreOutcome nextRestore;
    private @Nullable PutCommand lastPut;
    private @Nullable GetCommand lastGet;
    private Optional<Objection> readyObstacle = Optional.empty();
    private NodeState state = new NodeState(true, true, false, true, "serving");
    private long uptimeNanos;
    private boolean isFirstRun;

    public MemoryNode() {
        List<RingMember> members = new ArrayList<>();
        for (String name : List.of("n1", "n2", "n3", "n4")) {
            members.add(new RingMember(new NodeId(name), "z" + name, RingMember.DEFAULT_WEIGHT));
        }
        ring = Claim.first(16, REPLICAS, members);
        cluster = new MemoryRing(id(), ring);
        reset();
    }

    /** Lets puts wait until the future is complete. */
    public synchronized void holdPuts(CompletableFuture<Void> until) {
        puts = until;
    }

    /** The number of puts that have waited. */
    public synchronized int heldPuts() {
        return heldPuts;
    }

    /** The limits of a node without settings of its own. */
    public RestLimits limits() {
        return new RestLimits(new NodeConfig(setting -> Optional.empty()), this);
    }

    /** Returns how often this node was reset. */
    synchronized int resets() {
        return resets;
    }

    /** Sends a request, unless the node has been reset since. Then the request never gets an answer. */
    synchronized Object unlessReset(int resetsBefore, Callable<Object> request) throws Exception {
        return resets == resetsBefore ? request.call() : Uni.createFrom().nothing();
    }

    /** Forgets all data and all faults. */
    public synchronized void reset() {
        resets++;
        incomplete = 0;
        store.clear();
        putsTogether.clear();
        buckets.clear();
        ring.memberIds().forEach(id -> liveness.put(id, Liveness.UP));
        nextPut = null;
        puts = null;
        heldPuts = 0;
        nextGet = null;
        nextList = null;
        failure = null;
        nextRestore = null;
        aheadMillis = 0;
        accessKeys = AccessKeyTable.OPEN;
        keyComparison = ALL_AGREE;
        accessKeysOfMembers = UnaryOperator.identity();
        lastPut = null;
        lastGet = null;
        state = new NodeState(true, true, false, true, "serving");
        // The other members never report their load, and a node that has just started would wait for that.
        uptimeNanos = 5_000_000_000L;
        isFirstRun = false;
        liveness.keySet().retainAll(ring.memberIds());
        cluster.reset();
        purges = new PurgeStatistics();
        repairs = new ExchangeStatistics(1);
        scrub = new Scrub("n1", 0, 0, 0, 0, 0, "never", List.of());
    }

    /** @param change what this node learns of the access keys when it asks the other members */
    public synchronized void membersSay(KeyComparison result, UnaryOperator<AccessKeyTable> change) {
        keyComparison = result;
        accessKeysOfMembers = change;
    }

    public synchronized void accessKeys(AccessKeyTable known) {
        accessKeys = known;
    }

    @Override
    public synchronized AccessKeyTable table() {
        return accessKeys;
    }

    /** Changes the keys as a control plane does, without its checks. */
    @Override
    public synchronized Uni<ClusterCommandOutcome> change(AccessKeyChange change) {
        String name = switch (change) {
            case AccessKeyChange.Restore restore -> "";
            case AccessKeyChange.Add add -> add.grant().name();
            case AccessKeyChange.Remove remove -> remove.name();
            case AccessKeyChange.Rotate rotate -> rotate.name();
            case AccessKeyChange.Install install -> install.key().name();
        };
        List<AccessKey> named = accessKeys.named(name);
        Dot dot = new Dot(ACTOR, accessKeys.seen().counterOf(ACTOR) + 1);
        if (accessKeys.isOpen()) {
            return Uni.createFrom().item(ClusterCommandOutcome.refused("this cluster has no keys yet"));
        }
        if (change instanceof AccessKeyChange.Add add) {
            accessKeys = accessKeys.with(new AccessKey(dot, add.grant(), 1, add.hash()));
        } else if (change instanceof AccessKeyChange.Restore restore) {
            accessKeys = KeyRestore.of(accessKeys, restore.backup()).table();
        } else if (named.isEmpty()) {
            return Uni.createFrom().item(ClusterCommandOutcome.refused("there is no key " + name));
        } else if (change instanceof AccessKeyChange.Rotate rotate) {
            long now = System.currentTimeMillis();
            accessKeys = accessKeys.rotate(named.getFirst(), dot, rotate.hash(), now + rotate.keepMillis(), now);
        } else {
            accessKeys = accessKeys.without(key -> key.name().equals(name));
        }
        return Uni.createFrom().item(ClusterCommandOutcome.DONE);
    }

    @Override
    public Uni<KeyComparison> compare(boolean toAll) {
        return Uni.createFrom().item(() -> {
            accessKeys(accessKeysOfMembers.apply(table()));
            return keyComparison;
        });
    }

    /** The ring, and the commands that it received. */
    public MemoryRing ring() {
        return cluster;
    }

    public synchronized void nextPutEndsAs(PutOutcome outcome) {
        nextPut = outcome;
    }

    public synchronized void nextGetEndsAs(GetOutcome outcome) {
        nextGet = outcome;
    }

    public synchronized void nextListEndsAs(ListOutcome outcome) {
        nextList = outcome;
    }

    public synchronized void failWith(RuntimeException thrown) {
        failure = thrown;
    }

    public synchronized void liveness(String node, Liveness seen) {
        liveness.put(new NodeId(node), seen);
    }

    public synchronized void state(NodeState newState) {
        state = newState;
    }

    public synchronized void uptimeNanos(long newUptimeNanos) {
        uptimeNanos = newUptimeNanos;
    }

    public synchronized VersionSet stored(Key key) {
        return store.getOrDefault(key, VersionSet.EMPTY);
    }

    public synchronized int keys() {
        return store.size();
    }

    public synchronized PutCommand lastPut() {
        if (lastPut == null) {
            throw new AssertionError("nothing was put");
        }
        return lastPut;
    }

    public synchronized GetCommand lastGet() {
        if (lastGet == null) {
            throw new AssertionError("nothing was read");
        }
        return lastGet;
    }

    @Override
    public synchronized Uni<PutOutcome> put(PutCommand command) {
        lastPut = command;
        if (failure != null) {
            return Uni.createFrom().failure(failure);
        }
        if (puts != null) {
            heldPuts++;
            return Uni.createFrom().completionStage(puts).map(released -> written(command));
        }
        PutOutcome forced = nextPut;
        nextPut = null;
        return Uni.createFrom().item(forced != null ? forced : written(command));
    }

    /** Lets reads see a clock that is ahead by so many seconds. */
    public synchronized void advanceReadClock(long seconds) {
        aheadMillis = seconds * 1_000;
    }

    private long readAt() {
        return System.currentTimeMillis() + aheadMillis;
    }

    /** Changes a document as its coordinator does. */
    private PutOutcome changed(PutCommand command) {
        VersionSet before = stored(command.key());
        DocumentState document = DocumentState.of(before);
        DocumentState.Attempt earlier = document.find(command.action());
        if (earlier != null) {
            return new PutOutcome.Written(earlier.dot(), earlier.time(), command.seen(), id(), 2, 0, 1, 0);
        }
        Dot dot = new Dot(ACTOR, ++counter);
        long now = System.currentTimeMillis();
        int bucketTtl = properties(command.key().bucket()).ttlSeconds();
        long expires = command.action().expiresMillis() != 0
                ? command.action().expiresMillis()
                : TimeToLive.expiresMillis(command.options().ttlSeconds(), bucketTtl, now);
        long time = clock.tick(now);
        Content content;
        try {
            var asked = new DocumentState.Asked(dot, command.action().withExpiry(expires));
            content = document.with(List.of(asked), command.seen(), time, RetryWindow.DEFAULT, now)
                    .content();
        } catch (RefusedChangeException e) {
            return new PutOutcome.Failed(e.failure(), String.valueOf(e.getMessage()));
        }
        CausalContext replaced = document.replacedBy(command.action(), command.seen(), now);
        store.put(command.key(), before.put(replaced, new Version(dot, time, content)));
        return new PutOutcome.Written(dot, time, command.seen().withDot(dot), id(), 2, 0, 1, content.expiresMillis());
    }

    private PutOutcome written(PutCommand command) {
        if (properties(command.key().bucket()).policy() == ConflictPolicy.MERGE) {
            return changed(command);
        }
        VersionSet before = stored(command.key());
        Version existing = before.find(command.action().idempotencyKey());
        if (before.isKeyReused(Actions.contentOf(command))) {
            return new PutOutcome.Failed(
                    Failure.IDEMPOTENCY_KEY_REUSED, "the idempotency key was used for another write");
        }
        if (existing != null) {
            return written(existing, command, before);
        }
        Dot dot = new Dot(ACTOR, ++counter);
        clock.observe(command.seenTime(), System.currentTimeMillis());
        int bucketTtl = properties(command.key().bucket()).ttlSeconds();
        Content content =
                Actions.isDelete(command) || Actions.contentOf(command).expiresMillis() != 0
                        ? Actions.contentOf(command)
                        : Actions.contentOf(command)
                                .withExpiry(TimeToLive.expiresMillis(
                                        command.options().ttlSeconds(), bucketTtl, System.currentTimeMillis()));
        Version version = new Version(dot, clock.tick(System.currentTimeMillis()), content)
                .withContiguity(command.seen(), before.context());
        VersionSet state = before.put(command.seen(), version)
                .resolve(properties(command.key().bucket()).policy());
        store.put(command.key(), state);
        return written(version, command, state);
    }

    private PutOutcome written(Version version, PutCommand command, VersionSet state) {
        int tombstone = version.content().tombstone() ? 1 : 0;
        return new PutOutcome.Written(
                version.dot(),
                version.time(),
                version.writerContext(command.seen(), state),
                id(),
                2,
                0,
                state.values().size() + tombstone,
                version.content().expiresMillis());
    }

    @Override
    public synchronized Uni<PutOutcome> renew(Renewal renewal) {
        int bucketTtl = properties(renewal.key().bucket()).ttlSeconds();
        long expires = TimeToLive.expiresMillis(renewal.options().ttlSeconds(), bucketTtl, readAt());
        VersionSet renewed = renewal.replicaState().renewed(expires, readAt());
        store.merge(renewal.key(), renewed, VersionSet::mergeAndRemember);
        Version latest = renewed.siblings().getLast();
        return Uni.createFrom()
                .item(new PutOutcome.Written(
                        latest.dot(),
                        latest.time(),
                        renewed.context(),
                        id(),
                        2,
                        0,
                        renewed.siblings().size(),
                        latest.content().expiresMillis()));
    }

    @Override
    public synchronized Uni<GetOutcome> get(GetCommand command) {
        lastGet = command;
        if (failure != null) {
            return Uni.createFrom().failure(failure);
        }
        GetOutcome forced = nextGet;
        nextGet = null;
        VersionSet held = stored(command.key());
        VersionSet shown =
                DocumentState.resolve(held, properties(command.key().bucket()).policy());
        return Uni.createFrom()
                .item(
                        forced != null
                                ? forced
                                : shown.equals(held)
                                        ? new GetOutcome.Read(held, readAt(), id(), 2)
                                        : new GetOutcome.Read(shown, readAt(), id(), 2, held, PurgeFence.NONE));
    }

    @Override
    public Uni<List<PutOutcome>> putTogether(List<PutCommand> commands) {
        synchronized (this) {
            putsTogether.add(commands.stream().map(PutCommand::key).toList());
        }
        return Uni.join().all(commands.stream().map(this::put).toList()).andFailFast();
    }

    /** The keys of each call of {@link #putTogether}. */
    public synchronized List<List<Key>> putsTogether() {
        return List.copyOf(putsTogether);
    }

    @Override
    public int partitions() {
        return ring.partitions();
    }

    /** Lists one key a page, so that tests see how pages are put together. */
    @Override
    public synchronized Uni<ListOutcome> list(ListCommand command) {
        if (failure != null) {
            return Uni.createFrom().failure(failure);
        }
        ListOutcome forced = nextList;
        nextList = command instanceof ListCommand.Survey ? forced : null;
        SortedMap<Key, VersionSet> partition = statesIn(command.partition());
        return Uni.createFrom()
                .item(
                        forced != null
                                ? forced
                                : switch (command) {
                                    case ListCommand.Keys keys -> keys(keys, partition);
                                    case ListCommand.ExpiredItems items ->
                                        keys(
                                                new ListCommand.Keys(
                                                        items.partition(),
                                                        items.range(),
                                                        items.limit(),
                                                        false,
                                                        RequestOptions.DEFAULT),
                                                partition);
                                    case ListCommand.Sorted sorted ->
                                        new ListOutcome.Failed(Failure.UNAVAILABLE, "nothing is sorted");
                                    case ListCommand.Buckets buckets ->
                                        new ListOutcome.Buckets(StatePages.buckets(partition, buckets.after()));
                                    case ListCommand.Survey survey -> survey(survey);
                                    case ListCommand.Dots dots ->
                                        new ListOutcome.Dots(CausalContext.of(new Dot(ACTOR, ++counter)));
                                });
    }

    private SortedMap<Key, VersionSet> statesIn(int partition) {
        SortedMap<Key, VersionSet> states = new TreeMap<>(store);
        states.keySet().removeIf(key -> ring.partitionOf(key) != partition);
        return states;
    }

    private ListOutcome survey(ListCommand.Survey survey) {
        SortedMap<Integer, ListOutcome> pages = new TreeMap<>();
        for (int partition = survey.partition(); partition < survey.end(); partition++) {
            if (survey.first() instanceof ListCommand.Keys keys
                    && keys(keys, statesIn(partition)) instanceof ListOutcome.Keys page
                    && page.last() == null) {
                pages.put(partition, page);
            }
        }
        return new ListOutcome.Survey(pages);
    }

    private ListOutcome keys(ListCommand.Keys command, SortedMap<Key, VersionSet> partition) {
        KeyPage page = StatePages.list(partition, command.range(), 1, false, readAt());
        List<ListOutcome.Entry> entries = page.keys().stream()
                .map(key -> {
                    VersionSet state = stored(Key.of(command.range().bucket(), key.name(), partitions()));
                    ConflictPolicy policy = properties(command.range().bucket()).policy();
                    GetOutcome.Read read = new GetOutcome.Read(DocumentState.resolve(state, policy), readAt(), id(), 2);
                    return new ListOutcome.Entry(key.name(), command.values() ? read : null);
                })
                .toList();
        return new ListOutcome.Keys(entries, page.last());
    }

    @Override
    public synchronized Uni<Explanation> explain(Key key) {
        if (failure != null) {
            return Uni.createFrom().failure(failure);
        }
        int partition = ring.partitionOf(key);
        List<Explanation.Replica> replicas = new ArrayList<>();
        for (NodeId node : ring.walk(partition)) {
            boolean owner = ring.owns(node, partition);
            boolean up = view().isReadable(node);
            replicas.add(new Explanation.Replica(
                    node, owner, up ? "up" : "down", up ? "ok" : "down", up ? stored(key) : null, false));
        }
        return Uni.createFrom().item(new Explanation(key, key.token(), partition, replicas, stored(key), readAt()));
    }

    @Override
    public synchronized Uni<BackupReply> read(BackupRequest asked) {
        int partition = asked.partition();
        BackupSection part = asked.section();
        Key after = asked.after();
        if (!ring.owns(id(), partition)) {
            return Uni.createFrom()
                    .item(new BackupReply(
                            ReplicaStatus.NOT_OWNER,
                            CopyState.UNCHECKED,
                            new BackupPage(false, List.of(), false),
                            PurgeFence.NONE,
                            PurgeFence.NONE,
                            PurgeFence.NONE,
                            null,
                            List.of()));
        }
        List<Message.KeyState> records = new ArrayList<>();
        boolean complete = true;
        for (Map.Entry<Key, VersionSet> entry : store.entrySet()) {
            boolean wanted = ring.partitionOf(entry.getKey()) == partition
                    && (after == null || entry.getKey().compareTo(after) > 0);
            if (wanted && records.size() == PAGE) {
                complete = false;
            } else if (wanted && part != BackupSection.HINTS) {
                VersionSet state = part == BackupSection.STATES ? entry.getValue() : VersionSet.EMPTY;
                records.add(new Message.KeyState(entry.getKey(), StateDigest.of(entry.getValue()), state));
            }
        }
        BackupPage page = new BackupPage(part != BackupSection.DIGESTS, records, complete);
        Long root = part == BackupSection.ROOT ? ROOT : null;
        return Uni.createFrom()
                .item(new BackupReply(
                        ReplicaStatus.OK, CopyState.INTACT, page, FENCE, PURGED_FENCE, CLUSTER_FENCE, root, List.of()));
    }

    public synchronized void nextRestoreEndsAs(RestoreOutcome outcome) {
        nextRestore = outcome;
    }

    @Override
    public Long millisSinceTransaction() {
        return null;
    }

    @Override
    public SortedMap<Integer, Long> restoreFences() {
        return promisedFences();
    }

    @Override
    public List<Integer> mustHandOff(NodeId self, Ring settled) {
        return List.of();
    }

    @Override
    public SortedMap<Integer, Long> promisedFences() {
        SortedMap<Integer, Long> fences = new TreeMap<>();
        for (int partition = 0; partition < ring.partitions(); partition++) {
            fences.put(partition, FENCE.value());
        }
        return fences;
    }

    @Override
    public synchronized Uni<RestoreOutcome> restore(RestoreOptions options, List<Message.KeyState> records) {
        if (options.fence().isOlderThan(FENCE)) {
            return Uni.createFrom().item(new RestoreOutcome(null, true, "tombstones were purged since"));
        }
        RestoreOutcome forced = nextRestore;
        nextRestore = null;
        if (forced != null) {
            return Uni.createFrom().item(forced);
        }
        if (options.isCheck() && !records.stream().allMatch(each -> store.containsKey(each.key()))) {
            return Uni.createFrom().item(new RestoreOutcome(Failure.CONDITION_FAILED, "a read finds nothing"));
        }
        records.forEach(each -> store.merge(each.key(), each.state(), VersionSet::mergeAndRemember));
        return Uni.createFrom().item(RestoreOutcome.RESTORED);
    }

    @Override
    public synchronized SortedMap<String, BucketProperties> all() {
        return new TreeMap<>(buckets);
    }

    @Override
    public NodeId id() {
        return new NodeId("n1");
    }

    @Override
    public String clusterName() {
        return "test";
    }

    @Override
    public boolean spanSites() {
        return false;
    }

    @Override
    public List<SiteStatus> sites() {
        return List.of();
    }

    @Override
    public int replicas() {
        return REPLICAS;
    }

    public synchronized void readyObstacle(Optional<Objection> next) {
        readyObstacle = next;
    }

    @Override
    public synchronized Optional<Objection> readyObstacle() {
        return readyObstacle;
    }

    @Override
    public synchronized ClusterView view() {
        cluster.topology().members().forEach(id -> liveness.putIfAbsent(id, Liveness.UP));
        return Views.of(cluster.topology(), liveness);
    }

    @Override
    public synchronized ClusterSnapshot cluster() {
        return cluster.snapshot(view().liveness());
    }

    @Override
    public Optional<String> clockProblem() {
        return Optional.empty();
    }

    @Override
    public List<String> problems() {
        return List.of();
    }

    @Override
    public synchronized Uni<ClusterCommandOutcome> administer(ClusterCommand command) {
        return failure != null
                ? Uni.createFrom().failure(failure)
                : Uni.createFrom().item(cluster.administer(command));
    }

    @Override
    public synchronized BucketProperties properties(String bucket) {
        return buckets.getOrDefault(bucket, BucketProperties.defaults(bucket, REPLICAS));
    }

    @Override
    public Uni<BucketProperties> set(BucketProperties properties, Set<BucketProperty<?>> named) {
        BucketProperties present = properties(properties.bucket());
        return set(present.merge(properties.at(present.time() + 1).only(named, REPLICAS)));
    }

    @Override
    public synchronized Uni<TableAgreement.Outcome> changeTable(String prefix, TableAgreement.Change change) {
        List<BucketProperties> tables = TableBuckets.inUse(prefix, catalogue());
        BucketProperties before = tables.isEmpty() ? null : tables.getLast();
        BucketProperties after = change.applyTo(before);
        if (after != null) {
            buckets.put(after.bucket(), after);
        }
        return Uni.createFrom().item(new TableAgreement.Agreed(before, after));
    }

    public synchronized Uni<BucketProperties> set(BucketProperties properties) {
        if (failure != null) {
            return Uni.createFrom().failure(failure);
        }
        buckets.put(properties.bucket(), properties);
        return Uni.createFrom().item(properties);
    }

    @Override
    public void built(String bucket, Index index) {
        throw new UnsupportedOperationException("this node builds no indexes");
    }

    @Override
    public int partitionsIncomplete() {
        return incomplete;
    }

    @Override
    public List<Integer> lostPartitions() {
        return List.of();
    }

    @Override
    public List<Integer> acceptLoss() {
        return List.of();
    }

    @Override
    public RebuildStatus rebuild() {
        return RebuildStatus.of(id(), view(), partition -> isFirstRun() && incomplete > 0);
    }

    public void partitionsIncomplete(int partitions) {
        incomplete = partitions;
    }

    /** This node reports, and the others do not answer. */
    @Override
    public Uni<SortedMap<NodeId, Optional<NodeLoad>>> ask() {
        SortedMap<NodeId, Optional<NodeLoad>> loads = new TreeMap<>();
        cluster().members().forEach(member -> loads.put(member.id(), Optional.empty()));
        loads.put(
                id(),
                Optional.of(new NodeLoad(
                        1_000,
                        List.of(new NodeLoad.RequestCount(500, 9)),
                        10,
                        2,
                        64,
                        1,
                        3,
                        0,
                        8,
                        9,
                        1 << 20,
                        1 << 30)));
        return Uni.createFrom().item(loads);
    }

    @Override
    public SortedMap<NodeId, Long> hints() {
        return new TreeMap<>();
    }

    @Override
    public synchronized PurgeStatistics purges() {
        return purges;
    }

    @Override
    public synchronized ExchangeStatistics repairs() {
        return repairs;
    }

    @Override
    public synchronized void repairNow(@Nullable String bucket) {
        repairs.asked(0, 2);
        repairs.begun(0);
        ExchangeReport over = new ExchangeReport(
                7, new NodeId("n2"), bucket, ExchangeStatus.REPAIRED, 1_700_000_000_000L, 30, 2, 1, 4_096, 12_000_000);
        repairs.add(new DataEffect.ExchangeEnded(0, over, 1));
    }

    @Override
    public synchronized Scrub scrub() {
        return scrub;
    }

    @Override
    public synchronized void scrubNow() {
        Scrub.Finding found = new Scrub.Finding(
                "/data/partitions/0007.mv", 8_192L, "a page fails its checksum", "2023-11-14T22:13:20Z");
        scrub = new Scrub("n1", 2, 5, 30, 4_096, 1, "never", List.of(found));
    }

    @Override
    public synchronized void cancelScrub() {
        scrub = new Scrub("n1", 0, scrub.of(), scrub.records(), scrub.bytes(), 0, "never", List.of());
    }

    @Override
    public String encode(Key key, ClientContext context) {
        return contextTokens.encode(key, context);
    }

    @Override
    public ClientContext decode(Key key, String encoded) {
        return contextTokens.decode(key, encoded);
    }

    @Override
    public synchronized NodeState state() {
        return state;
    }

    @Override
    public synchronized long uptimeNanos() {
        return uptimeNanos;
    }

    public synchronized void beginFirstRun() {
        isFirstRun = true;
    }

    @Override
    public synchronized boolean isFirstRun() {
        return isFirstRun;
    }

    @Override
    public long changesLagMillis() {
        return 0;
    }

    @Override
    public List<String> unavailableFiles() {
        return List.of();
    }

    @Override
    public Uni<SnapshotReply> snapshot(long id, SnapshotStep step) {
        return Uni.createFrom().item(SnapshotReply.failed("it has no snapshot"));
    }

    @Override
    public Uni<LastBackup> completed(long overdueAfterSeconds) {
        return Uni.createFrom().item(new LastBackup(0, overdueAfterSeconds));
    }
}
