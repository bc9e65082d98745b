package dev.gramme.it.measurements.sick;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.gramme.it.harness.Figures;
import dev.gramme.it.harness.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Measures the latency of requests while one of six nodes is sick, and draws {@code docs/figures/sick-node.svg}.
 * {@code ./gramme sick} runs it. Each row covers its fault from the first moment, and two seconds of recovery.
 *
 * <p>Rows are kept in {@code target/figures}, and a run replaces only those that it measures. So one run with {@code
 * --before EXECUTABLE} and one without make a picture of both builds.
 */
class SickNodeMeasurement {
    private static final Duration TIME = Duration.ofSeconds(Integer.parseInt(option("seconds", "9")));
    private static final int RATE = Integer.parseInt(option("rate", "500"));
    private static final String BEFORE = option("before", "");
    private static final Duration RECOVERY = Duration.ofSeconds(2);
    private static final Path SAVED = Path.of("target/figures/sick-node.json");

    private final ObjectMapper json = new ObjectMapper();
    private final SortedSet<Row> rows = new TreeSet<>(Row.ORDER);

    private static String option(String name, String otherwise) {
        return System.getProperty("gramme.sick." + name, otherwise);
    }

    @Test
    void measure(@TempDir Path directory) throws Exception {
        List<Sickness> wanted = Sickness.named(option("rows", ""));
        Files.createDirectories(SAVED.getParent());
        if (Files.exists(SAVED)) {
            Collections.addAll(rows, json.readValue(SAVED.toFile(), Row[].class));
        }
        Program.Build own = Program.withMemory(1L << 30);
        Program.Build build =
                BEFORE.isEmpty() ? own : new Program.Build(Path.of(BEFORE), own.javaFlags(), own.nativeFlags());
        try (SickCluster cluster = new SickCluster(build, directory)) {
            cluster.awaitWhole();
            try (Requests requests = new Requests(cluster, !BEFORE.isEmpty())) {
                requests.fill();
                warmUp(requests, false, TIME);
                warmUp(requests, true, TIME);
            }
            for (Sickness sickness : wanted) {
                if (sickness == Sickness.SLOW_LINK) {
                    cluster.insertLink();
                }
                save(measure(cluster, sickness, false));
                save(measure(cluster, sickness, true));
            }
        }
        Figures.show("sick-node", Row.table(rows));
        Files.writeString(Path.of("docs/figures/sick-node.svg"), TailPlot.svg(rows));
    }

    /** Each row gets a new client, because the last one would still avoid the node. */
    private static Row measure(SickCluster cluster, Sickness sickness, boolean usesClient)
            throws IOException, InterruptedException {
        try (Requests requests = new Requests(cluster, !BEFORE.isEmpty())) {
            cluster.awaitWhole();
            warmUp(requests, usesClient, RECOVERY);
            double messages = cluster.sentMessages();
            OpenLoad load = new OpenLoad(requests, usesClient, RATE);
            try (load) {
                // The fault must find requests in flight.
                Thread.sleep(200);
                cluster.suffer(sickness, TIME);
                Thread.sleep(RECOVERY);
            }
            return load.row(sickness, !BEFORE.isEmpty(), cluster.sentMessages() - messages);
        }
    }

    private static void warmUp(Requests requests, boolean usesClient, Duration time) throws InterruptedException {
        try (OpenLoad ignored = new OpenLoad(requests, usesClient, RATE)) {
            Thread.sleep(time);
        }
    }

    private void save(Row row) throws IOException {
        System.out.println(row.line());
        rows.remove(row);
        rows.add(row);
        json.writeValue(SAVED.toFile(), rows);
    }
}
