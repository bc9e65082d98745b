package dev.gramme.client.routing;

import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/** The URLs that a client was given, and the order in which to ask them. Thread-safe. */
public final class NodeList {
    /** How long a node that did not answer is asked last. */
    private static final long SHUNNED_NANOS = 5_000_000_000L;

    private static final String USER = "(?<=//)[^/]*@";
    /** A comma, unless it is part of a password. */
    private static final String SEPARATOR = ",(?![^/]*@)";

    private final List<String> urls = new ArrayList<>();
    private final Map<String, Long> silentSinceNanos = new ConcurrentHashMap<>();
    private final AtomicLong turn = new AtomicLong(ThreadLocalRandom.current().nextInt(1 << 16));
    /** The number of nodes in the client's own site. They come first in {@link #urls}. */
    private final int nearCount;

    private String basicAuthorization = "";

    /**
     * Takes the addresses of the nodes in this site and in others, also several in one string with commas.
     *
     * @throws IllegalArgumentException if there is no address in this site, or one that is not of HTTP
     */
    public NodeList(List<String> given, List<String> remote) {
        given.forEach(this::addAll);
        if (urls.isEmpty()) {
            throw invalid("");
        }
        nearCount = urls.size();
        remote.forEach(this::addAll);
    }

    private void addAll(String list) {
        Stream.of(list.split(SEPARATOR))
                .map(String::strip)
                .filter(url -> !url.isEmpty())
                .forEach(this::add);
    }

    private void add(String url) {
        URI uri;
        try {
            uri = URI.create(url);
        } catch (IllegalArgumentException mayShowPassword) {
            throw invalid(url);
        }
        boolean isHttp = "http".equalsIgnoreCase(uri.getScheme()) || "https".equalsIgnoreCase(uri.getScheme());
        if (!isHttp
                || uri.getHost() == null
                || uri.getPort() > 0xFFFF
                || uri.getQuery() != null
                || uri.getFragment() != null) {
            throw invalid(url);
        }
        if (uri.getUserInfo() != null && basicAuthorization.isEmpty()) {
            byte[] user = uri.getUserInfo().getBytes(StandardCharsets.UTF_8);
            basicAuthorization = "Basic " + Base64.getEncoder().encodeToString(user);
        }
        String afterScheme =
                url.substring(uri.getScheme().length()).replaceFirst(USER, "").replaceFirst("/+$", "");
        urls.add(uri.getScheme().toLowerCase(Locale.ROOT) + afterScheme);
    }

    private static IllegalArgumentException invalid(String url) {
        // A password with a slash or another reserved character may be the very reason.
        String shown = url.replaceFirst("^(\\w+://)?.*@", "$1");
        String advice = "Use http://HOST:PORT";
        if (shown.matches("\\w+://[^/]*_.*")) {
            advice =
                    "Java allows no underscore in a host name. Use the IP address, or give the host an alias without one";
        } else if (shown.matches("\\w+://(\\p{XDigit}*:){2}.*")) {
            advice = "Put an IPv6 address in brackets, as in http://[::1]:8080";
        } else if (!shown.equals(url)) {
            advice += ", and percent-encode special characters in the password";
        }
        return new IllegalArgumentException("invalid URL '" + shown + "'. " + advice);
    }

    /** Returns the addresses without user names and passwords, so that messages may show them. */
    public List<String> urls() {
        return Collections.unmodifiableList(urls);
    }

    /** Returns the {@code Authorization} header for the first password in an address; empty if there is none. */
    public String basicAuthorization() {
        return basicAuthorization;
    }

    /**
     * Returns the nodes round robin from {@code turn}, those of other sites after the near ones. Those that were silent
     * in the last five seconds come last.
     */
    public List<String> order(long turn) {
        long now = System.nanoTime();
        List<String> order = new ArrayList<>();
        List<String> far = new ArrayList<>();
        List<String> shunned = new ArrayList<>();
        for (int i = 0; i < urls.size(); i++) {
            String url = urls.get(i);
            if (isShunned(url, now)) {
                shunned.add(url);
            } else if (i < nearCount) {
                order.add(url);
            } else {
                far.add(url);
            }
        }
        for (List<String> part : List.of(order, far, shunned)) {
            Collections.rotate(part, (int) -(turn % Math.max(1, part.size())));
        }
        order.addAll(far);
        order.addAll(shunned);
        return order;
    }

    boolean isShunned(String url, long nowNanos) {
        Long silentSince = silentSinceNanos.get(url);
        return silentSince != null && nowNanos - silentSince < SHUNNED_NANOS;
    }

    boolean isRemote(String url) {
        return urls.size() > nearCount && urls.indexOf(url) >= nearCount;
    }

    NodeList withoutCredentials() {
        return new NodeList(urls, List.of());
    }

    List<String> nextOrder() {
        return order(turn.getAndIncrement());
    }

    /** Only this request finds out whether a silent node is back. Others keep away until then. */
    public void asking(String url) {
        if (silentSinceNanos.containsKey(url)) {
            silentSinceNanos.replace(url, System.nanoTime());
        }
    }

    public void ended(String url, boolean hasAnswered) {
        if (hasAnswered) {
            silentSinceNanos.remove(url);
        } else {
            // Discovered nodes come and go.
            silentSinceNanos.keySet().removeIf(other -> !urls.contains(other) && !isShunned(other, System.nanoTime()));
            silentSinceNanos.put(url, System.nanoTime());
        }
    }
}
