package dev.gramme.runtime.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.ring.NodeId;
import dev.gramme.runtime.log.RecentLog;
import dev.gramme.runtime.settings.NodeConfig;
import dev.gramme.runtime.settings.Settings;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.logging.Level;
import java.util.stream.IntStream;
import org.jboss.logmanager.ExtLogRecord;
import org.junit.jupiter.api.Test;

class LocalDetailsTest {
    private final RecentLog log = new RecentLog();

    private void log(String category, String message, Throwable thrown) {
        ExtLogRecord entry = new ExtLogRecord(Level.WARNING, message, "");
        entry.setLoggerName(category);
        entry.setThrown(thrown);
        log.publish(entry);
    }

    @Test
    void neither_requests_nor_the_credentials_in_a_url_reach_the_bundle() {
        log("gramme", "member n2 is down", null);
        log("gramme.audit", "private", null);
        log(
                "dev.gramme.http.ProblemReply",
                "/v1/kv/carts/private",
                new IllegalStateException("private", new NumberFormatException("private")));
        String url = "http://user:private@localhost:9/private";
        NodeConfig config =
                new NodeConfig(setting -> NodeConfig.Given.of(setting == Settings.OIDC_AUDIENCE ? url : null, "test"));

        assertThat(LocalDetails.of(new NodeId("n1"), config, new SimpleMeterRegistry(), log, null)
                        .toString())
                .contains(
                        "member n2 is down",
                        "Caused by: java.lang.NumberFormatException",
                        "oidc-audience=http://localhost:9")
                .doesNotContain("private");
    }

    @Test
    void only_the_latest_entries_are_kept() {
        IntStream.range(0, 200).forEach(number -> log("gramme", number + "x".repeat(5_000), null));

        assertThat(log.entries()).hasSizeBetween(50, 70).last().asString().contains("199x");
    }
}
