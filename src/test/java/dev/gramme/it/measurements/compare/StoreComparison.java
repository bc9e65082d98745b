package dev.gramme.it.measurements.compare;

import dev.gramme.it.harness.Figures;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Measures one store after the other, and prints the table of {@code docs/reference/comparison.md}. {@code ./gramme
 * compare} runs it, after checking its options and finding the other stores.
 */
class StoreComparison {
    private static final int KEYS = number("keys", 10_000);
    private static final int RATE = number("rate", 300);
    private static final Duration TIME = Duration.ofSeconds(number("seconds", 20));
    private static final Duration WARM_UP = Duration.ofSeconds(number("warmup", 15));
    private static final Duration JVM_WARM_UP = Duration.ofSeconds(number("jvm-warmup", 300));

    /** The temporary directory may be in memory, where an fsync costs nothing. */
    private static final Path DIRECTORY = Path.of("target/compare");

    private static int number(String name, int otherwise) {
        return Integer.getInteger("gramme.compare." + name, otherwise);
    }

    private static String text(String name) {
        return System.getProperty("gramme.compare." + name);
    }

    @Test
    void measure() throws Exception {
        List<Column> columns = new ArrayList<>();
        for (String name : text("systems").split(",")) {
            columns.add(measure(store(name), DIRECTORY.resolve(name)));
            // If a later store fails, these columns are kept.
            Figures.write("comparison.md", Column.table(columns, RATE));
        }
        Figures.show("comparison", Column.table(columns, RATE));
    }

    private static Store store(String name) throws IOException {
        return switch (name) {
            case "gramme" -> new GrammeStore();
            case "etcd" -> new EtcdStore();
            case "cassandra" ->
                new CassandraStore(Path.of(text("cassandra-java")), Path.of(text("cassandra-libraries")));
            case "valkey" -> new ValkeyStore();
            default -> throw new IllegalArgumentException("there is no system " + name);
        };
    }

    private static Column measure(Store store, Path directory) throws IOException, InterruptedException {
        String title = store.title();
        MachineTime before = MachineTime.now();
        Thread.sleep(Duration.ofSeconds(2));
        double busyPercent = MachineTime.now().busyPercentSince(before);
        try (Nodes nodes = new Nodes(store, directory)) {
            System.out.println(title + ": starting");
            Duration startUp = nodes.start();
            long startMebibytes = nodes.residentMebibytes();
            System.out.println(title + ": writing the keys, and warming up");
            Clients.fill(store, KEYS);
            new Load(store, KEYS, 0.5, 0, store.runsOnJvm() ? JVM_WARM_UP : WARM_UP).run(nodes);
            System.out.println(title + ": measuring");
            // Latency comes first, because saturation leaves compactions behind. Its tail needs more samples.
            Load.Result atRate = new Load(store, KEYS, 0.5, RATE, TIME.multipliedBy(3)).run(nodes);
            Load.Result reads = new Load(store, KEYS, 1, 0, TIME).run(nodes);
            Load.Result writes = new Load(store, KEYS, 0, 0, TIME).run(nodes);
            return new Column(
                    title, busyPercent, startUp, startMebibytes, atRate, reads, writes, nodes.residentMebibytes());
        }
    }
}
