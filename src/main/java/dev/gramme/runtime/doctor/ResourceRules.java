package dev.gramme.runtime.doctor;

import dev.gramme.runtime.vitals.Vitals;
import java.util.Collections;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** The checks of {@code gramme doctor} for what a node's machine is short of. Each implements one {@link Rule}. */
final class ResourceRules {
    /** As in the alert GrammeMemoryPressure. */
    private static final double MAX_GC_SHARE = 0.25;

    private static final double MAX_GC_SHARE_OF_TIGHT_HEAP = 0.1;
    private static final double TIGHT_HEAP_SHARE = 0.7;
    private static final double MAX_LOST_SHARE = 0.01;

    /** Among three members, the shared one loses twice as much as each other. */
    private static final double SHARED_NODE_FACTOR = 1.5;

    private ResourceRules() {}

    static void scarce(Evidence evidence, Findings findings) {
        evidence.vitals()
                .forEach((node, vitals) -> vitals.resources().stream()
                        .filter(ResourceRules::isScarce)
                        .forEach(resource -> findings.add(
                                node,
                                node + " is running out of " + resource.name(),
                                "It uses " + resource.used() + " of " + resource.limit() + ". " + resource.advice())));
    }

    static boolean isScarce(Vitals.Resource resource) {
        return Vitals.Resource.isScarce(resource.used(), resource.limit());
    }

    static void memoryPressure(Evidence evidence, Findings findings) {
        evidence.vitals()
                .forEach((node, vitals) -> strainedHeap(vitals)
                        .ifPresent(heap -> findings.add(
                                node,
                                "The heap of " + node + " is too small: garbage collection takes "
                                        + Findings.percent(machine(vitals).gcShare()) + " of its time",
                                "At least " + heap.used() + " of " + heap.limit()
                                        + " MiB stay in use. Raise `--memory`, or send fewer large values at once.")));
    }

    static Optional<Vitals.Resource> strainedHeap(Vitals vitals) {
        return vitals.resource(Vitals.Resource.HEAP)
                .filter(heap -> machine(vitals).gcShare()
                        > (heap.used() > TIGHT_HEAP_SHARE * heap.limit() ? MAX_GC_SHARE_OF_TIGHT_HEAP : MAX_GC_SHARE));
    }

    /**
     * Both ends of a bad link count its losses, so the node that the bad links share loses far more than any other. The
     * kernel also counts the packets of clients and other programs, so the peers must lose some too, or pings be late.
     */
    static void packetLoss(Evidence evidence, Findings findings) {
        SortedMap<String, Double> shares = new TreeMap<>();
        evidence.vitals()
                .forEach((node, vitals) -> shares.put(node, machine(vitals).lostShare()));
        List<String> lossy = shares.keySet().stream()
                .filter(node -> shares.getOrDefault(node, 0.0) > MAX_LOST_SHARE)
                .toList();
        if (lossy.isEmpty()) {
            return;
        }
        String worst =
                Collections.max(shares.entrySet(), Map.Entry.comparingByValue()).getKey();
        double share = shares.getOrDefault(worst, 0.0);
        shares.remove(worst);
        DoubleSummaryStatistics others =
                shares.values().stream().mapToDouble(Double::doubleValue).summaryStatistics();
        boolean standsOut = share > SHARED_NODE_FACTOR * others.getMax();
        List<String> blamed = standsOut ? List.of(worst) : lossy;
        if ((standsOut && others.getSum() > share / 4) || blamed.stream().anyMatch(new LinkMap(evidence)::hasTrouble)) {
            findings.add(
                    blamed,
                    "The network loses packets of " + Findings.names(blamed),
                    "The packet loss is worst at " + worst + ", which misses or retransmits " + Findings.percent(share)
                            + ". Check its interfaces (`ip -s link`), the MTU, and whether its link is overloaded.");
        }
    }

    static Vitals.Machine machine(Vitals vitals) {
        return Objects.requireNonNullElse(vitals.machine(), Vitals.Machine.CALM);
    }
}
