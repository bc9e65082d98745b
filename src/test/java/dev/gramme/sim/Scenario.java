package dev.gramme.sim;

import dev.gramme.sim.engine.Randomness;
import dev.gramme.sim.engine.Timeline;
import dev.gramme.sim.faults.Fault;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Describes a simulation: the cluster, its faults and its clients.
 *
 * @param nodes smallest and largest number of nodes at the start
 * @param replicas N; 3 if it changes
 * @param faults the faults of every run
 * @param swarm whether each seed also gets a random subset of faults (Groce et al. 2012, "Swarm Testing")
 * @param intervalMillis time between forces at durability {@code interval}; 0 for {@code sync}
 * @param faultSeconds time until all faults are healed and the clients stop
 * @param workloads each seed picks one
 */
public record Scenario(
        String name,
        Range nodes,
        int replicas,
        Set<Fault> faults,
        boolean swarm,
        int intervalMillis,
        int faultSeconds,
        Set<Feature> features,
        List<Workload> workloads) {

    record Range(int low, int high) {}

    private static final String PLUS = " + ";

    public Scenario {
        for (Workload workload : workloads) {
            features = union(features, workload.needs());
        }
        for (Feature feature : features) {
            features = union(features, feature.needs());
        }
    }

    /** Runs a random subset of the faults that can be combined. */
    static final Scenario SWARM =
            new Scenario("swarm", new Range(3, 6), 3, Set.of(), true, 0, 12, Set.of(), Workload.ALL);

    /**
     * Returns the scenario of a seed. Odd seeds run the named scenarios in turn, and even seeds run {@link #SWARM},
     * except for one in ten of them, which runs one of {@link MemberScenarios#SITES} or {@link
     * MemberScenarios#FEWER_COPIES}.
     * One in twenty of them runs one of {@link MemberScenarios#PLACEMENT}. As many run {@link
     * MemberScenarios#MISSED_BUCKETS}, and half as many {@link MemberScenarios#INTERRUPTED_SCALING}.
     * Half of all seeds add background deletes, documents, strong keys, transactions, records and an index. The others
     * show a cluster without that traffic and without the upkeep of indexes, and take a third of the time.
     */
    static Scenario ofSeed(long seed) {
        Scenario scenario = seed % 2 == 0
                ? SWARM
                : CoreScenarios.ALL.get((int) Long.remainderUnsigned(seed / 2, CoreScenarios.ALL.size()));
        if (seed % 40 == 10) {
            scenario = MemberScenarios.SITES.get((int) Long.remainderUnsigned(seed / 40, MemberScenarios.SITES.size()));
        } else if (seed % 40 == 14) {
            scenario = MemberScenarios.MISSED_BUCKETS;
        } else if (seed % 80 == 34) {
            scenario = MemberScenarios.INTERRUPTED_SCALING;
        } else if (seed % 40 == 24) {
            scenario = MemberScenarios.PLACEMENT.get(
                    (int) Long.remainderUnsigned(seed / 40, MemberScenarios.PLACEMENT.size()));
        } else if (seed % 40 == 30) {
            scenario = MemberScenarios.FEWER_COPIES.get(
                    (int) Long.remainderUnsigned(seed / 40, MemberScenarios.FEWER_COPIES.size()));
        }
        if (new Randomness(seed).fork("slow reads").chance(0.5)) {
            scenario = scenario.plus(Feature.SLOW_READS);
        }
        return new Randomness(seed).fork("clients").chance(0.5) ? scenario.plusAllClients() : scenario;
    }

    public Scenario plusAllClients() {
        return named(name + " + BACKGROUND_DELETES + DOCUMENTS + TRANSACTIONS + RECORDS + INDEXES + STREAMS");
    }

    /** Adds a feature, also to the name, because a seed does something else with it. */
    public Scenario plus(Feature feature) {
        return has(feature) ? this : with(feature).renamed(name + PLUS + feature, faults);
    }

    public Scenario plus(Fault fault) {
        return has(fault) ? this : renamed(name + PLUS + fault, union(faults, Set.of(fault)));
    }

    private Scenario renamed(String newName, Set<Fault> newFaults) {
        return new Scenario(
                newName, nodes, replicas, newFaults, swarm, intervalMillis, faultSeconds, features, workloads);
    }

    private static <E extends Enum<E>> Set<E> union(Set<E> some, Set<E> others) {
        Set<E> all = new TreeSet<>(some);
        all.addAll(others);
        return all;
    }

    public boolean has(Feature feature) {
        return features.contains(feature);
    }

    public boolean has(Fault fault) {
        return faults.contains(fault);
    }

    /** Returns the number of sites: two with three owners each if N is 6, else one for each owner. */
    public int sites() {
        return !faults.contains(Fault.FAR_ZONES) ? 1 : replicas == 6 ? 2 : replicas;
    }

    /** Returns how many members an operator leaves in the ring at least. */
    public int fewestMembers() {
        return faults.contains(Fault.LOSE_SITE) ? 1 : replicas;
    }

    public boolean changesReplicas() {
        return faults.contains(Fault.CHANGE_REPLICAS) || faults.contains(Fault.INTERRUPT_SCALING);
    }

    boolean hasPods() {
        return Fault.OF_PODS.stream().anyMatch(faults::contains);
    }

    /** Returns whether the cluster starts with one node and others join before the clients start. */
    boolean growsBeforeClientsStart() {
        return nodes.high() == 1 && !hasPods() && !faults.contains(Fault.WIPE_FOUNDER);
    }

    /**
     * Returns how long an acknowledged write may stay unforced: one interval, the force that is under way, and a stall.
     */
    long maxUnforcedNanos() {
        return intervalMillis == 0 ? 0 : 2 * intervalMillis * Timeline.MILLI + Timeline.SECOND / 2;
    }

    /** Finds a scenario by its name, to which features and faults may be added: "crashes + STRONG_KEYS + DROP". */
    public static Scenario named(String name) {
        int plus = name.lastIndexOf(PLUS);
        if (plus >= 0) {
            Scenario rest = named(name.substring(0, plus));
            String last = name.substring(plus + PLUS.length());
            boolean isFeature = Stream.of(Feature.values())
                    .anyMatch(feature -> feature.name().equals(last));
            return isFeature ? rest.plus(Feature.valueOf(last)) : rest.plus(Fault.valueOf(last));
        }
        return Stream.of(
                        CoreScenarios.ALL,
                        FeatureScenarios.ALL,
                        MemberScenarios.SCENARIOS,
                        List.of(MemberScenarios.WIDE),
                        MemberScenarios.PODS,
                        MemberScenarios.FEWER_COPIES,
                        MemberScenarios.SITES,
                        MemberScenarios.PLACEMENT,
                        List.of(SWARM, MemberScenarios.MISSED_BUCKETS, MemberScenarios.INTERRUPTED_SCALING))
                .flatMap(List::stream)
                .filter(s -> s.name.equals(name))
                .findFirst()
                .orElseThrow();
    }

    static Scenario of(String name, Fault... faults) {
        return new Scenario(name, new Range(4, 6), 3, Set.of(faults), false, 0, 12, Set.of(), List.of(Workload.MIXED));
    }

    /** Ring changes take time, so these scenarios run longer. */
    static Scenario changing(String name, Fault... faults) {
        return of(name, faults).withFaultSeconds(18);
    }

    Scenario withNodes(int low, int high) {
        return new Scenario(
                name, new Range(low, high), replicas, faults, swarm, intervalMillis, faultSeconds, features, workloads);
    }

    Scenario withInterval(int millis) {
        return new Scenario(name, nodes, replicas, faults, swarm, millis, faultSeconds, features, workloads);
    }

    Scenario withFaultSeconds(int seconds) {
        return new Scenario(name, nodes, replicas, faults, swarm, intervalMillis, seconds, features, workloads);
    }

    Scenario withReplicas(int n) {
        return new Scenario(
                name, new Range(n, n + 2), n, faults, swarm, intervalMillis, faultSeconds, features, workloads);
    }

    Scenario withRandomFaults() {
        return new Scenario(name, nodes, replicas, faults, true, intervalMillis, faultSeconds, features, workloads);
    }

    Scenario with(Feature... more) {
        return new Scenario(
                name,
                nodes,
                replicas,
                faults,
                swarm,
                intervalMillis,
                faultSeconds,
                union(features, Set.of(more)),
                workloads);
    }

    Scenario with(Workload workload) {
        return new Scenario(
                name, nodes, replicas, faults, swarm, intervalMillis, faultSeconds, features, List.of(workload));
    }

    /** Returns the faults of one run, in the order of their declaration. */
    SortedSet<Fault> chooseFaults(Randomness random) {
        if (!swarm) {
            return new TreeSet<>(faults);
        }
        SortedSet<Fault> chosen = new TreeSet<>(faults);
        boolean ringStays = random.chance(0.4);
        for (Fault fault : EnumSet.complementOf(EnumSet.of(
                Fault.STALLED_CONNECTIONS,
                Fault.LATE_COPIES,
                Fault.HIGH_LATENCY,
                Fault.WIPE_REPEATEDLY,
                Fault.WIPE_FOUNDER,
                Fault.SECOND_FOUNDING,
                Fault.RESTORE_DISK_IMAGE,
                Fault.RETURN_AFTER_REMOVAL,
                Fault.LONG_PAUSE,
                Fault.WRONG_CLOCK,
                Fault.CLOCKS_STEP,
                Fault.LOSE_STREAM_HEAD,
                Fault.END_STREAM,
                Fault.RESTORE_SNAPSHOT,
                Fault.RESTORE_CLEAN_SNAPSHOT,
                Fault.LATE_WITNESS,
                Fault.RESTORE_ALL_SNAPSHOTS,
                Fault.PAUSES_IN_TURN,
                Fault.FAR_ZONES,
                Fault.CUT_SITE,
                Fault.CRASH_SITE,
                Fault.LAGGING_SITES,
                Fault.LOSE_SITE,
                Fault.DRAIN_IN_TURN,
                Fault.MISS_NEW_BUCKETS,
                Fault.FOREIGN_VOLUMES,
                Fault.CHANGE_REPLICAS,
                Fault.CHANGE_ZONE,
                Fault.LOSE_VERSIONS,
                Fault.ROLLING_UPGRADE))) {
            if (!Fault.OF_PODS.contains(fault)
                    && random.chance(0.3)
                    && !(ringStays && fault.compareTo(Fault.NEW_ADDRESS) >= 0)) {
                chosen.add(fault);
            }
        }
        return chosen;
    }
}
