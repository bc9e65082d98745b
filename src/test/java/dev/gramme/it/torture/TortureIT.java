package dev.gramme.it.torture;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import dev.gramme.it.harness.Figures;
import dev.gramme.it.harness.Namespaces;
import dev.gramme.it.harness.Place;
import dev.gramme.it.harness.Program;
import dev.gramme.it.harness.ReleasedBuild;
import dev.gramme.it.harness.TestCluster;
import dev.gramme.it.harness.TestNode;
import dev.gramme.it.harness.clients.Workloads;
import dev.gramme.it.torture.history.Circumstances;
import dev.gramme.it.torture.history.Violation;
import dev.gramme.model.version.Bytes;
import dev.gramme.project.released.Release;
import dev.gramme.protocol.codec.ContextToken;
import dev.gramme.sim.history.Bucket;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.locks.LockSupport;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tries to lose data. Clients record what they do at five nodes while nodes, disks, clocks and the network fail at
 * random, and the simulator's checkers judge that history: see {@code docs/internals/torture.md}.
 *
 * <p>{@code ./gramme torture --minutes M --seed N} runs it for longer. From five minutes on, the nodes begin as the
 * last release and are upgraded one by one. The same seed draws the same faults, but processes differ in their timing.
 */
@Tag("native-in-ci")
class TortureIT {
    private static final double MINUTES = Double.parseDouble(System.getProperty("gramme.torture.minutes", "1.5"));
    private static final boolean IS_UPGRADED = MINUTES >= 5;
    private static final long SEED = Long.getLong("gramme.torture.seed", 1);

    /** Only even seeds purge deletes, because a cluster that has done so refuses most restores. */
    private static final String COLLECT_AFTER = SEED % 2 == 0 ? "90s" : "1d";

    /** Even seeds also have the threads of a larger machine, whose nodes open several connections to each peer. */
    private static final boolean IS_LARGE_MACHINE = SEED % 2 == 0;

    private static final String LOOPS = IS_LARGE_MACHINE ? "4" : "0";

    /** Two connections to each peer take two event loops per peer, and a join adds a fifth peer. */
    private static final String EVENT_LOOPS = IS_LARGE_MACHINE ? "10" : "0";

    private static final int NODES = 5;
    private static final String CLUSTER_KEY = "the cluster key of the campaign";
    private static final List<String> BUCKETS = List.of(Bucket.SIBLINGS, Bucket.LAST_WRITE_WINS);
    private static final int MAX_SHOWN = 5;

    @TempDir
    private Path directory;

    private final Circumstances circumstances = new Circumstances();
    private final Service service = new Service();
    private final CheckupLog doctor = new CheckupLog("torture-" + SEED + "-doctor", circumstances, service);
    private final JavaClientWorkload.Counts javaClient = new JavaClientWorkload.Counts();

    @Test
    void clients_lose_nothing_while_nodes_disks_clocks_and_the_network_fail() throws Exception {
        try (Namespaces network = Namespaces.make(directory, NODES);
                Disks disks = new Disks(directory);
                TestCluster cluster = start(network, disks);
                Probes probes = new Probes()) {
            Clients clients = new Clients(cluster, circumstances, service);
            Stage stage = new Stage(directory, cluster, network, disks, probes, circumstances, new Random(SEED));
            RandomFaults faults = new RandomFaults(stage, clients, service);
            List<String> violations = new ArrayList<>();
            try {
                run(stage, clients, faults, violations);
            } catch (Exception | AssertionError e) {
                fail(failure(cluster, faults, violations), e);
            } finally {
                show(clients, faults, probes, violations);
                doctor.keepAnswers();
            }
            if (!violations.isEmpty() || !doctor.misses().isEmpty()) {
                fail(failure(cluster, faults, violations));
            }
        }
    }

    private TestCluster start(Namespaces network, Disks disks) throws IOException, InterruptedException {
        for (int i = 1; i <= NODES; i++) {
            disks.mount("n" + i);
        }
        Files.writeString(keyFile(), CLUSTER_KEY);
        Program.Build first = IS_UPGRADED ? ReleasedBuild.program(Release.previous()) : Program.own();
        String[] flags = {
            "--partitions",
            Integer.toString(Stage.PARTITIONS),
            "--cluster-key-file",
            keyFile().toString(),
            "--collect-after",
            COLLECT_AFTER,
            "--loops",
            LOOPS,
            "--event-loops",
            EVENT_LOOPS,
            "--dynamodb"
        };
        return TestCluster.start(first, directory, id -> advertised(network.placeOf(id)), NODES, flags);
    }

    /** The Java client runs outside the namespaces, so it must discover the relays. */
    private static Place advertised(Place place) {
        List<String> flags = List.of("--advertise-http", place.url().substring("http://".length()));
        return new Place(place.prefix(), place.http(), place.bridge(), place.url(), flags);
    }

    private Path keyFile() {
        return directory.resolve("cluster.key");
    }

    private void run(Stage stage, Clients clients, RandomFaults faults, List<String> violations) throws Exception {
        KeyRequests requests = new KeyRequests(clients, new ContextToken(Bytes.utf8(CLUSTER_KEY)));
        stage.awaitWhole();
        stage.probes().watch(stage.cluster());
        Workloads workloads = new Workloads(SEED);
        try {
            try (workloads) {
                long endNanos = circumstances.nowNanos() + (long) (MINUTES * 60e9);
                startWorkloads(workloads, stage, clients, requests, faults);
                if (IS_LARGE_MACHINE) {
                    awaitSeveralConnectionsPerPeer(stage);
                }
                try (Checkups checkups = new Checkups(stage, service, doctor, /* isStrict= */ MINUTES >= 5)) {
                    while (circumstances.nowNanos() < endNanos && !workloads.hasFailed()) {
                        faults.happen(faults.draw());
                    }
                    for (Fault drill : checkups.drills()) {
                        if (!workloads.hasFailed()) {
                            faults.happen(drill);
                        }
                    }
                }
            }
            // The clients pause now, which must not count as an outage of the last fault.
            service.begin("none, final reads after a pause");
            converge(stage);
            workloads.finish();
        } finally {
            violations.addAll(workloads.violations());
        }
        try (TestNode copy = new Backups(stage)
                .restoreElsewhere("--cluster-key-file", keyFile().toString())) {
            for (String bucket : List.of(Bucket.SIBLINGS, Bucket.LAST_WRITE_WINS, Bucket.DOCUMENTS)) {
                clients.journal().keys(bucket).forEach(key -> requests.getFinally(key, copy));
            }
        }
        // After an answer that no fault explains, the journal lacks an operation.
        if (!workloads.hasFailed()) {
            clients.journal().violations(circumstances).stream()
                    .map(Violation::toString)
                    .forEach(violations::add);
        }
    }

    /** Starts the plain workloads, upgrades the last release if the run is long enough, and starts the others. */
    private void startWorkloads(
            Workloads workloads, Stage stage, Clients clients, KeyRequests requests, RandomFaults faults)
            throws Exception {
        workloads.start(new ValueWorkload(clients, requests, Bucket.SIBLINGS, "siblings"));
        workloads.start(new ValueWorkload(clients, requests, Bucket.LAST_WRITE_WINS, "last-write-wins"));
        faults.happen(new Fault("none, new nodes", stage::last));
        if (IS_UPGRADED) {
            faults.happen(new Fault("rolling upgrade", () -> {
                stage.cluster().startNewNodesAs(Program.own());
                new ProcessFaults(stage, clients).restartAll(Program.own());
                raiseVersion(stage);
            }));
        }
        Probes.assertMetricsExist(stage.cluster().node(1));
        workloads.start(new DocumentWorkload(clients, requests));
        workloads.start(new StrongWorkload(clients));
        workloads.start(new BankWorkload(clients));
        workloads.start(new JavaClientWorkload(clients, stage.cluster().node(1).url(), javaClient));
        workloads.start(new StrongTableWorkload(clients));
        workloads.start(new MergedTableWorkload(clients, requests, circumstances));
        workloads.start(new RecordWorkload(clients));
        workloads.start(new StreamWorkload(clients, "keys"));
        workloads.start(new StreamWorkload(clients, "history"));
        workloads.start(new BatchWorkload(clients, requests, BUCKETS));
        workloads.start(new ListingWorkload(clients, requests, BUCKETS));
        workloads.start(new BackgroundDeleteWorkload(clients, requests, BUCKETS));
    }

    /** Otherwise the nodes would keep the previous release's formats and merges for an hour. */
    private void raiseVersion(Stage stage) {
        String url = stage.cluster().node(1).url();
        Awaitility.await("the cluster version rises")
                .atMost(Duration.ofMinutes(1))
                .until(() -> Program.run(directory, "cluster", "raise-version", "--url", url)
                                .status()
                        == 0);
    }

    private static void awaitSeveralConnectionsPerPeer(Stage stage) {
        for (TestNode node : stage.cluster().nodes()) {
            Awaitility.await("several connections from " + node.id() + " to each peer")
                    .atMost(Duration.ofMinutes(1))
                    .untilAsserted(() -> assertThat(
                                    stage.network().connectionsByPeer(node.id()).values())
                            .hasSize(NODES - 1)
                            .allMatch(connections -> connections > 1));
        }
    }

    /** Waits until all values have expired that ever will, and lets the owners compare what they hold. */
    private void converge(Stage stage) {
        long expiredNanos = circumstances.nowNanos()
                + Duration.ofSeconds(ValueWorkload.MAX_TTL_SECONDS + 1L).toNanos();
        stage.awaitWhole();
        stage.cluster().nodes().forEach(node -> node.post("/v1/cluster/repair", ""));
        long untilNanos = expiredNanos + circumstances.clockErrorNanos();
        while (circumstances.nowNanos() < untilNanos) {
            LockSupport.parkNanos(untilNanos - circumstances.nowNanos());
        }
    }

    private void show(Clients clients, RandomFaults faults, Probes probes, List<String> violations) {
        Figures.show(
                "torture-" + SEED,
                service.report() + "\nchecked: " + clients.journal().operations() + " operations on "
                        + clients.journal().keys() + " keys\nJava client: " + javaClient + "\nviolations: "
                        + violations.size() + "\nchecks that the doctor failed: "
                        + doctor.misses().size()
                        + "\nfaults that did not happen: " + listed(faults.missing())
                        + "\nfaults that this machine can't have: " + listed(probes.impossible())
                        + "\nrare paths that were not reached: " + listed(probes.missing()) + "\n");
    }

    private static String listed(List<String> items) {
        return items.isEmpty() ? "none" : String.join("; ", items);
    }

    /** Keeps the nodes' logs, and returns the report of a failure. */
    private String failure(TestCluster cluster, RandomFaults faults, List<String> violations) throws IOException {
        for (TestNode node : cluster.everStarted()) {
            Figures.keep(directory.resolve(node.id() + ".log"), "torture-" + SEED + "-" + node.id() + ".log");
        }
        return "The campaign has failed. To draw the same faults: ./gramme torture --minutes " + MINUTES + " --seed "
                + SEED + "\nThe nodes' logs are in target/figures. The faults, in seconds since "
                + circumstances.beginning() + ":\n  " + String.join("\n  ", faults.log()) + "\n\n"
                + String.join("\n\n", violations.subList(0, Math.min(MAX_SHOWN, violations.size()))) + "\n\n"
                + String.join("\n\n", doctor.misses());
    }
}
