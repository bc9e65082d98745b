package dev.gramme.quarkus.deployment;

import io.quarkus.runtime.annotations.ConfigGroup;
import io.quarkus.runtime.annotations.ConfigPhase;
import io.quarkus.runtime.annotations.ConfigRoot;
import io.smallrye.config.ConfigMapping;
import io.smallrye.config.WithDefault;
import io.smallrye.config.WithName;
import java.util.List;
import java.util.Optional;

@ConfigMapping(prefix = "quarkus.gramme")
@ConfigRoot(phase = ConfigPhase.BUILD_TIME)
public interface GrammeBuildConfig {
    /** Whether to add a readiness check, if the application has SmallRye Health. */
    @WithName("health.enabled")
    @WithDefault("true")
    boolean healthEnabled();

    /** Whether to time calls, if the application has Micrometer. */
    @WithName("metrics.enabled")
    @WithDefault("true")
    boolean metricsEnabled();

    /** Whether each call gets a span and {@code traceparent}, if the application has OpenTelemetry. */
    @WithName("tracing.enabled")
    @WithDefault("true")
    boolean tracingEnabled();

    /** The node for dev mode and tests. */
    DevServices devservices();

    @ConfigGroup
    interface DevServices {
        /** Whether to start a node for the clients that have no URLs. */
        @WithDefault("true")
        boolean enabled();

        /** The path of Gramme's launcher or native executable: by default {@code gramme} on the PATH. */
        Optional<String> program();

        /** The image that is started in a container if there is no program. */
        Optional<String> imageName();

        /** The node's HTTP port; 0 picks a free one. */
        @WithDefault("0")
        int port();

        /** Further flags of the node, such as {@code --limits-value-bytes=4m}. Paths must be absolute. */
        Optional<List<String>> arguments();
    }
}
