package dev.gramme.sim.disk;

import dev.gramme.protocol.core.Mutation;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.engine.Randomness;
import dev.gramme.sim.history.Tally;
import dev.gramme.storage.Fixture;
import dev.gramme.storage.NodeStorage;
import dev.gramme.storage.log.PersistCallback.Outcome;
import dev.gramme.storage.settings.Durability;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.Stream;

/**
 * Applies one node's {@link StoreRecording} to the {@link RealEngine}, and fails its power again and again, also during
 * checkpoints and compactions. The engine must then hold what {@link SimDisk} assumes: a prefix of the records that
 * includes all acknowledged ones. The run continues after that prefix.
 *
 * <p>The engine has threads of its own, so a seed repeats the records, but not the exact moments of the failures.
 */
public final class RealEngineKeepsWrites {
    /** How often the power fails at a random moment, on average, and how often just after a delta. */
    private static final int POWER_FAILURES = 4;

    private static final int MAINTENANCES = 10;
    private static final int MEAN_IN_FLIGHT = 8;
    private static final int MAX_SHOWN = 3;

    private final RealEngine engine;
    private final Durability durability;
    private final StoreRecording recording;
    private final Randomness dice;
    private final Tally tally;
    private final List<String> findings = new ArrayList<>();
    /** The contents of the engine after its last recovery. */
    private DiskContents recovered = new DiskContents();

    private RealEngineKeepsWrites(
            RealEngine engine, Durability durability, StoreRecording recording, Randomness dice, Tally tally) {
        this.engine = engine;
        this.durability = durability;
        this.recording = recording;
        this.dice = dice;
        this.tally = tally;
    }

    /** Checks the recording with the most deltas, or else the longest. Each power failure is one judgement. */
    public static synchronized List<String> check(SimCluster cluster) {
        Durability durability = cluster.scenario().intervalMillis() == 0 ? Durability.SYNC : Durability.INTERVAL;
        Randomness dice = cluster.random().fork("real engine");
        Tally tally = cluster.history().tally();
        StoreRecording chosen = cluster.nodes().stream()
                .flatMap(node -> node.disk().recording().stream())
                .max(Comparator.comparingInt(StoreRecording::deltas).thenComparingInt(StoreRecording::records))
                .orElseThrow();
        // The engine logs each power failure as an error, which would bury the findings of a campaign.
        Logger log = Logger.getLogger(NodeStorage.class.getPackageName());
        Level level = log.getLevel();
        log.setLevel(Level.OFF);
        try {
            Path directory = Files.createTempDirectory("gramme-seed");
            try (RealEngine engine = new RealEngine(directory, cluster.partitions(), durability, dice)) {
                return new RealEngineKeepsWrites(engine, durability, chosen, dice, tally).run();
            } finally {
                delete(directory);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            log.setLevel(level);
        }
    }

    private List<String> run() throws IOException {
        for (StoreRecording.Period period : recording.periods()) {
            if (findings.isEmpty()) {
                beginWith(period.start());
            }
            List<List<Mutation>> left = period.records();
            while (!left.isEmpty() && findings.isEmpty()) {
                List<CompletableFuture<Outcome>> outcomes = writeUntilPowerFails(left);
                engine.restart();
                int kept = judge(left.subList(0, outcomes.size()), acknowledged(left, outcomes));
                // The last records might be lost in every attempt, so they get only one.
                left = outcomes.size() == left.size() ? List.of() : left.subList(kept, left.size());
            }
        }
        return findings;
    }

    /** A fault has changed the simulated disk behind the log's back. The engine gets the same contents in its files. */
    private void beginWith(DiskContents start) {
        List<Mutation> changes = recovered.changesTo(start);
        if (!changes.isEmpty()) {
            Fixture.await(engine.persist(changes));
            engine.checkpoint();
            changes.forEach(recovered::apply);
        }
    }

    private List<CompletableFuture<Outcome>> writeUntilPowerFails(List<List<Mutation>> records) {
        List<CompletableFuture<Outcome>> outcomes = new ArrayList<>();
        while (outcomes.size() < records.size() && engine.hasPower()) {
            boolean hasDelta = StoreRecording.hasDelta(records.get(outcomes.size()));
            write(records, 1, outcomes);
            if (hasDelta && dice.below(recording.deltas()) < POWER_FAILURES) {
                Fixture.await(outcomes.getLast());
                engine.cutPower();
            } else if (dice.below(recording.records()) < POWER_FAILURES) {
                engine.losePowerAfter(dice.below(30));
            } else if (dice.below(recording.records()) < MAINTENANCES) {
                maintain(records, outcomes);
            } else if (dice.below(MEAN_IN_FLIGHT) == 0) {
                Fixture.await(outcomes.getLast());
            }
        }
        return outcomes;
    }

    /** The writes go on, so a file gets newer states than the files before it, and than the start of the log. */
    private void maintain(List<List<Mutation>> records, List<CompletableFuture<Outcome>> outcomes) {
        if (dice.chance(0.25)) {
            engine.losePowerAfter(dice.below(100));
        }
        engine.maintain(() -> write(records, dice.below(MEAN_IN_FLIGHT), outcomes));
        if (dice.chance(0.5)) {
            engine.cutPower();
        }
    }

    private void write(List<List<Mutation>> records, int count, List<CompletableFuture<Outcome>> outcomes) {
        records.subList(outcomes.size(), Math.min(records.size(), outcomes.size() + count))
                .forEach(record -> outcomes.add(engine.persist(record)));
    }

    /** Returns the length of the prefix that the engine has promised to keep. */
    private int acknowledged(List<List<Mutation>> records, List<CompletableFuture<Outcome>> outcomes) {
        int promised = 0;
        for (int i = 0; i < outcomes.size(); i++) {
            if (outcomes.get(i).getNow(Outcome.BROKEN) == Outcome.DURABLE
                    && (durability == Durability.SYNC || Mutation.mustBeFsynced(records.get(i)))) {
                promised = i + 1;
            }
        }
        return promised;
    }

    /** Returns the length of the longest prefix of the written records that explains what the engine holds. */
    private int judge(List<List<Mutation>> written, int acknowledged) {
        tally.judged(RealEngineKeepsWrites.class);
        DiskContents found = engine.read();
        findings.addAll(engine.damage());
        DiskContents expected = recovered;
        recovered = found;
        written.subList(0, acknowledged).forEach(record -> record.forEach(expected::apply));
        List<Mutation> missing = found.changesTo(expected);
        int kept = found.hasSameContents(expected) ? acknowledged : -1;
        for (int i = acknowledged; i < written.size(); i++) {
            written.get(i).forEach(expected::apply);
            kept = found.hasSameContents(expected) ? i + 1 : kept;
        }
        if (kept < 0) {
            findings.add("after a power failure, the engine holds no prefix of " + written.size()
                    + " records that includes the " + acknowledged + " acknowledged ones. Those differ by "
                    + missing.stream()
                            .limit(MAX_SHOWN)
                            .map(RealEngineKeepsWrites::describe)
                            .toList());
        }
        return Math.max(0, kept);
    }

    private static String describe(Mutation mutation) {
        return mutation instanceof Mutation.KeyMutation ofKey
                ? mutation.getClass().getSimpleName() + " of " + ofKey.key()
                : mutation.toString();
    }

    private static void delete(Path directory) throws IOException {
        try (Stream<Path> all = Files.walk(directory)) {
            for (Path path : all.toList().reversed()) {
                Files.delete(path);
            }
        }
    }
}
