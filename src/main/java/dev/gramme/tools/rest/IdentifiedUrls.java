package dev.gramme.tools.rest;

import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * The advertised URLs at which members were found. A command may run for hours, and another server may take the address
 * of a member that stops, so a URL is identified again after a request to it has failed. Thread-safe.
 */
final class IdentifiedUrls {
    private final Map<String, NodeProbe> identities = new ConcurrentHashMap<>();
    private final Set<String> inDoubt = ConcurrentHashMap.newKeySet();

    void add(String url, NodeProbe identity) {
        identities.put(url, identity);
        inDoubt.remove(url);
    }

    void failed(String url) {
        inDoubt.add(url);
    }

    /** Returns why credentials must not be sent to a URL now; empty if they may. */
    Optional<String> rejection(String url, Supplier<NodeProbe> probe) {
        NodeProbe before = identities.get(url);
        if (before == null || !inDoubt.contains(url)) {
            return Optional.empty();
        }
        NodeProbe now = probe.get();
        if (!now.isOfSameCluster(before)) {
            return Optional.of(now.mismatch());
        }
        add(url, now);
        return Optional.empty();
    }
}
