package dev.gramme.sim.disk;

import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.codec.StateDigest;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.core.UnreadableException;
import dev.gramme.protocol.message.KeyDigest;
import dev.gramme.protocol.replica.FileTransferStore;
import dev.gramme.sim.disk.RealEngine.End;
import dev.gramme.sim.engine.Randomness;
import dev.gramme.storage.Fixture;
import dev.gramme.storage.log.PersistCallback.Outcome;
import dev.gramme.storage.settings.Durability;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Gatherers;

/** The steps of a run of the {@link RealEngine}, each with its checks. {@link RealEngineKeepsWrites} draws them. */
final class EngineRun {
    private static final int MEAN_IN_FLIGHT = 8;
    private static final int LARGE_KEYS = 6;
    private static final int PAGES = 4;

    private final RealEngine engine;
    private final Durability durability;
    private final Randomness dice;
    private final Runnable onJudgement;
    private final Deque<List<Mutation>> backlog = new ArrayDeque<>();
    private final Map<Integer, SortedSet<Key>> everWritten = new HashMap<>();
    private final List<String> findings = new ArrayList<>();
    private EngineBoot boot;
    private long largeValues;

    EngineRun(RealEngine engine, Durability durability, Randomness dice, Runnable onJudgement) {
        this.engine = engine;
        this.durability = durability;
        this.dice = dice;
        this.onJudgement = onJudgement;
        this.boot = new EngineBoot(new DiskContents(), durability);
    }

    List<String> findings() {
        return findings;
    }

    /** Queues a period's records, behind one that does what a fault has done to the simulated disk before it. */
    void queue(StoreRecording.Period period) {
        List<Mutation> changes = boot.visible().changesTo(period.start());
        if (!changes.isEmpty()) {
            backlog.add(changes);
        }
        backlog.addAll(period.records());
    }

    boolean hasBacklog() {
        return !backlog.isEmpty();
    }

    /** Writes the next record, and sometimes waits for the log. Returns whether it had a delta. */
    boolean writeNext() {
        List<Mutation> record = backlog.remove();
        write(record);
        if (dice.below(MEAN_IN_FLIGHT) == 0) {
            awaitLog();
        }
        return StoreRecording.hasDelta(record);
    }

    void awaitLog() {
        engine.await(boot.lastOutcome());
    }

    private void write(List<Mutation> record) {
        List<Mutation> written =
                engine.mayFailReads() ? record.stream().map(this::readable).toList() : record;
        boot.add(written, engine.persist(written));
        for (Mutation mutation : written) {
            if (mutation instanceof Mutation.SetState set) {
                keysOf(set.partition()).add(set.key());
            }
        }
    }

    /** A purge spares a key that it can't read, and its replay does not. Either is right, so leave such keys out. */
    private Mutation readable(Mutation mutation) {
        return mutation instanceof Mutation.Purge(int partition, var fence, List<KeyDigest> keys)
                ? new Mutation.Purge(
                        partition,
                        fence,
                        keys.stream()
                                .filter(key -> engine.storage().store().isInMemory(partition, key.key()))
                                .limit(1)
                                .toList())
                : mutation;
    }

    private SortedSet<Key> keysOf(int partition) {
        return everWritten.computeIfAbsent(partition, first -> new TreeSet<>());
    }

    /** The writes go on, so a file gets newer states than the files before it, and than the start of the log. */
    void maintain() {
        int before = boot.records();
        boolean isCheckpointed = engine.maintain(() -> {
            for (int left = dice.below(MEAN_IN_FLIGHT); left > 0 && hasBacklog(); left--) {
                write(backlog.remove());
            }
        });
        if (isCheckpointed) {
            boot.checkpointed(before);
        }
    }

    /** The clients' values are tiny, so this writes or purges one that fills blocks or lies outside the SSTables. */
    void changeLargeValue(int partition) {
        Key key = Fixture.key(partition + dice.below(LARGE_KEYS) * engine.partitions(), engine.partitions());
        VersionSet held = boot.visible().state(key);
        if (!held.isEmpty() && dice.chance(0.3)) {
            KeyDigest purged = new KeyDigest(key, StateDigest.of(held));
            write(List.of(new Mutation.Purge(partition, boot.visible().purgedFence(partition), List.of(purged))));
        } else {
            String value = Fixture.noise(dice.next(), dice.pick(List.of(3_000, 3_000, 20_000, 70_000)));
            write(List.of(new Mutation.SetState(partition, key, Fixture.state(++largeValues, value))));
        }
    }

    /** Drops or quarantines a partition. The next few records bring its states back, as a transfer would. */
    void dropAndRefill(int partition) {
        List<Mutation> states = statesOf(partition);
        states.stream().gather(Gatherers.windowFixed(1 + states.size() / PAGES)).forEach(backlog::addFirst);
        write(List.of(
                dice.chance(0.7)
                        ? new Mutation.DropPartition(partition)
                        : new Mutation.QuarantinePartition(partition)));
    }

    private List<Mutation> statesOf(int partition) {
        return boot.visible().partition(partition).entrySet().stream()
                .<Mutation>map(entry -> new Mutation.SetState(partition, entry.getKey(), entry.getValue()))
                .toList();
    }

    /** Sends a partition as a file, drops it, takes some further writes, and installs that file beneath them. */
    void transferFile(int partition) {
        List<Mutation> sent = statesOf(partition);
        if (!engine.isHealthy() || sent.isEmpty()) {
            return;
        }
        FileTransferStore files = engine.storage().store().fileTransfers();
        FileTransferStore.Outgoing outgoing = files.send(partition);
        FileTransferStore.Incoming incoming = Objects.requireNonNull(files.receive(partition));
        try {
            Bytes position = Bytes.EMPTY;
            do {
                FileTransferStore.Piece piece = outgoing.read(position, 16 << 10);
                incoming.add(piece);
                position = piece.next();
            } while (!position.isEmpty());
            for (boolean isChecked = false; !isChecked; ) {
                isChecked = incoming.check((key, state) -> true, 16 << 10);
            }
            write(List.of(new Mutation.DropPartition(partition)));
            for (int left = dice.below(4 * MEAN_IN_FLIGHT); left > 0 && hasBacklog(); left--) {
                write(backlog.remove());
            }
            awaitLog();
            incoming.installation().run();
            boot.add(
                    sent.stream()
                            .filter(set -> boot.visible()
                                    .state(((Mutation.SetState) set).key())
                                    .isEmpty())
                            .toList(),
                    CompletableFuture.completedFuture(Outcome.DURABLE));
            boot.checkpointed(boot.records());
        } catch (UnreadableException refused) {
            // A drop was pending, or the engine is overloaded. The transfer must then have changed nothing.
        } finally {
            outgoing.close();
            incoming.close();
        }
        compareReads(partition);
    }

    void compareReads(int partition) {
        onJudgement.run();
        try {
            reads().differences(partition, boot.visible(), keysOf(partition)).stream()
                    .findFirst()
                    .ifPresent(what -> report("in partition " + partition + ", readers get wrong: " + what));
        } catch (UnreadableException failure) {
            if (!engine.explains(failure)) {
                report("partition " + partition + " can't be read: " + failure.getMessage());
            }
        }
    }

    void restart(End end) throws IOException {
        engine.problems().forEach(this::report);
        String before = engine.toString();
        long actor = engine.storage().dots().actor();
        engine.restart(end);
        onJudgement.run();
        boolean keepsActor = engine.storage().dots().actor() == actor;
        if (keepsActor && end == End.SHUTDOWN) {
            boot.checkpointed(boot.records());
        } else if (keepsActor) {
            findings.add("the engine keeps its actor after " + end);
        }
        DiskContents found = reads().contents();
        boot.judge(found, end).ifPresent(finding -> findings.add(finding + ". It ran with " + before));
        engine.problems().forEach(problem -> findings.add("after " + end + ", " + problem + ". It ran with " + before));
        boot = new EngineBoot(found, durability);
    }

    private EngineReads reads() {
        return new EngineReads(engine.storage(), engine.partitions(), dice);
    }

    private void report(String finding) {
        findings.add(finding + ". The engine runs with " + engine);
    }
}
