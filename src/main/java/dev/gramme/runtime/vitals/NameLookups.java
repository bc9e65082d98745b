package dev.gramme.runtime.vitals;

import dev.gramme.transport.PeerTransport.NameService;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;

/**
 * Looks up the names of nodes, and remembers why each one last failed. It tells a name that does not exist, as that of
 * a stopped container, from a resolver that fails. Thread-safe.
 */
public final class NameLookups implements NameService {
    /** Follows the name in the error of every failed lookup. The doctor recognises it in other members' reports. */
    public static final String UNRESOLVED = " does not resolve";

    /** The same if the resolver gave no answer about the name. */
    public static final String RESOLVER_FAILS = UNRESOLVED + ", because the DNS resolver fails";

    /** Java passes on only the text of getaddrinfo's errors. These are EAI_AGAIN and EAI_FAIL in glibc and musl. */
    private static final Pattern RESOLVER_ERROR = Pattern.compile("Temporary failure|Try again|Non-recoverable");

    private static final Pattern DOCKER_DNS = Pattern.compile("(?m)^nameserver\\s+127\\.0\\.0\\.11\\s*$");

    /** With several servers and search domains, a lookup that nobody answers takes a minute to fail. */
    private static final long OVERDUE_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** Members come and go, so the failures are forgotten when there are this many. */
    private static final int MAX_FAILURES = 4_096;

    private final NameService names;
    private final boolean usesDockerDns;
    private final LongSupplier nanoTime;
    private final Map<String, String> failures = new ConcurrentHashMap<>();
    private final Map<String, Long> pendingSinceNanos = new ConcurrentHashMap<>();

    /** @param resolverSettings the text of resolv.conf */
    NameLookups(NameService names, String resolverSettings, LongSupplier nanoTime) {
        this.names = names;
        this.usesDockerDns = DOCKER_DNS.matcher(resolverSettings).find();
        this.nanoTime = nanoTime;
    }

    public static NameLookups of(NameService names) {
        try {
            return new NameLookups(names, Files.readString(Path.of("/etc/resolv.conf")), System::nanoTime);
        } catch (IOException noSuchFile) {
            return new NameLookups(names, "", System::nanoTime);
        }
    }

    @Override
    public List<InetAddress> find(String host) throws UnknownHostException {
        pendingSinceNanos.putIfAbsent(host, nanoTime.getAsLong());
        try {
            List<InetAddress> found = names.find(host);
            failures.remove(host);
            return found;
        } catch (UnknownHostException e) {
            throw (UnknownHostException) new UnknownHostException(remember(host, e)).initCause(e);
        } finally {
            pendingSinceNanos.remove(host);
        }
    }

    private String remember(String host, UnknownHostException failure) {
        if (failures.size() >= MAX_FAILURES) {
            failures.clear();
        }
        String message = String.valueOf(failure.getMessage());
        if (message.equals(host)) {
            // The JDK has repeated a failure from its cache, without the reason. The earlier one still applies.
            return failures.computeIfAbsent(host, first -> describe(host, false));
        }
        String detail = message.replace(host + ": ", "");
        String error = describe(host, RESOLVER_ERROR.matcher(detail).find()) + " (" + detail + ")";
        failures.put(host, error);
        return error;
    }

    /**
     * Docker's DNS server passes the name of a container that is not running on to the host's resolver, which often
     * answers a name without a dot with an error. That says nothing about the names of running containers.
     */
    private String describe(String host, boolean hasResolverFailed) {
        boolean isStoppedContainer = usesDockerDns && !host.contains(".");
        return "the name " + host + (hasResolverFailed && !isStoppedContainer ? RESOLVER_FAILS : UNRESOLVED);
    }

    /** The error of the last lookup of this name; empty if it succeeded, or if there has been none. */
    Optional<String> failure(String host) {
        if (pendingSinceNanos.get(host) instanceof Long since && nanoTime.getAsLong() - since >= OVERDUE_NANOS) {
            return Optional.of(describe(host, true) + " (no answer)");
        }
        return Optional.ofNullable(failures.get(host));
    }
}
