package dev.gramme.sim;

import dev.gramme.sim.engine.Randomness;
import dev.gramme.sim.engine.Timeline;
import dev.gramme.sim.faults.Fault;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Describes a simulation: the cluster, its faults and its clients.
 *
 * @param nodes smallest and largest number of nodes at the start
 * @param replicas N; 3 if it changes
 * @param faults the faults of every run
 * @param intervalMillis time between fsyncs at durability {@code interval}; 0 for {@code sync}
 * @param faultSeconds time until all faults are healed and the clients stop
 */
public record Scenario(
        String name,
        Range nodes,
        int replicas,
        Set<Fault> faults,

        int intervalMillis,
        int faultSeconds,
        Set<Feature> features,
        Workload workload) {

    record Range(int low, int high) {}

    private static final String PLUS = " + ";

    public Scenario {
        features = union(features, workload.needs());
        for (Feature feature : features) {
            features = union(features, feature.needs());
        }
    }

    /** Returns all scenarios that have a name of their own. */
    static List<Scenario> all() {
        return Stream.of(CoreScenarios.ALL, FeatureScenarios.ALL, MemberScenarios.ALL)
                .flatMap(List::stream)
                .toList();
    }

    /** Returns the scenario that a seed draws. */
    static Scenario ofSeed(long seed) {
        return Swarm.draw(new Randomness(seed).fork("swarm"));
    }

    /** Adds a feature, also to the name, because a seed does something else with it. */
    public Scenario plus(Feature feature) {
        return has(feature) ? this : with(feature).renamed(name + PLUS + feature, faults);
    }

    public Scenario plus(Fault fault) {
        return has(fault)
                ? this
                : renamed(name + PLUS + fault, union(faults, Set.of(fault)))
                        .withFaultSeconds(Math.max(faultSeconds, Swarm.secondsFor(fault)));
    }

    private Scenario renamed(String newName, Set<Fault> newFaults) {
        return new Scenario(newName, nodes, replicas, newFaults, intervalMillis, faultSeconds, features, workload);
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

    public boolean hasEvictions() {
        return has(Fault.EVICT) || has(Fault.EVICT_AUTOMATICALLY);
    }

    boolean hasPods() {
        return Fault.OF_PODS.stream().anyMatch(faults::contains);
    }

    /** Returns whether the cluster starts with one node and others join before the clients start. */
    boolean growsBeforeClientsStart() {
        return nodes.high() == 1 && !hasPods() && !faults.contains(Fault.WIPE_FOUNDER);
    }

    /**
     * Returns how long an acknowledged write may stay unsynced: one interval, the fsync that is in progress, and a
     * stall.
     */
    long maxUnsyncedNanos() {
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
        return all().stream()
                .filter(s -> s.name.equals(name))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("no scenario is called '" + name + "'"));
    }

    static Scenario of(String name, Fault... faults) {
        return new Scenario(name, new Range(4, 6), 3, Set.of(faults), 0, 12, Set.of(), Workload.MIXED);
    }

    /** Ring changes take time, so these scenarios run longer. */
    static Scenario changing(String name, Fault... faults) {
        return of(name, faults).withFaultSeconds(18);
    }

    Scenario withNodes(int low, int high) {
        return new Scenario(
                name, new Range(low, high), replicas, faults, intervalMillis, faultSeconds, features, workload);
    }

    Scenario withInterval(int millis) {
        return new Scenario(name, nodes, replicas, faults, millis, faultSeconds, features, workload);
    }

    Scenario withFaultSeconds(int seconds) {
        return new Scenario(name, nodes, replicas, faults, intervalMillis, seconds, features, workload);
    }

    Scenario withReplicas(int n) {
        return new Scenario(name, new Range(n, n + 2), n, faults, intervalMillis, faultSeconds, features, workload);
    }

    Scenario with(Feature... more) {
        return new Scenario(
                name, nodes, replicas, faults, intervalMillis, faultSeconds, union(features, Set.of(more)), workload);
    }

    Scenario with(Workload workload) {
        return new Scenario(name, nodes, replicas, faults, intervalMillis, faultSeconds, features, workload);
    }
}
