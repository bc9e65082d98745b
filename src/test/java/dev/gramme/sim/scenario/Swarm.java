package dev.gramme.sim.scenario;

import dev.gramme.model.ring.Eviction;
import dev.gramme.sim.engine.Randomness;
import dev.gramme.sim.faults.Fault;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Draws what a seed runs: any named scenario, plus a random subset of the features and of the faults (Groce et al.
 * 2012, "Swarm Testing"). Six in seven seeds are small, because they cost less, and because many faults at once let
 * hardly any request succeed.
 */
public final class Swarm {
    private static final double SMALL_SHARE = 6.0 / 7;

    /** A small seed adds faults only up to this number. Its named scenario may have more. */
    private static final int MAX_SMALL_FAULTS = 3;

    /**
     * The shares of the features that are no workloads. Limits cost no CPU time, so seeds draw them often. Tiny queues
     * are rare, since they refuse most requests, and so is the real storage engine, which costs as much as a seed.
     */
    private static final Map<Feature, Double> OWN_SHARES = Map.ofEntries(
            Map.entry(Feature.SLOW_READS, 0.4),
            Map.entry(Feature.SHORT_MEMORIES, 0.4),
            Map.entry(Feature.SMALL_PAGES, 0.4),
            Map.entry(Feature.SMALL_KNOBS, 0.5),
            Map.entry(Feature.BUCKET_QUORUMS, 0.7),
            Map.entry(Feature.LONG_CONTEXTS, 0.15),
            Map.entry(Feature.LATE_TIMERS, 0.6),
            Map.entry(Feature.STEADY_CLIENT, 0.9),
            Map.entry(Feature.RARE_TICKS, 0.8),
            Map.entry(Feature.FEW_PARTITIONS, 0.8),
            Map.entry(Feature.TINY_QUEUES, 0.04),
            Map.entry(Feature.IDLE_DAY, 0.15),
            Map.entry(Feature.REAL_STORAGE, 0.1),
            Map.entry(Feature.ERASURE, 0.05),
            Map.entry(Feature.DROPPED_BUCKET, 0.0),
            Map.entry(Feature.FEW_CLIENTS, 0.0),
            Map.entry(Feature.NO_BACKUPS, 0.0));

    private static final List<Double> FEATURE_SHARES = List.of(0.05, 0.15, 0.35);
    private static final List<Double> FAULT_SHARES = List.of(0.02, 0.04, 0.08, 0.16);

    /** These are drawn equally often in all seeds, because few named scenarios have them, or none. */
    private static final Set<Fault> FREQUENT =
            EnumSet.of(Fault.ROLLING_UPGRADE, Fault.DEAD_MEMBER, Fault.BROKEN_LINK, Fault.EVICT);

    /** These aim at what the other faults bring about, so they come on top, also in a small seed. */
    private static final Set<Fault> ON_TOP = EnumSet.of(Fault.STRAGGLERS, Fault.SECOND_FAULTS);

    private static final double ON_TOP_SHARE = 0.2;

    /** These need a cluster or a workload of a certain shape, so they come with their scenarios. */
    private static final Set<Fault> OF_SCENARIOS = EnumSet.of(
            Fault.FAR_ZONES,
            Fault.LOSE_SITE,
            Fault.WIPE_FOUNDER,
            Fault.SECOND_FOUNDING,
            Fault.CHANGE_REPLICAS,
            Fault.INTERRUPT_SCALING,
            Fault.MISS_NEW_BUCKETS,
            Fault.LOSE_STREAM_HEAD,
            Fault.END_STREAM);

    private static final Set<Fault> OF_SITES = EnumSet.of(Fault.CUT_SITE, Fault.CRASH_SITE, Fault.LAGGING_SITES);

    /** An operator's changes of the ring. A StatefulSet would undo them. */
    private static final Set<Fault> RING_CHANGES = EnumSet.of(
            Fault.DEAD_MEMBER,
            Fault.JOIN,
            Fault.LEAVE,
            Fault.WEIGHT,
            Fault.REPLACE,
            Fault.REMOVE,
            Fault.CANCEL,
            Fault.SECOND_COMMIT,
            Fault.COMMIT_ON_BOTH_SIDES,
            Fault.ROLL_BACK_DURING_CHANGE,
            Fault.CHANGE_ZONE,
            Fault.RETURN_AFTER_REMOVAL);

    /** Only the first of these destroys data in a run. */
    private static final Set<Fault> FIRST_LOSSES = EnumSet.of(
            Fault.DEAD_MEMBER,
            Fault.WIPE_ONCE,
            Fault.LOSE_HINTS,
            Fault.ROLL_BACK_DISK,
            Fault.ROLL_BACK_DURING_CHANGE,
            Fault.RESTORE_DISK_IMAGE,
            Fault.FLIP_STORED_BITS,
            Fault.BAD_SECTORS,
            Fault.TRUNCATE_FILES,
            Fault.REPLACE,
            Fault.REMOVE);

    /** Each of these destroys as much as a cluster can bear. A further loss would leave nothing to check. */
    private static final Set<Fault> SCRIPTED_LOSSES = EnumSet.of(
            Fault.WIPE_REPEATEDLY,
            Fault.WIPE_FOUNDER,
            Fault.SECOND_FOUNDING,
            Fault.RESTORE_SNAPSHOT,
            Fault.RESTORE_CLEAN_SNAPSHOT,
            Fault.LATE_WITNESS,
            Fault.RESTORE_ALL_SNAPSHOTS,
            Fault.RETURN_AFTER_REMOVAL,
            Fault.LOSE_SITE,
            Fault.DRAIN_IN_TURN,
            Fault.EVICT_PODS);

    /** A node with an empty directory adopts the first cluster that it meets, even that of a foreign volume. */
    private static final Set<Fault> EMPTY_DIRECTORIES = EnumSet.of(
            Fault.DEAD_MEMBER,
            Fault.WIPE_ONCE,
            Fault.WIPE_REPEATEDLY,
            Fault.DRAIN_IN_TURN,
            Fault.JOIN,
            Fault.REPLACE,
            Fault.REMOVE,
            Fault.CANCEL,
            Fault.SECOND_COMMIT,
            Fault.COMMIT_ON_BOTH_SIDES,
            Fault.ROLL_BACK_DURING_CHANGE);

    private Swarm() {}

    static Scenario draw(Randomness dice) {
        Scenario scenario = dice.pick(Scenario.all());
        // A wide cluster costs as much as ten others.
        if (scenario.equals(MemberScenarios.WIDE) && dice.chance(0.8)) {
            scenario = dice.pick(Scenario.all());
        }
        boolean isSmall = dice.fork("size").chance(SMALL_SHARE) && !scenario.equals(MemberScenarios.WIDE);
        if (isSmall) {
            scenario = small(scenario, dice.fork("small"));
        }
        double featureShare = dice.pick(FEATURE_SHARES);
        double faultShare = dice.pick(FAULT_SHARES);
        for (Feature feature : drawFeatures(dice, featureShare, isSmall)) {
            scenario = scenario.plus(feature);
        }
        if (scenario.has(Feature.ERASURE) && !(isSmall && suitsErasure(scenario))) {
            scenario = scenario.minus(Feature.ERASURE);
        }
        List<Fault> faults = new ArrayList<>(List.of(Fault.values()));
        faults.removeAll(ON_TOP);
        faults.removeIf(fault -> !dice.fork("fault " + fault).chance(FREQUENT.contains(fault) ? 0.15 : faultShare));
        dice.shuffle(faults);
        for (Fault fault : faults) {
            boolean hasRoom = !isSmall || scenario.faults().size() < MAX_SMALL_FAULTS;
            scenario = hasRoom && fits(fault, scenario) ? scenario.plus(fault) : scenario;
        }
        for (Fault fault : ON_TOP) {
            scenario = dice.fork("fault " + fault).chance(ON_TOP_SHARE) ? scenario.plus(fault) : scenario;
        }
        return scenario;
    }

    /** The ledger must know each write of a bulk delete's status, but a round of erasure makes its own. */
    private static boolean suitsErasure(Scenario scenario) {
        return !scenario.has(Feature.BACKGROUND_DELETES) && !scenario.workload().equals(Workload.TABLES);
    }

    public static boolean isSmall(Scenario scenario) {
        return scenario.has(Feature.FEW_CLIENTS);
    }

    /** Gives the scenario its fewest nodes and clients. Most users run three nodes, so it often gets just those. */
    private static Scenario small(Scenario named, Randomness dice) {
        Scenario three = named.onNodes(3);
        boolean suitsThree = named.replicas() == 3
                && named.nodes().equals(new Scenario.Range(4, 6))
                && named.faults().stream()
                        .allMatch(fault -> !RING_CHANGES.contains(fault) && fits(fault, three.minus(fault)));
        Scenario small = suitsThree && dice.chance(0.5)
                ? three
                : named.onNodes(named.nodes().low());
        small = small.plus(Feature.FEW_CLIENTS).plus(Feature.RARE_TICKS).plus(Feature.FEW_PARTITIONS);
        return dice.chance(0.75) ? small.plus(Feature.NO_BACKUPS) : small;
    }

    /** A small seed gets at most one further workload. */
    private static List<Feature> drawFeatures(Randomness dice, double usualShare, boolean isSmall) {
        List<Feature> drawn = new ArrayList<>(List.of(Feature.values()));
        drawn.removeIf(
                feature -> !dice.fork("feature " + feature).chance(OWN_SHARES.getOrDefault(feature, usualShare)));
        List<Feature> workloads = drawn.stream()
                .filter(feature -> !OWN_SHARES.containsKey(feature))
                .toList();
        if (isSmall && !workloads.isEmpty()) {
            Feature kept = dice.fork("workload").pick(workloads);
            drawn.removeIf(feature -> feature != kept && workloads.contains(feature));
        }
        return drawn;
    }

    private static boolean fits(Fault fault, Scenario scenario) {
        if (OF_SCENARIOS.contains(fault)
                || (EMPTY_DIRECTORIES.contains(fault) && scenario.has(Fault.FOREIGN_VOLUMES))
                || (OF_SITES.contains(fault) && scenario.sites() == 1)
                || (scenario.hasPods() ? RING_CHANGES : Fault.OF_PODS).contains(fault)
                || ((FIRST_LOSSES.contains(fault) || SCRIPTED_LOSSES.contains(fault)) && !bearsLoss(fault, scenario))) {
            return false;
        }
        int nodes = scenario.nodes().low();
        return switch (fault) {
            case PAUSES_IN_TURN -> nodes >= 3;
            case DEAD_MEMBER -> nodes >= 3 && !scenario.changesReplicas();
            case FOREIGN_VOLUMES ->
                nodes >= 3 && !scenario.hasPods() && Collections.disjoint(scenario.faults(), EMPTY_DIRECTORIES);
            // With too few members, the run would only wait for an eviction. The automatic kind tests the refusal.
            case EVICT ->
                scenario.replicas() >= Eviction.MIN_REPLICAS && scenario.nodes().high() > Eviction.MIN_REPLICAS;
            case EVICT_AUTOMATICALLY -> scenario.replicas() >= Eviction.MIN_REPLICAS;
            case RETURN_AFTER_REMOVAL, ABSENCES_IN_TURN, CUT_OFF_OWNERS -> nodes > scenario.replicas();
            default -> true;
        };
    }

    private static boolean bearsLoss(Fault fault, Scenario scenario) {
        return scenario.replicas() > 1
                && Collections.disjoint(scenario.faults(), SCRIPTED_LOSSES)
                && (FIRST_LOSSES.contains(fault)
                        || (Collections.disjoint(scenario.faults(), FIRST_LOSSES)
                                && scenario.nodes().low() >= 3
                                && !scenario.changesReplicas()));
    }

    /** Returns how long a run must last for this fault to take its course. */
    static int secondsFor(Fault fault) {
        return switch (fault) {
            case LONG_PAUSE, RETURN_AFTER_REMOVAL -> 26;
            case RESTORE_DISK_IMAGE -> 18;
            default -> 12;
        };
    }
}
