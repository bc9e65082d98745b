package dev.gramme.sim.disk;

import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.disk.RealEngine.End;
import dev.gramme.sim.engine.Randomness;
import dev.gramme.storage.NodeStorage;
import dev.gramme.storage.settings.Durability;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.Stream;

/**
 * Applies {@link StoreRecording}s to the {@link RealEngine}, with drawn {@linkplain EngineLimits limits} and
 * {@linkplain EngineFault faults}, and ends its process again and again, also during checkpoints and compactions. The
 * engine must do what {@link SimDisk} assumes: readers see all records, and a restart finds a prefix of them that
 * includes all acknowledged ones.
 *
 * <p>Faults overlap, last long, and mostly concern one partition, so that rare states meet. The engine has threads of
 * its own, so a seed repeats the records, but not the exact moments of the failures.
 */
public final class RealEngineKeepsWrites {
    /** An event between two records, with its count in an average run that has it. */
    private enum Event {
        MAINTENANCE(40),
        COMPARISON(20),
        RESTART(4),
        FAULT(12),
        LARGE_VALUE(30),
        DROP_AND_REFILL(10),
        FILE_TRANSFER(4);

        private final int times;

        Event(int times) {
            this.times = times;
        }
    }

    private static final int RECORDINGS = 3;

    /** How often the power fails just after a delta, on average. */
    private static final int FAILURES_AFTER_DELTAS = 3;

    /** A fault lasts for this share of the records, on average. */
    private static final double FAULT_SHARE = 0.1;

    /** How many records may still come after the engine has stopped admitting writes, on average. */
    private static final int MEAN_ADMITTED = 8;

    /** A shorter recording gets fewer events. */
    private static final int MIN_RECORDS = 200;

    private final RealEngine engine;
    private final EngineRun run;
    private final StoreRecording recording;
    private final int records;
    private final Randomness dice;
    private final List<Event> events;
    private final List<EngineFault> faults;
    private int victim;

    private RealEngineKeepsWrites(RealEngine engine, EngineRun run, StoreRecording recording, Randomness dice) {
        this.engine = engine;
        this.run = run;
        this.recording = recording;
        this.records = Math.max(MIN_RECORDS, recording.records());
        this.dice = dice;
        this.events = Stream.of(Event.values())
                .filter(event -> event.compareTo(Event.FAULT) <= 0 || dice.chance(0.7))
                .toList();
        this.faults = Stream.of(EngineFault.values())
                .filter(fault -> dice.chance(0.6))
                .toList();
        this.victim = dice.below(engine.partitions());
    }

    /**
     * Checks the recordings with the most deltas, or else the longest. Each restart or comparison is one judgement.
     */
    public static synchronized List<String> check(SimCluster cluster) {
        Durability durability = cluster.scenario().intervalMillis() == 0 ? Durability.SYNC : Durability.INTERVAL;
        Randomness dice = cluster.random().fork("real engine");
        Runnable onJudgement = () -> cluster.history().tally().judged(RealEngineKeepsWrites.class);
        return cluster.nodes().stream()
                .flatMap(node -> node.disk().recording().stream())
                .sorted(Comparator.comparingInt(StoreRecording::deltas)
                        .thenComparingInt(StoreRecording::records)
                        .reversed())
                .limit(RECORDINGS)
                .flatMap(recording ->
                        check(recording, cluster.partitions(), durability, new Randomness(dice.next()), onJudgement)
                                .stream())
                .toList();
    }

    private static List<String> check(
            StoreRecording recording, int partitions, Durability durability, Randomness dice, Runnable onJudgement) {
        // The engine logs each power failure as an error, which would bury the findings of a campaign.
        Logger log = Logger.getLogger(NodeStorage.class.getPackageName());
        Level level = log.getLevel();
        log.setLevel(Level.OFF);
        try {
            Path directory = Files.createTempDirectory("gramme-seed");
            try (RealEngine engine = new RealEngine(directory, partitions, durability, dice)) {
                EngineRun run = new EngineRun(engine, durability, dice, onJudgement);
                return new RealEngineKeepsWrites(engine, run, recording, dice).run();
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
            run.queue(period);
            while (run.hasBacklog()) {
                step();
                if (!run.findings().isEmpty()) {
                    return run.findings();
                }
            }
        }
        run.restart(End.POWER_FAILURE);
        return run.findings();
    }

    private void step() throws IOException {
        if (run.writeNext() && dice.below(recording.deltas()) < FAILURES_AFTER_DELTAS) {
            run.awaitLog();
            run.restart(End.POWER_FAILURE);
        }
        for (Event event : events) {
            if (dice.below(records) < event.times && engine.isRunning()) {
                carryOut(event);
            }
        }
        for (EngineFault fault : engine.activeFaults()) {
            boolean stopsWrites = fault.blocksLog() && !engine.storage().store().takesDeletes();
            if (dice.chance(stopsWrites ? 1.0 / MEAN_ADMITTED : 1 / (1 + FAULT_SHARE * records))) {
                end(fault);
            }
        }
        if (!engine.isRunning()) {
            run.restart(End.POWER_FAILURE);
        }
    }

    private void carryOut(Event event) throws IOException {
        switch (event) {
            case MAINTENANCE -> {
                if (dice.chance(0.05)) {
                    engine.losePowerAfter(dice.below(100));
                }
                run.maintain();
            }
            case COMPARISON -> run.compareReads(partition());
            case RESTART -> {
                if (dice.chance(0.5)) {
                    engine.losePowerAfter(dice.below(30));
                } else {
                    restart();
                }
            }
            case FAULT -> {
                if (!faults.isEmpty()) {
                    engine.begin(dice.pick(faults), affectedFiles());
                }
            }
            case LARGE_VALUE -> run.changeLargeValue(partition());
            case DROP_AND_REFILL -> run.dropAndRefill(partition());
            case FILE_TRANSFER -> run.transferFile(partition());
        }
    }

    /** A fault does harm only if a checkpoint meets it, and the process ends before a later one repairs that. */
    private void end(EngineFault fault) throws IOException {
        run.maintain();
        run.compareReads(victim);
        if (dice.chance(0.5)) {
            restart();
        } else {
            engine.end(fault);
        }
    }

    private void restart() throws IOException {
        run.restart(dice.pick(List.of(End.POWER_FAILURE, End.POWER_FAILURE, End.KILL, End.SHUTDOWN)));
        victim = dice.below(engine.partitions());
    }

    private int partition() {
        return dice.chance(0.7) ? victim : dice.below(engine.partitions());
    }

    private Predicate<String> affectedFiles() {
        String file = "%04d.mv".formatted(partition());
        return switch (dice.below(8)) {
            case 0 -> name -> name.endsWith(".mv");
            case 1 -> "hints.mv"::equals;
            default -> file::equals;
        };
    }

    private static void delete(Path directory) throws IOException {
        try (Stream<Path> all = Files.walk(directory)) {
            for (Path path : all.toList().reversed()) {
                Files.delete(path);
            }
        }
    }
}
