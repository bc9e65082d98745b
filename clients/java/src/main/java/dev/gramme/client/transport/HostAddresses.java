package dev.gramme.client.transport;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The IP addresses of a host, and the one that new connections use. Weighted and multivalue records answer each lookup
 * with only some addresses, so one counts as gone only after lookups have lacked it for a while. Thread-safe.
 */
public final class HostAddresses {
    private static final long GRACE_NANOS = 10_000_000_000L;

    private final String host;
    private final Runnable onLoss;
    private final Map<InetAddress, Long> absentSinceNanos = new HashMap<>();
    private volatile List<InetAddress> latest = List.of();
    /** The latest addresses, and those that are absent but not gone yet. */
    private volatile Set<InetAddress> usable = Set.of();

    private @Nullable InetAddress preferred;

    public HostAddresses(String host, Runnable onLoss) {
        this.host = host;
        this.onLoss = onLoss;
    }

    /** False for an IP address, and for a name that only a proxy resolves. */
    boolean mayChange() {
        return !latest.isEmpty() && !host.matches("[\\d.]+|\\[.*");
    }

    /** Returns the address to connect to. It blocks unless the JVM has cached the name. */
    InetAddress lookUp() throws UnknownHostException {
        List<InetAddress> found = List.of(InetAddress.getAllByName(host));
        if (record(found, System.nanoTime())) {
            onLoss.run();
        }
        synchronized (this) {
            return preferred != null && found.contains(preferred) ? preferred : found.get(0);
        }
    }

    /** Takes note of the answer to a lookup, and returns whether an address is gone as a result. */
    public synchronized boolean record(List<InetAddress> found, long nowNanos) {
        latest.forEach(address -> absentSinceNanos.put(address, nowNanos));
        found.forEach(absentSinceNanos::remove);
        boolean hasLost = absentSinceNanos.values().removeIf(sinceNanos -> nowNanos - sinceNanos >= GRACE_NANOS);
        Set<InetAddress> remaining = new HashSet<>(absentSinceNanos.keySet());
        remaining.addAll(found);
        latest = found;
        usable = remaining;
        return hasLost;
    }

    /** @param address null for a connection through a proxy */
    public boolean isGone(@Nullable InetAddress address) {
        return address != null && !usable.contains(address);
    }

    /** Makes new connections use the address after this one, unless they have moved on already. */
    synchronized void failed(@Nullable InetAddress address) {
        List<InetAddress> known = latest;
        if (address != null && (preferred == null || address.equals(preferred) || !known.contains(preferred))) {
            preferred = known.get((known.indexOf(address) + 1) % known.size());
        }
    }
}
