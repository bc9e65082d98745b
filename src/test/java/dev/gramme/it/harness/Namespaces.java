package dev.gramme.it.harness;

import dev.gramme.testing.FreePorts;
import dev.gramme.testing.Prerequisites;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.UnixDomainSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A network of hosts on this machine, each in its own network namespace. Two switches (bridges), left and right, are
 * joined by a link that can be cut. A cut link drops packets silently, as in a real network, so no connection is
 * refused or reset.
 *
 * <p>Needs Linux, iproute2 and root.
 */
public final class Namespaces implements AutoCloseable, Place.Chooser {
    private static final AtomicInteger MADE = new AtomicInteger();
    private static final int BRIDGE_PORT = 7_800;
    private static final int HTTP_PORT = 8_080;

    private final Path directory;
    private final int onTheLeft;
    private final String switches;
    private final List<String> namespaces = new ArrayList<>();
    private final List<AutoCloseable> relays = new ArrayList<>();
    private final Thread cleanup = new Thread(this::deleteAll);
    private final Set<Loss> losses = new LinkedHashSet<>();
    private final Set<Integer> throttled = new LinkedHashSet<>();
    private final Map<String, Integer> hosts = new HashMap<>();

    private record Loss(int from, int to) {}

    /**
     * Creates the network. The permission to do so is one of the test's {@link Prerequisites}.
     *
     * @param directory the directory for sockets; its path must be short
     * @param onTheLeft the number of hosts on the left; they come first
     */
    public static Namespaces make(Path directory, int onTheLeft) throws IOException, InterruptedException {
        Namespaces made = new Namespaces(directory, onTheLeft);
        Prerequisites.require(
                made.permitted(),
                "needs permission to create network namespaces: Linux, root, and iproute2 (apt-get install iproute2)");
        try {
            made.connectSwitches();
            return made;
        } catch (Throwable e) {
            made.close();
            throw e;
        }
    }

    private Namespaces(Path directory, int onTheLeft) {
        this.directory = directory;
        this.onTheLeft = onTheLeft;
        this.switches = "gramme-" + ProcessHandle.current().pid() + "-" + MADE.incrementAndGet();
        Runtime.getRuntime().addShutdownHook(cleanup);
    }

    private boolean permitted() throws InterruptedException {
        try {
            add(switches);
            ip("-n", switches, "link", "add", "left", "type", "bridge");
            return true;
        } catch (IOException | UncheckedIOException e) {
            System.out.println(e.getMessage());
            close();
            return false;
        }
    }

    private void add(String namespace) throws IOException, InterruptedException {
        ip("netns", "add", namespace);
        namespaces.add(namespace);
        ip("-n", namespace, "link", "set", "lo", "up");
    }

    private void connectSwitches() throws IOException, InterruptedException {
        ip("-n", switches, "link", "add", "right", "type", "bridge");
        ip("-n", switches, "link", "add", "l2r", "type", "veth", "peer", "name", "r2l");
        ip("-n", switches, "link", "set", "l2r", "master", "left");
        ip("-n", switches, "link", "set", "r2l", "master", "right");
        for (String device : List.of("left", "right", "l2r", "r2l")) {
            ip("-n", switches, "link", "set", device, "up");
        }
    }

    @Override
    public Place placeOf(String id) {
        try {
            hosts.put(id, hosts.size() + 1);
            return host(hostOf(id));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    /** Returns the number of a node's host, from 1. */
    public int hostOf(String id) {
        return Objects.requireNonNull(hosts.get(id), id);
    }

    private Place host(int number) throws IOException, InterruptedException {
        String namespace = namespaceOf(number);
        String address = addressOf(number);
        String port = "p" + number;
        add(namespace);
        ip("-n", switches, "link", "add", port, "type", "veth", "peer", "name", "eth0", "netns", namespace);
        ip("-n", switches, "link", "set", port, "master", number <= onTheLeft ? "left" : "right", "up");
        ip("-n", namespace, "addr", "add", address + "/24", "dev", "eth0");
        ip("-n", namespace, "link", "set", "eth0", "up");
        List<String> enter = List.of("ip", "netns", "exec", namespace);
        String url = "http://127.0.0.1:" + relay(enter, directory.resolve("h" + number));
        return new Place(enter, "0.0.0.0:" + HTTP_PORT, address + ":" + BRIDGE_PORT, url);
    }

    private String namespaceOf(int host) {
        return switches + "-h" + host;
    }

    private static String addressOf(int host) {
        return "10.77.0." + host;
    }

    private int relay(List<String> enter, Path socket) throws IOException {
        List<String> command = new ArrayList<>(enter);
        command.addAll(
                List.of(Path.of(System.getProperty("java.home"), "bin", "java").toString(), "-Xmx32m"));
        command.addAll(List.of("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-cp", "target/test-classes"));
        command.addAll(List.of(Relay.class.getName(), socket.toString(), Integer.toString(HTTP_PORT)));
        Process inside = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        relays.add(inside::destroyForcibly);
        if (inside.getInputStream().read() < 0) {
            throw new IOException("the relay did not start in " + enter);
        }
        int port = FreePorts.next();
        relays.add(new Relay().forward(Relay.loopback(port), UnixDomainSocketAddress.of(socket), Relay.Filter.ALL));
        return port;
    }

    /** Counts the established connections that a node has opened to other nodes, by their address. */
    public Map<String, Long> connectionsByPeer(String id) throws IOException, InterruptedException {
        // The columns are two queue lengths, the local address and the peer's.
        return Shell.run("ip", "netns", "exec", namespaceOf(hostOf(id)), "ss", "-Htn", "state", "established")
                .lines()
                .map(String::strip)
                .filter(line -> line.endsWith(":" + BRIDGE_PORT))
                .collect(Collectors.groupingBy(
                        line -> line.substring(line.lastIndexOf(' ') + 1), Collectors.counting()));
    }

    /** Cuts the link between left and right. */
    public void cut() throws IOException, InterruptedException {
        ip("-n", switches, "link", "set", "l2r", "down");
    }

    /** Ends the cut, all losses and all throttles. */
    public void heal() throws IOException, InterruptedException {
        ip("-n", switches, "link", "set", "l2r", "up");
        for (Loss loss : losses) {
            ip("-n", namespaceOf(loss.from), "neigh", "del", addressOf(loss.to), "dev", "eth0");
        }
        losses.clear();
        for (int host : throttled) {
            Shell.run("tc", "-n", switches, "qdisc", "del", "dev", "p" + host, "root");
        }
        throttled.clear();
    }

    /** Returns whether the kernel can {@link #throttle}. */
    public boolean canThrottle() throws InterruptedException {
        try {
            throttle(1, 1_000_000, 1 << 20);
            heal();
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    /**
     * Makes the link to a host slow. Packets wait in a queue, and are lost while it is full. So a long queue delays
     * them, and a short one loses some. Not all kernels have netem, which could do that at random.
     */
    public void throttle(int host, int kilobitsPerSecond, int queueBytes) throws IOException, InterruptedException {
        String bucket = "tbf rate " + kilobitsPerSecond + "kbit burst 2k limit " + queueBytes;
        Shell.run(("tc -n " + switches + " qdisc replace dev p" + host + " root " + bucket).split(" "));
        throttled.add(host);
    }

    /** Returns how many packets the throttle of a host has {@code dropped}, or how often it was {@code overlimits}. */
    public long countOfThrottle(int host, String counter) throws IOException, InterruptedException {
        Matcher count = Pattern.compile(counter + " ([0-9]+)")
                .matcher(Shell.run("tc", "-n", switches, "-s", "qdisc", "show", "dev", "p" + host));
        return count.find() ? Long.parseLong(count.group(1)) : 0;
    }

    /**
     * Loses all packets from one host to another one. The other direction still works.
     *
     * @param from the number of a host, from 1
     */
    public void lose(int from, int to) throws IOException, InterruptedException {
        // The packets go to a network card that does not exist.
        List<String> words = List.of("neigh", "replace", addressOf(to), "lladdr", "02:00:00:00:00:01", "dev", "eth0");
        List<String> command = new ArrayList<>(List.of("-n", namespaceOf(from)));
        command.addAll(words);
        command.addAll(List.of("nud", "permanent"));
        ip(command.toArray(String[]::new));
        losses.add(new Loss(from, to));
    }

    private static void ip(String... words) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of("ip"));
        command.addAll(List.of(words));
        Shell.run(command.toArray(String[]::new));
    }

    @Override
    public void close() throws InterruptedException {
        for (AutoCloseable relay : relays) {
            try {
                relay.close();
            } catch (Exception e) {
                throw new IllegalStateException(e);
            }
        }
        deleteAll();
        Runtime.getRuntime().removeShutdownHook(cleanup);
    }

    /** Deletes the namespaces. Their processes have ended, or end with the last connection. */
    private void deleteAll() {
        for (String namespace : namespaces.reversed()) {
            try {
                ip("netns", "del", namespace);
            } catch (IOException e) {
                System.err.println(e.getMessage());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
        namespaces.clear();
    }
}
