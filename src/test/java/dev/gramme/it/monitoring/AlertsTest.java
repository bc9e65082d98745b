package dev.gramme.it.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.it.harness.Shell;
import dev.gramme.runtime.doctor.Rule;
import dev.gramme.testing.Prerequisites;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class AlertsTest {
    private static final Path TESTS = Path.of("src/test/resources/monitoring/alerts-test.yaml");

    private static List<String> find(String pattern, Path file) throws IOException {
        return Pattern.compile(pattern)
                .matcher(Files.readString(file))
                .results()
                .map(match -> match.group(1))
                .toList();
    }

    @Test
    @Tag("slow")
    void each_alert_fires_for_its_problem_and_not_for_a_healthy_cluster() throws Exception {
        Prerequisites.requirePrograms("promtool");
        assertThat(find("- alertname: (\\w+)", TESTS)).hasSameElementsAs(find("- alert: (\\w+)", Prometheus.ALERTS));
        assertThat(Shell.run("promtool", "test", "rules", TESTS.toString())).contains("SUCCESS");
    }

    @Test
    void the_manual_has_a_remedy_for_each_alert_and_each_finding() throws IOException {
        List<String> anchors = new ArrayList<>(find("runbook_url: docs/alerts.md#(.+)", Prometheus.ALERTS));
        assertThat(anchors).hasSameSizeAs(find("- alert: (\\w+)", Prometheus.ALERTS));
        Stream.of(Rule.values()).map(Rule::id).forEach(anchors::add);

        assertThat(find("### (.+)", Path.of("docs/alerts.md")))
                .map(heading -> heading.toLowerCase(Locale.ROOT).replace(' ', '-'))
                .hasSameElementsAs(anchors);
    }
}
