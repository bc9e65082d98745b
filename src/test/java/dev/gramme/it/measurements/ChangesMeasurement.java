package dev.gramme.it.measurements;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.it.harness.Figures;
import dev.gramme.it.harness.Members;
import dev.gramme.it.harness.Place;
import dev.gramme.it.harness.Program;
import dev.gramme.it.harness.TestCluster;
import dev.gramme.it.harness.TestNode;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Measures streams of changes on three nodes: the cost of waiting readers, the CPU time of a write, and the delay of an
 * event. {@code -Dgramme.changes.seconds} sets the length of a block of writes. With the default, a run takes less than
 * three minutes.
 *
 * <p>The nodes' files are in {@code java.io.tmpdir}. An event waits for up to five fsyncs in a row, so use a directory
 * in memory ({@code /dev/shm}) to exclude the disk.
 */
class ChangesMeasurement {
    private static final int SECONDS = Integer.getInteger("gramme.changes.seconds", 3);
    private static final int ROUNDS = 3;
    private static final int WRITERS = 32;
    private static final int READERS = 500;
    private static final int HEARTBEAT_SECONDS = 15;
    private static final long SECOND_NANOS = 1_000_000_000L;
    private static final String VALUE = "x".repeat(1_000);

    private record Write(String key, long sentNanos, long acknowledgedNanos) {}

    /** The writes of a period, and when the event of each key has arrived. */
    private record Followed(long beganNanos, List<Write> writes, Map<String, Long> arrivedNanos) {
        long delayNanos(Write write) {
            return arrivedNanos.get(write.key) - write.acknowledgedNanos;
        }

        /** Counts the time until the last event, so a reader that falls behind lowers the rate. */
        double perSecond() {
            long lastNanos = writes.stream()
                    .mapToLong(write -> arrivedNanos.get(write.key))
                    .max()
                    .orElseThrow();
            return writes.size() * 1e9 / (lastNanos - beganNanos);
        }
    }

    /** The sums of several blocks of writes. */
    private static final class Cost {
        private long writes;
        private long cpuNanos;

        double micros() {
            return cpuNanos / 1e3 / writes;
        }

        double perSecond() {
            return (double) writes / ROUNDS / SECONDS;
        }
    }

    private final AtomicInteger keys = new AtomicInteger();
    private final StringBuilder table = new StringBuilder("| measured | result |\n|---|---|\n");
    private TestCluster cluster;

    @Test
    void measure_readers_writes_and_delays(@TempDir Path directory) throws Exception {
        try (TestCluster started = TestCluster.start(Program.deployed(""), directory, id -> Place.onLoopback(), 3)) {
            cluster = started;
            Members.awaitAllUp(cluster);
            row(
                    "nodes",
                    "%s, on %s",
                    Program.isNative() ? "native" : "JVM",
                    Files.getFileStore(directory).type());
            setChanges("keys");
            // First, because checkpoints and exchanges keep a node busy for minutes after a load.
            measureWaitingReaders();
            writeAndFollow(0, (Program.isNative() ? 1 : 5) * SECONDS);
            measureDelays(measureWrites());
            Figures.show("changes", table.toString());
        }
    }

    private void row(String name, String format, Object... values) {
        String row = "| " + name + " | " + String.format(Locale.ROOT, format, values) + " |\n";
        table.append(row);
        System.out.print(row);
    }

    private void setChanges(String kind) {
        String json = "{\"changes\":\"" + kind + "\"}";
        HttpResponse<String> set =
                cluster.node(1).put("/v1/buckets/streamed", json, "Content-Type", "application/json");
        assertThat(set.statusCode()).as(set.body()).isEqualTo(200);
    }

    private void measureWaitingReaders() throws IOException, InterruptedException {
        double idle = idlePercentOfCore();
        List<Socket> readers = new ArrayList<>();
        for (int i = 0; i < READERS; i++) {
            readers.add(subscribe("now"));
        }
        double waiting = idlePercentOfCore();
        row(READERS + " waiting readers", "%.1f%% of a core; %.1f%% without them", waiting, idle);
        for (Socket reader : readers) {
            reader.close();
        }
    }

    /** Gives the node up to ten seconds to calm down, and then measures a period with one heartbeat for each reader. */
    private double idlePercentOfCore() throws InterruptedException {
        int seconds = 0;
        while (seconds < 10 && percentOfCore(2) > 1) {
            seconds += 2;
        }
        return percentOfCore(HEARTBEAT_SECONDS);
    }

    private double percentOfCore(int seconds) throws InterruptedException {
        Duration before = cluster.node(1).cpuTime();
        Thread.sleep(Duration.ofSeconds(seconds));
        return cluster.node(1).cpuTime().minus(before).toMillis() / 10.0 / seconds;
    }

    /** Asks for server-sent events, and takes only the status. */
    private Socket subscribe(String after) throws IOException {
        URI node = URI.create(cluster.node(1).url());
        Socket socket = new Socket(node.getHost(), node.getPort());
        String request = "GET /v1/changes/streamed?after=" + after
                + " HTTP/1.1\r\nHost: node\r\nAccept: text/event-stream\r\n\r\n";
        socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
        assertThat(socket.getInputStream().readNBytes(12)).asString().isEqualTo("HTTP/1.1 200");
        return socket;
    }

    /**
     * The kinds of write take turns, because the data grows and the machine's speed drifts. Returns the highest rate of
     * writes to the stream, which has no reader here.
     */
    private double measureWrites() {
        Cost alone = new Cost();
        Cost plain = new Cost();
        Cost streamed = new Cost();
        for (int round = 0; round < ROUNDS; round++) {
            setChanges("none");
            addBlock("plain", alone);
            setChanges("keys");
            addBlock("streamed", streamed);
            addBlock("plain", plain);
        }
        String format = "%.0f µs of CPU time, %.0f a second; ratio %.2f";
        row("a write, with no stream in the cluster", format, alone.micros(), alone.perSecond(), 1.0);
        row("a write to another bucket", format, plain.micros(), plain.perSecond(), plain.micros() / alone.micros());
        double plainMicros = (alone.micros() + plain.micros()) / 2;
        row("a write with `keys`", format, streamed.micros(), streamed.perSecond(), streamed.micros() / plainMicros);
        return streamed.perSecond();
    }

    /** Counts the CPU time of all nodes until their outboxes are empty. */
    private void addBlock(String bucket, Cost cost) {
        long beforeNanos = cpuNanos();
        cost.writes += write(bucket, 0, SECONDS).size();
        Awaitility.await()
                .pollInterval(Duration.ofMillis(400))
                .atMost(Duration.ofMinutes(1))
                .until(() -> cluster.nodes().stream()
                        .allMatch(node -> node.get("/q/metrics").body().contains("gramme_index_debts 0.0")));
        cost.cpuNanos += cpuNanos() - beforeNanos;
    }

    private long cpuNanos() {
        return cluster.nodes().stream()
                .mapToLong(node -> node.cpuTime().toNanos())
                .sum();
    }

    /**
     * The reader gets each value from a majority, so it lowers the highest load. A second reader at the same node has
     * asked for all events, and takes none.
     */
    private void measureDelays(double perSecondWithoutReader) throws Exception {
        Socket stalled = subscribe("start");
        try (stalled) {
            double highest = writeAndFollow(0, SECONDS).perSecond();
            row("the highest load with a reader", "%.0f writes a second", highest);
            measureDelay("half of that", highest / 2);
            measureDelay("half the highest load without a reader", perSecondWithoutReader / 2);
        }
    }

    /** Leaves out the first block, in which the nodes still do what an earlier load has left. */
    private void measureDelay(String load, double perSecond) throws Exception {
        long cpuNanos = cpuNanos();
        Followed all = writeAndFollow(perSecond, 4 * SECONDS);
        double cores = (double) (cpuNanos() - cpuNanos) / (System.nanoTime() - all.beganNanos);
        List<Write> counted = all.writes.stream()
                .filter(write -> write.sentNanos - all.beganNanos >= SECONDS * SECOND_NANOS)
                .toList();
        row(load, "%.0f writes a second; the nodes use %.2f cores", all.perSecond(), cores);
        row("… from the acknowledgement to the event", "%s", percentiles(counted, all::delayNanos));
        row("… the write itself", "%s", percentiles(counted, write -> write.acknowledgedNanos - write.sentNanos));
        // A pause of any node holds up the stream, and shows here as a single peak.
        long[] worstMillis = new long[4 * SECONDS + 1];
        for (Write write : all.writes) {
            int second = (int) Math.min((write.sentNanos - all.beganNanos) / SECOND_NANOS, 4 * SECONDS);
            worstMillis[second] = Math.max(worstMillis[second], all.delayNanos(write) / 1_000_000);
        }
        row("… the longest delay of each second, in ms", "%s", Arrays.toString(worstMillis));
    }

    private static String percentiles(List<Write> writes, ToLongFunction<Write> nanos) {
        long[] sorted = writes.stream().mapToLong(nanos).sorted().toArray();
        return Stream.of("50", "99", "99.9")
                .map(p ->
                        "p" + p + " " + sorted[(int) (sorted.length * Double.parseDouble(p) / 100)] / 1_000_000 + " ms")
                .collect(Collectors.joining(", ", "", ", at most " + sorted[sorted.length - 1] / 1_000_000 + " ms"));
    }

    /** The reader only looks for keys in the JSON, because it shares the cores with the nodes. */
    private Followed writeAndFollow(double perSecond, int seconds) throws Exception {
        Map<String, Long> arrivedNanos = new HashMap<>();
        String page = changes("now", 0);
        long beganNanos = System.nanoTime();
        try (ExecutorService writer = Executors.newSingleThreadExecutor()) {
            Future<List<Write>> writes = writer.submit(() -> write("streamed", perSecond, seconds));
            for (boolean isOver = false; !isOver; ) {
                boolean areWritten = writes.isDone();
                page = changes(texts(page, "next").getLast(), 1);
                long nowNanos = System.nanoTime();
                List<String> changed = texts(page, "key");
                changed.forEach(key -> arrivedNanos.putIfAbsent(key, nowNanos));
                isOver = areWritten
                        && changed.isEmpty()
                        && writes.get().stream().allMatch(write -> arrivedNanos.containsKey(write.key));
                assertThat(nowNanos - beganNanos).as("all events arrive").isLessThan((seconds + 60) * SECOND_NANOS);
            }
            return new Followed(beganNanos, writes.get(), arrivedNanos);
        }
    }

    private String changes(String after, int waitSeconds) {
        HttpResponse<String> page = cluster.node(1).get("/v1/changes/streamed?wait=" + waitSeconds + "&after=" + after);
        assertThat(page.statusCode()).as(page::body).isEqualTo(200);
        return page.body();
    }

    private static List<String> texts(String json, String field) {
        String start = '"' + field + "\":\"";
        List<String> texts = new ArrayList<>();
        for (int at = json.indexOf(start); at >= 0; at = json.indexOf(start, at + 1)) {
            texts.add(json.substring(at + start.length(), json.indexOf('"', at + start.length())));
        }
        return texts;
    }

    /**
     * Writes new keys, and returns those writes that were acknowledged.
     *
     * @param perSecond 0 for as many as possible
     */
    private List<Write> write(String bucket, double perSecond, int seconds) {
        long beganNanos = System.nanoTime();
        AtomicInteger begun = new AtomicInteger();
        Queue<Write> done = new ConcurrentLinkedQueue<>();
        try (ExecutorService writers = Executors.newVirtualThreadPerTaskExecutor()) {
            for (int i = 0; i < WRITERS; i++) {
                TestNode node = cluster.node(1 + i % 3);
                writers.execute(() -> {
                    while (System.nanoTime() - beganNanos < seconds * SECOND_NANOS) {
                        long dueNanos = perSecond == 0 ? 0 : (long) (begun.getAndIncrement() * 1e9 / perSecond);
                        LockSupport.parkNanos(beganNanos + dueNanos - System.nanoTime());
                        String key = "k" + keys.incrementAndGet();
                        long sentNanos = System.nanoTime();
                        if (node.put("/v1/kv/" + bucket + '/' + key, VALUE).statusCode() == 204) {
                            done.add(new Write(key, sentNanos, System.nanoTime()));
                        }
                    }
                });
            }
        }
        return List.copyOf(done);
    }
}
