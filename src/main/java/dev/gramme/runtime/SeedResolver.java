package dev.gramme.runtime;

import dev.gramme.transport.HostAndPort;
import dev.gramme.transport.PeerTransport.NameService;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jboss.logging.Logger;

/**
 * Looks up the addresses of the configured seeds, again and again, because a host name may stand for many nodes and for
 * others after a while.
 *
 * <p>It has its own thread, because a look-up may take seconds. If a look-up fails, the seed keeps its last addresses
 * and the failure is reported.
 */
final class SeedResolver implements AutoCloseable {
    static final long RESOLVE_INTERVAL_MILLIS = 3_000;

    private static final Logger LOG = Logger.getLogger("gramme");
    private final List<HostAndPort> configured;
    private final NameService names;
    private final Consumer<List<String>> changed;
    private final Map<HostAndPort, List<String>> addresses = new TreeMap<>();
    private final ScheduledExecutorService thread;
    private List<String> reported = List.of();
    private volatile List<String> problems = List.of();

    /**
     * @param changed receives the addresses of all seeds (host:port, sorted) whenever they change, on this object's
     *     thread
     */
    SeedResolver(List<HostAndPort> configured, NameService names, Consumer<List<String>> changed) {
        this.configured = List.copyOf(configured);
        this.names = names;
        this.changed = changed;
        this.thread = Executors.newSingleThreadScheduledExecutor(
                Thread.ofPlatform().name("gramme-seeds").daemon().factory());
    }

    /** @param onFailure receives an unexpected exception, which the executor would hide */
    void start(Consumer<Throwable> onFailure) {
        if (!configured.isEmpty()) {
            Runnable task = () -> {
                try {
                    resolve();
                } catch (RuntimeException | Error e) {
                    onFailure.accept(e);
                }
            };
            thread.scheduleWithFixedDelay(task, 0, RESOLVE_INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    /** The failures of the last look-ups, one line each. */
    List<String> problems() {
        return problems;
    }

    private void resolve() {
        List<HostAndPort> failed = new ArrayList<>();
        for (HostAndPort seed : configured) {
            try {
                addresses.put(seed, lookUp(seed));
            } catch (UnknownHostException e) {
                LOG.debugf(e, "looking up the seed %s", seed.host());
                failed.add(seed);
            }
        }
        // A seed that was found before is probably being restarted, which does not matter while there are others.
        boolean isAnyFound = failed.size() < configured.size();
        List<String> failures = failed.stream()
                .filter(seed -> !isAnyFound || !addresses.containsKey(seed))
                .map(seed -> "the seed " + seed
                        + " can't be found: its host name does not exist, or the name service does not answer. The node"
                        + " tries again every " + RESOLVE_INTERVAL_MILLIS / 1_000 + " s")
                .toList();
        if (!failures.equals(problems)) {
            problems = List.copyOf(failures);
            failures.forEach(LOG::warn);
        }
        TreeSet<String> all = new TreeSet<>();
        addresses.values().forEach(all::addAll);
        List<String> current = List.copyOf(all);
        if (!current.equals(reported)) {
            reported = current;
            changed.accept(current);
        }
    }

    private List<String> lookUp(HostAndPort seed) throws UnknownHostException {
        return names.find(seed.host()).stream()
                .map(address -> new HostAndPort(address.getHostAddress(), seed.port()).toString())
                .toList();
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
