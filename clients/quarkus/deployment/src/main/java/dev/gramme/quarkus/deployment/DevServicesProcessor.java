package dev.gramme.quarkus.deployment;

import dev.gramme.quarkus.GrammeClientName;
import dev.gramme.quarkus.runtime.GrammeClients;
import io.quarkus.deployment.IsDevServicesSupportedByLaunchMode;
import io.quarkus.deployment.annotations.BuildProducer;
import io.quarkus.deployment.annotations.BuildStep;
import io.quarkus.deployment.builditem.DevServicesResultBuildItem;
import io.quarkus.deployment.builditem.Startable;
import io.quarkus.deployment.dev.devservices.DevServicesConfig;
import java.io.File;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.eclipse.microprofile.config.ConfigProvider;
import org.eclipse.microprofile.config.ConfigValue;
import org.jboss.logging.Logger;

/** Starts one node for all clients without URLs, in dev mode and in tests. Quarkus keeps it running across reloads. */
class DevServicesProcessor {
    private static final Logger LOG = Logger.getLogger(DevServicesProcessor.class);

    /** The launcher of a checkout may have to build the server first. */
    private static final Duration START_TIMEOUT = Duration.ofMinutes(5);

    @BuildStep(onlyIf = {IsDevServicesSupportedByLaunchMode.class, DevServicesConfig.Enabled.class})
    void start(
            GrammeBuildConfig build,
            DevServicesConfig global,
            InjectedClientsBuildItem injected,
            BuildProducer<DevServicesResultBuildItem> services) {
        GrammeBuildConfig.DevServices config = build.devservices();
        Set<String> clients = injected.names();
        clients.add(GrammeClientName.DEFAULT);
        clients.removeIf(DevServicesProcessor::hasUrls);
        if (!config.enabled() || clients.isEmpty()) {
            return;
        }
        Optional<String> program = config.program().or(DevServicesProcessor::installedProgram);
        if (program.isEmpty() && config.imageName().isEmpty()) {
            LOG.warn("Dev Services can't start Gramme, because the program gramme is not on the PATH. Install it, or"
                    + " set quarkus.gramme.devservices.program or quarkus.gramme.devservices.image-name");
            return;
        }
        Duration timeout = global.timeout().orElse(START_TIMEOUT);
        List<String> arguments = config.arguments().orElse(List.of());
        Map<String, Function<Startable, String>> urls = new HashMap<>();
        clients.forEach(client -> urls.put(GrammeClients.property(client, "urls"), Startable::getConnectionInfo));
        clients.forEach(client -> urls.put(GrammeClients.DEV_SERVICES_PREFIX + client, Startable::getConnectionInfo));
        services.produce(DevServicesResultBuildItem.owned()
                .feature(GrammeProcessor.FEATURE)
                .serviceName(GrammeProcessor.FEATURE)
                .serviceConfig(List.of(clients, program, config.imageName(), config.port(), arguments))
                .<Startable>startable(() -> program.isPresent()
                        ? new NodeProcess(program.get(), config.port(), arguments, timeout)
                        : new NodeContainer(config.imageName().orElseThrow(), config.port(), arguments))
                .configProvider(urls)
                .postStartHook(node -> LOG.infof(
                        "Dev Services started Gramme, with its console at %s/console", node.getConnectionInfo()))
                .build());
    }

    private static boolean hasUrls(String client) {
        return isSet(GrammeClients.property(client, "urls"))
                || (client.equals(GrammeClientName.DEFAULT) && isSet(GrammeClients.PRODUCER_PREFIX + "urls"));
    }

    /** An expression that has no value yet counts too: Compose Dev Services may give it one. */
    private static boolean isSet(String property) {
        ConfigValue value = ConfigProvider.getConfig().getConfigValue(property);
        return value.getValue() == null
                ? value.getRawValue() != null
                : !value.getValue().isEmpty();
    }

    private static Optional<String> installedProgram() {
        return Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator))
                .map(directory -> new File(directory, "gramme"))
                .filter(file -> file.isFile() && file.canExecute())
                .map(File::getAbsolutePath)
                .findFirst();
    }
}
