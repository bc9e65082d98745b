package dev.gramme.runtime.metrics;

import dev.gramme.protocol.controlplane.admin.SiteStatus;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.ToDoubleFunction;

/**
 * Holds the latest status of each site, and shows it in gauges. Sites are named by their zones. A cluster that is a
 * single site has none of these gauges.
 */
public final class SiteMetrics {
    private static final double NANOS_PER_SECOND = 1e9;

    private final NodeMetrics metrics;
    private final Set<String> registered = new HashSet<>();
    private volatile List<SiteStatus> sites = List.of();

    public SiteMetrics(NodeMetrics metrics) {
        this.metrics = metrics;
    }

    public List<SiteStatus> sites() {
        return sites;
    }

    /** Calls must not overlap. */
    public void update(List<SiteStatus> now) {
        sites = now;
        for (SiteStatus site : now) {
            if (registered.add(site.zone())) {
                register(site.zone());
            }
        }
    }

    private void register(String zone) {
        gauge("gramme.zone.members", "Members of the zone", zone, SiteStatus::members);
        gauge("gramme.zone.members.up", "Members of the zone that this node sees up", zone, SiteStatus::up);
        gauge("gramme.zone.hints", "Hints that this node keeps for members of the zone", zone, SiteStatus::hints);
        gauge(
                "gramme.zone.round.trip.seconds",
                "Round-trip time of the last probe to the zone's fastest member; 0 if none is up",
                zone,
                site -> site.roundTripNanos() / NANOS_PER_SECOND);
        gauge(
                "gramme.zone.lag.seconds",
                "How long this node has continuously held hints for a member of the zone",
                zone,
                site -> site.lagNanos() / NANOS_PER_SECOND);
    }

    private void gauge(String name, String description, String zone, ToDoubleFunction<SiteStatus> value) {
        metrics.gauge(
                name,
                description,
                () -> sites.stream()
                        .filter(site -> site.zone().equals(zone))
                        .mapToDouble(value)
                        .sum(),
                "zone",
                zone);
    }
}
