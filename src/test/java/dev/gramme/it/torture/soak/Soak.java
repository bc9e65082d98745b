package dev.gramme.it.torture.soak;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.it.harness.Figures;
import dev.gramme.it.harness.Place;
import dev.gramme.it.harness.Program;
import dev.gramme.it.harness.TestCluster;
import dev.gramme.it.harness.TestNode;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The soak test, which {@code ./gramme torture --soak} runs. It continues after a violation, and fails at its end. */
class Soak {
    private static final int SAMPLES_PER_PROGRESS_LINE = 4;

    @TempDir
    private Path directory;

    private final Plan plan = new Plan(60 * setting("minutes", "60"), setting("rate", "1.5"));
    private final List<Sample> samples = new ArrayList<>();
    private final Violations violations = new Violations();

    private static double setting(String name, String fallback) {
        String text = System.getProperty("gramme.torture." + name, fallback);
        assertThat(text)
                .withFailMessage("--%s needs a number such as %s, not '%s'", name, fallback, text)
                .matches("\\d+(\\.\\d+)?");
        return Double.parseDouble(text);
    }

    @Test
    void space_and_cost_level_off_under_constant_churn() throws Exception {
        assertThat(Path.of("/proc/self/fd"))
                .withFailMessage("the soak test needs Linux")
                .exists();
        try (TestCluster cluster = start()) {
            SoakClient client = new SoakClient(cluster.nodes());
            try {
                run(cluster, client);
            } catch (RuntimeException | AssertionError e) {
                violations.add(e.toString());
            }
            Verdict verdict = new Verdict(plan, samples);
            List<String> failures = Stream.concat(violations.first().stream(), verdict.failures().stream())
                    .toList();
            Figures.show(
                    "soak", String.join("\n\n", setup(), totals(client), verdict.table(), String.join("\n", failures)));
            for (TestNode node : cluster.nodes()) {
                Figures.write("soak-" + node.id() + ".log", node.log());
            }
            assertThat(failures)
                    .as("the samples, the plot and the logs are in target/figures")
                    .isEmpty();
        }
    }

    private TestCluster start() {
        String[] flags = {
            "--partitions",
            Integer.toString(Plan.PARTITIONS),
            "--collect-after",
            plan.collectAfter() + "s",
            "--dynamodb"
        };
        return TestCluster.start(
                Program.withMemory(Plan.MEMORY_BYTES), directory, id -> Place.onLoopback(), Plan.NODES, flags);
    }

    private void run(TestCluster cluster, SoakClient client) throws InterruptedException {
        Jobs jobs = new Jobs(client, plan);
        List<Churn> workloads = List.of(new Sessions(client, plan), jobs, new Events(client, plan));
        workloads.forEach(Churn::create);
        System.out.println(setup());
        Sampler sampler = new Sampler(cluster.nodes(), client);
        try (Schedule schedule = new Schedule(violations)) {
            workloads.forEach(workload -> schedule.feed(workload, plan.rate()));
            schedule.start(() -> outage(cluster.node(Plan.NODES), schedule));
            while (schedule.seconds() < plan.seconds()) {
                schedule.awaitSecond(schedule.seconds() + plan.sampleInterval());
                save(sampler.take(schedule.seconds()), client);
            }
        }
        cluster.nodes().stream()
                .filter(node -> !node.runs())
                .forEach(node -> violations.add(node.id() + " has exited"));
        jobs.checkRemaining();
    }

    private void outage(TestNode node, Schedule schedule) throws InterruptedException {
        schedule.awaitSecond(Plan.OUTAGE.from() * plan.seconds());
        if (!node.runs()) {
            violations.add(node.id() + " has exited");
        }
        System.out.println("killing " + node.id());
        node.kill9();
        schedule.awaitSecond(Plan.OUTAGE.to() * plan.seconds());
        System.out.println("starting " + node.id());
        node.start().awaitReady();
    }

    /** Rewrites the files after each sample, so that an aborted run leaves them too. */
    private void save(Sample sample, SoakClient client) {
        samples.add(sample);
        Figures.write(
                "soak.csv", samples.stream().map(Sample::csv).collect(Collectors.joining("", Sample.CSV_HEADER, "")));
        Figures.write("soak.svg", new SoakPlot(plan, samples).svg());
        if (samples.size() % SAMPLES_PER_PROGRESS_LINE == 0) {
            System.out.printf(
                    Locale.ROOT,
                    "%5.1f min: disk %s, memory %s, %s, CPU %s; %s%n",
                    sample.seconds() / 60,
                    byNode(sample, Resource.DISK),
                    byNode(sample, Resource.MEMORY),
                    byNode(sample, Resource.OPEN_FILES),
                    byNode(sample, Resource.CPU),
                    totals(client));
        }
    }

    private static String byNode(Sample sample, Resource resource) {
        return sample.nodes().stream()
                .map(node -> Verdict.number(resource.of(node)))
                .collect(Collectors.joining("/", "", " " + resource.unit));
    }

    private String setup() {
        return String.format(
                Locale.ROOT,
                "%.0f minutes on %s nodes: %.1f items per second in each workload, TTL %d s, --collect-after %ds, %.1f"
                        + " turnovers. The formula gives %.0f MB of data per node.",
                plan.seconds() / 60,
                Program.isNative() ? "native" : "JVM",
                plan.rate(),
                plan.ttl(),
                plan.collectAfter(),
                plan.seconds() / plan.turnover(),
                plan.dataBytes() / 1e6);
    }

    private String totals(SoakClient client) {
        return client.served() + " requests, " + client.retries() + " retries, " + violations.count() + " violations";
    }
}
