package dev.gramme.sim.disk;

import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.core.UnreadableException;
import dev.gramme.protocol.core.replica.IncompletePartitions;
import dev.gramme.sim.engine.Randomness;
import dev.gramme.storage.Fixture;
import dev.gramme.storage.NodeStorage;
import dev.gramme.storage.directory.PowerFailureDisk;
import dev.gramme.storage.log.PersistCallback.Outcome;
import dev.gramme.storage.settings.Durability;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/** The production storage engine on a {@link PowerFailureDisk}. Only one can be open at a time. */
final class RealEngine implements AutoCloseable {
    /** How a boot ends. */
    enum End {
        POWER_FAILURE,
        /** The operating system still has all that was written. */
        KILL,
        SHUTDOWN
    }

    private final Path directory;
    private final int partitions;
    private final Durability durability;
    private final Randomness dice;
    private final Set<EngineFault> active = EnumSet.noneOf(EngineFault.class);
    private final Set<EngineFault> ofThisBoot = EnumSet.noneOf(EngineFault.class);
    private PowerFailureDisk disk;
    private EngineLimits limits;
    private NodeStorage storage;
    private boolean isDoomed;
    /** Whether a file was unavailable since the last complete checkpoint. */
    private boolean mayHaveStuckMemtables;

    RealEngine(Path directory, int partitions, Durability durability, Randomness dice) {
        this.directory = directory;
        this.partitions = partitions;
        this.durability = durability;
        this.dice = dice;
        this.disk = new PowerFailureDisk(dice.next());
        this.limits = EngineLimits.draw(directory, partitions, durability, dice);
        this.storage = open();
        IncompletePartitions marks = storage.incompletePartitions();
        incomplete().forEach(partition -> marks.markComplete(partition, marks.lossOf(partition), 1));
        if (!storage.checkpoint()) {
            throw new IllegalStateException("the first checkpoint has failed: " + storage.status());
        }
    }

    private NodeStorage open() {
        disk.maxOpenFiles = limits.maxOpenFiles();
        NodeStorage opened = NodeStorage.open(limits.settings(), disk);
        Fixture.reuseYoungPages(opened);
        return opened;
    }

    NodeStorage storage() {
        return storage;
    }

    EngineLimits limits() {
        return limits;
    }

    int partitions() {
        return partitions;
    }

    CompletableFuture<Outcome> persist(List<Mutation> record) {
        CompletableFuture<Outcome> outcome = new CompletableFuture<>();
        storage.persist(record, outcome::complete);
        return outcome;
    }

    /** Waits for the log's answer, unless a fault may keep it from giving one. */
    void await(CompletableFuture<Outcome> outcome) {
        boolean mayWaitForRoom = ofThisBoot.stream().anyMatch(EngineFault::blocksLog);
        // An fsync overrides a pause of the log, and makes it try a full disk at once.
        if ((mayWaitForRoom && !storage.status().writable())
                || limits.settings().mustPauseLog(storage.status().unflushedBytes())) {
            Fixture.fsyncLog(storage);
        }
        if (active.stream().noneMatch(EngineFault::blocksLog)) {
            Fixture.await(outcome);
        }
    }

    /**
     * Runs a checkpoint or a compaction. {@code meanwhile} begins before the fsync of a file, unless it is still
     * running, and must not wait for the log.
     *
     * @return whether a checkpoint has succeeded, so that all earlier records are durable
     */
    boolean maintain(Runnable meanwhile) {
        Thread caller = Thread.currentThread();
        var fault = disk.fsyncing;
        List<CompletableFuture<Void>> runs = new ArrayList<>();
        disk.fsyncing = name -> {
            if (Thread.currentThread().equals(caller)
                    && name.endsWith(".mv")
                    && runs.stream().allMatch(CompletableFuture::isDone)) {
                runs.add(CompletableFuture.runAsync(meanwhile, RealEngine::runUntilBlocked));
            }
            return fault.apply(name);
        };
        try {
            return switch (dice.below(5)) {
                case 0, 1 -> Fixture.partialCheckpoint(storage);
                case 2, 3 -> checkpoint();
                default -> {
                    Fixture.compact(storage);
                    yield false;
                }
            };
        } catch (IOException | RuntimeException | OutOfMemoryError failure) {
            if (isHealthy()) {
                throw new IllegalStateException("maintenance has failed on a healthy disk", failure);
            }
            return false;
        } finally {
            disk.fsyncing = fault;
            runs.forEach(Fixture::await);
        }
    }

    /**
     * The caller holds the lock of the file that it is flushing. On its thread, a write would pass that lock, and could
     * close the file to open another. So the work gets a thread of its own, like a data loop.
     */
    private static void runUntilBlocked(Runnable work) {
        Thread loop = Thread.ofPlatform().daemon().start(work);
        while (loop.getState() == Thread.State.RUNNABLE) {
            LockSupport.parkNanos(100_000);
        }
    }

    private boolean checkpoint() {
        boolean isComplete = storage.checkpoint();
        mayHaveStuckMemtables &= !isComplete || active.contains(EngineFault.UNAVAILABLE_FILES);
        return isComplete;
    }

    void begin(EngineFault fault, Predicate<String> isAffected) {
        mayHaveStuckMemtables |= fault == EngineFault.UNAVAILABLE_FILES;
        active.add(fault);
        ofThisBoot.add(fault);
        fault.begin(disk, isAffected, dice);
    }

    void end(EngineFault fault) {
        active.remove(fault);
        fault.end(disk);
    }

    Set<EngineFault> activeFaults() {
        return EnumSet.copyOf(active);
    }

    /** Whether this boot has had no fault, and no power failure is on its way. */
    boolean isHealthy() {
        return ofThisBoot.isEmpty() && !isDoomed;
    }

    /** The engine retries a file with a read error only after a while, so the end of that fault is not enough. */
    boolean mayFailReads() {
        return isDoomed
                || active.stream().anyMatch(EngineFault::failsReads)
                || ofThisBoot.contains(EngineFault.READ_ERRORS)
                || ofThisBoot.contains(EngineFault.FAILED_FSYNC);
    }

    /** Whether a fault explains the failure. A file may be back, but new keys are refused until it was flushed. */
    boolean explains(UnreadableException failure) {
        return mayFailReads()
                || (mayHaveStuckMemtables
                        && String.valueOf(failure.getMessage()).contains("takes no new keys"));
    }

    void losePowerAfter(int diskOperations) {
        isDoomed = true;
        disk.left.accumulateAndGet(diskOperations, Math::min);
    }

    boolean isRunning() {
        return disk.left.get() >= 0 && storage.status().logFailure().isEmpty();
    }

    /** Returns the damage that the engine reports, and a failure without a cause. No fault here explains either. */
    List<String> problems() {
        List<String> problems = new ArrayList<>(storage.status().damage());
        incomplete().forEach(partition -> problems.add("partition " + partition + " is incomplete"));
        String failure = storage.status().logFailure();
        if (!failure.isEmpty() && !isDoomed && !ofThisBoot.contains(EngineFault.FAILED_FSYNC)) {
            problems.add("the engine has stopped: " + failure);
        }
        return problems;
    }

    private List<Integer> incomplete() {
        return IntStream.range(0, partitions)
                .filter(storage.incompletePartitions()::isIncomplete)
                .boxed()
                .toList();
    }

    /** Ends this boot and its faults, and begins one with other limits. */
    void restart(End end) throws IOException {
        if (end == End.SHUTDOWN) {
            storage.close();
        } else {
            close();
        }
        activeFaults().forEach(this::end);
        ofThisBoot.clear();
        isDoomed = false;
        mayHaveStuckMemtables = false;
        disk.left.set(Long.MAX_VALUE);
        if (end != End.KILL) {
            disk.failPower(directory);
            disk = new PowerFailureDisk(dice.next());
        }
        limits = EngineLimits.draw(directory, partitions, durability, dice);
        storage = open();
    }

    @Override
    public void close() {
        disk.left.set(-1);
        storage.crash();
    }

    @Override
    public String toString() {
        return limits + " after " + ofThisBoot;
    }
}
