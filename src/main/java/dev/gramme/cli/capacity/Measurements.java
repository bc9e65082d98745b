package dev.gramme.cli.capacity;

import dev.gramme.api.BenchReport;
import dev.gramme.api.CapacityReport;
import dev.gramme.api.CapacityReport.Row;
import dev.gramme.api.cluster.Scrub;
import dev.gramme.cli.ConnectionFlags;
import dev.gramme.cli.OwnExecutable;
import dev.gramme.cli.bench.BenchCommand;
import dev.gramme.cli.demo.DemoName;
import dev.gramme.cli.demo.DemoNode;
import dev.gramme.tools.ProgressLine;
import dev.gramme.tools.rest.RestClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The scenarios of {@code gramme capacity}. {@link #ofOneNode} and {@link #ofThreeNodes} start local nodes, load them
 * with keys, and run the chosen {@link Part}s. Each step is a call of {@link #measure}, which times it and adds a row
 * to the report, often with the latency that a {@link LatencyProbe} saw meanwhile.
 */
final class Measurements implements AutoCloseable {
    private static final int FIRST_HTTP_PORT = 18_081;
    private static final int FIRST_BRIDGE_PORT = 17_801;
    private static final int QUIET_SECONDS = 5;
    /** Makes two minutes together with the wait for the disk space to settle. */
    private static final int IDLE_SECONDS = 100;

    private static final int POLL_MILLIS = 100;
    private static final String WRITTEN = "gramme_disk_written_bytes_total";
    private static final String PURGED = "gramme_collection_keys_total";

    private final Path directory;
    private final int keys;
    private final int valueBytes;
    private final int rate;
    private final List<Row> rows = new ArrayList<>();
    private final List<MeasuredNode> running = new ArrayList<>();
    private final ProgressLine line = new ProgressLine();

    /** @param rate requests of clients per second */
    Measurements(Path directory, int keys, int valueBytes, int rate) {
        this.directory = directory;
        this.keys = keys;
        this.valueBytes = valueBytes;
        this.rate = rate;
    }

    CapacityReport report() {
        return new CapacityReport(keys, valueBytes, List.copyOf(rows));
    }

    private interface Work {
        /**
         * Does the work, and returns the result.
         *
         * @param startNanos when it began, for results that depend on the time
         */
        double run(long startNanos) throws IOException, InterruptedException;
    }

    private static double secondsSince(long startNanos) {
        return (double) (System.nanoTime() - startNanos) / TimeUnit.SECONDS.toNanos(1);
    }

    /**
     * Runs one measurement, and adds its row to the report.
     *
     * @param probed the node whose clients' latency is measured meanwhile; null for none
     */
    private double measure(String name, String unit, @Nullable MeasuredNode probed, Work work)
            throws IOException, InterruptedException {
        line.show(name);
        long start = System.nanoTime();
        try (LatencyProbe clients = probed == null ? null : new LatencyProbe(probed.client(), rate)) {
            double amount = work.run(start);
            double seconds = secondsSince(start);
            rows.add(new Row(name, amount, unit, seconds, clients == null ? null : clients.p99Micros()));
            line.end(name + ": " + Math.round(amount) + " " + unit);
            return amount;
        }
    }

    private List<MeasuredNode> startNodes(String prefix, int count, int replicas)
            throws IOException, InterruptedException {
        List<Integer> taken = new ArrayList<>();
        List<DemoNode> nodes = new ArrayList<>();
        for (int i = 1; i <= count; i++) {
            int http = DemoNode.freePort(FIRST_HTTP_PORT, taken);
            taken.add(http);
            int bridge = DemoNode.freePort(FIRST_BRIDGE_PORT, taken);
            taken.add(bridge);
            nodes.add(new DemoNode(prefix + i, http, bridge, directory.resolve(prefix + i)));
        }
        String clusterName = DemoName.random();
        String members = nodes.stream().map(DemoNode::member).collect(Collectors.joining(","));
        List<MeasuredNode> started = new ArrayList<>();
        for (DemoNode node : nodes) {
            node.prepare(
                    OwnExecutable.nodeCommand(),
                    clusterName,
                    replicas,
                    List.of("--members", members, "--collect-after", "1s"));
            node.start();
            MeasuredNode measured = new MeasuredNode(node);
            started.add(measured);
            running.add(measured);
        }
        for (MeasuredNode node : started) {
            node.awaitReady();
        }
        BenchCommand.makeLastWriteWins(started.getFirst().client(), NumberedKeys.BUCKET);
        return started;
    }

    private void stop(MeasuredNode node) {
        node.close();
        running.remove(node);
    }

    private NumberedKeys numberedKeys(List<MeasuredNode> nodes, String what) {
        RestClient client = new ConnectionFlags()
                .newClient()
                .to(nodes.stream().map(MeasuredNode::url).toArray(String[]::new));
        return new NumberedKeys(client, valueBytes, done -> line.show(what + ": " + done + " keys"));
    }

    private double perKey(double bytes) {
        return bytes / keys;
    }

    private double load(List<MeasuredNode> nodes, String what) throws IOException, InterruptedException {
        return measure(what, "keys/s", nodes.getFirst(), start -> {
            numberedKeys(nodes, what).put(keys);
            return keys / secondsSince(start);
        });
    }

    /** Loads a node, and measures the chosen parts. */
    void ofOneNode(Set<Part> parts) throws IOException, InterruptedException {
        MeasuredNode node =
                startNodes("single", /* count= */ 1, /* replicas= */ 1).getFirst();
        clientsAlone("clients alone", node);
        double before = node.metric(WRITTEN);
        load(List.of(node), "load");
        double written = node.metric(WRITTEN) - before;
        measure("written to the disk meanwhile", "B/put", null, start -> perKey(written));
        measure("memory of the process", "MiB", null, start -> node.memoryMebibytes());
        measure("disk space right after the load", "B/key", null, start -> perKey(node.diskBytes()));
        double settled = measure("disk space in the end", "B/key", null, start -> perKey(node.settledDiskBytes()));
        if (parts.contains(Part.IDLE)) {
            measure("memory two minutes later", "MiB", null, start -> {
                TimeUnit.SECONDS.sleep(IDLE_SECONDS);
                return node.memoryMebibytes();
            });
        }
        if (parts.contains(Part.READS)) {
            measure("gets of random keys", "gets/s", node, start -> randomGets(node));
        }
        if (parts.contains(Part.RESTART)) {
            measure("restart", "s", null, start -> {
                node.stop();
                node.start();
                return secondsSince(start);
            });
        }
        if (parts.contains(Part.SCRUB)) {
            measure("scrub", "records/s", null, start -> scrub(node) / secondsSince(start));
            measure("scrub beside clients", "records/s", node, start -> scrub(node) / secondsSince(start));
        }
        if (parts.contains(Part.BACKUP)) {
            backUpAndRestore(node);
        }
        if (parts.contains(Part.DELETES)) {
            deleteHalf(node, settled);
        }
        stop(node);
    }

    private void clientsAlone(String name, MeasuredNode probed) throws IOException, InterruptedException {
        measure(name, "s", probed, start -> {
            TimeUnit.SECONDS.sleep(QUIET_SECONDS);
            return secondsSince(start);
        });
    }

    /** Returns how many gets of random keys the node answers in a second. */
    private double randomGets(MeasuredNode node) throws IOException, InterruptedException {
        String report = node.run(
                "bench", "--json", "--bucket", NumberedKeys.BUCKET, "--no-load", "--keys", "" + keys, "--reads", "1");
        BenchReport gets = RestClient.read(report.getBytes(StandardCharsets.UTF_8), BenchReport.class);
        if (gets.perSecond() == 0) {
            throw new IOException("no get of a random key was answered: " + report);
        }
        return gets.perSecond();
    }

    private void backUpAndRestore(MeasuredNode node) throws IOException, InterruptedException {
        Path backup = directory.resolve("backup");
        Work backUp = start -> {
            node.run("backup", "--to", backup.toString());
            return secondsSince(start);
        };
        measure("first backup", "s", node, backUp);
        measure("second backup", "s", node, backUp);
        MeasuredNode other =
                startNodes("restored", /* count= */ 1, /* replicas= */ 1).getFirst();
        measure("restore into a new node", "s", null, start -> {
            other.run("restore", "--from", backup.toString());
            return secondsSince(start);
        });
        measure("disk space of the new node", "B/key", null, start -> perKey(other.settledDiskBytes()));
        stop(other);
        MeasuredNode.delete(backup);
    }

    /** Returns how many records were read. */
    private static double scrub(MeasuredNode node) throws InterruptedException {
        long before = node.client().get("/v1/cluster/scrub", Scrub.class).records();
        Scrub now = node.client().post("/v1/cluster/scrub", Scrub.class);
        while (now.left() > 0) {
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
            now = node.client().get("/v1/cluster/scrub", Scrub.class);
        }
        return now.records() - before;
    }

    private void deleteHalf(MeasuredNode node, double settled) throws IOException, InterruptedException {
        int half = (keys + 1) / 2;
        double purged = node.metric(PURGED);
        long firstDelete = System.nanoTime();
        measure("deletes of half of the keys", "keys/s", node, start -> {
            numberedKeys(List.of(node), "deletes").deleteHalf(keys);
            return half / secondsSince(start);
        });
        measure("purge, from the first delete on", "keys/s", node, start -> {
            node.awaitMetric(PURGED, sum -> sum >= purged + half);
            return half / secondsSince(firstDelete);
        });
        measure("disk space in the end", "% of before", null, start -> 100 * perKey(node.settledDiskBytes()) / settled);
    }

    /** Loads three nodes, and measures the chosen rebuilds of one of them. */
    void ofThreeNodes(Set<Part> parts) throws IOException, InterruptedException {
        List<MeasuredNode> nodes = startNodes("cluster", /* count= */ 3, /* replicas= */ 3);
        MeasuredNode first = nodes.getFirst();
        MeasuredNode last = nodes.getLast();
        load(nodes, "load of three nodes");
        if (parts.contains(Part.REBUILD)) {
            rebuild("rebuild of a wiped node of three", last, null);
        }
        if (parts.contains(Part.BUSY_REBUILD)) {
            clientsAlone("clients of three nodes alone", first);
            rebuild("rebuild beside clients", last, first);
        }
        nodes.forEach(this::stop);
    }

    /** @param probed another node, whose clients' latency is measured meanwhile; null for none */
    private void rebuild(String name, MeasuredNode wiped, @Nullable MeasuredNode probed)
            throws IOException, InterruptedException {
        wiped.stop();
        wiped.wipe();
        measure(name, "s", probed, start -> {
            wiped.start();
            wiped.awaitMetric("gramme_partitions_lacking", missing -> missing == 0);
            return secondsSince(start);
        });
    }

    /** Stops all nodes, and deletes everything. */
    @Override
    public synchronized void close() {
        List.copyOf(running).forEach(this::stop);
        try {
            MeasuredNode.delete(directory);
        } catch (IOException failure) {
            throw new UncheckedIOException(directory + " could not be deleted", failure);
        }
    }
}
