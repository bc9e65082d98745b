package dev.gramme.transport;

import java.util.regex.Pattern;

/**
 * The address on which a node listens for other nodes. Ordered by host, then by port.
 *
 * @param host a name or an address; an IPv6 address has no brackets here
 * @param port 1 to 65535; with 0, which is only for listening, the system chooses one
 */
public record HostAndPort(String host, int port) implements Comparable<HostAndPort> {
    /** Only digits may follow, because a name such as {@code 127.example.com} can have any address. */
    private static final Pattern IPV4_LOOPBACK = Pattern.compile("127(\\.[0-9]+){1,3}");

    public HostAndPort {
        if (host.isEmpty() || port < 0 || port > 65_535) {
            throw new IllegalArgumentException(
                    "not an address: host '" + host + "', port " + port + ". Use host:port, port 0 to 65535");
        }
    }

    /**
     * Parses {@code host:port} or {@code [ipv6]:port}.
     *
     * @throws IllegalArgumentException with the text, if it is neither
     */
    public static HostAndPort parse(String text) {
        int colon = text.lastIndexOf(':');
        String host = colon < 0 ? "" : text.substring(0, colon);
        if (host.startsWith("[") && host.endsWith("]")) {
            host = host.substring(1, host.length() - 1);
        } else if (host.indexOf(':') >= 0) {
            throw new IllegalArgumentException(
                    "not an address: '" + text + "'. An IPv6 address goes in brackets: [::1]:7101");
        }
        try {
            return new HostAndPort(host, Integer.parseInt(text.substring(colon + 1)));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("not an address: '" + text + "'. Use host:port, port 0 to 65535", e);
        }
    }

    /** Whether only programs on the same machine reach this address. */
    public boolean isLoopback() {
        return IPV4_LOOPBACK.matcher(host).matches() || host.equals("::1") || host.equalsIgnoreCase("localhost");
    }

    @Override
    public int compareTo(HostAndPort other) {
        int byHost = host.compareTo(other.host);
        return byHost != 0 ? byHost : Integer.compare(port, other.port);
    }

    @Override
    public String toString() {
        return (host.indexOf(':') >= 0 ? "[" + host + "]" : host) + ":" + port;
    }
}
