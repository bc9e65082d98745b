package dev.gramme.sim.scenario;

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

    public record Range(int low, int high) {}

    private static final String PLUS = " + ";
    private static final String MINUS = " - ";
    private static final String NODES = " nodes";
    private static final String SECONDS = " seconds";

    public Scenario {
        features = union(features, workload.needs());
        for (Feature feature : features) {
            features = union(features, feature.needs());
        }
    }

    /** Returns all scenarios that have a name of their own. */
    public static List<Scenario> all() {
        return Stream.of(CoreScenarios.ALL, FeatureScenarios.ALL, MemberScenarios.ALL)
                .flatMap(List::stream)
                .toList();
    }

    /** Returns the scenario that a seed draws. */
    public static Scenario ofSeed(long seed) {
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

    /** Removes a feature, unless the workload or another feature needs it. */
    public Scenario minus(Feature feature) {
        if (wasAdded(feature)) {
            return withoutAddition(feature);
        }
        Set<Feature> rest = new TreeSet<>(features);
        rest.remove(feature);
        Scenario less = new Scenario(
                name + MINUS + feature, nodes, replicas, faults, intervalMillis, faultSeconds, rest, workload);
        return less.features.equals(features) ? this : less;
    }

    public Scenario minus(Fault fault) {
        if (wasAdded(fault)) {
            return withoutAddition(fault);
        }
        Set<Fault> rest = new TreeSet<>(faults);
        return rest.remove(fault) ? renamed(name + MINUS + fault, rest) : this;
    }

    private boolean wasAdded(Enum<?> part) {
        return (name + " ").contains(PLUS + part + " ");
    }

    private Scenario withoutAddition(Enum<?> part) {
        return named((name + " ").replace(PLUS + part + " ", " ").strip());
    }

    /** Fixes the number of nodes at the start, also in the name. */
    public Scenario onNodes(int count) {
        return nodes.equals(new Range(count, count))
                ? this
                : withNodes(count, count).renamed(name + PLUS + count + NODES, faults);
    }

    /** Sets the time of the faults, also in the name. */
    public Scenario lasting(int seconds) {
        return seconds == faultSeconds
                ? this
                : withFaultSeconds(seconds).renamed(name + PLUS + seconds + SECONDS, faults);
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

    /** Returns the number of clients for a workload that usually has this many. */
    public int clients(int usual) {
        return has(Feature.FEW_CLIENTS) ? (usual + 1) / 2 : usual;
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

    public boolean hasPods() {
        return Fault.OF_PODS.stream().anyMatch(faults::contains);
    }

    /** Returns whether the cluster starts with one node and others join before the clients start. */
    public boolean growsBeforeClientsStart() {
        return nodes.high() == 1 && !hasPods() && !faults.contains(Fault.WIPE_FOUNDER);
    }

    /**
     * Returns how long an acknowledged write may stay unsynced: one interval, the fsync that is in progress, and a
     * stall.
     */
    public long maxUnsyncedNanos() {
        return intervalMillis == 0 ? 0 : 2 * intervalMillis * Timeline.MILLI + Timeline.SECOND / 2;
    }

    /**
     * Finds a scenario by its name, which may go on with changes: "crashes + ITEMS - CRASH + 3 nodes + 6 seconds".
     */
    public static Scenario named(String name) {
        int last = Math.max(name.lastIndexOf(PLUS), name.lastIndexOf(MINUS));
        if (last >= 0) {
            return named(name.substring(0, last))
                    .changed(name.startsWith(PLUS, last), name.substring(last + PLUS.length()));
        }
        return all().stream()
                .filter(s -> s.name.equals(name))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("no scenario is called '" + name + "'"));
    }

    private Scenario changed(boolean isAdded, String what) {
        String number = what.split(" ")[0];
        if (isAdded && what.endsWith(NODES)) {
            return onNodes(Integer.parseInt(number));
        }
        if (isAdded && what.endsWith(SECONDS)) {
            return lasting(Integer.parseInt(number));
        }
        if (Stream.of(Feature.values()).anyMatch(feature -> feature.name().equals(what))) {
            return isAdded ? plus(Feature.valueOf(what)) : minus(Feature.valueOf(what));
        }
        return isAdded ? plus(Fault.valueOf(what)) : minus(Fault.valueOf(what));
    }

    public static Scenario of(String name, Fault... faults) {
        return new Scenario(name, new Range(4, 6), 3, Set.of(faults), 0, 12, Set.of(), Workload.MIXED);
    }

    /** Ring changes take time, so these scenarios run longer. */
    static Scenario changing(String name, Fault... faults) {
        return of(name, faults).withFaultSeconds(18);
    }

    public Scenario withNodes(int low, int high) {
        return new Scenario(
                name, new Range(low, high), replicas, faults, intervalMillis, faultSeconds, features, workload);
    }

    Scenario withInterval(int millis) {
        return new Scenario(name, nodes, replicas, faults, millis, faultSeconds, features, workload);
    }

    Scenario withFaultSeconds(int seconds) {
        return new Scenario(name, nodes, replicas, faults, intervalMillis, seconds, features, workload);
    }

    public Scenario withReplicas(int n) {
        return new Scenario(name, new Range(n, n + 2), n, faults, intervalMillis, faultSeconds, features, workload);
    }

    public Scenario with(Feature... more) {
        return new Scenario(
                name, nodes, replicas, faults, intervalMillis, faultSeconds, union(features, Set.of(more)), workload);
    }

    public Scenario with(Workload workload) {
        return new Scenario(name, nodes, replicas, faults, intervalMillis, faultSeconds, features, workload);
    }
}
