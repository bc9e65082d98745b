package dev.gramme.it.harness;

import dev.gramme.testing.FreePorts;
import java.util.List;

/**
 * Where a node runs and how it is reached.
 *
 * @param prefix words to put before its command, to run it in another network; empty for this machine's own
 * @param http the address on which its REST API listens, host:port
 * @param bridge the address of its bridge, host:port
 * @param url the URL at which the test reaches its REST API
 * @param flags further flags that a node needs there
 */
public record Place(List<String> prefix, String http, String bridge, String url, List<String> flags) {
    public Place {
        prefix = List.copyOf(prefix);
    }

    public Place(List<String> prefix, String http, String bridge, String url) {
        this(prefix, http, bridge, url, List.of());
    }

    /** Returns this place for a node with TLS: HTTPS gets a new port, and the test keeps using the plain one. */
    public Place withTls() {
        List<String> plain = List.of("--plain-http-port", http.substring(http.lastIndexOf(':') + 1));
        return new Place(prefix, "127.0.0.1:" + FreePorts.next(), bridge, url, plain);
    }

    /** Returns this place for a node in one of several sites, without a delay between them. */
    public Place inSite(String site) {
        return new Place(prefix, http, bridge, url, List.of("--zone", site, "--zone-round-trip", "10ms"));
    }

    /** Chooses a place for each node. */
    public interface Chooser {
        Place placeOf(String id);
    }

    /** Returns a place on free ports of this machine. */
    public static Place onLoopback() {
        List<Integer> ports = FreePorts.next(2);
        return onLoopback(ports.get(0), "127.0.0.1:" + ports.get(1));
    }

    public static Place onLoopback(int httpPort, String bridge) {
        String http = "127.0.0.1:" + httpPort;
        return new Place(List.of(), http, bridge, "http://" + http);
    }
}
