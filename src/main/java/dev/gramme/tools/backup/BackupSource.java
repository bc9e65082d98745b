package dev.gramme.tools.backup;

import dev.gramme.api.backup.BackupOverview;
import dev.gramme.api.backup.PartitionRoot;
import dev.gramme.model.encoding.MalformedException;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.protocol.antientropy.MerkleTree;
import dev.gramme.protocol.backup.CopyState;
import dev.gramme.protocol.backup.KeyFilter;
import dev.gramme.protocol.backup.PageFences;
import dev.gramme.protocol.backup.snapshot.SnapshotAttempt;
import dev.gramme.protocol.codec.BackupPage;
import dev.gramme.protocol.message.LeafRanges;
import dev.gramme.protocol.message.Message;
import dev.gramme.tools.rest.ProblemText;
import dev.gramme.tools.rest.RestClient;
import java.net.http.HttpHeaders;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BinaryOperator;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * One node as a backup sees it: a client for its {@code /v1/backup} API, shared by all {@link PartitionBackup}s. For a
 * partition it fetches the root or the leaves of the Merkle tree, the hints, or the pages of states. It retries failed
 * requests a few times, and then throws {@link UnavailableException}.
 *
 * <p>The fences of the answers ({@link PageFences}) are collected here for each partition, so that a restore can later
 * tell whether the backup could bring back deleted values. Thread-safe.
 */
final class BackupSource {
    private static final String ROOT = "Gramme-Root";
    private static final int TRIES = 3;
    private static final long PAUSE_MILLIS = 500;
    private static final int TOO_MANY_REQUESTS = 429;
    /** How many times a request waits for the access key's rate limit. */
    private static final int MAX_WAITS = 100;
    /**
     * How long to rely on a node's answer that it stores no hints, or on its silence. A backup may take hours, and must
     * include the hints that were stored after it began.
     */
    static final long HINTS_RECHECK_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** How long a node gets no more requests for pages after it has answered none of {@link #TRIES}. */
    static final long SILENCE_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final RestClient node;
    private final PageClient pages;
    private final BackupOverview overview;
    private final long overviewNanos;
    private final BitSet owns = new BitSet();
    private final LongAdder fetchedBytes;
    /** The combined fences of all pages, for each partition. */
    private final Map<Integer, PageFences> fences = new ConcurrentHashMap<>();

    /** The worst state of the copy in any answer, for each partition. */
    private final Map<Integer, CopyState> copies = new ConcurrentHashMap<>();

    private final RecentRoots recentRoots;
    private final LongSupplier nanoClock;
    /**
     * Guards the next three fields. Not a monitor, because a virtual thread that waits in one occupies its carrier
     * thread.
     */
    private final ReentrantLock checkingHints = new ReentrantLock();

    /** Whether the node has reported hints. Once it has, it is not asked again, and this stays true. */
    private boolean hasHints;
    /** When the node was last asked whether it stores hints. */
    private long hintsCheckedNanos;
    /** Whether it answered then. If not, it is assumed to have hints. */
    private boolean hintsKnown = true;

    private volatile @Nullable Silence silence;
    /** Null unless the backup is a consistent one. */
    private volatile @Nullable SnapshotAttempt snapshot;

    /** The node did not answer. This is remembered, so that not every partition waits for it. */
    private record Silence(long sinceNanos, String error) {}

    /** The node can't deliver what was asked of it. The message is shown to the user. */
    static final class UnavailableException extends Exception {
        UnavailableException(String message) {
            super(message);
        }
    }

    /**
     * Asks the node which partitions it owns.
     *
     * @param node asks this node alone
     * @param fetchedBytes counts the bytes of pages
     * @throws dev.gramme.tools.rest.RestClient.RequestFailedException if the node does not answer
     */
    BackupSource(RestClient node, LongAdder fetchedBytes) {
        this(node, fetchedBytes, System::nanoTime);
    }

    BackupSource(RestClient node, LongAdder fetchedBytes, LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
        this.hintsCheckedNanos = nanoClock.getAsLong();
        this.node = node;
        this.fetchedBytes = fetchedBytes;
        this.overview = askOverview();
        this.overviewNanos = nanoClock.getAsLong();
        this.recentRoots = new RecentRoots(node, nanoClock, answer -> isSameNode(identityOf(answer)));
        this.pages = new PageClient(node, overview.pages());
        this.hasHints = overview.hints() > 0;
        overview.owns().forEach(owns::set);
    }

    String id() {
        return overview.node();
    }

    NodeId nodeId() {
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
    BackupOverview overview() {
        return overview;
    }

    /** Returns the cluster's time, as this node has it; empty if its version does not tell. */
    Optional<Instant> now() {
        return overview.timeMillis() == 0
                ? Optional.empty()
                : Optional.of(
                        Instant.ofEpochMilli(overview.timeMillis()).plusNanos(nanoClock.getAsLong() - overviewNanos));
    }

    RestClient client() {
        return node;
    }

    /**
     * Makes this source part of a backup with {@code --consistent}, for which the nodes have frozen their strong keys
     * in snapshots. From now on it returns the keys of strong buckets only from the node's snapshot, and leaves them
     * out if the node has none. Other keys are returned either way.
     */
    void use(SnapshotAttempt taken) {
        snapshot = taken;
    }

    /** Whether the backup is a consistent one, and this node has succeeded in taking its snapshot. */
    boolean hasSnapshot() {
        return snapshot instanceof SnapshotAttempt taken && taken.participants().contains(id());
    }

    boolean owns(int partition) {
        return owns.get(partition);
    }

    private BackupOverview askOverview() {
        return node.get("/v1/backup", BackupOverview.class);
    }

    /**
     * Whether the node has seen a partly written transaction since then. A node that does not answer counts as false,
     * because the other owners of the keys have seen the same transactions.
     */
    boolean hasSeenTransactionSince(long sinceNanos) {
        try {
            Long millis = askOverview().millisSinceTransaction();
            return millis != null && TimeUnit.MILLISECONDS.toNanos(millis) <= nanoClock.getAsLong() - sinceNanos;
        } catch (RestClient.RequestFailedException silent) {
            return false;
        }
    }

    /** Whether the node may store hints for other nodes. */
    boolean mayHaveHints() {
        checkingHints.lock();
        try {
            long now = nanoClock.getAsLong();
            if (!hasHints && now - hintsCheckedNanos >= HINTS_RECHECK_NANOS) {
                hintsCheckedNanos = now;
                checkHints();
            }
            return hasHints || !hintsKnown;
        } finally {
            checkingHints.unlock();
        }
    }

    private void checkHints() {
        try {
            BackupOverview current = askOverview();
            hasHints = current.hints() > 0;
            hintsKnown = isSameNode(identityOf(current));
        } catch (RestClient.RequestFailedException seenAgain) {
            // The next request for hints shows what is wrong with the node.
            hintsKnown = false;
        }
    }

    /**
     * Returns the root of the partition's Merkle tree, which may be a few seconds old. It is cheaper than
     * {@link #root}, because one request fetches the roots of all partitions.
     *
     * <p>Use it only if no member has hints. A hint that was delivered after the root was taken, but before the hints
     * were read, would be in neither.
     */
    long recentRoot(int partition, int partitions) throws UnavailableException {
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
     * Asks for the current root of the partition's Merkle tree. If the node sends none, because it runs an older
     * version or does not know the root at the moment, it is computed from the digests of all states.
     *
     * @param partitions the number of partitions in the ring
     */
    long root(int partition, int partitions) throws UnavailableException {
        // The flag says whether the node's version supports this request.
        if (overview.roots()) {
            PageClient.Answer answer = fetch(PageRequest.of(partition, "root"));
            // Called for its fences. The root itself is in a header.
            page(partition, answer);
            String root = answer.header(ROOT);
            if (root.matches("[0-9a-f]{1,16}")) {
                return Long.parseUnsignedLong(root, 16);
            }
        }
        MerkleTree tree = new MerkleTree();
        Cursor digests = digests(partition, new BitSet());
        for (Message.KeyState next = digests.next(); next != null; next = digests.next()) {
            tree.add(
                    MerkleTree.leafOf(next.key().token(), partitions),
                    MerkleTree.entryHash(next.key().token(), next.digest()));
        }
        return tree.root();
    }

    /** Asks for the leaves of the partition's Merkle tree. */
    long[] leaves(int partition) throws UnavailableException {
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
    Cursor states(int partition, BitSet leaves, KeyFilter only) {
        return new Cursor(
                new PageRequest(partition, hasSnapshot() ? "snapshot" : "states", LeafRanges.text(leaves), only, ""));
    }

    /** As {@link #states}, but reads the current digests, also during a snapshot. */
    Cursor digests(int partition, BitSet leaves) {
        return new Cursor(new PageRequest(partition, "digests", LeafRanges.text(leaves), KeyFilter.Kind.ALL, ""));
    }

    /** @param next the position of the next page; empty after the last one */
    record HintPage(List<Message.KeyState> hints, boolean isLast, String next) {}

    /**
     * Reads hints for keys of the partition. A consistent backup leaves out those for strong keys.
     *
     * @param previous null for the first page
     */
    HintPage hints(int partition, @Nullable HintPage previous) throws UnavailableException {
        if (previous != null && previous.next.isEmpty()) {
            throw new UnavailableException(id() + ": it has more than one page of them, and runs a version before 0.7");
        }
        PageClient.Answer answer =
                fetch(PageRequest.of(partition, "hints").next(previous == null ? "" : previous.next));
        BackupPage page = page(partition, answer);
        return new HintPage(
                snapshot == null ? page.keyStates() : SnapshotAttempt.withoutStrongKeys(page.keyStates()),
                page.complete(),
                answer.header("Gramme-Next"));
    }

    /** Returns the worst state that the node has reported for its copy since {@link #beginAttempt}. */
    CopyState copy(int partition) {
        return copies.getOrDefault(partition, CopyState.INTACT);
    }

    /** Returns the combined fences of the partition's pages that were read since {@link #beginAttempt}. */
    PageFences fences(int partition) {
        return fences.getOrDefault(partition, PageFences.NONE);
    }

    /** Begins another attempt to read the partition, and forgets the fences of the previous one. */
    void beginAttempt(int partition) {
        fences.remove(partition);
        copies.remove(partition);
    }

    /** Iterates over states, and fetches the next page when it is needed. */
    final class Cursor {
        /** The request for the first page. Those for later pages are derived from it. */
        private final PageRequest first;

        private List<Message.KeyState> keyStates = List.of();
        private int taken;
        /** The position of the next page: empty for the first one, and null after the last one. */
        private @Nullable String next = "";

        /** The key that was returned last, to check the order. */
        private @Nullable Key last;

        private Cursor(PageRequest first) {
            this.first = first;
        }

        /** Returns the next state, or null after the last one. */
        Message.@Nullable KeyState next() throws UnavailableException {
            while (taken == keyStates.size()) {
                if (next == null) {
                    return null;
                }
                PageClient.Answer answer = fetch(first.next(next));
                BackupPage page = page(first.partition(), answer);
                // A node without a snapshot must not contribute strong keys to a consistent backup.
                keyStates = snapshot == null || hasSnapshot()
                        ? page.keyStates()
                        : SnapshotAttempt.withoutStrongKeys(page.keyStates());
                keyStates = keyStates.stream()
                        .filter(each -> first.only().accepts(each.key()))
                        .sorted(Comparator.comparing(
                                Message.KeyState::key, first.only().order()))
                        .toList();
                taken = 0;
                next = answer.headers().firstValue("Gramme-Next").orElse(null);
                if ((next == null) != page.complete()) {
                    throw new UnavailableException(
                            id() + " sent a page of " + first.path() + " that contradicts its headers");
                }
            }
            Message.KeyState keyState = keyStates.get(taken++);
            if (last != null && first.only().order().compare(last, keyState.key()) >= 0) {
                throw new UnavailableException(id() + " sent the records of " + first.path() + " out of order");
            }
            last = keyState.key();
            return keyState;
        }

        BackupSource source() {
            return BackupSource.this;
        }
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
        copies.merge(
                partition,
                CopyState.parse(answer.header("Gramme-Copy")),
                BinaryOperator.maxBy(Comparator.naturalOrder()));
    }

    private void noteFences(int partition, PageFences ofAnswer) {
        fences.merge(partition, ofAnswer, PageFences::with);
    }

    /** Decodes an answer, and adds its fences to those of the partition. */
    private BackupPage page(int partition, PageClient.Answer answer) throws UnavailableException {
        noteHeaders(partition, answer);
        try {
            return BackupPage.decode(answer.body());
        } catch (MalformedException e) {
            throw new UnavailableException(id() + " sent an invalid backup page: " + e.getMessage());
        }
    }

    /**
     * Returns the node's answer, which has the status 200. A 5xx status or a missing answer is retried, up to
     * {@link #TRIES} in all. A 429 is waited out without using up a try, and any other status fails at once. If the
     * last try gets no answer, all requests fail without being sent for the next {@link #SILENCE_NANOS}.
     */
    private PageClient.Answer fetch(PageRequest request) throws UnavailableException {
        Silence before = silence;
        if (before != null && nanoClock.getAsLong() - before.sinceNanos() < SILENCE_NANOS) {
            throw new UnavailableException(before.error());
        }
        String error = "";
        boolean isSilent = false;
        int waits = 0;
        for (int tries = 1; tries <= TRIES; tries++) {
            try {
                PageClient.Answer answer = pages.ask(request);
                isSilent = false;
                silence = null;
                if (answer.status() == 200) {
                    fetchedBytes.add(answer.body().length);
                    return answer;
                }
                error = ProblemText.describe(answer.status(), answer.headers(), answer.body());
                if (answer.status() == TOO_MANY_REQUESTS && waits++ < MAX_WAITS) {
                    tries--;
                    sleep(1_000
                            * answer.headers().firstValueAsLong("Retry-After").orElse(1));
                    continue;
                }
                if (answer.status() < 500) {
                    break;
                }
            } catch (RestClient.RequestFailedException e) {
                error = String.valueOf(e.getMessage());
                isSilent = true;
            }
            if (tries < TRIES) {
                sleep(PAUSE_MILLIS * tries);
            }
        }
        String message = id() + ": " + error.lines().limit(2).reduce("", (a, b) -> a + " " + b.strip());
        if (isSilent) {
            silence = new Silence(nanoClock.getAsLong(), message);
        }
        throw new UnavailableException(message);
    }

    private static void sleep(long millis) throws UnavailableException {
        try {
            Thread.sleep(millis);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new UnavailableException("interrupted");
        }
    }
}
