package dev.gramme.runtime.doctor;

import dev.gramme.api.cluster.ClusterSettings;
import dev.gramme.api.cluster.SupportBundle.NodeDetails;
import dev.gramme.model.ring.NodeId;
import dev.gramme.runtime.beans.ClusterReports;
import dev.gramme.runtime.log.RecentLog;
import dev.gramme.runtime.settings.NodeConfig;
import dev.gramme.runtime.settings.Settings;
import dev.gramme.runtime.vitals.Vitals;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import io.micrometer.prometheus.PrometheusMeterRegistry;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Makes this node's part of the bundle that an operator attaches to a bug report: its platform, settings, metrics,
 * vitals and latest log entries.
 */
public final class LocalDetails {
    /** The name under which other members ask for this report. */
    public static final ClusterReports.Topic<NodeDetails> TOPIC =
            new ClusterReports.Topic<>("details", NodeDetails.class);

    /** The settings alone, for the console. */
    public static final ClusterReports.Topic<ClusterSettings.OfNode> SETTINGS =
            new ClusterReports.Topic<>("flags", ClusterSettings.OfNode.class);

    private LocalDetails() {}

    public static ClusterSettings.OfNode settingsOf(NodeId self, NodeConfig config) {
        List<ClusterSettings.Value> values = Settings.all().stream()
                .map(setting -> {
                    String text = config.describe(setting).text();
                    return new ClusterSettings.Value(
                            setting.flag(), withoutCredentials(text), !text.equals(setting.preset()));
                })
                .toList();
        return new ClusterSettings.OfNode(self.name(), values);
    }

    public static NodeDetails of(
            NodeId self, NodeConfig config, MeterRegistry meters, RecentLog log, @Nullable Vitals vitals) {
        String platform = Stream.of("os.name", "os.version", "os.arch", "java.vm.name", "java.version")
                .map(name -> System.getProperty(name, "unknown"))
                .collect(Collectors.joining(", "));
        List<String> settings = Settings.all().stream()
                .map(setting -> setting.name() + "="
                        + withoutCredentials(config.describe(setting).text()))
                .toList();
        return new NodeDetails(
                self.name(), platform, settings, scrape(meters), log.entries(), Objects.toString(vitals, ""));
    }

    /** Settings name the files of secrets, but a URL may hold one itself. Only its scheme, host and port remain. */
    private static String withoutCredentials(String value) {
        return value.replaceFirst("://(?:[^/?#]*@)?([^/?#]*).*", "://$1");
    }

    @SuppressWarnings("deprecation") // Quarkus uses this registry.
    private static String scrape(MeterRegistry meters) {
        if (meters instanceof CompositeMeterRegistry composite) {
            return composite.getRegistries().stream().map(LocalDetails::scrape).collect(Collectors.joining());
        }
        return meters instanceof PrometheusMeterRegistry prometheus ? prometheus.scrape() : "";
    }
}
