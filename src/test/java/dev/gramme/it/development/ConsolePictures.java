package dev.gramme.it.development;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.gramme.it.harness.ConsoleTab;
import dev.gramme.it.harness.Load;
import dev.gramme.it.harness.Members;
import dev.gramme.it.harness.TestCluster;
import dev.gramme.it.harness.TestNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * {@code ./gramme pictures}: takes the manual's pictures of the console, on five nodes of which one is killed under
 * load. For a review, it also saves every page at the widths of a desktop and of a phone, before and after the kill.
 */
class ConsolePictures {
    private static final Path MANUAL = Path.of("docs/images");
    private static final Path REVIEW = Path.of("target/pictures");
    private static final int DESKTOP_PIXELS = 1200;
    private static final int PHONE_PIXELS = 400;

    private static final int REQUESTS_PER_SECOND = Integer.getInteger("gramme.pictures.rate", 100);
    /** How long the load runs before the kill, and again after it. Together they nearly fill the shortest chart. */
    private static final Duration PHASE = Duration.ofSeconds(Integer.getInteger("gramme.pictures.seconds", 130));

    /** @param last an element that appears when the page is complete */
    private record Page(String name, String address, String last) {}

    private static final Page CLUSTER = new Page("cluster", "cluster?minutes=5", "main:has(canvas):has(#links)");
    private static final Page BUCKETS = new Page("buckets", "data", "#buckets a");
    private static final Page CONFLICTS = new Page("conflicts", "data?bucket=profiles&key=ann", "#conflicts");
    private static final Page TABLE = new Page("table", "data?table=visits", "#items a");
    private static final List<Page> PAGES = List.of(
            CLUSTER,
            BUCKETS,
            CONFLICTS,
            TABLE,
            new Page("keys", "data?bucket=carts", "#keys a"),
            new Page("value", "data?bucket=carts&key=bob", "#value"),
            new Page("siblings", "data?bucket=carts&key=ann", "#sibling-A"),
            new Page("records", "data?bucket=orders&key=ann", "#records a"),
            new Page("indexes", "data?bucket=orders&tab=indexes", "#indexes"),
            new Page("changes", "data?bucket=stock&tab=changes", "#tail-state"),
            new Page("properties", "data?bucket=sessions&tab=settings", "#properties"),
            new Page("new-bucket", "data?tab=new", "#create"),
            new Page("live", "live", "#loads"),
            new Page("top", "top", "#traffic"),
            new Page("change", "change", "#replace"),
            new Page("settings", "settings", "#settings"),
            new Page("access", "access", "#rights"));

    @TempDir
    private Path directory;

    private ConsoleTab tab;
    private TestNode node;

    @Test
    void the_pictures_show_a_cluster_that_serves_without_errors_while_a_node_is_dead() throws Exception {
        ConsoleTab.requireChromium();
        Files.createDirectories(REVIEW);
        try (TestCluster cluster = TestCluster.start(directory, 5, "--partitions", "64", "--dynamodb");
                ConsoleTab opened = ConsoleTab.start(directory)) {
            tab = opened;
            node = cluster.node("n1");
            Members.awaitAllUp(cluster);
            Members.awaitComplete(cluster);
            SampleShop.fill(node);
            save(BUCKETS, "console-data.png", "main");
            save(CONFLICTS, "console-conflicts.png", "#conflicts");
            save(TABLE, "console-table.png", "main section");
            saveAll("healthy");

            try (Load load = Load.start(cluster, "", 8, REQUESTS_PER_SECOND, "healthy")) {
                await().pollDelay(PHASE).forever().until(() -> true);
                TestNode killed = cluster.node("n4");
                cluster.forget(killed);
                killed.kill9();
                await().pollDelay(PHASE).forever().until(() -> true);
                save(CLUSTER, "console.png", "#chart-errorsPerSecond");
                List<String> summary = tab.texts("#health .summary, #tile-errors small");
                saveAll("dead");

                assertThat(load.wrong()).isEmpty();
                assertThat(summary.getFirst()).contains("All keys are served", "4 of 5 members are up");
                assertThat(summary.getLast())
                        .as("errors in the picture; take it again on a quiet machine")
                        .startsWith("0 in");
            }
        }
    }

    private void open(Page page, int widthPixels) {
        tab.leave();
        tab.setWidth(widthPixels);
        tab.open(node.url() + "/console/", page.address());
        tab.see(page.last(), "");
    }

    /** @param downTo the element below which the picture ends */
    private void save(Page page, String file, String downTo) throws IOException {
        open(page, DESKTOP_PIXELS);
        Files.write(MANUAL.resolve(file), tab.screenshot(downTo));
    }

    private void saveAll(String state) throws IOException {
        for (Page page : PAGES) {
            open(page, DESKTOP_PIXELS);
            for (int width : List.of(DESKTOP_PIXELS, PHONE_PIXELS)) {
                tab.setWidth(width);
                Files.write(REVIEW.resolve(page.name() + "-" + state + "-" + width + ".png"), tab.screenshot("main"));
            }
        }
        tab.leave();
    }
}
