package dev.gramme.it;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.http.access.LocalIdentityProvider;
import dev.gramme.it.harness.ConsoleTab;
import dev.gramme.it.harness.Members;
import dev.gramme.it.harness.Place;
import dev.gramme.it.harness.Program;
import dev.gramme.it.harness.Retries;
import dev.gramme.it.harness.ReverseProxy;
import dev.gramme.it.harness.TestCluster;
import dev.gramme.it.harness.TestNode;
import dev.gramme.it.harness.Values;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * People use the console of a cluster as it runs in production: in two sites, with TLS, an identity provider and a
 * proxy in front. The tests share that cluster, so those that kill its nodes come last.
 */
@Tag("native-in-ci")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class SecuredConsoleIT {
    private static final Duration SOON = Duration.ofMinutes(1);

    @TempDir
    private static Path directory;

    private static LocalIdentityProvider provider;
    private static TestCluster cluster;
    private static TestNode node;
    private static ReverseProxy proxy;
    private static ConsoleTab tab;

    /** The statuses of the refusals that the browser may report in this test. */
    private String refusals = "401";

    @BeforeAll
    static void start() throws IOException, InterruptedException {
        ConsoleTab.requireChromium();
        Program.Run init = Program.run(directory, "tls", "init", directory + "/tls", "--hosts", "127.0.0.1");
        assertThat(init.status()).as(init.err()).isZero();
        Path tls = directory.resolve("tls/127.0.0.1");
        Path firstKey = Files.writeString(directory.resolve("first.key"), TestNode.SECRET);
        provider = new LocalIdentityProvider();
        cluster = TestCluster.start(
                directory,
                SecuredConsoleIT::placeOf,
                4,
                "--partitions=8",
                "--tls=" + tls,
                "--first-key-file=" + firstKey,
                "--oidc-issuer=" + provider.issuer());
        node = cluster.node("n1");
        proxy = new ReverseProxy(node, tls);
        tab = ConsoleTab.start(Files.createDirectory(directory.resolve("downloads")), tls.resolve("tls.crt"));
        Members.awaitAllUp(cluster);
        Members.awaitComplete(cluster);
    }

    private static Place placeOf(String id) {
        Place secured = Place.onLoopback().withTls();
        Place inSite = secured.inSite(id.equals("n1") || id.equals("n2") ? "rome" : "oslo");
        List<String> flags =
                Stream.concat(secured.flags().stream(), inSite.flags().stream()).toList();
        return new Place(secured.prefix(), secured.http(), secured.bridge(), secured.url(), flags);
    }

    @AfterAll
    static void stop() throws Exception {
        for (AutoCloseable started : new AutoCloseable[] {tab, proxy, cluster, provider}) {
            if (started != null) {
                started.close();
            }
        }
    }

    @AfterEach
    void the_browser_reports_no_other_error_and_asked_no_other_address() {
        tab.run("sessionStorage.clear()");
        tab.leave();
        assertThat(tab.problems()).allMatch(problem -> problem.matches(".*status of (" + refusals + ") .*"));
    }

    @Test
    @Order(1)
    void over_tls_the_sites_are_shown_and_links_to_other_members_keep_tls() {
        signIn("https://" + node.http() + "/", TestNode.SECRET, "cluster");

        tab.see("#sites tr:has(td)", "rome");
        tab.see("#sites tr:has(td)", "oslo");
        tab.see("#member-n3", "oslo");
        tab.click("#member-n3 a");
        tab.see("#sign-in", "access key");
        assertThat(tab.address()).startsWith("https://" + cluster.node("n3").http() + "/console/");
    }

    @Test
    @Order(2)
    void a_token_has_the_permissions_of_its_role_and_an_edit_outlasts_its_expiry() {
        Values.ok(Retries.untilAnswered(() -> node.post("/v1/keys", """
                {"name":"role.cashier","rights":["read","write"],"buckets":["carts"]}""")));
        put("/v1/kv/carts/ann", "tea");
        signIn(proxy.url(), tokenFor(5), "data", "bucket", "carts", "key", "ann");
        tab.see("#user", "checkout");
        assertThat(tab.texts("nav[aria-label=Views] a")).containsExactly("Data");
        tab.click("#change summary");
        tab.type("#new-text", "milk");

        tab.run("sessionStorage.setItem('gramme-key', arguments[0])", tokenFor(-5));
        tab.click("#save");
        tab.see("#sign-in-problem", "expired");
        tab.signIn(tokenFor(5));
        tab.seeNo("#sign-in");
        tab.click("#save");

        tab.see("#text", "milk");
        assertThat(node.get("/v1/kv/carts/ann?r=3").body()).isEqualTo("milk");
    }

    @Test
    @Order(3)
    void below_the_path_of_a_proxy_pages_lead_forth_and_back() {
        Values.ok(Retries.untilAnswered(
                () -> node.put("/v1/buckets/sensors", "{\"records\":true}", "Content-Type", "application/json")));
        IntStream.range(100, 201).forEach(i -> put("/v1/kv/sensors/boiler/t" + i, "v"));
        signIn(proxy.url(), TestNode.SECRET, "data", "bucket", "sensors", "key", "boiler");

        tab.click("#next-page");
        tab.see("#records tr:first-child", "t150");
        tab.click("#next-page");
        tab.see("#records tr:first-child", "t200");
        tab.click("#previous-page");
        tab.see("#records tr:first-child", "t150");
        assertThat(tab.address()).startsWith(proxy.url() + "console/");
    }

    @Test
    @Order(4)
    void a_view_that_the_proxy_could_not_serve_opens_once_the_node_is_back() {
        refusals = "401|502";
        put("/v1/kv/notes/today", "call Ann");
        signIn(proxy.url(), TestNode.SECRET, "data", "bucket", "notes");
        tab.see("#keys a", "today");

        whileTheProxyFails(() -> {
            tab.click("#keys a", "today");
            tab.see("#note-view", "may come from a proxy");
        });
        tab.see("#text", "call Ann");

        // The browser has not loaded this view's script yet.
        whileTheProxyFails(() -> {
            tab.click("#view-top");
            tab.see("#note-node", "is not responding");
        });
        tab.see("#traffic", "");
    }

    @Test
    @Order(5)
    void a_removed_node_is_marked_as_gone_and_is_not_offered_again() throws InterruptedException {
        refusals = "401|409";
        kill("n4");
        signIn(proxy.url(), TestNode.SECRET, "cluster");
        tab.see("#sites tr:has(td)", "1 of 2 up");
        tab.click("#health a", "change the ring");
        tab.click("#remove button");
        tab.click("#agree");
        tab.click("#commit");
        tab.click("#agree");
        tab.see("#note-action", "The ring is now at version 2");

        tab.see("main", "Stage a change");
        assertThat(tab.text("main")).doesNotContain("n4", "Not possible now");
        tab.click("#view-cluster");
        tab.see("#member-n4", "gone, not in the ring");
        assertThat(tab.count("#member-n4 .bad")).isZero();
    }

    @Test
    @Order(6)
    void a_list_says_that_it_cannot_read_a_key() throws InterruptedException {
        refusals = "401|503";
        put("/v1/kv/stock/tea", "5");
        signIn(proxy.url(), TestNode.SECRET, "data", "bucket", "stock");
        tab.see("#keys .preview", "5");

        kill("n2");
        kill("n3");
        tab.reload();

        tab.see("#keys .preview .bad", "Too few nodes");
    }

    private static void signIn(String root, String secret, String view, String... query) {
        tab.open(root + "console/", view, query);
        tab.signIn(secret);
        tab.seeNo("#sign-in");
    }

    private static String tokenFor(int minutes) {
        return provider.token(claims -> {
            claims.setStringListClaim("roles", "cashier");
            claims.setExpirationTimeMinutesInTheFuture(minutes);
        });
    }

    private static void put(String path, String value) {
        Values.ok(Retries.untilAnswered(() -> node.put(path + "?w=3", value, "Idempotency-Key", value)));
    }

    private static void whileTheProxyFails(Runnable steps) {
        proxy.setReachesNode(false);
        try {
            steps.run();
        } finally {
            proxy.setReachesNode(true);
        }
    }

    private static void kill(String id) throws InterruptedException {
        TestNode dead = cluster.node(id);
        cluster.forget(dead);
        dead.kill9();
        Awaitility.await("all members know of the death")
                .atMost(SOON)
                .until(() -> cluster.nodes().stream()
                        .allMatch(one -> "down".equals(Members.liveness(one).get(id))));
    }
}
