package dev.gramme.runtime.doctor;

import dev.gramme.runtime.vitals.Vitals;
import java.util.Collections;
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

    /** The kernel also counts the packets for clients and of other programs, so a link must have suffered too. */
    static void packetLoss(Evidence evidence, Findings findings) {
        LinkMap links = new LinkMap(evidence);
        SortedMap<String, Double> shares = new TreeMap<>();
        evidence.vitals().forEach((node, vitals) -> {
            if (machine(vitals).lostShare() > MAX_LOST_SHARE && links.hasTrouble(node)) {
                shares.put(node, machine(vitals).lostShare());
            }
        });
        if (!shares.isEmpty()) {
            Map.Entry<String, Double> worst = Collections.max(shares.entrySet(), Map.Entry.comparingByValue());
            findings.add(
                    shares.keySet(),
                    "The network loses packets of " + Findings.names(shares.keySet()),
                    "The packet loss is worst at " + worst.getKey() + ", which retransmits "
                            + Findings.percent(worst.getValue())
                            + ". Check the interfaces (`ip -s link`), the MTU, and whether a link is overloaded.");
        }
    }

    static Vitals.Machine machine(Vitals vitals) {
        return Objects.requireNonNullElse(vitals.machine(), Vitals.Machine.CALM);
    }
}
