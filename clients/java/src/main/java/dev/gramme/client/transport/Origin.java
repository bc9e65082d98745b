package dev.gramme.client.transport;

import java.net.URI;

/**
 * The parts of a node's URL.
 *
 * @param host an IPv6 address is in brackets
 * @param authority the header {@code Host}
 * @param prefix the path under which a reverse proxy serves the node; usually empty
 */
record Origin(String url, boolean usesTls, String host, int port, String authority, String prefix) {
    static Origin of(String url) {
        URI uri = URI.create(URI.create(url).toASCIIString());
        String host = uri.getHost();
        if (host == null) {
            throw new IllegalArgumentException("unsupported URL " + url);
        }
        boolean usesTls = url.startsWith("https:");
        int usualPort = usesTls ? 443 : 80;
        int port = uri.getPort() < 0 ? usualPort : uri.getPort();
        return new Origin(url, usesTls, host, port, port == usualPort ? host : host + ':' + port, uri.getRawPath());
    }

    /** Links in a response that came through a proxy already begin with the proxy's own path. */
    String target(String path) {
        return prefix.isEmpty() || path.startsWith(prefix + '/') ? path : prefix + path;
    }
}
