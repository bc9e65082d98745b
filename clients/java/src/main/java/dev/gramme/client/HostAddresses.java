package dev.gramme.client;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The IP addresses that a host had at its last lookup, and the one that new connections use. Thread-safe. */
final class HostAddresses {
    private final String host;
    private final Runnable onChange;
    private volatile List<InetAddress> all = List.of();
    private @Nullable InetAddress preferred;

    HostAddresses(String host, Runnable onChange) {
        this.host = host;
        this.onChange = onChange;
    }

    /** False for an IP address, and for a name that only a proxy resolves. */
    boolean mayChange() {
        return !all.isEmpty() && !host.matches("[\\d.]+|\\[.*");
    }

    /** Returns the address to connect to. It blocks unless the JVM has cached the name. */
    InetAddress lookUp() throws UnknownHostException {
        List<InetAddress> found = List.of(InetAddress.getAllByName(host));
        if (!found.equals(all)) {
            all = found;
            onChange.run();
        }
        synchronized (this) {
            return preferred != null && found.contains(preferred) ? preferred : found.get(0);
        }
    }

    /** @param address null for a connection through a proxy */
    boolean isGone(@Nullable InetAddress address) {
        return address != null && !all.contains(address);
    }

    /** Makes new connections use the address after this one, unless they have moved on already. */
    synchronized void failed(@Nullable InetAddress address) {
        List<InetAddress> known = all;
        if (address != null && (preferred == null || address.equals(preferred) || isGone(preferred))) {
            preferred = known.get((known.indexOf(address) + 1) % known.size());
        }
    }
}
