package dev.gramme.tools.backup.source;

import dev.gramme.api.backup.BackupOverview;
import dev.gramme.api.backup.PartitionRoot;
import dev.gramme.model.encoding.MalformedException;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.protocol.antientropy.MerkleTree;
import dev.gramme.protocol.backup.KeyFilter;
import dev.gramme.protocol.backup.LeafRanges;
import dev.gramme.protocol.backup.PageFences;
import dev.gramme.protocol.backup.ReplicaCondition;
import dev.gramme.protocol.backup.snapshot.SnapshotAttempt;
import dev.gramme.protocol.codec.BackupPage;
import dev.gramme.protocol.message.Message;
import dev.gramme.tools.rest.RestClient;
import java.net.http.HttpHeaders;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BinaryOperator;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * One node as a backup sees it: a client for its {@code /v1/backup} API, shared by all its partitions. For a
 * partition it fetches the root or the leaves of the Merkle tree, the hints, or the pages of states. It retries failed
 * requests a few times, and then throws {@link UnavailableException}.
 *
 * <p>The fences of the answers ({@link PageFences}) are collected here for each partition, so that a restore can later
 * tell whether the backup could bring back deleted values. Thread-safe.
 */
public final class BackupSource {
    private static final String ROOT = "Gramme-Root";

    private final RestClient node;
    private final RetryingPages pages;
    private final HintPresence hintPresence;
    private final BackupOverview overview;
    private final long overviewNanos;
    private final BitSet owns = new BitSet();
    /** The combined fences of all pages, for each partition. */
    private final Map<Integer, PageFences> fences = new ConcurrentHashMap<>();

    /** The worst state of the replica in any answer, for each partition. */
    private final Map<Integer, ReplicaCondition> conditions = new ConcurrentHashMap<>();

    private final RecentRoots recentRoots;
    private final LongSupplier nanoClock;
    /** Null unless the backup is a consistent one. */
    private volatile @Nullable SnapshotAttempt snapshot;

    /**
     * Asks the node which partitions it owns.
     *
     * @param node asks this node alone
     * @param fetchedBytes counts the bytes of pages
     * @throws dev.gramme.tools.rest.RestClient.RequestFailedException if the node does not answer
     */
    public BackupSource(RestClient node, LongAdder fetchedBytes) {
        this(node, fetchedBytes, System::nanoTime);
    }

    public BackupSource(RestClient node, LongAdder fetchedBytes, LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
        this.node = node;
        this.overview = askOverview();
        this.overviewNanos = nanoClock.getAsLong();
        Predicate<BackupOverview> isOfThisNode = answer -> isSameNode(identityOf(answer));
        this.recentRoots = new RecentRoots(node, nanoClock, isOfThisNode);
        this.pages = new RetryingPages(id(), new PageClient(node), fetchedBytes, nanoClock);
        this.hintPresence = new HintPresence(overview.hints() > 0, this::askOverview, isOfThisNode, nanoClock);
        overview.owns().forEach(owns::set);
    }

    public String id() {
        return overview.node();
    }

    public NodeId nodeId() {
        return new NodeId(id());
    }

    /** As in the header {@code Gramme-Source}. */
    private static String identityOf(BackupOverview answer) {
        return answer.node() + "/" + Objects.requireNonNullElse(answer.clusterId(), "");
    }

    /** A cluster may get its id during the backup. */
    private boolean isSameNode(String identity) {
        return overview.clusterId() == null
                ? identity.startsWith(identityOf(overview))
                : identity.equals(identityOf(overview));
    }

    /** Returns what the node reported: the cluster's name, Q, N, the ring's version and the buckets' properties. */
    public BackupOverview overview() {
        return overview;
    }

    /** Returns the cluster's time, as this node has it. */
    public Instant now() {
        return Instant.ofEpochMilli(overview.timeMillis()).plusNanos(nanoClock.getAsLong() - overviewNanos);
    }

    public RestClient client() {
        return node;
    }

    /**
     * Makes this source part of a consistent backup, for which the nodes have frozen their strong keys
     * in snapshots. From now on it returns the keys of strong buckets only from the node's snapshot, and leaves them
     * out if the node has none. Other keys are returned either way.
     */
    public void use(SnapshotAttempt taken) {
        snapshot = taken;
    }

    /** Whether the backup is a consistent one, and this node has succeeded in taking its snapshot. */
    public boolean hasSnapshot() {
        return snapshot instanceof SnapshotAttempt taken && taken.participants().contains(id());
    }

    public boolean owns(int partition) {
        return owns.get(partition);
    }

    /** Asks the node again, which does not change {@link #overview}. */
    public BackupOverview askOverview() {
        return node.get("/v1/backup", BackupOverview.class);
    }

    /**
     * Whether the node has seen a partly written transaction since then. A node that does not answer counts as false,
     * because the other owners of the keys have seen the same transactions.
     */
    public boolean hasSeenTransactionSince(long sinceNanos) {
        try {
            Long millis = askOverview().millisSinceTransaction();
            return millis != null && TimeUnit.MILLISECONDS.toNanos(millis) <= nanoClock.getAsLong() - sinceNanos;
        } catch (RestClient.RequestFailedException silent) {
            return false;
        }
    }

    /** Whether the node may store hints for other nodes. */
    public boolean mayHaveHints() {
        return hintPresence.mayHaveHints();
    }

    /**
     * Returns the root of the partition's Merkle tree, which may be a few seconds old. It is cheaper than
     * {@link #root}, because one request fetches the roots of all partitions.
     *
     * <p>Use it only if no member has hints. A hint that was delivered after the root was taken, but before the hints
     * were read, would be in neither.
     */
    public long recentRoot(int partition, int partitions) throws UnavailableException {
        PartitionRoot recent = recentRoots.take(partition);
        if (recent == null) {
            return root(partition, partitions);
        }
        noteFences(
                partition,
                new PageFences(
                        PurgeFence.of(recent.stamp()), PurgeFence.of(recent.epoch()), PurgeFence.of(recent.dated())));
        return Long.parseUnsignedLong(recent.root(), 16);
    }

    /**
     * Asks for the current root of the partition's Merkle tree. If the node sends none, because it does not know
     * the root at the moment, it is computed from the digests of all states.
     *
     * @param partitions the number of partitions in the ring
     */
    public long root(int partition, int partitions) throws UnavailableException {
        PageClient.Answer answer = fetch(PageRequest.of(partition, "root"));
        // Called for its fences. The root itself is in a header.
        page(partition, answer);
        String root = answer.header(ROOT);
        if (root.matches("[0-9a-f]{1,16}")) {
            return Long.parseUnsignedLong(root, 16);
        }
        MerkleTree tree = new MerkleTree();
        PageCursor digests = digests(partition, new BitSet());
        for (Message.KeyState next = digests.next(); next != null; next = digests.next()) {
            tree.add(
                    MerkleTree.leafOf(next.key().token(), partitions),
                    MerkleTree.entryHash(next.key().token(), next.digest()));
        }
        return tree.root();
    }

    /** Asks for the leaves of the partition's Merkle tree. */
    public long[] leaves(int partition) throws UnavailableException {
        PageClient.Answer answer = fetch(PageRequest.of(partition, "leaves"));
        noteHeaders(partition, answer);
        long[] leaves = new long[MerkleTree.LEAVES];
        if (answer.body().length == leaves.length * Long.BYTES) {
            ByteBuffer.wrap(answer.body()).asLongBuffer().get(leaves);
            if (answer.header(ROOT).equals(Long.toHexString(new MerkleTree(leaves).root()))) {
                return leaves;
            }
        }
        throw new UnavailableException(id() + " did not send the leaves of partition " + partition);
    }

    /**
     * Reads the partition's states, in the order of the filter.
     *
     * @param leaves of its Merkle tree whose states are wanted; empty for all
     */
    public PageCursor states(int partition, BitSet leaves, KeyFilter only) {
        return new PageCursor(
                this,
                new PageRequest(partition, hasSnapshot() ? "snapshot" : "states", LeafRanges.text(leaves), only, ""));
    }

    /** As {@link #states}, but reads the current digests, also during a snapshot. */
    public PageCursor digests(int partition, BitSet leaves) {
        return new PageCursor(
                this, new PageRequest(partition, "digests", LeafRanges.text(leaves), KeyFilter.Kind.ALL, ""));
    }

    /** @param next the position of the next page; empty after the last one */
    public record HintPage(List<Message.KeyState> hints, boolean isLast, String next) {}

    /**
     * Reads hints for keys of the partition. A consistent backup leaves out those for strong keys.
     *
     * @param previous null for the first page
     */
    public HintPage hints(int partition, @Nullable HintPage previous) throws UnavailableException {
        if (previous != null && previous.next.isEmpty()) {
            throw new UnavailableException(id() + " did not say where its hints continue");
        }
        PageClient.Answer answer =
                fetch(PageRequest.of(partition, "hints").next(previous == null ? "" : previous.next));
        BackupPage page = page(partition, answer);
        return new HintPage(
                snapshot == null ? page.keyStates() : SnapshotAttempt.withoutStrongKeys(page.keyStates()),
                page.complete(),
                answer.header("Gramme-Next"));
    }

    /** Returns the worst state that the node has reported for its replica since {@link #beginAttempt}. */
    public ReplicaCondition condition(int partition) {
        return conditions.getOrDefault(partition, ReplicaCondition.INTACT);
    }

    /** Returns the combined fences of the partition's pages that were read since {@link #beginAttempt}. */
    public PageFences fences(int partition) {
        return fences.getOrDefault(partition, PageFences.NONE);
    }

    /** Begins another attempt to read the partition, and forgets the fences of the previous one. */
    public void beginAttempt(int partition) {
        fences.remove(partition);
        conditions.remove(partition);
    }

    /**
     * Reads the three fences of an answer: that of its data, that of the node's last purge, and one derived from the
     * time of the read. A missing header counts as 0, which is older than any purge.
     */
    private static PageFences fencesIn(HttpHeaders answer) {
        return new PageFences(
                PurgeFence.of(answer.firstValueAsLong("Gramme-Stamp").orElse(0)),
                PurgeFence.of(answer.firstValueAsLong("Gramme-Epoch").orElse(0)),
                PurgeFence.of(answer.firstValueAsLong("Gramme-Dated").orElse(0)));
    }

    private void noteHeaders(int partition, PageClient.Answer answer) throws UnavailableException {
        String source = answer.header("Gramme-Source");
        if (!source.isEmpty() && !isSameNode(source)) {
            throw new UnavailableException(id() + " has given way to another node or volume: " + source);
        }
        noteFences(partition, fencesIn(answer.headers()));
        conditions.merge(
                partition,
                ReplicaCondition.parse(answer.header("Gramme-Copy")),
                BinaryOperator.maxBy(Comparator.naturalOrder()));
    }

    private void noteFences(int partition, PageFences ofAnswer) {
        fences.merge(partition, ofAnswer, PageFences::with);
    }

    /** Decodes an answer, and adds its fences to those of the partition. */
    BackupPage page(int partition, PageClient.Answer answer) throws UnavailableException {
        noteHeaders(partition, answer);
        try {
            return BackupPage.decode(answer.body());
        } catch (MalformedException e) {
            throw new UnavailableException(id() + " sent an invalid backup page: " + e.getMessage());
        }
    }

    PageClient.Answer fetch(PageRequest request) throws UnavailableException {
        return pages.fetch(request);
    }

    /** A node without a snapshot must not contribute strong keys to a consistent backup. */
    List<Message.KeyState> usableStates(BackupPage page) {
        return snapshot == null || hasSnapshot()
                ? page.keyStates()
                : SnapshotAttempt.withoutStrongKeys(page.keyStates());
    }
}
