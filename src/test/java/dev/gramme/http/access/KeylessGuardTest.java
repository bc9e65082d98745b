package dev.gramme.http.access;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.http.FilteredServer;
import dev.gramme.http.RawHttp;
import dev.gramme.model.access.AccessKeyTable;
import dev.gramme.model.version.Dot;
import dev.gramme.runtime.beans.NotReadyException;
import dev.gramme.runtime.settings.NodeConfig;
import dev.gramme.runtime.settings.NodeConfig.Given;
import dev.gramme.testing.Outcomes;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** The clients and host names that a node without access keys serves. */
class KeylessGuardTest {
    private static final String READ = "GET /v1/kv/people/ann";

    private volatile Supplier<AccessKeyTable> keys = () -> AccessKeyTable.OPEN;
    private volatile boolean isLocal = true;

    private FilteredServer server(Map<String, String> settings) {
        NodeConfig config = new NodeConfig(setting -> Given.of(settings.get(setting.name()), "test"));
        return new FilteredServer(new KeylessGuard(
                new FixedKeys(() -> keys.get()), Outcomes.unread(), config, client -> isLocal)::registerFilter);
    }

    private static RawHttp.Answer ask(FilteredServer server, String request, String host) throws IOException {
        try (RawHttp http = new RawHttp(server.url())) {
            http.write(request + " HTTP/1.1\r\nHost: " + host + "\r\n\r\n");
            return http.read();
        }
    }

    @Test
    void only_names_that_no_web_site_can_have_are_accepted() throws IOException {
        Map<String, String> settings = Map.of(
                "host-names", "kv.example.net, KV2.example.net",
                "advertise-http", "front.example.net:80",
                "members", "n1=n1.example.net:7800/a,n2=n2.example.net:7800");
        try (FilteredServer server = server(settings)) {
            for (String host : ("127.0.0.1:8080 10.0.0.7 [::1]:8080 localhost localhost. dynamodb:8000 a.localhost"
                            + " host.docker.internal gramme.shop.svc gramme.shop.svc.cluster.local KV.example.net:80"
                            + " kv2.example.net front.example.net n2.example.net")
                    .split(" ")) {
                assertThat(ask(server, READ, host).status()).as(host).isEqualTo(200);
            }
            for (String host : List.of(
                    "page.invalid:8080", "page.invalid.", "127.0.0.1.page.invalid", "a.local.invalid", "a.notlocal")) {
                RawHttp.Answer refusal = ask(server, READ, host);
                assertThat(refusal.isProblem("unknown-host")).as(host).isTrue();
                assertThat(refusal.text()).contains("--host-names");
            }
            assertThat(ask(server, "GET /q/health/ready", "page.invalid").status())
                    .isEqualTo(200);
        }
    }

    @Test
    void a_repeated_name_gets_the_same_answer() throws IOException {
        try (FilteredServer server = server(Map.of())) {
            for (String host : List.of("localhost", "localhost", "page.invalid", "page.invalid", "localhost")) {
                assertThat(ask(server, READ, host).isProblem("unknown-host")).isEqualTo(host.equals("page.invalid"));
            }
            isLocal = false;
            assertThat(ask(server, READ, "localhost").isProblem("not-secured")).isTrue();
        }
    }

    @Test
    void other_machines_get_only_probes_and_an_explanation() throws IOException {
        isLocal = false;
        try (FilteredServer server = server(Map.of())) {
            for (String path : List.of(
                    "/", "/v1/kv/b/k", "/console", "/q/metrics", "/q/health/group/cluster", "/q/health/../metrics")) {
                RawHttp.Answer refusal = ask(server, "GET " + path, "localhost");
                assertThat(refusal.isProblem("not-secured")).as(path).isTrue();
                assertThat(refusal.text()).contains("gramme key init", "--open");
            }
            for (String probe : List.of("", "/live", "/ready", "/started")) {
                assertThat(ask(server, "GET /q/health" + probe, "n1").status()).isEqualTo(200);
            }
            assertThat(RawHttp.ask(server.url(), "POST", "/", "X-Amz-Target: DynamoDB_20120810.ListTables")
                            .text())
                    .contains("#AccessDeniedException", "\"message\":\"this cluster has no access keys");
        }
    }

    @Test
    void other_machines_wait_until_the_node_knows_that_it_has_access_keys() throws IOException {
        isLocal = false;
        keys = () -> {
            throw new NotReadyException("starting");
        };
        try (FilteredServer server = server(Map.of())) {
            assertThat(ask(server, "POST /", "n1").status()).isEqualTo(503);

            keys = () -> AccessKeyTable.OPEN.closed(new Dot(1, 1));
            assertThat(ask(server, READ, "page.invalid").status()).isEqualTo(200);
        }
    }

    @Test
    void a_node_that_was_told_to_be_open_serves_everybody_under_any_name() throws IOException {
        isLocal = false;
        try (FilteredServer server = server(Map.of("open", "true"))) {
            assertThat(ask(server, READ, "page.invalid").status()).isEqualTo(200);
        }
    }
}
