package dev.gramme.storage;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.core.replica.IncompletePartitions;
import dev.gramme.protocol.core.replica.OwnedStates;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.replica.ReplicaStore;
import dev.gramme.storage.compaction.Compactor;
import dev.gramme.storage.file.ReadOnlyStoreFile;
import dev.gramme.storage.file.StateFile;
import dev.gramme.storage.hint.HintFile;
import dev.gramme.storage.log.PersistCallback;
import dev.gramme.storage.partition.files.PartitionFiles;
import dev.gramme.storage.partition.files.SpaceLimit;
import dev.gramme.storage.settings.Durability;
import dev.gramme.storage.settings.StorageMemory;
import dev.gramme.storage.settings.StorageSettings;
import dev.gramme.storage.sstable.PartitionFile;
import dev.gramme.storage.sstable.Snapshot;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Settings, keys, states and helpers for the storage tests. */
public final class Fixture {
    static final NodeId SELF = new NodeId("n1");
    public static final NodeId OTHER = new NodeId("n2");
    static final NodeId THIRD = new NodeId("n3");
    public static final int PARTITIONS = 8;
    /** More memory than any test uses. */
    static final StorageMemory MEMORY = new StorageMemory(1 << 20, 8 << 20, 256 << 20, 64 << 20);

    private Fixture() {}

    /** Has small segments, so that a few writes fill several, and needs no free disk space. */
    public static StorageSettings settings(Path directory) {
        return new StorageSettings(
                directory, SELF, "test", PARTITIONS, 3, Durability.SYNC, 20, 2, MEMORY, 64 << 10, 100_000, 0);
    }

    public static StorageSettings with(StorageSettings s, String cluster, String node, int partitions, int replicas) {
        return new StorageSettings(
                s.directory(),
                new NodeId(node),
                cluster,
                partitions,
                replicas,
                s.durability(),
                s.intervalMillis(),
                s.loops(),
                s.memory(),
                s.segmentBytes(),
                s.maxQueuedMutations(),
                s.minFreeBytes());
    }

    public static StorageSettings segments(StorageSettings s, long segmentBytes, long cacheBytes) {
        return new StorageSettings(
                s.directory(),
                s.node(),
                s.cluster(),
                s.partitions(),
                s.replicas(),
                s.durability(),
                s.intervalMillis(),
                s.loops(),
                new StorageMemory(
                        cacheBytes,
                        cacheBytes,
                        s.memory().unflushedBytes(),
                        s.memory().queuedBytes()),
                segmentBytes,
                s.maxQueuedMutations(),
                s.minFreeBytes());
    }

    static StorageSettings withReserve(StorageSettings s, long minFreeBytes) {
        return new StorageSettings(
                s.directory(),
                s.node(),
                s.cluster(),
                s.partitions(),
                s.replicas(),
                s.durability(),
                s.intervalMillis(),
                s.loops(),
                s.memory(),
                s.segmentBytes(),
                s.maxQueuedMutations(),
                minFreeBytes);
    }

    /** A key that lies in partition {@code number % PARTITIONS}. */
    public static Key key(int number) {
        return key(number, PARTITIONS);
    }

    /** A key that lies in partition {@code number % partitions}. */
    public static Key key(int number, int partitions) {
        Key key = Key.of("b", "key-" + number);
        for (int i = 1; key.token().partition(partitions) != number % partitions; i++) {
            key = Key.of("b", "key-" + number + "-" + i);
        }
        return key;
    }

    public static int partition(int number) {
        return number % PARTITIONS;
    }

    public static VersionSet state(Dot dot, byte[] value) {
        return VersionSet.EMPTY.put(
                CausalContext.EMPTY, new Version(dot, 7, Content.value(Bytes.of(value), "text/plain")));
    }

    static VersionSet state(Dot dot, String value) {
        return state(dot, Bytes.utf8(value).array());
    }

    public static VersionSet state(long counter, String value) {
        return state(new Dot(1, counter), value);
    }

    public static byte[] randomBytes(Random random, int size) {
        byte[] bytes = new byte[size];
        random.nextBytes(bytes);
        return bytes;
    }

    public static Mutation set(int number, VersionSet state) {
        return new Mutation.SetState(partition(number), key(number), state);
    }

    public static VersionSet read(NodeStorage storage, int number) {
        return storage.store().read(partition(number), key(number));
    }

    /** Reads a whole partition in pages of about {@code pageBytes}. Returns the states by the names of their keys. */
    public static Map<String, VersionSet> scan(NodeStorage storage, int partition, int pageBytes) {
        Map<String, VersionSet> found = new LinkedHashMap<>();
        Key after = null;
        ReplicaStore.Page page;
        do {
            page = storage.store().scan(partition, after, pageBytes);
            for (ReplicaStore.Entry entry : page.entries()) {
                assertTrue(after == null || after.compareTo(entry.key()) < 0, entry.key() + " after " + after);
                after = entry.key();
                found.put(after.name().text(), entry.state());
            }
            assertTrue(page.complete() || !page.entries().isEmpty(), "an empty page that is not the last");
        } while (!page.complete());
        return found;
    }

    /** Reads the digests of a whole partition, as a backup does. */
    public static Map<Key, Long> digests(NodeStorage storage, int partition, int pageBytes) {
        Map<Key, Long> found = new LinkedHashMap<>();
        Key after = null;
        OwnedStates.Page page;
        do {
            page = storage.store().scanDigests(partition, after, null, pageBytes);
            for (Message.KeyState entry : page.entries()) {
                after = entry.key();
                found.put(after, entry.digest());
            }
        } while (!page.complete());
        return found;
    }

    /** Opens a storage with one partition, in which only the test starts merges. */
    public static NodeStorage openOnePartition(Path directory) {
        NodeStorage storage =
                NodeStorage.open(segments(with(settings(directory), "test", "n1", 1, 3), 32 << 20, 1 << 20));
        mergeManually(storage);
        return storage;
    }

    /** Adds an SSTable to the only partition, with values that expire and do not compress. */
    public static void flushSstable(NodeStorage storage, IntStream numbers, int valueBytes, long counter) {
        Random random = new Random(counter);
        persistNow(
                storage,
                numbers.mapToObj(number -> {
                            Content value =
                                    Content.value(Bytes.of(randomBytes(random, valueBytes)), "application/json");
                            Version version = new Version(new Dot(1, counter), 7, value.withExpiry(4_000_000_000_000L));
                            return new Mutation.SetState(
                                    0, key(number, 1), VersionSet.EMPTY.put(CausalContext.EMPTY, version));
                        })
                        .toArray(Mutation[]::new));
        assertTrue(storage.checkpoint());
    }

    public static CompletableFuture<PersistCallback.Outcome> persist(NodeStorage storage, Mutation... mutations) {
        CompletableFuture<PersistCallback.Outcome> outcome = new CompletableFuture<>();
        storage.persist(List.of(mutations), outcome::complete);
        return outcome;
    }

    public static PersistCallback.Outcome persistNow(NodeStorage storage, Mutation... mutations) {
        return await(persist(storage, mutations));
    }

    /** Persists mutations for which the disk has no room, and returns when the log has found that out. */
    public static CompletableFuture<PersistCallback.Outcome> persistWaiting(
            NodeStorage storage, Mutation... mutations) {
        CompletableFuture<PersistCallback.Outcome> outcome = persist(storage, mutations);
        assertFalse(fsyncLog(storage));
        assertFalse(outcome.isDone());
        return outcome;
    }

    /** Makes the log try its waiting entries now. Returns whether they are all durable. */
    public static boolean fsyncLog(NodeStorage storage) {
        return storage.engine.log.fsync();
    }

    public static <T> T await(CompletableFuture<T> future) {
        return future.orTimeout(30, TimeUnit.SECONDS).join();
    }

    /** The incomplete partitions. */
    public static Set<Integer> incomplete(NodeStorage storage) {
        Set<Integer> incomplete = new TreeSet<>();
        for (int partition = 0; partition < PARTITIONS; partition++) {
            if (storage.incompletePartitions().isIncomplete(partition)) {
                incomplete.add(partition);
            }
        }
        return incomplete;
    }

    /** Marks all partitions complete, as if they had been rebuilt. */
    public static void markAllComplete(NodeStorage storage) {
        IncompletePartitions losses = storage.incompletePartitions();
        incomplete(storage).forEach(partition -> losses.markComplete(partition, losses.lossOf(partition), 1));
    }

    /** Creates a directory in which all partitions are complete, with the keys 1 and 2. */
    public static void createComplete(Path directory) {
        try (NodeStorage storage = NodeStorage.open(settings(directory))) {
            markAllComplete(storage);
            persistNow(storage, set(1, state(1, "one")), set(2, state(2, "two")));
        }
    }

    /** The partition files of a running node. */
    public static PartitionFiles partitionFiles(NodeStorage storage) {
        return storage.engine.stores.partitionFiles();
    }

    /** The bytes that the disk's budget has set aside for the rewrites in progress. */
    public static long reservedForRewrites(NodeStorage storage) {
        return storage.engine.space.measure().runningRewriteBytes();
    }

    /** The hint file of a running node. */
    public static HintFile hintFile(NodeStorage storage) {
        return storage.engine.stores.hintFile();
    }

    /** Reads the newest version of a partition's file to which nothing writes; null if it has none. */
    public static <T> T readFile(Path path, Function<Snapshot, T> query) throws IOException {
        try (ReadOnlyStoreFile bytes = ReadOnlyStoreFile.open(path, StateFile.FileVersion.UNKNOWN)) {
            PartitionFile file = PartitionFile.openReadOnly(path, bytes, PARTITIONS);
            return file == null ? null : query.apply(file.snapshot());
        }
    }

    /** Returns a text that does not compress. */
    public static String noise(long seed, int length) {
        return Base64.getEncoder()
                .encodeToString(randomBytes(new Random(seed), length))
                .substring(0, length);
    }

    /** From now on, only {@link #compact} and {@link #compactWhenBusy} merge and convert files. */
    public static void mergeManually(NodeStorage storage) {
        storage.engine.compactor.makeManual();
    }

    public static void compactHintsManually(NodeStorage storage) {
        storage.engine.checkpointer.compactHintsManually();
    }

    public static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> all = Files.walk(from)) {
            for (Path source : all.toList()) {
                Path target = to.resolve(from.relativize(source).toString());
                if (Files.isDirectory(source)) {
                    Files.createDirectories(target);
                } else {
                    Files.copy(source, target);
                }
            }
        }
    }

    /** Reads only names. {@link Files#walk} would fail on any file that a running node renames or deletes meanwhile. */
    public static List<Path> files(Path directory, String suffix) throws IOException {
        try (Stream<Path> all = Files.list(directory)) {
            return all.filter(f -> f.toString().endsWith(suffix)).sorted().toList();
        }
    }

    /** Runs a checkpoint that gives way to clients. */
    static boolean pacedCheckpoint(NodeStorage storage) {
        return storage.engine.checkpointer.checkpoint(true, true);
    }

    /** Runs a checkpoint of the files that changed most. */
    public static boolean partialCheckpoint(NodeStorage storage) {
        return storage.engine.checkpointer.checkpoint(false, false);
    }

    /** Compacts all files that have anything to free. */
    public static void compact(NodeStorage storage) throws IOException {
        storage.engine.compactor.runAll(new SpaceLimit(1, 0));
        storage.engine.checkpointer.compactHints(1);
    }

    /** Compacts the files that the node compacts while clients are busy. */
    public static void compactWhenBusy(NodeStorage storage) throws IOException {
        storage.engine.compactor.runAll(Compactor.WHEN_BUSY);
    }

    /** Lets files reuse the space of pages that were replaced less than 45 seconds ago. */
    public static void reuseYoungPages(NodeStorage storage) {
        storage.engine.stores.context().checkpointed().reuseYoungPages();
    }
}
