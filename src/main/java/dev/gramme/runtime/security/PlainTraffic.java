package dev.gramme.runtime.security;

import dev.gramme.runtime.metrics.NodeMetrics;
import dev.gramme.transport.HostAndPort;
import java.util.List;
import java.util.Optional;

/** Warns operators while others can read what this node sends: it has no TLS, and is reached from other machines. */
public final class PlainTraffic {
    private final List<HostAndPort> addresses;
    private final NodeCertificates certificates;

    /** @param addresses those on which the node listens for clients and for other nodes */
    public PlainTraffic(List<HostAndPort> addresses, NodeCertificates certificates) {
        this.addresses = addresses;
        this.certificates = certificates;
    }

    /** The warning, in one line; empty if it does not apply. */
    public Optional<String> warning() {
        boolean secured = certificates.forNodes().isPresent();
        return secured || addresses.stream().allMatch(HostAndPort::isLoopback)
                ? Optional.empty()
                : Optional.of(
                        "everybody on the network can read this node's traffic, because it runs without --tls. Create"
                                + " certificates with: gramme tls init");
    }

    public void register(NodeMetrics metrics) {
        metrics.gauge(
                "gramme.plain.traffic",
                "1 while this node's traffic is unencrypted: it has no TLS, and listens on a non-loopback address",
                () -> warning().isPresent() ? 1 : 0);
    }
}
